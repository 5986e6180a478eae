/**
 * VolumeBinding: accepts only nodes that can reach the pod's bound volumes and can bind or provision its other claims.
 * Source: plugins/volumebinding/volume_binding.go PreFilter, Filter, binder.go FindPodVolumes, v1.36.
 * Deviates: A pod whose ephemeral claim does not exist yet gets the message for any missing claim.
 * (row scheduler-messages)
 */
import { type Plugin, rejection } from "#impl/scheduler/framework.ts"
import { isReachable } from "#impl/scheduler/volume-offer.ts"
import { isBound } from "#impl/scheduler/volumes.ts"
import { equal } from "#model/objects/equality.ts"
import { claimsOf, isForeignClaim } from "#model/objects/volume-constants.ts"
import { keyOf } from "#model/kinds.ts"

const bindConflict = "node(s) didn't find available persistent volumes to bind"
const nodeAffinityConflict = "node(s) didn't match PersistentVolume's node affinity"
const notEnoughSpace = "node(s) did not have enough free storage"
const unboundImmediateClaims = rejection("pod has unbound immediate PersistentVolumeClaims", true)

export const volumeBinding: Plugin = {
  name: "VolumeBinding",
  /** All claims exist here; otherwise VolumeRestrictions has already rejected the pod. */
  preFilter: ({ pod }, { volumes }) => {
    const claims = volumes === undefined ? [] : claimsOf(pod).map((key) => volumes.claim(key)!)
    for (const claim of claims) {
      const { metadata: { deletionTimestamp, name }, spec, status } = claim
      if (status.phase === "Lost") {
        return rejection(`persistentvolumeclaim "${name}" bound to non-existent persistentvolume "${spec.volumeName}"`,
          true)
      }
      if (deletionTimestamp !== undefined) return rejection(`persistentvolumeclaim "${name}" is being deleted`, true)
      if (isForeignClaim(pod, claim)) {
        return rejection(`PVC ${keyOf(claim)} was not created for pod ${keyOf(pod)} (pod is not owner)`, true)
      }
    }
    // A claim with a volumeName counts as Immediate, regardless of its class's binding mode.
    const isWaiting = claims.some((claim) => !isBound(claim)
      && ((claim.spec.volumeName ?? "") !== "" || !volumes!.waitsForConsumer(claim)))
    return isWaiting ? unboundImmediateClaims : undefined
  },
  filter: ({ pod }, { volumes }) => {
    const keys = volumes === undefined ? [] : claimsOf(pod)
    if (volumes === undefined || keys.length === 0) return undefined
    const bound = keys.flatMap((key) => isBound(volumes.claim(key)!) ? [volumes.volumeOf(key)!] : [])
    const offers = volumes.offers(pod)
    return (node) => {
      const reasons = bound.every((volume) => isReachable(volume, node)) ? [] : [nodeAffinityConflict]
      const offer = offers(node)
      if (offer === undefined) reasons.push(bindConflict)
      else if (!volumes.hasCapacityFor(offer, node)) reasons.push(notEnoughSpace)
      return reasons.length === 0 ? undefined : { reasons, isUnresolvable: true }
    }
  },
  queueingHint: (event, { pod }) => event.kind === "nodeAdded"
    || (event.kind === "nodeUpdated" && !equal(event.node.labels, event.before.metadata.labels ?? {}))
    || (event.kind === "claimChanged" && claimsOf(pod).includes(event.claim))
}
