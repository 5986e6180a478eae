/** Properties of the PersistentVolume controller: claims that can be bound are, and no binding stays incomplete. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { holderOf } from "#model/controllers/persistent-volume.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { driverRetry_ms_max } from "#model/limits/storage.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import type { PersistentVolumeClaim as Claim } from "#model/objects/persistent-volume-claim.ts"
import { equal } from "#model/objects/equality.ts"
import { annotationOf, bindCompleted, boundByController, claimsOf } from "#model/objects/volume-constants.ts"
import { volumeFinalizers } from "#properties/foreign-writes.ts"
import { settled_ms, slow } from "#properties/history/bounds.ts"
import { committed, type History } from "#properties/history.ts"
import { changedBeforeEnd, reaction_ms } from "#properties/history/deadlines.ts"
import {
  always, eventually, leadsTo, type Property, satisfied, sharing, type Traits, type Unless
} from "#properties/property.ts"
import { meetsRequest, namesUnusableVolume } from "#properties/storage/attachments.ts"
import { classNotObserved, isBoundWithoutClass } from "#properties/storage/unobserved-class.ts"

const immediateIsBound = leadsTo({
  id: "persistent-volume.immediate-claim-bound",
  says: "a claim whose StorageClass binds immediately is eventually bound",
  invariants: [61], each: "persistentvolumeclaims", needs: ["storageclasses"], optional: ["persistentvolumes"],
  while: (claim, { now }) => !hasDeletionTimestamp(claim) && claim.status.phase === "Pending"
    && now.storageclasses.named(claim.spec.storageClassName ?? "")?.volumeBindingMode === "Immediate",
  unless: [{ name: "unusable-volume", when: (claim, { history }) => namesUnusableVolume(history, claim) }],
  // After several failures in a row, the driver waits for its longest backoff.
  by: "controller-manager", within_ms: settled_ms + slow(driverRetry_ms_max),
  detail: () => "it is Pending, expected Bound"
})

/** A failed sync of a volume or claim is repeated only at the next resync. */
const resync_ms = 15_000 // --pvclaimbinder-sync-period; pkg/controller/volume/persistentvolume/config/v1alpha1, v1.36
const awaitsResync: Unless<PersistentVolume> = { name: "not-yet-due", when: (volume, { history, now }) =>
  changedBeforeEnd(history, now.persistentvolumes, volume.metadata.uid, resync_ms + reaction_ms)
  || changedBeforeEnd(history, now.persistentvolumeclaims, holderOf(volume), resync_ms + reaction_ms) }

const claimOf = ({ now }: History, volume: PersistentVolume) => now.persistentvolumeclaims.get(holderOf(volume))

const bindingIsBidirectional = eventually({
  id: "persistent-volume.binding-bidirectional",
  says: "at quiescence a claim and a volume that refer to each other are both in phase Bound",
  invariants: [61], each: "persistentvolumes", needs: ["persistentvolumeclaims", "times"], unless: [awaitsResync],
  while: (volume, { history }) => claimOf(history, volume)?.spec.volumeName === volume.metadata.name,
  check: (volume, { history }) => {
    const claim = claimOf(history, volume)!
    return (volume.status.phase === "Bound" && claim.status.phase === "Bound")
      || `is ${volume.status.phase} and its claim ${keyOf(claim)} is ${claim.status.phase}; expected both to be Bound`
  }
})

/** The WaitForFirstConsumer claim that this event binds an available volume to, if any. */
const givenTo = ({ now }: History, line: Line): Claim | undefined => {
  const change = committed(line, "persistentvolumes")
  if (change?.type !== "object.updated" || change.previous.spec.claimRef !== undefined) return undefined
  const claim = now.persistentvolumeclaims.known(holderOf(change.object))
  const { storageClassName = "", volumeName = "" } = claim?.spec ?? {}
  const waits = now.storageclasses.named(storageClassName)?.volumeBindingMode === "WaitForFirstConsumer"
  return waits && volumeName === "" ? claim : undefined
}
const waitsForConsumer = always("persistent-volume.delayed-binding-waits-for-pod",
  "a WaitForFirstConsumer claim is bound to an available volume only after a pod uses the claim", [61], (history) => {
    const { now } = history
    /** By uid, so that two claims with the same name are tracked separately. */
    const claimed = new Set<string>()
    return (line) => {
      const { entity, event } = line
      const pod = committed(line, "pods")?.object
      for (const key of pod === undefined ? [] : claimsOf(pod)) {
        claimed.add(now.persistentvolumeclaims.named(key)?.metadata.uid ?? "")
      }
      // The scheduler may not have observed yet that the pod was deleted, or which claim has that name now.
      const binding = event.type === "podBinding.began" ? now.pods.known(entity) : undefined
      for (const key of binding === undefined ? [] : claimsOf(binding)) {
        for (const { object } of now.persistentvolumeclaims.history(key)) claimed.add(object?.metadata.uid ?? "")
      }
      const created = committed(line, "persistentvolumeclaims")
      if (created?.type === "object.created" && isClaimedNow(history, keyOf(created.object))) claimed.add(entity)
      const claim = givenTo(history, line)
      if (claim === undefined) return undefined
      if (claimed.has(claim.metadata.uid)) return satisfied
      return isBoundWithoutClass(history, line, claim) ? classNotObserved
        : `${claim.metadata.name} was bound to ${entity} before any pod used it`
    }
  }, ["persistentvolumes.", "persistentvolumeclaims.", "pods.", "podBinding.began"], { alsoAbout: ["scheduler"] })
const isClaimedNow = ({ now }: History, key: string): boolean =>
  now.pods.all().some((pod) => claimsOf(pod).includes(key))

/** bindClaimToVolume and updateClaimStatus (pv_controller.go) record what chose the volume and what it offers. */
const statusMatchesVolume = always({
  id: "persistent-volume.claim-status-matches-volume",
  says: "a claim that becomes Bound reports its volume's capacity and access modes, and a Lost claim reports neither",
  invariants: [61], each: "persistentvolumeclaims.updated", needs: ["persistentvolumes"],
  while: ({ spec, status: { phase } }, { now, previous }) => phase !== previous.status.phase
    && (phase === "Lost" || (phase === "Bound" && now.persistentvolumes.named(spec.volumeName ?? "") !== undefined)),
  check: ({ spec, status }, { now }) => {
    const volume = status.phase === "Lost" ? undefined : now.persistentvolumes.named(spec.volumeName!)!.spec
    const [found, expected] = [status, volume].map((one) => [one?.accessModes, one?.capacity])
    return equal(found, expected) || `is ${status.phase} with the accessModes and capacity ${JSON.stringify(found)}, `
      + `expected ${JSON.stringify(expected)}`
  }
})

const choiceIsAnnotated = always({
  id: "persistent-volume.bound-by-controller-annotated",
  says: "a claim has the bound-by-controller annotation exactly when the controller chose its volume",
  invariants: [61], each: "persistentvolumeclaims.updated",
  while: (claim, { previous }) => annotationOf(claim, bindCompleted) !== undefined
    && [bindCompleted, boundByController].every((name) => annotationOf(previous, name) === undefined),
  check: (claim, { previous }) => {
    const wasChosen = previous.spec.volumeName === undefined
    return (annotationOf(claim, boundByController) !== undefined) === wasChosen
      || `${wasChosen ? "lacks" : "wrongly has"} the bound-by-controller annotation`
  }
})

/** syncVolume. A binding that bypasses the controller may wait for it forever. */
const phaseConverges = eventually({
  id: "persistent-volume.phase-converges",
  says: "at quiescence a volume's phase (Available, Bound or Released) matches the state of its claim",
  invariants: [61], each: "persistentvolumes", needs: ["persistentvolumeclaims", "times"], unless: [awaitsResync],
  while: (volume, { history }) => {
    const claim = claimOf(history, volume)
    return !hasDeletionTimestamp(volume) && (claim === undefined || claim.spec.volumeName !== undefined)
  },
  check: (volume, { history }) => {
    const { metadata: { name }, status: { phase } } = volume
    const expectedPhase = holderOf(volume) === "" ? "Available"
      : claimOf(history, volume)?.spec.volumeName === name ? "Bound" : "Released"
    // A volume whose reclaim failed stays Failed.
    return (phase === "Failed" ? "Released" : phase) === expectedPhase || `is ${phase}, expected ${expectedPhase}`
  }
})

/** A volume that a user reserved for the claim is bound whatever its class and modes are (FindMatchingVolume). */
const choiceMeetsRequest = always({
  id: "persistent-volume.chosen-volume-meets-request",
  says: "an unreserved volume is bound only to a claim whose size, class and modes it has",
  invariants: [61], each: "persistentvolumes.updated", needs: ["persistentvolumeclaims"],
  while: (volume, { history, previous }) => previous.spec.claimRef === undefined
    && annotationOf(volume, boundByController) !== undefined && claimOf(history, volume) !== undefined,
  check: (volume, { history }) => meetsRequest(volume, claimOf(history, volume)!)
    || `was bound to ${keyOf(claimOf(history, volume)!)}, but lacks the size, class or modes that the claim requests`
})

const traits: Traits = {
  releasedBy: [...volumeFinalizers, "persistentvolumeclaims/status", "persistentvolumes/status"]
}

export const properties: ReadonlyArray<Property> = sharing(traits, [
  immediateIsBound, bindingIsBidirectional, waitsForConsumer,
  statusMatchesVolume, choiceIsAnnotated, choiceMeetsRequest, phaseConverges])
