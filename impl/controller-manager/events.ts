/**
 * The Events of the controllers, derived from the outcomes of their requests and from the Nodes that they observe.
 *
 * Source: pkg/controller/controller_utils.go RealPodControl, statefulset/stateful_pod_control.go, deployment/sync.go,
 * job/job_controller.go, cronjob/cronjob_controllerv2.go, util/node/controller_utils.go, v1.36.
 * Deviates: Only the controllers of workloads and nodes write Events, and only about what they create, delete, scale,
 * finish or find not ready. (row events-of-controllers)
 */
import { Effect } from "effect"
import { Client } from "#impl/client.ts"
import { type ApiError, hasCause, messageOf } from "#impl/client/errors.ts"
import { Events, referenceTo } from "#impl/client/events.ts"
import type { Occurrence, Reference } from "#impl/client/events/correlator.ts"
import { Informers } from "#impl/informer.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import { type ApiObject, type GivenObject, isKind, keyOf, type Resource } from "#model/kinds.ts"
import type { Job } from "#model/objects/job.ts"
import type { Node } from "#model/objects/node.ts"

type Api = Client["Service"]
type Emit = (about: Reference | undefined, type: Occurrence["type"], reason: string, message: string) => void
/** Returns the methods of a controller's client that also record Events. */
type Recording = (client: Api, emit: Emit, view: Informers["Service"]) => Partial<Api>

const ownerOf = ({ metadata = {} }: GivenObject): Reference | undefined => {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller === true)
  return owner && { apiVersion: owner.apiVersion, kind: owner.kind, name: owner.name, uid: owner.uid,
    namespace: metadata.namespace! }
}

const observed = <A>(
  request: Effect.Effect<A, ApiError>, onSuccess: (response: A) => void, onFailure?: (error: ApiError) => void
): Effect.Effect<A, ApiError> => Effect.tapError(
  Effect.tap(request, (response) => Effect.sync(() => onSuccess(response))),
  (error) => Effect.sync(() => onFailure?.(error)))

/** The message about a creation or deletion. `error` is undefined after a success. */
type Wording = (verb: "Create" | "Delete", name: string, owner: string, error?: string) => string
const gerunds = { Create: "creating", Delete: "deleting" }
const ofPods: Wording = (verb, name, _, error) =>
  error === undefined ? `${verb}d pod: ${name}` : `Error ${gerunds[verb]}: ${error}`
const ofStatefulPods: Wording = (verb, name, owner, error) =>
  `${verb} Pod ${name} in StatefulSet ${owner} ${error === undefined ? "successful" : `failed error: ${error}`}`
const ofJobs: Wording = (verb, name, _, error) =>
  error === undefined ? `${verb}d job ${name}` : `Error ${gerunds[verb]} job: ${error}`

const dependents = (owned: Resource, wording: Wording): Recording => (client, emit, view) => {
  const report = (verb: "Create" | "Delete", object: GivenObject, error?: ApiError): void => {
    if (error !== undefined && (error._tag === "NotFound" || hasCause(error, "NamespaceTerminating"))) return
    const owner = ownerOf(object)
    emit(owner, error ? "Warning" : "Normal", `${error ? "Failed" : "Successful"}${verb}`,
      wording(verb, object.metadata?.name ?? "", owner?.name ?? "", error && messageOf(error)))
  }
  return {
    create: (resource, object, options) => {
      const request = client.create(resource, object, options)
      return resource !== owned ? request
        : observed(request, (created) => report("Create", created), (error) => report("Create", object, error))
    },
    delete: (resource, namespace, name, options) => {
      const request = client.delete(resource, namespace, name, options)
      const object = resource === owned ? view.of(owned).get(`${namespace}/${name}`) : undefined
      return object === undefined ? request
        : observed(request, () => report("Delete", object), (error) => report("Delete", object, error))
    }
  }
}

const deployments: Recording = (client, emit, view) => {
  const sets = view.of("replicasets")
  /** By uid: the replicas after the controller's last write, which the cache may not have yet. */
  const written = new Map<string, { readonly replicas: number; readonly revision: number }>()
  sets.addHandlers({ deleted: ({ metadata }) => void written.delete(metadata.uid) })
  const replicasOf = (given: GivenObject): number => {
    const [own, cached] = [written.get(given.metadata!.uid!), sets.get(keyOf(given as ApiObject))]
    const isOwnNewer = own !== undefined && own.revision > Number(cached?.metadata.resourceVersion ?? 0)
    return isOwnNewer ? own.replicas : cached?.spec.replicas ?? 0
  }
  const scaledFrom = (before: number) => (set: ApiObject): void => {
    if (!isKind(set, "ReplicaSet")) return
    const { metadata: { name, resourceVersion, uid }, spec: { replicas } } = set
    written.set(uid, { replicas, revision: Number(resourceVersion) })
    if (replicas === before) return
    emit(ownerOf(set), "Normal", "ScalingReplicaSet",
      `Scaled ${replicas > before ? "up" : "down"} replica set ${name} from ${before} to ${replicas}`)
  }
  return {
    create: (resource, object, options) => observed(client.create(resource, object, options), scaledFrom(0)),
    update: (resource, object, options) =>
      observed(client.update(resource, object, options), scaledFrom(replicasOf(object)))
  }
}

const jobs: Recording = (client, emit, view) => {
  const report = (before: Job | undefined, job: Job): void => {
    for (const { message = "", reason = "", status, type } of job.status.conditions ?? []) {
      if (before?.status.conditions?.some((one) => one.type === type && one.status === status)) continue
      if (type === "Complete") emit(referenceTo(job), "Normal", "Completed", "Job completed")
      else if (type === "Failed") emit(referenceTo(job), "Warning", reason, message)
      else if (type === "Suspended") {
        emit(referenceTo(job), "Normal", status === "True" ? "Suspended" : "Resumed", message)
      }
    }
  }
  return {
    ...dependents("pods", ofPods)(client, emit, view),
    updateStatus: (resource, object) => {
      const before = view.of("jobs").get(keyOf(object as ApiObject))
      return observed(client.updateStatus(resource, object), (job) => report(before, job as Job))
    }
  }
}

const isReady = ({ status }: Node): boolean =>
  status.conditions?.find(({ type }) => type === "Ready")?.status === "True"

const nodes: Recording = (client, emit, view) => {
  const report = (node: Node, reason: string, message: string): void =>
    emit(referenceTo(node), "Normal", reason, `Node ${node.metadata.name} ${message}`)
  view.of("nodes").addHandlers({
    added: (node) => report(node, "RegisteredNode", `event: Registered Node ${node.metadata.name} in Controller`),
    updated: (before, node) => {
      if (isReady(before) && !isReady(node)) report(node, "NodeNotReady", "status is now: NodeNotReady")
    },
    deleted: (node) => report(node, "RemovingNode", `event: Removing Node ${node.metadata.name} from Controller`)
  })
  return {
    updateStatus: (resource, object) => observed(client.updateStatus(resource, object), (updated) => {
      if (resource === "pods") emit(referenceTo(updated), "Warning", "NodeNotReady", "Node is not ready")
    })
  }
}

const recordings = new Map<string, Recording>([
  ["replicaset-controller", dependents("pods", ofPods)], ["daemonset-controller", dependents("pods", ofPods)],
  ["statefulset-controller", dependents("pods", ofStatefulPods)], ["cronjob-controller", dependents("jobs", ofJobs)],
  ["replicationcontroller-controller", dependents("pods", ofPods)],
  ["deployment-controller", deployments], ["job-controller", jobs], ["node-lifecycle", nodes]
])

/** The controllers whose Events name another source than the controller. */
const sourceNames: Readonly<Record<string, string>> = {
  "node-lifecycle": "node-controller",
  "replicationcontroller-controller": "replication-controller"
}

/** The same controller, which records its Events if its process has a recorder. */
export const recordingEvents = ({ name, run }: Controller): Controller => ({
  name,
  run: Effect.gen(function*() {
    const [recording, recorder, client] = [recordings.get(name), yield* Events, yield* Client]
    if (recording === undefined || recorder === undefined) return yield* run
    const source = { component: sourceNames[name] ?? name }
    const emit: Emit = (involvedObject, type, reason, message) =>
      involvedObject && recorder.record({ source, involvedObject, type, reason, message })
    return yield* Effect.provideService(run, Client, { ...client, ...recording(client, emit, yield* Informers) })
  })
})
