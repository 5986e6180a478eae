/**
 * The constructors of the four kinds of property. See docs/writing-properties.md.
 *
 * always: a safety property, violated if it is false at one event.
 * leadsTo: whenever a premise is true, a consequence follows within a time bound.
 * eventually: true of the state that the cluster settles in ("eventually always" in temporal logic).
 * sometimes: true in at least one run of a campaign (reachability).
 *
 * Each takes a declaration, or a hand-written monitor as separate arguments: the id, the sentence, the numbers of the
 * invariants in model/invariants.ts that it covers, the function that creates the monitor, the prefixes of the
 * event types that it subscribes to, and its traits. property/kinds.ts and property/traits.ts describe them.
 *
 * A monitor takes amortised O(1) per event, imports nothing from impl/, and is created for each run. Each monitor
 * processes a batch of a few hundred events before the next monitor does. All share one history, which answers queries
 * as of the current event.
 */
import type { Line } from "#model/events.ts"
import type { Need } from "#properties/framework/required-events.ts"
import { History } from "#properties/framework/history.ts"
import {
  type AlwaysDeclaration, declaredAlways, declaredEventually, declaredSometimes, type EventuallyDeclaration,
  type SometimesDeclaration
} from "#properties/framework/property/checks.ts"
import type { Each, EventType, ObjectResource } from "#properties/framework/property/declaration.ts"
import type {
  Always, Eventually, Invariants, LeadsTo, Named, Property, Sometimes
} from "#properties/framework/property/kinds.ts"
import {
  declaredLeadsTo, type FollowedByDeclaration, type LeadsToDeclaration
} from "#properties/framework/property/leads-to.ts"
import { observable } from "#properties/framework/property/observation.ts"
import type { Traits } from "#properties/framework/property/traits.ts"
import { messageIn } from "#properties/framework/property/violation.ts"

export type { Checked } from "#properties/framework/property/checks.ts"
export type {
  Context, Each, EventContext, LineOf, Subject, Unless
} from "#properties/framework/property/declaration.ts"
export type {
  Always, CountExemption, Eventually, Exemption, GiveUp, Invariants, LeadsTo, Obligation, Property, MonitorResult,
  Sometimes
} from "#properties/framework/property/kinds.ts"
export { sharing, type Traits, withTraits } from "#properties/framework/property/traits.ts"
export {
  about, isViolation, type Violation, violation, type ViolationFields
} from "#properties/framework/property/violation.ts"

/** A hand-written monitor's result for one case in which the premise and the claim both held. */
export const satisfied = 1

/** Marks a property as given by a user. */
export const identified = (property: Property): Property => ({ ...property, isUsers: true })

/** For tests: runs one property with its own history, one event at a time. */
export const alone = ({ make }: Always): (line: Line) => string | undefined => {
  const history = new History()
  const onEvent = make(history)
  return (line) => {
    history.settle()
    history.onEvent(line)
    return messageIn(onEvent(line))
  }
}

type Prefixes = ReadonlyArray<string>
const metadata = (id: string, says: string, invariants: Invariants, hears: Prefixes | undefined): Named =>
  ({ id, says, invariants, ...(hears === undefined ? {} : { hears }) })

export function always<const E extends Each>(declaration: AlwaysDeclaration<E>): Always
export function always(
  id: string, says: string, invariants: Invariants, make: Always["make"], hears?: Prefixes, traits?: Traits
): Always
export function always(
  id: string | AlwaysDeclaration<Each>, says = "", invariants: Invariants = [], make?: Always["make"], hears?: Prefixes,
  traits?: Traits
): Always {
  return typeof id === "string" ? { kind: "always", ...metadata(id, says, invariants, hears), ...traits, make: make! }
    : observable(declaredAlways, id)
}

/** In its place, `true` is short for `{ inCore: true }`. */
type LeadsToTraits = Traits & Pick<LeadsTo, "duringFaults" | "inCore" | "within">

export function leadsTo<const R extends ObjectResource>(declaration: LeadsToDeclaration<R>): LeadsTo
export function leadsTo<const E extends EventType>(declaration: FollowedByDeclaration<E>): LeadsTo
export function leadsTo(
  id: string, says: string, invariants: Invariants, make: LeadsTo["make"], hears?: Prefixes,
  traits?: true | LeadsToTraits
): LeadsTo
export function leadsTo(
  id: string | LeadsToDeclaration<ObjectResource> | FollowedByDeclaration<EventType>, says = "",
  invariants: Invariants = [], make?: LeadsTo["make"], hears?: Prefixes, traits?: true | LeadsToTraits
): LeadsTo {
  if (typeof id !== "string") return observable(declaredLeadsTo, id)
  return { kind: "leadsTo", ...metadata(id, says, invariants, hears), make: make!,
    ...(traits === true ? { inCore: true } : traits) }
}

export function eventually<const R extends ObjectResource>(declaration: EventuallyDeclaration<R>): Eventually
export function eventually(
  id: string, says: string, invariants: Invariants, make: Eventually["make"], hears?: Prefixes, traits?: Traits
): Eventually
export function eventually(
  id: string | EventuallyDeclaration<ObjectResource>, says = "", invariants: Invariants = [], make?: Eventually["make"],
  hears?: Prefixes, traits?: Traits
): Eventually {
  if (typeof id !== "string") return observable(declaredEventually, id)
  return { kind: "eventually", ...metadata(id, says, invariants, hears), ...traits, make: make! }
}

export function sometimes<const E extends Each>(declaration: SometimesDeclaration<E>): Sometimes
export function sometimes(id: string, says: string, make: Sometimes["make"], hears?: Prefixes): Sometimes
export function sometimes(
  id: string | SometimesDeclaration<Each>, says = "", make?: Sometimes["make"], hears?: Prefixes
): Sometimes {
  return typeof id === "string" ? { kind: "sometimes", ...metadata(id, says, [], hears), make: make! }
    : observable(declaredSometimes, id)
}

/** Returns the property with the inputs that are required to check it. */
export const needing = <P extends Property>(needs: ReadonlyArray<Need>, property: P): P => ({ ...property, needs })
/** Returns the property with its optional inputs. */
export const alsoReading = <P extends Property>(optional: ReadonlyArray<Need>, property: P): P =>
  ({ ...property, optional })
/** Returns the property, marked to be checked on simulated traces only. */
export const simulatorOnly = <P extends Property>(property: P): P => ({ ...property, isOurs: true })
/** Returns the property with the ids of those that were merged into it. */
export const alsoKnownAs = <P extends Property>(aliases: ReadonlyArray<string>, property: P): P =>
  ({ ...property, aliases })
