/**
 * Builds the guards for a chart of committed objects whose live state follows from the object's content. Each kind
 * supplies its validation rules, and a rejected event is explained by the first rule that it violates.
 */
import { type Args, endings, isLive, objectGuard } from "#model/api-server/life.ts"
import {
  type Changes, changesOf, isLawfulCreation, isLawfulSight, type ObjectEvent, objectFault
} from "#model/api-server/object-laws.ts"
import { objectTerms } from "#model/api-server/object-terms.ts"
import { isLawfulUpdate, jointWrite } from "#model/api-server/object.ts"
import { firstCause, onlyIf, type Rules } from "#model/api-server/rules.ts"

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
  readonly inWords?: Words
}
/** How the stage follows from the object, and the rules for every version, the first version and an update. */
interface Words {
  readonly stage: string
  readonly always: string
  readonly atCreation?: string
  readonly atUpdate?: string
}
const termsOf = ({ always, atCreation, atUpdate, stage }: Words): Readonly<Record<string, string>> => ({
  "the stage": stage,
  "the kind's rules": `An absent count is 0. In every version: ${always}` +
    (atCreation === undefined ? "" : ` At creation: ${atCreation}`) +
    (atUpdate === undefined ? "" : ` In an update: ${atUpdate}`)
})
const satisfies = " that satisfies the kind's rules"

const rulesOf = <A extends ReadonlyArray<unknown>>(cause: string, law: Law<A> = []): Rules<A> =>
  typeof law === "function" ? [[cause, law]] : law

export const stages = <O, Stage extends string>(laws: Laws<O, Stage>) => {
  const { inWords, isFresh, isSound, mayBecome, stageOf } = laws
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
    const fault = objectFault(args.context, event) ?? violated(event)
    if (fault !== undefined || event.type === "object.seen") return fault
    if (event.type === "object.updated" && !isLawfulUpdate(args)) return jointWrite
    return isLive(event) ? `it becomes "${stageOf(now(event))}", which cannot follow this state`
      : "it begins to terminate although it has no finalizer"
  }
  return {
    createdAs: (stage: Stage) => objectGuard(
      `The event is a valid creation${satisfies}, and the stage is "${stage}".`,
      ({ event }: Args) => stageOf(now(event)) === stage && isLawfulCreation(event) && violated(event) === undefined,
      why, [...ofEach, ...ofFirst]
    ),
    seenAs: (stage: Stage) => objectGuard(
      `The event is a valid observation${satisfies}. The object is live, and the stage is "${stage}".`,
      ({ event }: Args) =>
        isLive(event) && stageOf(now(event)) === stage && isLawfulSight(event) && violated(event) === undefined,
      why, ofEach
    ),
    becomes: (stage: Stage) => objectGuard(
      `The event is a valid update${satisfies}. The object is live, and the stage is "${stage}".`,
      (args: Args) => isLive(args.event) && stageOf(now(args.event)) === stage && isLawful(args),
      why, ofUpdated
    ),
    ends: {
      isSeenTerminating: objectGuard(
        `The event is a valid observation${satisfies}. The object is not live.`,
        ({ event }: Args) => !isLive(event) && isLawfulSight(event) && violated(event) === undefined,
        why, ofEach
      ),
      ...endings(isLawful, { requires: satisfies, why, rules: ofUpdated })
    },
    /** For the chart's `meta`. */
    terms: { ...(inWords && termsOf(inWords)), ...objectTerms }
  }
}
