/**
 * controllers/disruption/scales: the total desired replicas of the controllers of some pods.
 * Source: pkg/controller/disruption/disruption.go getExpectedScale, finders, v1.36.
 * Deviates: The scale of a StatefulSet or a ReplicationController is read from the API server. Kubernetes tries its
 * informer cache first. (row budget-from-live-scale)
 */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import { controllerOf } from "#impl/controller.ts"
import type { Informers } from "#impl/informer.ts"
import { kinds, type Resource, resourceOfKind } from "#model/kinds.ts"
import type { Definition } from "#model/objects/custom-resource-definition.ts"
import type { OwnerReference } from "#model/objects/metadata.ts"
import type { Pod } from "#model/objects/pod.ts"

interface Scale {
  readonly uid: string
  readonly replicas: number
}
/** Error: the expected number of pods cannot be determined. */
export class Uncounted {
  readonly _tag = "Uncounted"
  readonly message: string
  constructor(message: string) {
    this.message = message
  }
}

/** The scale of a ReplicaSet, or of the Deployment that owns it. Undefined if it is not in the informer caches. */
const cachedScale = (
  view: Informers["Service"], namespace: string, { name, uid }: OwnerReference
): Scale | undefined => {
  const set = view.of("replicasets").get(`${namespace}/${name}`)
  if (set?.metadata.uid !== uid) return undefined
  const owner = controllerOf(set)
  if (owner?.kind !== "Deployment") return { uid, replicas: set.spec.replicas }
  const deployment = view.of("deployments").get(`${namespace}/${owner.name}`)
  return deployment?.metadata.uid !== owner.uid ? undefined : { uid: owner.uid, replicas: deployment.spec.replicas }
}

/** Returns the established definitions of custom resources, as discovery has them. */
export type Discover = () => ReadonlyArray<Definition>

/** Source: getScaleController. */
const customScale = (
  client: Client["Service"], discover: Discover, namespace: string, { apiVersion, kind, name, uid }: OwnerReference
): Effect.Effect<Scale | undefined, ApiError | Uncounted> => {
  const [group, versionName] = apiVersion.split("/")
  const definition = discover().find(({ spec }) => spec.group === group && spec.names.kind === kind)
  const version = definition?.spec.versions.find((one) => one.name === versionName && one.served)
  if (definition === undefined || version === undefined) {
    return Effect.fail(new Uncounted(`no matches for kind "${kind}" in version "${apiVersion}"`))
  }
  const resource = definition.metadata.name as Resource
  if (version.subresources?.scale === undefined) {
    return Effect.fail(new Uncounted(`${resource} does not implement the scale subresource`))
  }
  return client.getScale(resource, namespace, name).pipe(
    Effect.map(({ metadata, spec }) => metadata.uid === uid ? { uid, replicas: spec.replicas ?? 0 } : undefined),
    Effect.catchTag("NotFound", () => Effect.succeed(undefined)))
}

/** Reads the scale from the API server, as the scale subresource would return it. */
const liveScale = (
  client: Client["Service"], discover: Discover, namespace: string, reference: OwnerReference
): Effect.Effect<Scale | undefined, ApiError | Uncounted> => {
  const { apiVersion, kind, name, uid } = reference
  const resource = resourceOfKind(apiVersion, kind)
  if (resource === undefined) return customScale(client, discover, namespace, reference)
  const { group } = kinds[resource]
  if (resource !== "replicasets" && resource !== "deployments" && resource !== "statefulsets"
    && resource !== "replicationcontrollers") {
    return Effect.fail(new Uncounted(
      `${resource}${group === "" ? "" : `.${group}`} does not implement the scale subresource`))
  }
  return client.get(resource, namespace, name).pipe(
    Effect.map(({ metadata, spec }) => metadata.uid === uid ? { uid, replicas: spec.replicas } : undefined),
    Effect.catchTag("NotFound", () => Effect.succeed(undefined)))
}

/** Returns the total scale. Pods without a controller are ignored. */
export const scaleOf = (
  pods: ReadonlyArray<Pod>, view: Informers["Service"], client: Client["Service"], discover: Discover,
  assumedScale: (uid: string) => number | undefined
): Effect.Effect<number, ApiError | Uncounted> => Effect.gen(function* () {
  const scales = new Map<string, number>()
  const countedOwners = new Set<string>()
  for (const pod of pods) {
    const { metadata: { name, namespace } } = pod
    const reference = controllerOf(pod)
    if (reference === undefined || countedOwners.has(reference.uid)) continue
    const assumed = assumedScale(reference.uid)
    const scale = assumed !== undefined ? { uid: reference.uid, replicas: assumed }
      : cachedScale(view, namespace, reference) ?? (yield* liveScale(client, discover, namespace, reference))
    if (scale === undefined) return yield* Effect.fail(new Uncounted(`found no controllers for pod "${name}"`))
    countedOwners.add(reference.uid)
    scales.set(scale.uid, scale.replicas)
  }
  return [...scales.values()].reduce((total, replicas) => total + replicas, 0)
})
