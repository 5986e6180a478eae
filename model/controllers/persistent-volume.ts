/**
 * persistent-volume: binds PersistentVolumes to claims. The charts are the committed lifecycles of both.
 *
 * States: volume: absent, pending, available, bound, released, terminating, removed (initial: absent).
 *         claim:  absent, pending, bound, lost, terminating, removed (initial: absent).
 * Time:   none; a claim may stay pending forever.
 * Errors: a rejected request does not change the store.
 * Source: kubernetes.io, "Persistent Volumes", lifecycle of a volume and claim; core/v1 PersistentVolumePhase,
 *         PersistentVolumeClaimPhase, v1.36.
 */
import { setup } from "xstate"
import {
  absent, type Args, endings, isLive, live, objectActions, objectGuard, removed, terminating
} from "#model/api-server/life.ts"
import {
  isLawfulCreation, isLawfulSight, nothingRemembered, type ObjectEvent, type Remembered
} from "#model/api-server/object-laws.ts"
import { objectTerms } from "#model/api-server/object-terms.ts"
import { isLawfulUpdate } from "#model/api-server/object.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { annotationOf, bindCompleted } from "#model/objects/volume-constants.ts"

const volumeOf = (event: ObjectEvent): PersistentVolume => event.object as PersistentVolume
const claimOf = (event: ObjectEvent): PersistentVolumeClaim => event.object as PersistentVolumeClaim

/** The UID of the volume's claim, or "" if it has none. */
export const holderOf = ({ spec: { claimRef } }: PersistentVolume): string => claimRef?.uid ?? ""

/** volumeHandle never changes. claimRef is not validated: an administrator may point it at another claim. */
const staysItself = (event: ObjectEvent): boolean => {
  if (event.type !== "object.updated") return true
  const [before, after] = [event.previous as PersistentVolume, volumeOf(event)]
  return before.spec.csi?.volumeHandle === after.spec.csi?.volumeHandle
}
const isVolumeValid = (args: Args): boolean => isLawfulUpdate(args) && staysItself(args.event)
/** `isHeld` requires claimRef to have a UID, or to have none: claimRef is written before the phase. */
const isIn = (phase: string, isHeld?: boolean) => ({ event }: Args): boolean => isLive(event)
  && volumeOf(event).status.phase === phase && (isHeld === undefined || (holderOf(volumeOf(event)) !== "") === isHeld)
const volumeBecomes = (phase: string, isHeld?: boolean) => (args: Args): boolean =>
  isIn(phase, isHeld)(args) && isVolumeValid(args)
const volumeSeen = (phase: string) => (args: Args): boolean => isIn(phase)(args) && isLawfulSight(args.event)

const persistentVolume = setup({
  types: { context: {} as Remembered, events: {} as ObjectEvent },
  guards: {
    isCreated: objectGuard(
      `The event is a valid creation, and status.phase is "Pending".`,
      ({ event }: Args) => volumeOf(event).status.phase === "Pending" && isLawfulCreation(event)
    ),
    isSeenPending: objectGuard(
      `The event is a valid observation of a live object, and status.phase is "Pending".`,
      volumeSeen("Pending")
    ),
    isSeenAvailable: objectGuard(
      `The event is a valid observation of a live object, and status.phase is "Available".`,
      volumeSeen("Available")
    ),
    isSeenBound: objectGuard(
      `The event is a valid observation of a live object, and status.phase is "Bound".`,
      volumeSeen("Bound")
    ),
    isSeenReleased: objectGuard(
      `The event is a valid observation of a live object, and status.phase is "Released" or "Failed".`,
      (args: Args) => volumeSeen("Released")(args) || volumeSeen("Failed")(args)
    ),
    isSeenTerminating: objectGuard(
      "The event is a valid observation of an object that is not live.",
      ({ event }: Args) => !isLive(event) && isLawfulSight(event)
    ),
    staysPending: objectGuard(
      `The event is a valid update that leaves spec.csi.volumeHandle unchanged. The object is live, and status.phase is
        "Pending".`,
      volumeBecomes("Pending")
    ),
    becomesAvailable: objectGuard(
      `The event is a valid update that leaves spec.csi.volumeHandle unchanged. The object is live, and status.phase is
        "Available" while spec.claimRef.uid is empty or absent.`,
      volumeBecomes("Available", false)
    ),
    staysAvailable: objectGuard(
      `The event is a valid update that leaves spec.csi.volumeHandle unchanged. The object is live, and status.phase is
        "Available".`,
      volumeBecomes("Available")
    ),
    becomesBound: objectGuard(
      `The event is a valid update that leaves spec.csi.volumeHandle unchanged. The object is live, and status.phase is
        "Bound" while spec.claimRef.uid is set.`,
      volumeBecomes("Bound", true)
    ),
    staysBound: objectGuard(
      `The event is a valid update that leaves spec.csi.volumeHandle unchanged. The object is live, and status.phase is
        "Bound".`,
      volumeBecomes("Bound")
    ),
    becomesReleased: objectGuard(
      `The event is a valid update that leaves spec.csi.volumeHandle unchanged. The object is live, and status.phase is
        "Released" while spec.claimRef.uid is set.`,
      volumeBecomes("Released", true)
    ),
    staysReleased: objectGuard(
      `The event is a valid update that leaves spec.csi.volumeHandle unchanged. The object is live, and status.phase is
        "Released" or "Failed".`,
      (args: Args) => volumeBecomes("Released")(args) || volumeBecomes("Failed")(args)
    ),
    ...endings(isVolumeValid, { requires: " that leaves spec.csi.volumeHandle unchanged" })
  },
  actions: objectActions
}).createMachine({
  id: "persistentVolume",
  meta: { terms: objectTerms },
  context: nothingRemembered,
  initial: "absent",
  states: {
    absent: absent({ isCreated: "pending" }, {
      isSeenPending: "pending", isSeenAvailable: "available", isSeenBound: "bound", isSeenReleased: "released",
      isSeenTerminating: "terminating"
    }),
    pending: live("The controller has not processed the volume yet.", {
      staysPending: "pending", becomesAvailable: "available", becomesBound: "bound", becomesReleased: "released"
    }),
    available: live("The volume is free for a claim, or is being bound to one.", {
      staysAvailable: "available", becomesBound: "bound", becomesReleased: "released"
    }),
    bound: live("The volume is bound to a claim.", {
      staysBound: "bound", becomesAvailable: "available", becomesReleased: "released"
    }),
    released: live("The claim is gone but the data remains: the phase is Released, or Failed after a failed reclaim.", {
      staysReleased: "released", becomesAvailable: "available", becomesBound: "bound"
    }),
    terminating: { ...terminating, description: "The volume is deleted, but kept while it is bound or attached." },
    removed
  }
})

const keepsItsVolume = (event: ObjectEvent): boolean => {
  if (event.type !== "object.updated") return true
  const { volumeName: before = "" } = (event.previous as PersistentVolumeClaim).spec
  return before === "" || before === claimOf(event).spec.volumeName
}
const isClaimValid = (args: Args): boolean => isLawfulUpdate(args) && keepsItsVolume(args.event)
const claimIs = (phase: string) => ({ event }: Args): boolean => isLive(event)
  && claimOf(event).status.phase === phase && (phase !== "Bound" || (claimOf(event).spec.volumeName ?? "") !== "")
const claimBecomes = (phase: string) => (args: Args): boolean => claimIs(phase)(args) && isClaimValid(args)
/** The binding completed, but the volume was deleted before the phase was set to Bound (syncBoundClaim). */
const wasNamed = (args: Args): boolean => claimBecomes("Lost")(args)
  && annotationOf(claimOf(args.event), bindCompleted) !== undefined
/** A user has removed the bind-completed annotation, so the controller treats the claim as new (syncUnboundClaim). */
const isUnboundAgain = (args: Args): boolean => claimBecomes("Pending")(args)
  && annotationOf(claimOf(args.event), bindCompleted) === undefined
const claimSeen = (phase: string) => (args: Args): boolean => claimIs(phase)(args) && isLawfulSight(args.event)

const persistentVolumeClaim = setup({
  types: { context: {} as Remembered, events: {} as ObjectEvent },
  guards: {
    isCreated: objectGuard(
      `The event is a valid creation, and status.phase is "Pending".`,
      ({ event }: Args) => claimOf(event).status.phase === "Pending" && isLawfulCreation(event)
    ),
    isSeenPending: objectGuard(
      `The event is a valid observation of a live object, and status.phase is "Pending".`,
      claimSeen("Pending")
    ),
    isSeenBound: objectGuard(
      `The event is a valid observation of a live object, and status.phase is "Bound" and spec.volumeName is not
        empty.`,
      claimSeen("Bound")
    ),
    isSeenLost: objectGuard(
      `The event is a valid observation of a live object, and status.phase is "Lost".`,
      claimSeen("Lost")
    ),
    isSeenTerminating: objectGuard(
      "The event is a valid observation of an object that is not live.",
      ({ event }: Args) => !isLive(event) && isLawfulSight(event)
    ),
    staysPending: objectGuard(
      `The event is a valid update that does not change spec.volumeName once it is set. The object is live, and
        status.phase is "Pending".`,
      claimBecomes("Pending")
    ),
    isBound: objectGuard(
      `The event is a valid update that does not change spec.volumeName once it is set. The object is live, and
        status.phase is "Bound" and spec.volumeName is not empty.`,
      claimBecomes("Bound")
    ),
    isLost: objectGuard(
      `The event is a valid update that does not change spec.volumeName once it is set. The object is live, and
        status.phase is "Lost".`,
      claimBecomes("Lost")
    ),
    wasNamed: objectGuard(
      `The event is a valid update that does not change spec.volumeName once it is set. The object is live, and
        status.phase is "Lost" with the annotation "pv.kubernetes.io/bind-completed".`,
      wasNamed
    ),
    isUnboundAgain: objectGuard(
      `The event is a valid update that does not change spec.volumeName once it is set. The object is live, and
        status.phase is "Pending" without the annotation "pv.kubernetes.io/bind-completed".`,
      isUnboundAgain
    ),
    ...endings(isClaimValid, { requires: " that does not change spec.volumeName once it is set" })
  },
  actions: objectActions
}).createMachine({
  id: "persistentVolumeClaim",
  meta: { terms: objectTerms },
  context: nothingRemembered,
  initial: "absent",
  states: {
    absent: absent({ isCreated: "pending" }, {
      isSeenPending: "pending", isSeenBound: "bound", isSeenLost: "lost", isSeenTerminating: "terminating"
    }),
    pending: live("The claim has no volume, or its phase does not show the binding yet.", {
      staysPending: "pending", isBound: "bound", wasNamed: "lost"
    }),
    bound: live("The claim is bound, and its volumeName never changes.", {
      isBound: "bound", isLost: "lost", isUnboundAgain: "pending"
    }),
    lost: live("The claim's volume is gone, and its data with it.", {
      isLost: "lost", isBound: "bound", isUnboundAgain: "pending"
    }),
    terminating: { ...terminating, description: "The claim is deleted, but kept while a pod uses it." },
    removed
  }
})

export const charts = {
  "persistent-volume.persistentVolume": persistentVolume,
  "persistent-volume.persistentVolumeClaim": persistentVolumeClaim
} as const
