/** Properties of the PersistentVolume controller: claims that can be bound are, and no binding stays incomplete. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { holderOf } from "#model/controllers/persistent-volume.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { driverRetry_ms_max } from "#model/limits/storage.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import type { PersistentVolumeClaim as Claim } from "#model/objects/persistent-volume-claim.ts"
import {
  annotationOf, bindCompleted, boundByController, claimsOf, classNameOf, driver, provisioner
} from "#model/objects/volume-constants.ts"
import { claimBinder, volumeBinder } from "#properties/kubernetes/controllers/persistent-volume/component.ts"
import { volumeFinalizers } from "#properties/framework/foreign-writes.ts"
import { slow, sync_ms } from "#properties/framework/history/bounds.ts"
import { committed, type History } from "#properties/framework/history.ts"
import type { Version } from "#properties/framework/history/versioned.ts"
import {
  always, type Exemption, leadsTo, type Property, satisfied, sharing, type Traits
} from "#properties/framework/property.ts"
import { allowed, prompt, settled } from "#properties/framework/specification/checks.ts"
import { meetsRequest, namesUnusableVolume } from "#properties/kubernetes/storage/attachments.ts"
import { driverBackoff, driverCall_ms, showsDriver } from "#properties/kubernetes/storage/driver-deadlines.ts"
import { isProvisioned } from "#properties/kubernetes/storage/provisioning.ts"
import { classNotObserved, isBoundWithoutClass } from "#properties/kubernetes/storage/unobserved-class.ts"

const unusableVolume: Exemption = {
  name: "unusable-volume", reason: "A claim that names a missing, taken or unsuitable volume is never bound to another."
}

/** The last state of the volume that the driver has made for the claim, if it has made one. */
const provisioned = ({ now }: History, { metadata }: Claim): Version<PersistentVolume> | undefined => {
  const [last] = now.persistentvolumes.history(`pvc-${metadata.uid}`)
  return last
}

/** The binder's own steps have deadlines of their own, so only the driver's step needs a short one here. */
const awaitsDriver = (history: History, claim: Claim): boolean => showsDriver(history)
  && annotationOf(claim, provisioner) === driver && (claim.spec.volumeName ?? "") === ""
  && provisioned(history, claim)?.object === undefined

/** A claim of a class without a provisioner waits until a user creates a volume. The binder's rules cover that. */
const provisionsAtOnce = (history: History, claim: Claim): boolean => {
  const storageClass = history.now.storageclasses.named(classNameOf(claim) ?? "")
  return storageClass?.volumeBindingMode === "Immediate" && isProvisioned(history, storageClass, claim)
}

const immediateIsBound = leadsTo({
  id: "persistent-volume.immediate-claim-bound",
  says: "a claim whose StorageClass has a provisioner and binds immediately is eventually bound",
  invariants: [61], each: "persistentvolumeclaims", needs: ["storageclasses"], optional: ["persistentvolumes"],
  while: (claim, { history }) => !hasDeletionTimestamp(claim) && claim.status.phase === "Pending"
    && provisionsAtOnce(history, claim),
  unless: [
    { ...unusableVolume, when: (claim, { history }) => namesUnusableVolume(history, claim) },
    driverBackoff("csi-provisioner", awaitsDriver)
  ],
  restarts: (claim, previous) => annotationOf(claim, provisioner) !== annotationOf(previous, provisioner),
  from_ms: (claim, { history }) => provisioned(history, claim)?.at_ms ?? -Infinity,
  // The claim needs the driver and the controller manager, so the deadline runs on the clock of the whole cluster.
  afterRecovery: true,
  within: "one call of the simulated driver for each ten claims; otherwise the longest back-off of a driver",
  within_ms: (claim, { history }) =>
    awaitsDriver(history, claim) ? driverCall_ms(history) : sync_ms + slow(driverRetry_ms_max),
  detail: () => "it is Pending, expected Bound"
})

const claimOf = ({ now }: History, volume: PersistentVolume) => now.persistentvolumeclaims.get(holderOf(volume))

/** The WaitForFirstConsumer claim that this event binds an available volume to, if any. */
const givenTo = ({ now }: History, line: Line): Claim | undefined => {
  const change = committed(line, "persistentvolumes")
  if (change?.type !== "object.updated" || change.previous.spec.claimRef !== undefined) return undefined
  const claim = now.persistentvolumeclaims.known(holderOf(change.object))
  const { volumeName = "" } = claim?.spec ?? {}
  const waits = now.storageclasses.named(classNameOf(claim) ?? "")?.volumeBindingMode === "WaitForFirstConsumer"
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

/** A claim that is marked as bound gets the volume that it names without a comparison (syncBoundClaim). */
const isChosenFor = (claim: Claim | undefined, { metadata }: PersistentVolume): boolean =>
  claim !== undefined && (annotationOf(claim, bindCompleted) === undefined || claim.spec.volumeName !== metadata.name)

/** A volume that a user reserved for the claim is bound whatever its class and modes are (FindMatchingVolume). */
const choiceMeetsRequest = always({
  id: "persistent-volume.chosen-volume-meets-request",
  says: "an unreserved volume is bound only to a claim whose size, class and modes it has",
  invariants: [61], each: "persistentvolumes.updated", needs: ["persistentvolumeclaims"],
  while: (volume, { history, previous }) => previous.spec.claimRef === undefined
    && annotationOf(volume, boundByController) !== undefined && isChosenFor(claimOf(history, volume), volume),
  check: (volume, { history }) => meetsRequest(volume, claimOf(history, volume)!)
    || `was bound to ${keyOf(claimOf(history, volume)!)}, but lacks the size, class or modes that the claim requests`
})

const traits: Traits = {
  releasedBy: [...volumeFinalizers, "persistentvolumeclaims/status", "persistentvolumes/status"]
}

export const properties: ReadonlyArray<Property> = sharing(traits, [
  immediateIsBound, waitsForConsumer, choiceMeetsRequest,
  allowed(claimBinder, {
    id: "persistent-volume.claim-status-matches-volume", aliases: ["persistent-volume.bound-by-controller-annotated"],
    says: "a claim is bound only to a best match, is provisioned only without one, and reports its volume",
    invariants: [61],
    conditions: { "volume.reserved": "all", "volume.bound": "all", "claim.completed": "all", "phase.written": "all",
      "class.assigned": "all", "provisioning.requested": "all" }
  }),
  prompt(claimBinder, {
    id: "persistent-volume.claim-synced-promptly", invariants: [61],
    says: "a claim is bound, marked Lost, or given its class and provisioner by the binder's next resync",
    work: { binding: "phase.written", loss: "phase.written", class: "class.assigned",
      provisioning: "provisioning.requested" }
  }),
  settled(claimBinder, {
    id: "persistent-volume.binding-bidirectional", invariants: [61],
    says: "at quiescence a claim is Bound if a volume can be its own, and Lost if its volume is gone"
  }),
  allowed(volumeBinder, {
    id: "persistent-volume.phase-follows-claim", invariants: [61],
    says: "a volume is marked Available, Bound or Released, or is unbound, only as the state of its claim requires",
    conditions: { "phase.written": "all", "volume.unbound": "all" }
  }),
  prompt(volumeBinder, {
    id: "persistent-volume.volume-synced-promptly", invariants: [61],
    says: "a volume's phase and claimRef follow its claim by the binder's next resync",
    work: { phase: "phase.written", unbinding: "volume.unbound" }
  }),
  settled(volumeBinder, {
    id: "persistent-volume.phase-converges", invariants: [61],
    says: "at quiescence a volume's phase (Available, Bound or Released) matches the state of its claim"
  })
])
