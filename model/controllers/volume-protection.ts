/**
 * volume-protection: removes the protection finalizer from a deleted claim once no pod uses it, and from a deleted
 * volume once it is not bound.
 *
 * States: those of the shared controller sync (model/controller.ts); the lifecycles of claims and volumes are in
 *         model/controllers/persistent-volume.ts.
 * Time:   none.
 * Errors: a failed write is retried.
 * Source: kubernetes.io, "Storage Object in Use Protection"; pvc_protection_controller.go, v1.36.
 */
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { Pod } from "#model/objects/pod.ts"
import { claimNameOf, isClaimed, isForeignClaim } from "#model/objects/volume-constants.ts"

/** True if the pod is in `namespace` and has a volume for the claim `name`. */
export const isUsedBy = (namespace: string, name: string, { metadata, spec }: Pod): boolean =>
  metadata.namespace === namespace
    && spec.volumes?.some((volume) => claimNameOf({ metadata }, volume) === name) === true
/** An ephemeral volume protects only the pod's own claim, and only until the pod has shut down (podUsesPVC). */
export const isReleasedBy = (pod: Pod, claim: PersistentVolumeClaim): boolean =>
  pod.spec.volumes?.some((volume) => volume.persistentVolumeClaim?.claimName === claim.metadata.name) !== true
    && (pod.metadata.deletionGracePeriodSeconds === 0 || isForeignClaim(pod, claim))
/** True if the pod uses any claim. */
export const hasClaims = ({ spec }: Pick<Pod, "spec">): boolean =>
  spec.volumes?.some(isClaimed) === true
