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
import { assign, setup } from "xstate"
import { absent, type Args, endings, isLive, live, removed, terminating } from "#model/api-server/life.ts"
import {
  isLawfulCreation, isLawfulSight, nothingRemembered, type ObjectEvent, remember, type Remembered
} from "#model/api-server/object-laws.ts"
import { isLawfulUpdate } from "#model/api-server/object.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { annotationOf, bindCompleted } from "#model/objects/volume-constants.ts"

const volumeOf = (event: ObjectEvent): PersistentVolume => event.object as PersistentVolume
const claimOf = (event: ObjectEvent): PersistentVolumeClaim => event.object as PersistentVolumeClaim
const actions = { remember: assign<Remembered, ObjectEvent, undefined, ObjectEvent, never>(({ event }) =>
  remember(event)) }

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
    isCreated: ({ event }: Args) => volumeOf(event).status.phase === "Pending" && isLawfulCreation(event),
    isSeenPending: volumeSeen("Pending"), isSeenAvailable: volumeSeen("Available"), isSeenBound: volumeSeen("Bound"),
    isSeenReleased: (args: Args) => volumeSeen("Released")(args) || volumeSeen("Failed")(args),
    isSeenTerminating: ({ event }: Args) => !isLive(event) && isLawfulSight(event),
    staysPending: volumeBecomes("Pending"), becomesAvailable: volumeBecomes("Available", false),
    staysAvailable: volumeBecomes("Available"), becomesBound: volumeBecomes("Bound", true),
    staysBound: volumeBecomes("Bound"), becomesReleased: volumeBecomes("Released", true),
    staysReleased: (args: Args) => volumeBecomes("Released")(args) || volumeBecomes("Failed")(args),
    ...endings(isVolumeValid)
  },
  actions
}).createMachine({
  id: "persistentVolume",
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
    isCreated: ({ event }: Args) => claimOf(event).status.phase === "Pending" && isLawfulCreation(event),
    isSeenPending: claimSeen("Pending"), isSeenBound: claimSeen("Bound"), isSeenLost: claimSeen("Lost"),
    isSeenTerminating: ({ event }: Args) => !isLive(event) && isLawfulSight(event),
    staysPending: claimBecomes("Pending"), isBound: claimBecomes("Bound"), isLost: claimBecomes("Lost"),
    wasNamed, isUnboundAgain,
    ...endings(isClaimValid)
  },
  actions
}).createMachine({
  id: "persistentVolumeClaim",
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
