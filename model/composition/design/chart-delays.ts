/** Follows the delays of a user's chart. XState begins an `after` with a delayed raise, and ends it with a cancel. */
import type { Delay } from "#model/composition/chart-step.ts"

export interface ExecutedAction {
  readonly type: string
  readonly params?: unknown
}

interface DelayParameters {
  readonly id?: string
  readonly sendId?: string
  readonly delay?: number
}

const eventOf = ({ params }: ExecutedAction): string | undefined => {
  const { id, sendId } = Object(params) as DelayParameters
  return id ?? sendId
}

/** True for an action that begins or cancels an `after`. */
export const isOfDelay = (action: ExecutedAction): boolean =>
  (action.type === "xstate.raise" || action.type === "xstate.cancel") &&
  eventOf(action)?.startsWith("xstate.after.") === true

/**
 * Applies the actions of one transition to the pending delays. Returns the delays that are pending afterwards, in the
 * order in which they began. `started` has the event names of the delays that this transition began.
 */
export const delaysAfter = (
  before: ReadonlyArray<Delay>,
  actions: ReadonlyArray<ExecutedAction>
): { readonly delays: ReadonlyArray<Delay>; readonly started: ReadonlyArray<string> } => {
  let kept = before
  const begun = new Map<string, Delay>()
  for (const action of actions.filter(isOfDelay)) {
    const event = eventOf(action)!
    kept = kept.filter((delay) => delay.event !== event)
    begun.delete(event)
    if (action.type === "xstate.cancel") continue
    const { delay: duration_ms } = action.params as DelayParameters
    if (duration_ms === undefined || !Number.isFinite(duration_ms) || duration_ms < 0) {
      throw new Error(`a delay is ${duration_ms}; expected a number of milliseconds`)
    }
    begun.set(event, { event, duration_ms })
  }
  const shortestFirst = [...begun.values()].toSorted((a, b) => a.duration_ms - b.duration_ms)
  return { delays: [...kept, ...shortestFirst], started: [...begun.keys()] }
}
