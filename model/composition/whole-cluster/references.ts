/**
 * What the components do about the objects that a pod refers to: its claims, ConfigMaps and Secrets.
 * Source: plugins/volumebinding/volume_binding.go podHasPVCs; pkg/controller/statefulset/stateful_pod_control.go
 *         createPersistentVolumeClaims; pkg/controller/volume/pvcprotection; pkg/kubelet/kubelet_pods.go, v1.36.
 * Deviates: Every claim gets a volume that any node can attach, and the search has neither PersistentVolumes nor
 * VolumeAttachments. No verdict rests on this, because the exhaustive search claims *held* only of its scopes, and the
 * simulator must repeat its counterexamples.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { Mover, Observed, Sync } from "#model/composition/mover.ts"
import { patched, type Request } from "#model/composition/requests.ts"
import { metadataOf } from "#model/composition/new-objects.ts"
import { claimProtection } from "#model/composition/whole-cluster/api-server.ts"
import { withClaimsBack } from "#model/composition/zonal-volumes.ts"
import type { PersistentVolumeClaim as Claim } from "#model/objects/persistent-volume-claim.ts"
import type { Pod } from "#model/objects/pod.ts"
import { problemWith, referencesOf } from "#model/objects/pod/references.ts"
import type { StatefulSet } from "#model/objects/stateful-set.ts"
import { isActive, isOver } from "#model/pod/phase.ts"

export const claimNamesOf = ({ spec }: Pod): ReadonlyArray<string> =>
  (spec.volumes ?? []).flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? [])

const claimOf = (objects: Observed, { metadata }: Pod, name: string): Claim | undefined =>
  objects.persistentvolumeclaims.named(`${metadata.namespace}/${name}`)

/** True if none of the pod's claims is missing or terminating. */
export const hasClaims = (objects: Observed, pod: Pod): boolean =>
  claimNamesOf(pod).every((name) => {
    const claim = claimOf(objects, pod, name)
    return claim !== undefined && !hasDeletionTimestamp(claim)
  })

/** Removes the pod's claims before the scheduler's rules see it. In the search, a volume never restricts the node. */
export const withoutClaimVolumes = (pod: Pod): Pod => {
  if (claimNamesOf(pod).length === 0) return pod
  const volumes = pod.spec.volumes!.filter(({ persistentVolumeClaim }) => persistentVolumeClaim === undefined)
  return patched(pod, { spec: { volumes } })
}

const hasReferences = (objects: Observed, pod: Pod): boolean =>
  referencesOf(pod.spec).every((reference) => {
    const { namespace } = pod.metadata
    const object = objects[reference.resource].named(`${namespace}/${reference.name}`)
    return problemWith(reference, namespace, object) === undefined
  })

/** True if the kubelet cannot start the pod's containers yet. */
export const awaitsReferences = (objects: Observed, pod: Pod): boolean =>
  isActive(pod) && pod.status.phase === "Pending" && !(hasReferences(objects, pod) && hasClaims(objects, pod))

const claimFor = (set: StatefulSet, pod: Pod, { metadata, spec }: Partial<Claim>): Claim =>
  ({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: {
      ...metadata,
      ...metadataOf(`${metadata!.name}-${pod.metadata.name}`, pod.metadata.namespace),
      labels: { ...metadata!.labels, ...set.spec.selector.matchLabels }
    },
    spec,
    status: {}
  }) as Claim

/** The StatefulSet controller creates a pod's missing claims first, and no pod whose claim is terminating. */
export const withClaimsFirst = (objects: Observed, set: StatefulSet, sync: Sync): ReadonlyArray<Sync> => {
  const [request] = sync.requests
  const templates = (set.spec.volumeClaimTemplates ?? []) as ReadonlyArray<Partial<Claim>>
  if (request?.verb !== "create" || request.target.kind !== "Pod") return [sync]
  const pod = withClaimsBack(request.target, set)
  const claims = templates.map((template) => claimFor(set, pod, template))
  const missing = claims.find(({ metadata }) => claimOf(objects, pod, metadata.name) === undefined)
  if (missing !== undefined) return [{ requests: [{ verb: "create", target: missing }] }]
  const isBlocked = claims.some(({ metadata }) => hasDeletionTimestamp(claimOf(objects, pod, metadata.name)!))
  return isBlocked ? [] : [{ requests: [{ verb: "create", target: pod }] }]
}

/** Kubernetes' controller lists the pods from the API server before it releases a claim, so this mover has no lag. */
export const claimProtectionMover: Mover = {
  name: "the PVC protection controller",
  of: "persistentvolumeclaims",
  syncs: (objects, claim: Claim) => {
    const { finalizers: present = [], name, namespace } = claim.metadata
    const setting = (finalizers: ReadonlyArray<string>): ReadonlyArray<Sync> => {
      const request: Request = { verb: "update", target: claim, object: patched(claim, { metadata: { finalizers } }) }
      return [{ requests: [request] }]
    }
    const isProtected = present.includes(claimProtection)
    if (!hasDeletionTimestamp(claim)) return isProtected ? [] : setting([...present, claimProtection])
    const isUser = (pod: Pod): boolean => Boolean(pod.spec.nodeName) && claimNamesOf(pod).includes(name)
    if (!isProtected || objects.pods.by("namespace", namespace).some(isUser)) return []
    return setting(present.filter((finalizer) => finalizer !== claimProtection))
  }
}

/** True if another node runs a pod with one of this pod's claims. */
export const sharesClaimAcrossNodes = (objects: Observed, pod: Pod): boolean => {
  const names = claimNamesOf(pod)
  const isPlaced = (other: Pod): boolean => Boolean(other.spec.nodeName) && !isOver(other)
  if (names.length === 0 || !isPlaced(pod)) return false
  const elsewhere = objects.pods.all().filter((other) => isPlaced(other) && other.spec.nodeName !== pod.spec.nodeName)
  return elsewhere.some((other) => claimNamesOf(other).some((name) => names.includes(name)))
}
