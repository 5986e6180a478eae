/**
 * The states and guards for creation and deletion that the charts of all committed objects share. Each chart adds its
 * own live states and the guards that lead to them.
 *
 * Source: apiserver registry/rest/delete.go, v1.36.
 */
import {
  graceIsOver, isHeldOnlyByCollector, isLawfulRemoval, isStillHeld, objectFault, objectOf, type ObjectEvent, remember,
  type Remembered
} from "#model/api-server/object-laws.ts"
import { type Explained, explained, firstCause, type Rules } from "#model/api-server/rules.ts"
import { assigning, described } from "#model/described.ts"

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

/** A guard of an object chart. Unless `why` knows better, a rule for all objects explains a rejection. */
export const objectGuard = <Own extends Args>(
  description: string, guard: (args: Own) => boolean, why?: Explained<Own>["why"], rules: Rules<never> = []
): Explained<Own> =>
  explained(described(description, guard), why ?? (({ context, event }) => objectFault(context, event)), rules)

export const remembering = `Sets context.key to event.key. From the metadata of event.object, sets context.uid,
  context.generation, context.creationTimestamp, context.deletionTimestamp and context.finalizers (empty if absent) to
  the fields of these names, context.grace_s to deletionGracePeriodSeconds, and context.revision to resourceVersion.`
export const objectActions = {
  remember: assigning<Remembered, ObjectEvent, undefined, ObjectEvent, never>(remembering, ({ event }) =>
    remember(event))
}

const removalAtOnce: Rules<[Remembered]> = [
  ["it has finalizers and was never marked for deletion", isHeldOnlyByCollector]
]
export const removalAtLast: Rules<[Remembered]> = [
  ["it was never marked for deletion", ({ deletionTimestamp }) => deletionTimestamp !== undefined],
  ["it is removed while its grace period is not 0", graceIsOver]
]
/** A guard for the removal of an object whose last version meets the rules. */
export const removalIf = (requires: string, rules: Rules<[Remembered]>): Explained<Args> => objectGuard(
  `The event is a valid removal, ${requires}.`,
  ({ context, event }: Args) => firstCause(rules, context) === undefined && isLawfulRemoval(context, event),
  ({ context, event }) => firstCause(rules, context) ?? objectFault(context, event),
  rules
)
export const afterGrace = "context.deletionTimestamp is present, and context.grace_s is 0 or absent"

/** What a kind adds to the rules for an update. */
interface OwnRules {
  /** Completes "The event is a valid update". */
  readonly requires?: string
  readonly why?: Explained<Args>["why"]
  readonly rules?: Rules<never>
}

/** The guards for deletion. `isLawful` validates any update of this kind of object. */
export const endings = (isLawful: (args: Args) => boolean, { requires = "", rules, why }: OwnRules = {}) => ({
  /** An object without finalizers is removed at once instead. */
  beginsToTerminate: objectGuard(
    `The event is a valid update${requires}. The object is not live, and has a finalizer.`,
    (args: Args) => !isLive(args.event) && isStillHeld(args.event) && isLawful(args), why, rules
  ),
  staysTerminating: objectGuard(
    `The event is a valid update${requires}. The object is not live.`,
    (args: Args) => !isLive(args.event) && isLawful(args), why, rules
  ),
  isRemovedAtOnce: removalIf('and context.finalizers has none but "orphan" and "foregroundDeletion"', removalAtOnce),
  isRemovedAtLast: removalIf(afterGrace, removalAtLast)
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
