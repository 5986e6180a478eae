/** The objects that users create, and helpers for their requests, such as read-modify-write. */
import { Effect } from "effect"
import { Client } from "#impl/client.ts"
import type { PropagationPolicy } from "#impl/ports/api.ts"
import { reasonOf } from "#impl/client/errors.ts"
import type { ApiObject, GivenObjects, Objects, Resource } from "#model/kinds.ts"
import type { GivenMeta } from "#model/objects/metadata.ts"
import type { GivenNode } from "#model/objects/node.ts"
import type { GivenPod, GivenPodSpec } from "#model/objects/pod.ts"
import type { GivenReplicaSet } from "#model/objects/replica-set.ts"
import type { Act } from "#harness/generate/operations/operation-kind.ts"

export const namespace = "default"
/** The label that ReplicaSets select by. `pod.update` changes it, so that pods are released and adopted. */
export const selectorLabel = "app"
export const zoneLabel = "topology.kubernetes.io/zone"
const ownFinalizer = "plimsoll.test/held"

const conflictRetries_max = 3 // retry.DefaultRetry has 5 steps; with fewer, some conflicts become visible. ASSUMED

const metadata = (name: string, within = namespace): GivenMeta => ({ name, namespace: within })
export const pod = (name: string, spec: GivenPodSpec, within?: string): GivenPod =>
  ({ apiVersion: "v1", kind: "Pod", metadata: metadata(name, within), spec })
export const node = (name: string, zone: string): GivenNode =>
  ({ apiVersion: "v1", kind: "Node", metadata: { name, labels: { [zoneLabel]: zone } } })
/** A template label that is not in the selector. An adopted pod lacks it, so it does not count as fully labelled. */
const templateLabel = { origin: "template" }
const templateAnnotation = { "kubectl.kubernetes.io/default-container": "main" }
export const replicaSet = (
  name: string, replicas: number, template: GivenPodSpec, minReadySeconds?: number, within?: string
): GivenReplicaSet => ({
  apiVersion: "apps/v1", kind: "ReplicaSet", metadata: metadata(name, within),
  spec: {
    replicas, selector: { matchLabels: { [selectorLabel]: name } },
    template: { metadata: { labels: { [selectorLabel]: name, ...templateLabel }, annotations: templateAnnotation },
      spec: template },
    ...(minReadySeconds === undefined ? {} : { minReadySeconds })
  }
})

/** Adds or removes the users' finalizer. */
export const finalized = <O extends GivenPod | GivenReplicaSet>(object: O, present: boolean): O => {
  const { finalizers = [], ...rest } = object.metadata ?? {}
  if (finalizers.includes(ownFinalizer) === present) return object
  const after = present ? [...finalizers, ownFinalizer] : finalizers.filter((one) => one !== ownFinalizer)
  return { ...object, metadata: after.length === 0 ? rest : { ...rest, finalizers: after } }
}

/** Read-modify-write, with retries on conflict. */
export const change = <R extends "pods" | "replicasets" | "jobs" | "deployments" | "services">(
  resource: R, name: string, edit: (object: Objects[R]) => GivenObjects[R]
): Act => Effect.gen(function*() {
  const client = yield* Client
  for (let attempt = 0; ; attempt++) {
    const before = yield* client.get(resource, namespace, name)
    const after = edit(before as never)
    if (after as unknown === before) return
    const result = yield* Effect.result(client.update(resource, after as never))
    if (result._tag === "Success") return
    if (reasonOf(result.failure) !== "Conflict" ||
      attempt >= conflictRetries_max) return yield* Effect.fail(result.failure)
  }
})

/** Resolves "web-0/2" to the ReplicaSet's pod at index 2 by name, modulo their number. Other names are unchanged. */
export const resolve = (name: string): Act<string> => Effect.gen(function*() {
  const slash = name.indexOf("/")
  if (slash < 0) return name
  const set = name.slice(0, slash)
  const { items } = yield* (yield* Client).list("pods", { namespace, labelSelector: `${selectorLabel}=${set}` })
  if (items.length === 0) return set
  const names = items.map(({ metadata }) => metadata.name).sort()
  return names[Number(name.slice(slash + 1)) % names.length]!
})

/** Deletes an object, with the propagation policy if one is given. */
export const removal = (
  resource: Resource, name: string, policy: PropagationPolicy | undefined, within = namespace
): Act => sendRequest((client) => client.delete(resource, within, name, policy === undefined ? {}
  : { propagationPolicy: policy }))
export const withoutPolicy = <O extends { readonly policy?: PropagationPolicy }>({ policy, ...plain }: O) =>
  policy === undefined ? [] : [plain]

/** Sends a request and ignores the response's body. */
export const sendRequest = (request: (client: Client["Service"]) => Act<unknown>): Act =>
  Effect.flatMap(Client, (client) => Effect.asVoid(request(client)))

/** Creates the object, or replaces the current version of the one that exists, as `kubectl replace` does. */
export const createOrReplace = <R extends "cronjobs" | "horizontalpodautoscalers">(
  resource: R, name: string, spec: Objects[R]["spec"]
): Act => sendRequest((client) => Effect.catchTag(
  client.create(resource, { metadata: metadata(name), spec } as GivenObjects[R]), "AlreadyExists",
  () => Effect.flatMap(client.get(resource, namespace, name), (current) =>
    client.update(resource, { ...current, spec } as GivenObjects[R]))))

/** Shrink candidates: the operation without one field of its spec, except the required ones. */
export const withoutSpecField = (...required: ReadonlyArray<string>) =>
  <O extends { readonly spec: object }>(operation: O): ReadonlyArray<O> =>
    Object.keys(operation.spec).filter((field) => !required.includes(field)).map((field) =>
      ({ ...operation, spec: Object.fromEntries(Object.entries(operation.spec).filter(([key]) => key !== field)) }))

const pollInterval_ms = 1_000 // kubectl replace --force and kubectl wait poll once a second.
const polls_max = 120 // ASSUMED
/** Deletes the object with that uid, and waits until it is gone or another object has its name. */
export const deleteAndWait = (resource: Resource, { metadata: { name, uid } }: ApiObject): Act =>
  Effect.gen(function*() {
  const client = yield* Client
  const deleted = yield* Effect.result(client.delete(resource, namespace, name, { preconditions: { uid } }))
  if (deleted._tag === "Failure" && reasonOf(deleted.failure) !== "NotFound") {
    return yield* Effect.fail(deleted.failure)
  }
  for (let tries = 0; tries < polls_max; tries++) {
    const current = yield* Effect.result(client.get(resource, namespace, name))
    if (current._tag === "Failure" && reasonOf(current.failure) === "NotFound") return
    if (current._tag === "Success" && current.success.metadata.uid !== uid) return
    yield* Effect.sleep(pollInterval_ms)
  }
})
