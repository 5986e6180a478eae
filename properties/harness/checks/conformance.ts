/**
 * Checks a trace against the charts. Each event must be a step that its chart allows, into the state that the event
 * records, and each obligation that a chart emits must be met in time.
 *
 * An event belongs to the instance (actor, chart, entity), which its first event creates in the chart's initial state.
 * A process's start and end are delivered to all its instances. An instance is forgotten if its chart has no transition
 * for the end, or if its state is tagged "gone". The cost is O(1) per event.
 */
import type { AnyStateMachine } from "xstate"
import type { Line, StateValue } from "#model/events.ts"
import { heartbeatsEvery } from "#model/objects/heartbeats.ts"
import {
  compile, type CompiledChart, type Configuration, type Instance, type Plan
} from "#harness/checks/conformance/compile.ts"
import { type ChartCoverage, Coverage, countStep } from "#harness/checks/conformance/coverage.ts"
import { type Emitted, Obligations } from "#harness/checks/conformance/obligations.ts"
import { reasonOf, describeContextAndEvent } from "#harness/checks/conformance/failure-message.ts"
import { ReleasedObjects } from "#harness/checks/released-objects.ts"

export type Charts = Readonly<Record<string, AnyStateMachine>>

export interface Disagreement {
  /** The rejected event; for an obligation, the first event after its deadline. */
  readonly line: Line
  /** The failing instance. For an obligation or the end of a process it is not the event's own. */
  readonly chart: string
  readonly actor: string
  readonly entity: string
  readonly why: "unknown chart" | "refused" | "wrong state" | "obligation overdue"
  readonly stateBefore: StateValue | undefined
  readonly context: unknown
  /** The transitions of that state: "event [guard] [guard]". */
  readonly allowed: ReadonlyArray<string>
  /** The overdue obligation, and the event that started it. */
  readonly obligation?: { readonly entity: string; readonly since_ms: number; readonly actor: string;
    readonly seq: number }
  /** What the guards that rejected the event require. */
  readonly reason?: string | undefined
  /** One sentence on what the chart allowed and what happened. */
  readonly message: string
}

interface ChartChecker {
  readonly name: string
  readonly machine: AnyStateMachine
  readonly chart: CompiledChart
  readonly counts: ChartCoverage
  /** The number of events that this chart checked. */
  judged: number
}
/** The live instances of one actor: by chart, by entity. */
type Instances = Map<string, Map<string, Instance>>

const goneTag = "gone"
const healthChart = "node-lifecycle.nodeHealth"
/** Events of the run itself, such as faults and operations, belong to no component. */
const isOfTheRun = (chart: string): boolean => chart.startsWith("run.")

type ChartEvent = { readonly type: string } & Readonly<Record<string, unknown>>

/** The envelope's fields come first, because V8 copies a trailing spread of many shapes faster. */
const eventOf = ({ actor, at_ms, clock_ms, entity, event, seq }: Line): ChartEvent =>
  ({ seq, at_ms, clock_ms, actor, entity, ...event })

export class Conformance {
  readonly coverage: Coverage
  readonly #checkers = new Map<string, ChartChecker>()
  readonly #actors = new Map<string, Instances>()
  readonly #obligations = new Obligations()
  readonly #released = new ReleasedObjects()
  #judged = 0
  /** True in a run that starts from a snapshot, to which no chart applies. */
  #isRestored = false
  #lastState: StateValue | undefined
  #lastPlan: Plan | undefined

  constructor(options: {
    readonly charts: Charts
    /** Limits that differ from the defaults, by chart name. */
    readonly limits?: Readonly<Record<string, object>>
    /** The campaign's coverage, to which this run adds. */
    readonly coverage?: Coverage
  }) {
    this.coverage = options.coverage ?? new Coverage()
    for (const [name, machine] of Object.entries(options.charts)) {
      const limits = options.limits?.[name]
      const chart = compile(machine, limits === undefined ? undefined : { limits })
      this.#checkers.set(name, { name, machine, chart, counts: this.coverage.register(name, chart), judged: 0 })
    }
  }

  /** The number of events that charts checked. */
  get judged(): number {
    return this.#judged
  }
  /** The state that the last accepted event led to. */
  get lastState(): StateValue | undefined {
    return this.#lastState
  }
  /** The indexes of the transitions that the last accepted event took. */
  get lastTransitions(): ReadonlyArray<number> {
    return this.#lastPlan?.transitions.map(({ index }) => index) ?? []
  }
  /** The number of checked events, by chart. */
  get judgedBy(): ReadonlyMap<string, number> {
    return new Map([...this.#checkers].map(([name, { judged }]) => [name, judged]))
  }
  get liveInstances(): number {
    let count = 0
    for (const instances of this.#actors.values()) for (const byEntity of instances.values()) count += byEntity.size
    return count
  }

  line(line: Line): Disagreement | undefined {
    const missed = this.#obligations.next_ms < line.at_ms ? this.#overdue(line) : undefined
    if (missed !== undefined) return missed
    this.#released.onEvent(line)
    const found = this.#step(line)
    return found === undefined || this.#released.coversInstance(found) ? undefined : found
  }

  #step(line: Line): Disagreement | undefined {
    if (this.#isRestored || isOfTheRun(line.chart)) return void this.#configure(line)
    const checker = this.#checkers.get(line.chart)
    if (checker === undefined) {
      return { line, chart: line.chart, actor: line.actor, entity: line.entity, why: "unknown chart",
        stateBefore: undefined, context: undefined, allowed: [],
        message: `event ${line.seq}: ${line.actor} names the chart "${line.chart}", which the model does not have` }
    }
    this.#judged++
    checker.judged++
    this.#obligations.discharge(line.actor, line.chart, line.entity, line.event.type)
    const byEntity = this.#instancesOf(line.actor, line.chart)
    let instance = byEntity.get(line.entity)
    if (instance === undefined) byEntity.set(line.entity, instance = checker.chart.start())
    const before = instance.configuration
    const isTaken = checker.chart.stepByType(instance, line.event.type) || checker.chart.step(instance, eventOf(line))
    if (!isTaken) return this.#rejection(line, checker, instance)
    this.#recordStep(checker, line.seq, line.at_ms, line.actor)
    const after = instance.configuration
    this.#lastState = after.value
    this.#lastPlan = checker.chart.taken
    if (line.state !== undefined && !equal(after.value, line.state)) {
      return this.#disagreement(line, checker, instance, "wrong state", before,
        `moves from ${show(before.value)} to ${show(after.value)}, but the event reports the state ${show(line.state)}`)
    }
    if (after.tags.has(goneTag)) byEntity.delete(line.entity)
    if (line.chart === "hardware.process") this.#deliverProcessEvent(line)
    return undefined
  }

  /** Forgets an instance whose history has a gap. Its next event starts it again. */
  forget(actor: string, chart: string, entity: string): void {
    this.#actors.get(actor)?.get(chart)?.delete(entity)
  }

  /** Goes on from the object of a rejected update that is exempt, as if it were first seen. */
  resume(line: Line): void {
    this.forget(line.actor, line.chart, line.entity)
    this.#step({ ...line, event: { ...line.event, type: "object.seen" } as Line["event"] })
  }

  /** Follows every chart, and reports only these. */
  only(charts: ReadonlySet<string>): Pick<Conformance, "line" | "resume"> {
    return {
      line: (line) => {
        const disagreement = this.line(line)
        return disagreement !== undefined && charts.has(disagreement.chart) ? disagreement : undefined
      },
      resume: (line) => this.resume(line)
    }
  }

  /** Checks for overdue obligations at the end of a trace. */
  end(last: Line): Disagreement | undefined {
    return this.#overdue(last)
  }

  /** Gives the chart of a node's health the grace period that the run names. */
  #configure({ event }: Line): void {
    if (event.type === "run.started") this.#isRestored = event.isRestored === true
    const checker = this.#checkers.get(healthChart)
    if (event.type !== "run.started" || event.nodeHeartbeat_s === undefined || checker === undefined) return
    const { lateHeartbeat_ms, nodeMonitorGracePeriod_ms } = heartbeatsEvery(event.nodeHeartbeat_s)
    const chart = compile(checker.machine, { limits: { lateHeartbeat_ms, nodeMonitorGracePeriod_ms } })
    this.#checkers.set(healthChart, { ...checker, chart })
  }

  #instancesOf(actor: string, chart: string): Map<string, Instance> {
    let instances = this.#actors.get(actor)
    if (instances === undefined) this.#actors.set(actor, instances = new Map())
    let byEntity = instances.get(chart)
    if (byEntity === undefined) instances.set(chart, byEntity = new Map())
    return byEntity
  }

  #recordStep(checker: ChartChecker, seq: number, at_ms: number, actor: string): void {
    const chart = checker.chart
    countStep(checker.counts, chart.taken!)
    for (let i = 0; i < chart.outputs.length; i++) {
      const output = chart.outputs[i] as Emitted
      this.#obligations.owe({ type: output.type, entity: output.entity, chart: output.chart,
        within_ms: output.within_ms, actor: output.actor ?? actor, since: seq, due_ms: at_ms + output.within_ms,
        open: true })
    }
  }

  /** Delivers the start, end or pause of a process to the chart instances of that process. */
  #deliverProcessEvent(line: Line): void {
    const actor = line.entity
    const { type } = line.event
    const ended = type === "process.crashed" || type === "process.stopped"
    // A terminating process is released from its obligations.
    if (ended || type === "process.terminating") this.#obligations.waive(actor)
    if (type === "process.paused") this.#obligations.pause(actor, line.at_ms)
    if (type === "process.resumed") this.#obligations.resume(actor, line.at_ms)
    const instances = this.#actors.get(actor)
    if (instances === undefined) return
    for (const [name, byEntity] of instances) {
      const checker = this.#checkers.get(name)!
      for (const [entity, instance] of byEntity) {
        const event = { ...line.event, seq: line.seq, at_ms: line.at_ms, clock_ms: line.clock_ms, actor, entity }
        if (checker.chart.step(instance, event)) {
          this.#recordStep(checker, line.seq, line.at_ms, actor)
          if (instance.configuration.tags.has(goneTag)) byEntity.delete(entity)
        } else if (ended) byEntity.delete(entity)
      }
    }
  }

  #overdue(line: Line): Disagreement | undefined {
    const missed = this.#obligations.overdue(line.at_ms)
    if (missed === undefined) return undefined
    if (this.#released.coversInstance(missed)) return this.#overdue(line)
    const checker = this.#checkers.get(missed.chart)
    const instance = this.#actors.get(missed.actor)?.get(missed.chart)?.get(missed.entity)
    const configuration = instance?.configuration
    return { line, chart: missed.chart, actor: missed.actor, entity: missed.entity, why: "obligation overdue",
      obligation: { entity: missed.entity, since_ms: missed.due_ms - missed.within_ms, actor: missed.actor,
        seq: missed.since },
      stateBefore: configuration?.value, context: instance?.context,
      allowed: configuration === undefined || checker === undefined ? [] : checker.chart.allowed(configuration),
      message: `${missed.actor} did not record ${missed.type} (${missed.chart} ${missed.entity}) ` +
        `within ${missed.within_ms} ms of event ${missed.since}: the deadline was ${missed.due_ms} ms, ` +
        `and event ${line.seq} is at ${line.at_ms} ms` }
  }

  #rejection(line: Line, checker: ChartChecker, instance: Instance): Disagreement {
    const { configuration, context } = instance
    const { clock_ms, event } = line
    const guards = checker.chart.explain(configuration, event.type)
    const envelope = { seq: line.seq, at_ms: line.at_ms, clock_ms, actor: line.actor, entity: line.entity }
    const state = show(configuration.value)
    const names = [...new Set(guards)]
    const reason = guards.length === 0 ? undefined : reasonOf(checker.name, guards, context, { ...envelope, ...event })
    const what = reason === undefined
      ? `has no transition for ${event.type} in state ${state}; it accepts ${
        checker.chart.allowed(configuration).join(", ") || "no event"}`
      : `rejects ${event.type} in state ${state} (${names.length === 1 ? "guard" : "guards"} ${names.join(", ")}): ${
        reason}`
    return { reason, ...this.#disagreement(line, checker, instance, "refused", configuration,
      what + describeContextAndEvent(context, event, clock_ms)) }
  }

  #disagreement(line: Line, checker: ChartChecker, instance: Instance, why: Disagreement["why"], before: Configuration,
    what: string): Disagreement {
    return { line, chart: line.chart, actor: line.actor, entity: line.entity, why, stateBefore: before.value,
      context: instance.context, allowed: checker.chart.allowed(before),
      message: `event ${line.seq}: chart ${line.chart} (${line.actor} ${line.entity}) ${what}` }
  }
}

const show = (state: StateValue): string => JSON.stringify(state)

const equal = (a: any, b: any): boolean => {
  if (typeof a === "string" || typeof b !== "object" || b === null) return a === b
  let keys = 0
  for (const key in a) {
    if (!equal(a[key], b[key])) return false
    keys++
  }
  for (const _ in b) keys--
  return keys === 0
}
