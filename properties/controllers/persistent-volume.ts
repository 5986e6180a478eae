/** Properties of the PersistentVolume controller: claims that can be bound are, and no binding stays incomplete. */
import { isGoing } from "#model/api-server/life.ts"
import { holderOf } from "#model/controllers/persistent-volume.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import type { PersistentVolumeClaim as Claim } from "#model/objects/persistent-volume-claim.ts"
import { equal } from "#model/objects/equality.ts"
import { annotationOf, bindCompleted, boundByController, claimsOf } from "#model/objects/volume-constants.ts"
import { converge_ms } from "#properties/controller/converge.ts"
import { committed, type History } from "#properties/history.ts"
import { changedBeforeEnd, reaction_ms } from "#properties/history/deadlines.ts"
import {
  alsoReading, always, eventually, kept, leadsTo, needing, type Obligation, type Property
} from "#properties/property.ts"
import { namesUnusableVolume } from "#properties/storage/attachments.ts"

const provision_ms = converge_ms + 300_000 // ASSUMED: the driver's longest back-off, after some failures in a row

const immediateIsBound = leadsTo("persistent-volume.immediate-claim-bound",
  "a claim whose StorageClass binds immediately is eventually bound", [61], ({ now }) => {
    const open = new Map<string, Obligation>()
    const mayBeBound = (uid: string): boolean => {
      const claim = now.persistentvolumeclaims.get(uid)
      return claim === undefined || !namesUnusableVolume({ now }, claim)
    }
    return {
      line: (line) => {
        const change = committed(line, "persistentvolumeclaims")
        if (change === undefined) return 0
        const { metadata: { name, uid }, spec, status } = change.object
        const waits = change.type !== "object.deleted" && !isGoing(change.object) && status.phase === "Pending"
          && now.storageclasses.named(spec.storageClassName ?? "")?.volumeBindingMode === "Immediate"
        if (!waits) open.delete(uid)
        else if (!open.has(uid)) {
          open.set(uid, { entity: name, since_ms: line.at_ms, seq: line.seq, within_ms: provision_ms })
          return 1
        }
        return 0
      },
      open: () => [...open].filter(([uid]) => mayBeBound(uid)).map(([, one]) => one)
    }
  }, ["persistentvolumeclaims."])

/** A failed sync of a volume or claim is repeated only at the next resync. */
const resync_ms = 15_000 // --pvclaimbinder-sync-period; pkg/controller/volume/persistentvolume/config/v1alpha1, v1.36
const awaitsResync = (history: History, volume: string, claim: string): boolean =>
  changedBeforeEnd(history, history.now.persistentvolumes, volume, resync_ms + reaction_ms)
  || changedBeforeEnd(history, history.now.persistentvolumeclaims, claim, resync_ms + reaction_ms)

const bindingIsBidirectional = eventually("persistent-volume.binding-bidirectional",
  "at quiescence a bound claim and its volume refer to each other, and both are in phase Bound", [61], (history) => ({
    holds: () => {
      const { now } = history
      const claims = now.persistentvolumeclaims.all()
      for (const volume of now.persistentvolumes.all()) {
        const claim = claims.find(({ metadata }) => metadata.uid === holderOf(volume))
        if (claim === undefined || claim.spec.volumeName !== volume.metadata.name) continue
        if (awaitsResync(history, volume.metadata.uid, claim.metadata.uid)) continue
        if (volume.status.phase !== "Bound" || claim.status.phase !== "Bound") {
          return `${volume.metadata.name} is ${volume.status.phase}, ${claim.metadata.name} is ${claim.status.phase}`
        }
      }
      return claims.length
    }
  }), ["persistentvolumes.", "persistentvolumeclaims."])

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
      return claimed.has(claim.metadata.uid) ? kept
        : `${claim.metadata.name} was bound to ${entity} before any pod used it`
    }
  }, ["persistentvolumes.", "persistentvolumeclaims.", "pods.", "podBinding.began"])
const isClaimedNow = ({ now }: History, key: string): boolean =>
  now.pods.all().some((pod) => claimsOf(pod).includes(key))

/** bindClaimToVolume and updateClaimStatus (pv_controller.go) record what chose the volume and what it offers. */
const statusMatchesVolume = needing(["persistentvolumeclaims", "persistentvolumes"], always(
  "persistent-volume.claim-status-matches-volume",
  "a claim that becomes Bound reports its volume's capacity and access modes, and a Lost claim reports neither",
  [61], ({ now }) =>
    (line) => {
      const change = committed(line, "persistentvolumeclaims")
      if (change?.type !== "object.updated") return undefined
      const { object: { metadata: { name }, spec, status: { accessModes, capacity, phase } }, previous } = change
      if (phase === previous.status.phase) return undefined
      if (phase === "Lost") return accessModes ?? capacity ? `${name} is Lost but has accessModes or capacity` : kept
      const volume = now.persistentvolumes.named(spec.volumeName ?? "")?.spec
      if (phase !== "Bound" || volume === undefined) return undefined
      return equal(accessModes, volume.accessModes) && equal(capacity, volume.capacity) ? kept
        : `${name} reports ${JSON.stringify({ accessModes, capacity })}, which differs from ${spec.volumeName}`
    }, ["persistentvolumeclaims.updated"]))

const choiceIsAnnotated = always("persistent-volume.bound-by-controller-annotated",
  "a claim has the bound-by-controller annotation exactly when the controller chose its volume", [61], () =>
    (line) => {
      const change = committed(line, "persistentvolumeclaims")
      if (change?.type !== "object.updated") return undefined
      const { object, previous } = change
      const isNamed = annotationOf(previous, bindCompleted) === undefined
        && annotationOf(object, bindCompleted) !== undefined
      if (!isNamed || annotationOf(previous, boundByController) !== undefined) return undefined
      const wasChosen = previous.spec.volumeName === undefined
      return (annotationOf(object, boundByController) !== undefined) === wasChosen ? kept
        : `${object.metadata.name} ${wasChosen ? "lacks" : "wrongly has"} the bound-by-controller annotation`
    }, ["persistentvolumeclaims.updated"])

/** syncVolume. A binding that bypasses the controller may wait for it forever. */
const phaseConverges = eventually("persistent-volume.phase-converges",
  "at quiescence a volume's phase (Available, Bound or Released) matches the state of its claim", [61], (history) => ({
    holds: () => {
      const { now } = history
      const volumes = now.persistentvolumes.all().filter((volume) => !isGoing(volume))
      for (const volume of volumes) {
        const claim = now.persistentvolumeclaims.get(holderOf(volume))
        if (claim !== undefined && claim.spec.volumeName === undefined) continue
        if (awaitsResync(history, volume.metadata.uid, holderOf(volume))) continue
        const { name } = volume.metadata
        const wanted = holderOf(volume) === "" ? "Available" : claim?.spec.volumeName === name ? "Bound" : "Released"
        // A volume whose reclaim failed stays Failed (pv_controller.go, syncVolume).
        const phase = volume.status.phase === "Failed" ? "Released" : volume.status.phase
        if (phase !== wanted) return `${name} is ${volume.status.phase}, and should be ${wanted}`
      }
      return volumes.length
    }
  }), ["persistentvolumes.", "persistentvolumeclaims."])

const ofBindings = ["persistentvolumes", "persistentvolumeclaims", "times"] as const
export const properties: ReadonlyArray<Property> = [
  needing(["persistentvolumeclaims", "storageclasses"], alsoReading(["persistentvolumes"], immediateIsBound)),
  needing(ofBindings, bindingIsBidirectional), waitsForConsumer, statusMatchesVolume, choiceIsAnnotated,
  needing(ofBindings, phaseConverges)
]
