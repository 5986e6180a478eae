/**
 * The states and guards for creation and deletion that the charts of all committed objects share. Each chart adds its
 * own live states and the guards that lead to them.
 *
 * Source: apiserver registry/rest/delete.go, v1.36.
 */
import {
  graceIsOver, isLawfulRemoval, isStillHeld, isUnheld, objectOf, type ObjectEvent, type Remembered
} from "#model/api-server/object-laws.ts"

/** The arguments of a guard. */
export interface Args {
  readonly context: Remembered
  readonly event: ObjectEvent
}
/** True if the object has a deletionTimestamp. */
export const hasDeletionTimestamp =
  ({ metadata }: { readonly metadata: { readonly deletionTimestamp?: string } }): boolean =>
  metadata.deletionTimestamp !== undefined
export const isLive = (event: ObjectEvent): boolean => !hasDeletionTimestamp(objectOf(event))

/** The guards for deletion. `isLawful` validates any update of this kind of object. */
export const endings = (isLawful: (args: Args) => boolean) => ({
  /** An object without finalizers is removed at once instead. */
  beginsToTerminate: (args: Args) => !isLive(args.event) && isStillHeld(args.event) && isLawful(args),
  staysTerminating: (args: Args) => !isLive(args.event) && isLawful(args),
  isRemovedAtOnce: ({ context, event }: Args) => isUnheld(context) && isLawfulRemoval(context, event),
  isRemovedAtLast: ({ context, event }: Args) => graceIsOver(context) && isLawfulRemoval(context, event)
})

/** The target state of each guard, in the order in which the guards are evaluated. */
type Ways<Guard extends string> = Readonly<Record<Guard, string>>
const transitions = <Guard extends string>(ways: Ways<Guard>) =>
  Object.entries<string>(ways).map(([guard, target]) =>
    ({ guard: guard as Guard, target, actions: "remember" as const }))

/** The initial state. `seen` covers objects that already exist when the trace begins. */
export const absent = <Created extends string, Seen extends string>(created: Ways<Created>, seen: Ways<Seen>) => ({
  description: "No object with this UID has been stored.",
  on: { "object.created": transitions(created), "object.seen": transitions(seen) }
})

/** A state of an object without a deletionTimestamp. `becomes` lists the states to which an update may lead. */
export const live = <Guard extends string>(description: string, becomes: Ways<Guard>) => ({
  description,
  on: {
    "object.updated": transitions({ ...becomes, beginsToTerminate: "terminating" } as
      Ways<Guard | "beginsToTerminate">),
    "object.deleted": { guard: "isRemovedAtOnce", target: "removed" }
  }
} as const)

export const terminating = {
  description: "The object has a deletionTimestamp and is kept until its finalizers are removed.",
  on: {
    "object.updated": { guard: "staysTerminating", target: "terminating", actions: "remember" },
    "object.deleted": { guard: "isRemovedAtLast", target: "removed" }
  }
} as const

export const removed =
  { description: "Removed from storage. Its UID is never reused.", type: "final", tags: "gone" } as const

/** @deprecated Use `hasDeletionTimestamp`. */
export const isGoing = hasDeletionTimestamp
