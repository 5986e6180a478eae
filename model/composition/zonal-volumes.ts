/**
 * The volumes of a StatefulSet's pod in the exhaustive search. They are provisioned in the zone of the pod's first
 * node, as with WaitForFirstConsumer, and later pods of that name must run in that zone.
 * Source: plugins/volumebinding/binder.go AssumePodVolumes, checkBoundClaims, v1.36.
 * Deviates: One claim stands for all of a pod's claims. It is created with the binding, and the rules for volumes are
 * not searched: the scheduler's view has the nodes of other zones as cordoned. No verdict rests on this, because the
 * exhaustive search claims *held* only of its scopes, and the simulator must repeat its counterexamples.
 */
import type { Caches } from "#model/caches.ts"
import { metadataOf } from "#model/composition/new-objects.ts"
import { patched, type Request } from "#model/composition/requests.ts"
import { keyOf, type Objects } from "#model/kinds.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { type StatefulSet, withClaimVolumes } from "#model/objects/stateful-set.ts"
import { zoneLabel } from "#model/objects/taints.ts"

export const selectedNode = "volume.kubernetes.io/selected-node"
const marker = "plimsoll/has-zonal-volumes"

/** The pod as the search stores it: with a mark in place of the volumes of its claims. */
export const withoutClaims = (pod: Pod): Pod => {
  const { volumes = [] } = pod.spec
  const others = volumes.filter(({ persistentVolumeClaim }) => persistentVolumeClaim === undefined)
  if (others.length === volumes.length) return pod
  return patched(pod, {
    metadata: { annotations: { ...pod.metadata.annotations, [marker]: "" } },
    spec: { volumes: others }
  })
}

const hasVolumes = ({ metadata }: Pod): boolean => metadata.annotations?.[marker] !== undefined

/** The nodes as the pod's filters see them. */
export const nodesFor = (caches: Caches, pod: Pod): ReadonlyArray<Node> => {
  const claim = hasVolumes(pod) ? caches.persistentvolumeclaims.named(keyOf(pod)) : undefined
  if (claim === undefined) return caches.nodes.all()
  const zone = caches.nodes.named(claim.metadata.annotations![selectedNode]!)?.metadata.labels?.[zoneLabel]
  const isInZone = ({ metadata }: Node): boolean => metadata.labels?.[zoneLabel] === zone
  return caches.nodes.all().map((node) => (isInZone(node) ? node : patched(node, { spec: { unschedulable: true } })))
}

/** What precedes the pod's binding to the node. */
export const provisioning = (caches: Caches, pod: Pod, node: string): ReadonlyArray<Request> => {
  if (!hasVolumes(pod) || caches.persistentvolumeclaims.named(keyOf(pod)) !== undefined) return []
  const metadata = { ...metadataOf(pod.metadata.name, pod.metadata.namespace), annotations: { [selectedNode]: node } }
  const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata }
  return [{ verb: "create", target: claim as unknown as Objects["persistentvolumeclaims"] }]
}

/** Undoes `withoutClaims` for a pod of the set. The search of a user's design has the claims themselves. */
export const withClaimsBack = (pod: Pod, set: StatefulSet): Pod => {
  if (!hasVolumes(pod)) return pod
  const { [marker]: _, ...annotations } = pod.metadata.annotations!
  const { volumes } = withClaimVolumes(set.spec.template.spec, set.spec, `-${pod.metadata.name}`)
  const metadata = { annotations: Object.keys(annotations).length === 0 ? undefined : annotations }
  return patched(pod, { metadata, spec: { volumes } })
}
