/**
 * Finds volumes on one node for a pod's WaitForFirstConsumer claims: available volumes that the node can reach, or else
 * new ones from the StorageClass's provisioner.
 * Source: framework/plugins/volumebinding/binder.go FindPodVolumes, findMatchingVolumes, checkVolumeProvisions, v1.36.
 */
import { findMatchingVolume, requestedBytes } from "#impl/controller/volume-matching.ts"
import { matchesTerm } from "#model/objects/node-selector.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { annotationOf, selectedNode } from "#model/objects/volume-constants.ts"

export interface Place {
  readonly name: string
  readonly labels: Readonly<Record<string, string>>
}
export interface Offer {
  readonly bindings: ReadonlyArray<{ readonly claim: PersistentVolumeClaim; readonly volume: PersistentVolume }>
  /** The claims that need a volume provisioned. */
  readonly claimsToProvision: ReadonlyArray<PersistentVolumeClaim>
}

/** Whether the node matches the volume's node affinity, if it has one. */
export const isReachable = ({ spec }: PersistentVolume, { labels, name }: Place): boolean =>
  spec.nodeAffinity?.required?.nodeSelectorTerms.some((term) => matchesTerm(term, labels, name)) ?? true

/** Returns undefined if some claim can be neither bound nor provisioned on the node. */
export const offerOf = (
  unboundClaims: ReadonlyArray<PersistentVolumeClaim>, volumes: Iterable<PersistentVolume>, place: Place,
  canProvision: (claim: PersistentVolumeClaim, place: Place) => boolean
): Offer | undefined => {
  const bindings: Array<Offer["bindings"][number]> = []
  const claimsToProvision: Array<PersistentVolumeClaim> = []
  const unusedVolumes = new Set(volumes)
  for (const claim of unboundClaims.toSorted((a, b) => requestedBytes(a) - requestedBytes(b))) {
    const selectedNodeName = annotationOf(claim, selectedNode)
    if (selectedNodeName !== undefined && selectedNodeName !== place.name) return undefined
    const volume = selectedNodeName !== undefined ? undefined
      : findMatchingVolume(claim, unusedVolumes, { isReachable: (one) => isReachable(one, place) })
    if (volume !== undefined) {
      unusedVolumes.delete(volume)
      bindings.push({ claim, volume })
    } else if (canProvision(claim, place)) claimsToProvision.push(claim)
    else return undefined
  }
  return { bindings, claimsToProvision }
}
