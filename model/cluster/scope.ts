/**
 * The types of a scope for the exhaustive search. A scope is data: charts as components, channels between them, a
 * finite set of event values, a budget of faults, and properties.
 *
 * Time: each component's "now" is 0, so the times in its context are negative for the past and positive for deadlines.
 * Time passes by the scope's ticks, for all components at once, unless one is urgent. For a component with an
 * independent clock it passes by the `after_ms` of its steps.
 *
 * Bounds: a step that would exceed a bound (`within`, or a channel's capacity) is cut and counted, never saturated.
 */
import type { AnyStateMachine } from "xstate"
import type { StateValue } from "#model/events.ts"

/** An event as a chart receives it, without the envelope, which the search adds. */
export interface EventValue {
  readonly type: string
  readonly [field: string]: unknown
}

/** A component's state and context, with times relative to now. */
export interface View {
  readonly state: StateValue
  readonly context: any
}

/** A local step of a component: a decision, a timeout, or a fault. */
export interface LocalStep {
  readonly event: EventValue
  /** Whether the step is weakly fair (the default): it is eventually taken if it stays enabled. */
  readonly fair?: boolean
  /** The time since the component's last event, on its own clock. Give values on both sides of each limit. */
  readonly after_ms?: number
  /** A condition on the whole state, for parts of one process, or for a timeout that is longer than any delay. */
  readonly if?: (at: At) => boolean
}

export interface Component {
  readonly chart: AnyStateMachine
  readonly limits?: object
  /** The envelope's actor and entity, for guards that compare them (default: the component's name). */
  readonly actor?: string
  readonly entity?: string
  /** The events that lead to its initial state in the search. */
  readonly begins?: ReadonlyArray<EventValue>
  /** The steps that it can take by itself. */
  readonly does?: (view: View) => ReadonlyArray<LocalStep>
  /**
   * The fields of the context that hold times on the component's clock. Undefined and infinite values are not shifted.
   */
  readonly instants?: ReadonlyArray<string>
  /** Times further in the past than this are equivalent. It must exceed the chart's largest limit. */
  readonly horizon_ms?: number
  /** Removes what no guard reads, and sorts interchangeable names, to merge equivalent states. */
  readonly canonical?: (context: any, state: StateValue) => any
  /** A step to a state for which this is false is cut. */
  readonly within?: (view: View) => boolean
  /** True if a step is due now, so that time may not pass. */
  readonly urgent?: (view: View) => boolean
}

/** A step of a component, from which channels derive their messages. */
export interface Step {
  readonly event: EventValue
  readonly before: View
  readonly after: View
  readonly emitted: ReadonlyArray<any>
}

export interface Channel {
  readonly from: string
  readonly to: string
  /**
   * - datagram: messages are delivered in any order.
   * - stream: they are delivered in order, and lost when either end crashes.
   * - joint: both components take one step together. If `to` rejects its event, `from` cannot step either, unless
   *   `refused` is "dropped".
   */
  readonly kind: "datagram" | "stream" | "joint"
  /** The events to send to `to`, by the type of the event that `from` takes. */
  readonly sends: Readonly<Record<string, (step: Step) => EventValue | ReadonlyArray<EventValue> | undefined>>
  /** The number of messages that may be in flight. */
  readonly capacity?: number
  /** What happens to one more: the step is cut, or the message is dropped as by a bounded real queue. */
  readonly full?: "cut" | "dropped"
  /** Messages may be lost, within the budget of losses. */
  readonly lossy?: boolean
  /**
   * What happens to a message that `to` rejects: it is dropped (the default), stays in the channel, or gets a response.
   */
  readonly refused?: "dropped" | "kept" | Answer
}
/** A response to a rejected message, sent through another channel. */
export interface Answer {
  readonly through: string
  readonly with: (message: EventValue) => EventValue | undefined
}

/** Components that crash together, and the total number of their crashes. */
export interface CrashBudget {
  readonly of: ReadonlyArray<string>
  readonly times: number
  /** The messages that the restarted process receives first, in this order: its informers' initial lists. */
  readonly then?: (at: At) => ReadonlyArray<{ readonly through: string; readonly message: EventValue }>
}

/** Read access to the whole state. */
export interface At {
  (component: string): View
  /** The number of messages in flight on a channel. */
  readonly underWay: (channel: string) => number
}

/** By the key of a property in `always`, `sometimes` or `leadsTo`: its stable id, and the sentence to show for it. */
export type Labels = Readonly<Record<string, { readonly id: string; readonly says?: string }>>

export interface Scope {
  readonly name: string
  /** One sentence that describes the scope. */
  readonly says: string
  readonly components: Readonly<Record<string, Component>>
  readonly channels: Readonly<Record<string, Channel>>
  /** The increments by which time advances. Time stands still while any component's `urgent` returns true. */
  readonly ticks_ms?: ReadonlyArray<number>
  /** The greatest numbers of faults. Only channels with `lossy: true` lose or duplicate messages. */
  readonly faults?: {
    readonly losses?: number
    readonly duplicates?: number
    readonly crashes?: Readonly<Record<string, CrashBudget>>
  }
  /** A property without a label has its key as both id and sentence. */
  readonly labels?: Labels
  /** Predicates that must hold in every reachable state, by their sentences. */
  readonly always: Readonly<Record<string, (at: At) => boolean>>
  /** Predicates that must hold in some reachable state, so that the search is not vacuous. */
  readonly sometimes?: Readonly<Record<string, (at: At) => boolean>>
  /**
   * Under weak fairness, `to` eventually holds after every state in which `from` holds. The result is inconclusive if
   * no reachable state satisfies `from`.
   */
  readonly leadsTo?: Readonly<Record<string, { readonly from: (at: At) => boolean; readonly to: (at: At) => boolean }>>
}
