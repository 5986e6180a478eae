/**
 * Builds the guards for a chart of committed objects whose live state follows from the object's content. Each kind
 * supplies its validation rules, and a rejected event is explained by the first rule that it violates.
 */
import { type Args, endings, isLive } from "#model/api-server/life.ts"
import {
  type Changes, changesOf, isLawfulCreation, isLawfulSight, type ObjectEvent
} from "#model/api-server/object-laws.ts"
import { isLawfulUpdate } from "#model/api-server/object.ts"
import { explained, firstCause, onlyIf, type Rules } from "#model/api-server/rules.ts"

export type ChangeRules<O> = Rules<[before: O, now: O, changes: Changes]>
/** The same rules, for writes that change the status. */
export const ofStatus = <O>(rules: ChangeRules<O>): ChangeRules<O> =>
  onlyIf((_before, _now, { status }) => status, rules)

/** Rules, or a single predicate without a message of its own. */
type Law<A extends ReadonlyArray<unknown>> = Rules<A> | ((...args: A) => boolean)
interface Laws<O, Stage extends string> {
  readonly stageOf: (object: O) => Stage
  /** Applies to every stored version. */
  readonly isSound: Law<[object: O]>
  /** Applies to the first version. */
  readonly isFresh?: Law<[object: O]>
  /** The validation rule that each update of an object must satisfy. */
  readonly mayBecome?: Law<[before: O, now: O, changes: Changes]>
}
const rulesOf = <A extends ReadonlyArray<unknown>>(cause: string, law: Law<A> = []): Rules<A> =>
  typeof law === "function" ? [[cause, law]] : law

export const stages = <O, Stage extends string>({ isFresh, isSound, mayBecome, stageOf }: Laws<O, Stage>) => {
  const ofEach = rulesOf("the object is invalid", isSound)
  const ofFirst = rulesOf("it is created with a status that a new object cannot have", isFresh)
  const ofUpdate = rulesOf("the change is not allowed for this kind", mayBecome)
  const ofUpdated = [...ofEach, ...ofUpdate]
  const now = (event: ObjectEvent): O => event.object as unknown as O
  const violated = (event: ObjectEvent): string | undefined => firstCause(ofEach, now(event))
    ?? (event.type === "object.created" ? firstCause(ofFirst, now(event))
      : event.type === "object.updated"
        ? firstCause(ofUpdate, event.previous as unknown as O, now(event), changesOf(event)) : undefined)
  const isLawful = (args: Args): boolean =>
    args.event.type === "object.updated" && isLawfulUpdate(args) && violated(args.event) === undefined
  const why = (args: Args): string | undefined => {
    const { event } = args
    if (!isLawful(args) && !(event.type === "object.created" && isLawfulCreation(event))) return violated(event)
    return violated(event) ?? (isLive(event) ? `it becomes "${stageOf(now(event))}", which cannot follow this state`
      : "it begins to terminate although it has no finalizer")
  }
  const { beginsToTerminate, staysTerminating, ...removals } = endings(isLawful)
  return {
    createdAs: (stage: Stage) => explained(({ event }: Args) =>
      stageOf(now(event)) === stage && isLawfulCreation(event) && violated(event) === undefined, why,
    [...ofEach, ...ofFirst]),
    seenAs: (stage: Stage) => explained(({ event }: Args) =>
      isLive(event) && stageOf(now(event)) === stage && isLawfulSight(event) && violated(event) === undefined, why,
    ofEach),
    becomes: (stage: Stage) => explained((args: Args) =>
      isLive(args.event) && stageOf(now(args.event)) === stage && isLawful(args), why, ofUpdated),
    ends: {
      isSeenTerminating: explained(({ event }: Args) =>
        !isLive(event) && isLawfulSight(event) && violated(event) === undefined, why, ofEach),
      beginsToTerminate: explained(beginsToTerminate, why, ofUpdated),
      staysTerminating: explained(staysTerminating, why, ofUpdated),
      ...removals
    }
  }
}
