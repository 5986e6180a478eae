/**
 * The four kinds of property. Each is a claim about Kubernetes with a monitor that checks it event by event.
 *
 * always: violated if it is false at one event.
 * leadsTo: a premise opens an obligation, which must close within its bound once faults have stopped.
 * eventually: holds at quiescence and keeps holding.
 * sometimes: at least one run of the campaign reaches it.
 *
 * A monitor takes amortised O(1) per event, imports nothing from impl/, and is created for each run. Each monitor
 * processes a batch of some hundred events before the next monitor does (harness/monitors.ts). All share one history,
 * which answers queries as of the current event.
 */
import type { Line } from "#model/events.ts"
import type { InvariantNumber } from "#model/invariants.ts"
import type { Need } from "#properties/required-events.ts"
import { History } from "#properties/history.ts"
import { releasedName } from "#properties/released-names.ts"

/** Numbers from the catalogue in model/invariants.ts; empty for a property that the catalogue does not list. */
export type Invariants = ReadonlyArray<InvariantNumber>

interface Named {
  /** The stable identifier that flags, JSON, JUnit and stored files use: "kubelet.terminating-pod-removed". */
  readonly id: string
  /** One sentence that is false when the property is violated. It may be reworded in any release. */
  readonly says: string
  /** The sentence that identified the property in release 0.1.0; `says` for a newer one. Prefer `id` or `says`. */
  readonly name: string
  readonly invariants: Invariants
  /**
   * The event type prefixes that the monitor subscribes to ("object.", "podGc.chosen"). Committed changes also match by
   * resource ("pods.", "nodes.updated"). If absent, the monitor receives every event. Set it: a hundred monitors that
   * receive everything cost more than the run itself.
   */
  readonly hears?: ReadonlyArray<string>
  /** The inputs required to check it, if they differ from what `hears` implies (hearing.ts). Omits exemptions. */
  readonly needs?: ReadonlyArray<Need>
  /** Kinds that it reads if the input has them. Without them it checks less, and reports nothing that is valid. */
  readonly optional?: ReadonlyArray<Need>
  /** True if it assumes that code takes no time, or depends on Plimsoll's design. Never checked on external traces. */
  readonly isOurs?: true
}

/**
 * A monitor's result for one event. A string describes a violation, with the values that show it. A number counts the
 * cases in which the premise and the claim both held. Undefined means that the event is irrelevant or not counted.
 */
export type Said = string | number | undefined
/** The result for one case in which the premise and the claim both held. */
export const kept = 1

/** Reports what a monitor could not decide. It claims nothing afterwards, and the run does not count as held. */
export type GiveUp = (what: string) => void
/** Creates a monitor for one run. The history is as of the event being processed, or else the last event. */
type Make<Monitor> = (history: History, giveUp?: GiveUp) => Monitor

export type Always = Named & { readonly kind: "always"; readonly make: Make<(line: Line) => Said> }

export interface Obligation {
  readonly entity: string
  /** The simulated time at which the premise became true. */
  readonly since_ms: number
  /** The bound, counted from `since_ms` or from the end of the faults, whichever is later. */
  readonly within_ms: number
  /** The event that made the premise true; `by` is the responsible actor. `show --why` starts from them. */
  readonly seq?: number
  readonly by?: string
}
/** `line` may return the number of obligations that it opened. Omit it if the history is enough. */
export type LeadsTo = Named & {
  readonly kind: "leadsTo"
  /** Also checked in the core phase, while part of the cluster is still faulty; counted from the core's recovery. */
  readonly inCore?: true
  readonly make: Make<{ readonly line?: (line: Line) => number | void; readonly open: () => Iterable<Obligation> }>
}
/** `holds` is called at quiescence. It returns a violation, or the number of objects that satisfy the claim. */
export type Eventually = Named & {
  readonly kind: "eventually"
  readonly make: Make<{ readonly line?: (line: Line) => void; readonly holds: () => Said }>
}
/** The monitor returns true for an event that reaches the condition. */
export type Sometimes = Named & { readonly kind: "sometimes"; readonly make: Make<(line: Line) => boolean> }

export type Property = Always | LeadsTo | Eventually | Sometimes

type Unidentified<P> = P extends Property ? Omit<P, "id" | "says"> & Partial<Pick<P, "id" | "says">> : never
/** A property as a user may write it: release 0.1.0 had `name` alone, which then serves as `id` and `says` too. */
export type UserProperty = Unidentified<Property>

export const identified = (property: UserProperty): Property =>
  ({ ...property, id: property.id ?? property.name, says: property.says ?? property.name })

/** For tests: runs one property with its own history, one event at a time. */
export const alone = ({ make }: Always): (line: Line) => string | undefined => {
  const history = new History()
  const hear = make(history)
  return (line) => {
    history.settle()
    history.hear(line)
    const said = hear(line)
    return typeof said === "string" ? said : undefined
  }
}

type Hears = ReadonlyArray<string>
const named = (id: string, says: string, invariants: Invariants, hears: Hears | undefined): Named =>
  ({ id, says, name: releasedName(id) ?? says, invariants, ...(hears === undefined ? {} : { hears }) })

export const always = (
  id: string, says: string, invariants: Invariants, make: Always["make"], hears?: Hears
): Always => ({ kind: "always", ...named(id, says, invariants, hears), make })
export const leadsTo = (
  id: string, says: string, invariants: Invariants, make: LeadsTo["make"], hears?: Hears, inCore?: true
): LeadsTo =>
  ({ kind: "leadsTo", ...named(id, says, invariants, hears), make, ...(inCore === true ? { inCore } : {}) })
export const eventually = (
  id: string, says: string, invariants: Invariants, make: Eventually["make"], hears?: Hears
): Eventually => ({ kind: "eventually", ...named(id, says, invariants, hears), make })
export const sometimes = (id: string, says: string, make: Sometimes["make"], hears?: Hears): Sometimes =>
  ({ kind: "sometimes", ...named(id, says, [], hears), make })

/** Returns the property with the inputs that are required to check it. */
export const needing = <P extends Property>(needs: ReadonlyArray<Need>, property: P): P => ({ ...property, needs })
/** The same property, with the kinds that it reads but can do without. */
export const alsoReading = <P extends Property>(optional: ReadonlyArray<Need>, property: P): P =>
  ({ ...property, optional })
/** Returns the property, marked to be checked on simulated traces only. */
export const ours = <P extends Property>(property: P): P => ({ ...property, isOurs: true })
