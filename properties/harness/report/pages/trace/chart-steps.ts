/** Follows a trace through the charts, to learn each event's state and the transitions that it took. */
import { charts } from "#model/cluster.ts"
import type { Line, StateValue } from "#model/events.ts"
import { Conformance } from "#harness/checks/conformance.ts"

export interface ChartStep {
  readonly state: StateValue | undefined
  /** Empty if the chart rejected the event, which then leaves the state as it was. */
  readonly taken: ReadonlyArray<number>
  readonly isRejected: boolean
}

/** Returns a function that must receive every event in order. */
export const chartStepper = (): (line: Line) => ChartStep => {
  const conformance = new Conformance({ charts })
  return (line) => {
    if (!Object.hasOwn(charts, line.chart)) return { state: line.state, taken: [], isRejected: false }
    // A recording observes an object again after changes that it missed.
    if (line.event.type === "object.seen") conformance.forget(line.actor, line.chart, line.entity)
    try {
      let disagreement = conformance.line(line)
      // An overdue obligation is reported once, in place of the event's step.
      while (disagreement?.why === "obligation overdue") disagreement = conformance.line(line)
      return disagreement?.why === "refused" ? { state: disagreement.stateBefore, taken: [], isRejected: true }
        : { state: conformance.lastState, taken: conformance.lastTransitions, isRejected: false }
    } catch {
      // A guard may throw on a malformed object of an external trace.
      return { state: line.state, taken: [], isRejected: false }
    }
  }
}
