/**
 * The definitions of docs/reference/meaning.md as plain loops over a finished trace. This file uses none of the code
 * that checks properties, so a test can compare the two.
 *
 * The test generates properties, scenarios and faults, and requires the oracle's verdict from each of the five modes.
 * The oracle decides `eventually` on a longer trace of the same input, so it does not share the rule for the end of a
 * run.
 */
import type { Line } from "#model/events.ts"

// oxlint-disable-next-line typescript/no-explicit-any -- The predicates of a test read any kind of object.
type Item = any
/** `nodeOf` gives the Node of a pod in the same state. */
type Predicate = (object: Item, nodeOf: (pod: Item) => Item | undefined) => boolean

export interface Formula {
  /** The `claim` of an "expectation" gets the list of all objects, and the rule is that of `always` without `from`. */
  readonly kind: "always" | "eventually" | "expectation" | "leadsTo" | "sometimes"
  readonly resource: string
  readonly premise: Predicate
  readonly claim: Predicate
  readonly within_ms: number
  readonly duringFaults?: boolean
  /** True if it assumes that the user scales nothing. */
  readonly assumesNoScaling?: boolean
}

interface Interval {
  readonly from_ms: number
  readonly to_ms: number
}

interface State {
  readonly seq: number
  readonly at_ms: number
  /** By resource, and then by uid. */
  readonly objects: Readonly<Record<string, ReadonlyMap<string, Item> | undefined>>
}

const statesOf = (trace: ReadonlyArray<Line>): ReadonlyArray<State> => {
  const states: Array<State> = []
  for (const { at_ms, event, seq } of trace as ReadonlyArray<Item>) {
    if (!event.type.startsWith("object.") || event.resource === "leases") continue
    const before = states.at(-1)?.objects ?? {}
    const changed = new Map(before[event.resource])
    if (event.type === "object.deleted") changed.delete(event.object.metadata.uid)
    else changed.set(event.object.metadata.uid, event.object)
    states.push({ seq, at_ms, objects: { ...before, [event.resource]: changed } })
  }
  return states
}

const listIn = ({ objects }: State, resource: string): ReadonlyArray<Item> => [...(objects[resource]?.values() ?? [])]

const meets = (predicate: Predicate, object: Item, state: State): boolean =>
  predicate(object, (pod) => listIn(state, "nodes").find(({ metadata }) => metadata.name === pod.spec.nodeName))

const casesIn = (state: State, { premise, resource }: Formula): ReadonlyArray<Item> =>
  listIn(state, resource).filter((object) => meets(premise, object, state))

const failingIn = (state: State, formula: Formula): ReadonlyArray<Item> =>
  casesIn(state, formula).filter((object) => !meets(formula.claim, object, state))

/** The maximal intervals in which one object meets the premise. */
const waitsIn = (states: ReadonlyArray<State>, formula: Formula, end_ms: number): ReadonlyArray<Interval> => {
  const waits: Array<Interval> = []
  const since = new Map<string, number>()
  for (const state of states) {
    const waiting = casesIn(state, formula).map(({ metadata }) => metadata.uid)
    for (const uid of waiting) if (!since.has(uid)) since.set(uid, state.at_ms)
    for (const [uid, from_ms] of since) {
      if (waiting.includes(uid)) continue
      waits.push({ from_ms, to_ms: state.at_ms })
      since.delete(uid)
    }
  }
  for (const from_ms of since.values()) waits.push({ from_ms, to_ms: end_ms })
  return waits
}

const machineStops = ["machine.powerLost", "machine.poweredOff", "machine.panicked", "machine.hung", "machine.reset"]

/** The maximal intervals of a scenario in which no fault is in force, and no machine or crashed process is down. */
const faultFreeIn = (trace: ReadonlyArray<Line>): ReadonlyArray<Interval> => {
  const intervals: Array<Interval> = []
  const troubles = new Set<string>()
  let from_ms = 0
  for (const { at_ms, entity, event, state } of trace) {
    const before = troubles.size
    if (event.type === "fault.injected" && state === "active") troubles.add(`fault ${entity}`)
    if (event.type === "fault.ended") troubles.delete(`fault ${entity}`)
    if (event.type === "fault.injected" && event.fault.type === "process.crash") troubles.add(event.fault.process)
    if (event.type === "process.started") troubles.delete(event.process)
    if (machineStops.includes(event.type)) troubles.add(`machine ${entity}`)
    if (event.type === "machine.unitsStarted") troubles.delete(`machine ${entity}`)
    if (before === 0 && troubles.size > 0) intervals.push({ from_ms, to_ms: at_ms })
    if (before > 0 && troubles.size === 0) from_ms = at_ms
  }
  return troubles.size === 0 ? [...intervals, { from_ms, to_ms: Infinity }] : intervals
}

const overlap_ms = (a: Interval, b: Interval): number => Math.min(a.to_ms, b.to_ms) - Math.max(a.from_ms, b.from_ms)

export const missesDeadline = (trace: ReadonlyArray<Line>, formula: Formula): boolean => {
  const waits = waitsIn(statesOf(trace), formula, trace.at(-1)!.at_ms)
  const counted = formula.duringFaults === false ? faultFreeIn(trace) : [{ from_ms: 0, to_ms: Infinity }]
  return waits.some((wait) => counted.some((period) => overlap_ms(wait, period) > formula.within_ms))
}

const isFinished = ({ status }: Item): boolean =>
  status.conditions?.some(({ type }: Item) => type === "Complete" || type === "Failed") === true

/** True if the claim is false in some state from `from_ms` on. A scenario has at most one CronJob. */
const isFalseAfter = (trace: ReadonlyArray<Line>, formula: Formula, from_ms: number): boolean => {
  const healed = trace.find(({ event }) => event.type === "phase.began" && event.phase === "healed")!
  const earlierJobs = new Set<string>()
  let hasScheduledRun = false
  let isFalse = false
  for (const state of statesOf(trace)) {
    if (state.at_ms > from_ms && isFalse) return true
    if (state.seq < healed.seq) for (const { metadata } of listIn(state, "jobs")) earlierJobs.add(metadata.uid)
    const scheduled = listIn(state, "jobs").filter(
      ({ metadata }) => metadata.ownerReferences !== undefined && !earlierJobs.has(metadata.uid)
    )
    hasScheduledRun ||= scheduled.some(isFinished)
    const exempt = scheduled.filter((job) => hasScheduledRun && !isFinished(job)).map(({ metadata }) => metadata.uid)
    isFalse = failingIn(state, formula).some(
      ({ metadata }) => !exempt.includes(metadata.uid) && !exempt.includes(metadata.ownerReferences?.[0].uid)
    )
  }
  return isFalse
}

/** The expression must be true once it has been true, and once the first step after the deployment has begun. */
const meetsExpectation = (trace: ReadonlyArray<Line>, { claim, resource }: Formula): boolean => {
  const started = trace.find(({ entity, event }) => event.type === "step.began" && entity === "1")!
  const states = statesOf(trace).filter((state) => state.objects[resource] !== undefined)
  const values = states.map((state) => meets(claim, listIn(state, resource), state))
  const atStart = states.findLastIndex(({ seq }) => seq < started.seq)
  const from = values.includes(true) ? Math.min(values.indexOf(true), atStart) : atStart
  return !values.slice(from).includes(false)
}

const isByUser = ({ event }: Item): boolean => event.writer?.endsWith("kubectl") === true

/** The pods that the user has deleted or evicted. */
export const deletedByUser = (trace: ReadonlyArray<Line>): ReadonlyArray<string> =>
  (trace as ReadonlyArray<Item>)
    .filter((line) => isByUser(line) && line.event.resource === "pods")
    .filter(({ event }) => event.type === "object.deleted" || event.object.metadata.deletionTimestamp !== undefined)
    .map(({ event }) => event.object.metadata.name)

const holdsOn = (trace: ReadonlyArray<Line>, formula: Formula, repeatsFrom_ms: number): boolean => {
  if (formula.kind === "leadsTo") return !missesDeadline(trace, formula)
  if (formula.kind === "eventually") return !isFalseAfter(trace, formula, repeatsFrom_ms)
  if (formula.kind === "expectation") return meetsExpectation(trace, formula)
  return formula.kind === "sometimes" || statesOf(trace).every((state) => failingIn(state, formula).length === 0)
}

/** `repeatsFrom_ms`: from this time on, the trace shows only what the cluster would go on doing for ever. */
export const verdictOn = (
  trace: ReadonlyArray<Line>,
  formula: Formula,
  repeatsFrom_ms: number
): "held" | "inconclusive" | "violated" => {
  const scales = (line: Item): boolean =>
    isByUser(line) && line.event.previous?.spec?.replicas !== (line.event.previous && line.event.object.spec?.replicas)
  const breach = formula.assumesNoScaling === true ? trace.findIndex(scales) : -1
  if (!holdsOn(breach < 0 ? trace : trace.slice(0, breach), formula, repeatsFrom_ms)) return "violated"
  return breach < 0 && statesOf(trace).some((state) => casesIn(state, formula).length > 0) ? "held" : "inconclusive"
}

/** An `always` about each object of a kind, or about the list of them. */
export interface Invariant {
  readonly kind: string
  readonly isOfEachObject: boolean
  /** Gets a list of one object, or of all. */
  readonly isTrue: (objects: ReadonlyArray<Item>) => boolean
  /** True if it may be false before it is first true. */
  readonly hasStartUp: boolean
}

/** True if start-up cannot exempt the invariant: it is false after it was true of some object, or at the end. */
export const isFalsified = (trace: ReadonlyArray<Line>, invariant: Invariant): boolean => {
  const { hasStartUp, isOfEachObject, isTrue, kind } = invariant
  const begun = new Set<string>()
  let isFalseNow = false
  for (const state of statesOf(trace)) {
    const objects = listIn(state, `${kind.toLowerCase()}s`)
    const subjects = isOfEachObject ? objects.map((object) => [object]) : [objects]
    isFalseNow = false
    for (const subject of subjects) {
      const key = isOfEachObject ? subject[0].metadata.uid : ""
      if (subject.length > 0 && (!hasStartUp || isTrue(subject))) begun.add(key)
      if (begun.has(key) && !isTrue(subject)) return true
      isFalseNow ||= !isTrue(subject)
    }
  }
  return isFalseNow
}
