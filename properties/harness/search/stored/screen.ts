/**
 * Checks one property on the events of one stored run. It uses the property's own monitor and the deadlines of a live
 * run. It cannot continue the run, so an open wait or an unmet `eventually` is only a suspicion.
 */
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { type History, isChange } from "#properties/framework/history.ts"
import { refsOf } from "#properties/framework/object-ref.ts"
import type {
  Always,
  Eventually,
  LeadsTo,
  Obligation,
  Property,
  Sometimes
} from "#properties/framework/property/kinds.ts"
import { deadlineOf } from "#properties/framework/property/deadline.ts"
import { isViolation } from "#properties/framework/property/violation.ts"
import { Disturbances } from "#harness/checks/users/disturbances.ts"
import { tick_ms } from "#harness/search/stored/format.ts"
import { stateOf } from "#harness/search/stored/object-state.ts"

export interface Suspicion {
  /**
   * "violated": the events show a violation, an exception, or a case of a `sometimes` property.
   * "open": the property is unmet at the end. "ended": a long wait has ended, perhaps only because a fault has.
   */
  readonly is: "violated" | "open" | "ended"
  /** For a violation, its time. Otherwise, for how long the property has been unmet. */
  readonly time_ms: number
  /** The state of the object concerned. Suspicions with the same state mostly have the same outcome. */
  readonly state: string
}

export interface Screened {
  readonly meetsPremise: boolean
  readonly suspicion?: Suspicion | undefined
}

/** The history has had all of the lines. It may have had those of other columns too. */
interface Events {
  readonly lines: ReadonlyArray<Line>
  readonly history: History
  readonly end_ms: number
}

/** ASSUMED: a shorter wait is no effect of a lasting fault. */
const longWait_ms = 15_000

const violatedAt = (time_ms: number): Screened => ({
  meetsPremise: true,
  suspicion: { is: "violated", time_ms, state: "" }
})

/** The last change of the object. */
const changeOf = ({ lines }: Events, uid: string | undefined, until = Infinity): Line | undefined =>
  lines.findLast(({ entity, event, seq }) => entity === uid && seq <= until && isChange(event))

const stateAt = (change: Line | undefined): string =>
  change === undefined ? "" : stateOf(Reflect.get(change.event, "object") as ApiObject)

const ofInvariant = (monitor: ReturnType<(Always | Sometimes)["make"]>, { history, lines }: Events): Screened => {
  let meetsPremise = false
  for (const line of lines) {
    history.asOf(line)
    const result = monitor(line)
    if (result === undefined || result === false) continue
    if (result === true || typeof result === "string" || isViolation(result)) return violatedAt(line.at_ms)
    meetsPremise ||= typeof result === "number" && result > 0
  }
  return { meetsPremise }
}

const ofEndState = (monitor: ReturnType<Eventually["make"]>, events: Events): Screened => {
  const { end_ms, history, lines } = events
  for (const line of monitor.line === undefined ? lines.slice(-1) : lines) {
    history.asOf(line)
    monitor.line?.(line)
  }
  history.advanceTo(end_ms)
  const result = monitor.holds()
  if (typeof result !== "string" && !isViolation(result))
    return { meetsPremise: typeof result === "number" && result > 0 }
  const change = typeof result === "string" ? undefined : changeOf(events, refsOf(result.objects ?? [])[0]?.uid)
  return {
    meetsPremise: true,
    suspicion: { is: "open", time_ms: end_ms - (change?.at_ms ?? 0), state: stateAt(change) }
  }
}

interface Wait {
  readonly obligation: Obligation
  readonly time_ms: number
  /** The last event before it was measured. */
  readonly seq: number
}

const ofDeadline = (monitor: ReturnType<LeadsTo["make"]>, { duringFaults }: LeadsTo, events: Events): Screened => {
  const { end_ms, history, lines } = events
  const disturbances = new Disturbances()
  disturbances.endsWithEachFault = true
  let meetsPremise = false
  let longest: Wait | undefined
  let seq = -1
  let measured_ms = 0

  /** Returns the longest open wait, which is "overdue" if it has missed its deadline. */
  const measure = (now_ms: number): Wait | "overdue" | undefined => {
    let open: Wait | undefined
    measured_ms = now_ms
    history.advanceTo(now_ms)
    for (const obligation of monitor.open()) {
      meetsPremise = true
      // A stored run does not show when a component was able to work, or its back-offs.
      const { by, retry: _retry, ...plain } = obligation
      const isPlain = duringFaults ?? by === undefined
      if (!isPlain && !disturbances.isFaultFree) continue
      const from_ms = isPlain ? -Infinity : disturbances.faultFree.at(-1)!.from_ms
      // The rounded times may hide a tick of the wait.
      const { state } = deadlineOf(history, plain, from_ms, now_ms + tick_ms - 1)
      if (state === "overdue") return state
      const time_ms = now_ms - Math.max(from_ms, obligation.since_ms)
      if (state === "pending" && time_ms >= (open?.time_ms ?? -Infinity)) open = { obligation, time_ms, seq }
    }
    if (open !== undefined && open.time_ms > (longest?.time_ms ?? longWait_ms)) longest = open
    return open
  }

  for (const line of lines) {
    if (line.at_ms > measured_ms && measure(line.at_ms) === "overdue") return violatedAt(line.at_ms)
    if (duringFaults !== true && !isChange(line.event)) disturbances.onEvent(line)
    history.asOf(line)
    seq = line.seq
    meetsPremise = (monitor.line?.(line) ?? 0) > 0 || meetsPremise
  }
  const last = measure(end_ms)
  if (last === "overdue") return violatedAt(end_ms)
  const wait = last ?? (duringFaults === false ? undefined : longest)
  if (wait === undefined) return { meetsPremise }
  const state = stateAt(changeOf(events, refsOf(wait.obligation.objects ?? [])[0]?.uid, wait.seq))
  return { meetsPremise, suspicion: { is: last === undefined ? "ended" : "open", time_ms: wait.time_ms, state } }
}

/** Makes the monitor, which must exist before the history has its first event. The result checks the events. */
export const screenFor = (property: Property, history: History): ((events: Events) => Screened) => {
  const check = ((): ((events: Events) => Screened) => {
    if (property.kind === "leadsTo") return ofDeadline.bind(undefined, property.make(history), property)
    if (property.kind === "eventually") return ofEndState.bind(undefined, property.make(history))
    return ofInvariant.bind(undefined, property.make(history))
  })()
  return (events) => {
    try {
      return check(events)
    } catch {
      // The live run reports the exception, if it has one too.
      return violatedAt(history.at_ms)
    }
  }
}
