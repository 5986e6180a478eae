/**
 * Decides whether a mutated trace is equivalent to a valid one, by the kind of mutation:
 *
 * - swap: neither event happened before the other (Lamport: by cause, and by the order within each chart instance). Or
 *   they are independent (Mazurkiewicz): they come from one actor at one instant, belong to different instances, share
 *   no name, uid, key or node, and neither concerns the whole process; their order then only reflects the program's,
 *   such as a loop's. Or they send the same notification to two watchers, whose order is unspecified.
 * - drop: the event is the last of its instance and causes nothing, as in a run in which it had not yet happened.
 * - move: the event keeps its order within its instance and relative to its cause and effects, and the time to each
 *   neighbour stays on the same side of every limit of the chart: the same region of the timed automaton.
 * - any other kind: never.
 */
import { initialTransition, type AnyStateMachine } from "xstate"
import type { Line } from "#model/events.ts"
import { equal } from "#model/objects/equality.ts"
import type { Mutant } from "#harness/detection/trace-mutation/mutate.ts"

const instanceOf = (line: Line): string => `${line.actor} ${line.chart} ${line.entity}`

export interface Order {
  /** The seq of the previous and the next event of the same instance. */
  readonly previous: ReadonlyArray<number | undefined>
  readonly next: ReadonlyArray<number | undefined>
  readonly effects: ReadonlyArray<ReadonlyArray<number>>
}
const orderOf = (lines: ReadonlyArray<Line>): Order => {
  const last = new Map<string, number>()
  const previous: Array<number | undefined> = []
  const next: Array<number | undefined> = lines.map(() => undefined)
  const effects: Array<Array<number>> = lines.map(() => [])
  for (const line of lines) {
    const before = last.get(instanceOf(line))
    previous.push(before)
    if (before !== undefined) next[before] = line.seq
    if (line.cause !== undefined) effects[line.cause]!.push(line.seq)
    last.set(instanceOf(line), line.seq)
  }
  return { previous, next, effects }
}

/** Whether the earlier event `a` happened before `b`, in Lamport's sense. */
const happenedBefore = (lines: ReadonlyArray<Line>, order: Order, a: number, b: number): boolean => {
  const todo = [b]
  const seen = new Set<number>()
  for (let at = todo.pop(); at !== undefined; at = todo.pop()) {
    if (at === a) return true
    if (at < a || seen.has(at)) continue
    seen.add(at)
    for (const before of [lines[at]!.cause, order.previous[at]]) if (before !== undefined) todo.push(before)
  }
  return false
}

/** Charts whose instance is the process itself. All other events of the process depend on them. */
const ofWholeProcess: ReadonlySet<string> = new Set([
  "api-server.instance", "api-server.watchCache", "controller-manager.process", "scheduler.process", "scheduler.cycle",
  "kubelet.process", "kube-proxy.proxier", "etcd.raft", "etcd.member", "leader-election.elector",
  "hardware.machine", "hardware.process"
])

/** Charts whose instances are watchers. */
const watchCharts: ReadonlySet<string> = new Set(["etcd.watch", "api-server.watch"])

/** Every name in an event: its entity and its strings, whole and in parts. */
const namesIn = (value: unknown, found: Set<string>): Set<string> => {
  if (typeof value === "string") for (const part of [value, ...value.split(/[/:?=,]/)]) found.add(part)
  else if (typeof value === "object" && value !== null) for (const inner of Object.values(value)) namesIn(inner, found)
  return found
}
/** Parts of keys that identify nothing, because most events have them. */
const commonNames: ReadonlySet<string> = new Set(["", "registry", "pods", "nodes", "replicasets", "leases", "default",
  "kube-system", "status", "binding"])
const namesOf = ({ entity, event }: Line): ReadonlySet<string> => {
  const { type: _type, ...fields } = event
  return namesIn(fields, namesIn(entity, new Set()))
}

const areIndependent = (a: Line, b: Line): boolean => {
  if (a.at_ms !== b.at_ms || a.actor !== b.actor || instanceOf(a) === instanceOf(b)) return false
  if (ofWholeProcess.has(a.chart) || ofWholeProcess.has(b.chart)) return false
  if (a.chart === b.chart && watchCharts.has(a.chart) && equal(a.event, b.event)) return true
  const names = namesOf(a)
  for (const name of namesOf(b)) if (names.has(name) && !commonNames.has(name)) return false
  return true
}

const numbersIn = (value: unknown, found: Set<number>): Set<number> => {
  if (typeof value === "number" && value > 0) found.add(value)
  else if (typeof value === "object" && value !== null) {
    for (const inner of Object.values(value)) numbersIn(inner, found)
  }
  return found
}
/** Every number in the chart's initial context, taken as its limits in ms. */
const limitsOf = (chart: AnyStateMachine): ReadonlyArray<number> =>
  [...numbersIn((initialTransition(chart, {})[0] as { context: unknown }).context, new Set())]

export class Equivalence {
  readonly #lines: ReadonlyArray<Line>
  readonly #order: Order
  readonly #charts: Readonly<Record<string, AnyStateMachine>>
  readonly #limits = new Map<string, ReadonlyArray<number>>()

  constructor(lines: ReadonlyArray<Line>, charts: Readonly<Record<string, AnyStateMachine>>) {
    this.#lines = lines
    this.#order = orderOf(lines)
    this.#charts = charts
  }

  isEquivalent({ kind, seq, swappedWith, movedBy_ms }: Mutant): boolean {
    if (kind === "swap") {
      return !happenedBefore(this.#lines, this.#order, seq, swappedWith!)
        || areIndependent(this.#lines[seq]!, this.#lines[swappedWith!]!)
    }
    if (kind === "drop") return this.#order.next[seq] === undefined && this.#order.effects[seq]!.length === 0
    if (kind === "move") return this.#isSameRegion(seq, movedBy_ms!)
    return false
  }

  #limitsOf(chart: string): ReadonlyArray<number> {
    let limits = this.#limits.get(chart)
    if (limits === undefined) {
      const machine = this.#charts[chart]
      this.#limits.set(chart, limits = machine === undefined ? [] : limitsOf(machine))
    }
    return limits
  }

  #isSameRegion(seq: number, by_ms: number): boolean {
    const line = this.#lines[seq]!
    const limits = this.#limitsOf(line.chart)
    const { previous, next, effects } = this.#order
    const now_ms = line.at_ms + by_ms
    const at_ms = (other: number): number => this.#lines[other]!.at_ms
    const before = [line.cause, previous[seq]].filter((one) => one !== undefined)
    const after = [...effects[seq]!, ...(next[seq] === undefined ? [] : [next[seq]])]
    if (before.some((one) => at_ms(one) > now_ms) || after.some((one) => at_ms(one) < now_ms)) return false
    const neighbours = [previous[seq], next[seq], line.cause].filter((one) => one !== undefined)
    return neighbours.every((one) => {
      const was = Math.abs(line.at_ms - at_ms(one))
      const is = Math.abs(now_ms - at_ms(one))
      return limits.every((limit) => (was >= limit) === (is >= limit))
    })
  }
}
