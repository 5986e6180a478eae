/**
 * Writes a trace in Chrome's Trace Event Format, which ui.perfetto.dev opens: a process for each machine, a thread for
 * each actor, and further threads for the actor's spans.
 * Source: perfetto.dev/docs/getting-started/other-formats, "Chrome JSON format".
 */
import type { Line } from "#model/events.ts"
import { clip, describe, type Selection, selectedCauses, withCommas } from "#traces/export/selection.ts"
import { type Span, spansIn } from "#traces/export/spans.ts"
import { stateText } from "#traces/timeline.ts"

interface Thread {
  readonly pid: number
  readonly tid: number
}
/** An event's slot on the time axis, in nanoseconds. */
interface Slot {
  readonly at_ns: number
  readonly width_ns: number
}

const name_max = 100
const details_max = 1_000
const slot_ns_max = 10_000
/** The process of the actors that run on no machine, such as "world" and the committed history. */
const cluster = "cluster"
const microseconds = (ns: number): number => ns / 1_000

/**
 * Many events share a millisecond, and viewers order events by time alone. So each gets a slot of its own within its
 * millisecond, in the order of the trace. Time counts from the first event.
 */
const slotsOf = (all: ReadonlyArray<Line>): ReadonlyArray<Slot> => {
  const counts = new Map<number, number>()
  const ranks = all.map(({ at_ms }) => {
    const rank = counts.get(Math.floor(at_ms)) ?? 0
    counts.set(Math.floor(at_ms), rank + 1)
    return rank
  })
  const origin_ms = all.reduce((first, { at_ms }) => Math.min(first, Math.floor(at_ms)), Infinity)
  return all.map(({ at_ms }, i) => {
    const width_ns = Math.min(slot_ns_max, Math.floor(1e6 / counts.get(Math.floor(at_ms))!))
    return { at_ns: (Math.floor(at_ms) - origin_ms) * 1e6 + ranks[i]! * width_ns, width_ns }
  })
}

/** Numbers the processes and threads, and collects the metadata events that name and order them. */
class Threads {
  readonly #machines = new Map<string, string>()
  readonly #pids = new Map<string, number>()
  readonly #threads = new Map<string, Thread & { readonly name: string; readonly order: string }>()

  constructor(all: ReadonlyArray<Line>) {
    for (const { actor, event } of all) {
      if (!actor.startsWith("machine/")) continue
      const machine = actor.slice("machine/".length)
      for (const own of [actor, `network/${machine}`]) this.#machines.set(own, machine)
      if (event.type === "process.started") this.#machines.set(event.process, machine)
    }
  }

  /** The actor's own thread, or its thread for one lane of spans of a kind. */
  of(actor: string, kind?: string, lane = 0): Thread {
    const order = `${actor}\u0000${kind ?? ""}\u0000${String(lane).padStart(9, "0")}`
    if (!this.#threads.has(order)) {
      const process = this.#machines.get(actor) ?? cluster
      if (!this.#pids.has(process)) this.#pids.set(process, this.#pids.size + 1)
      const name = kind === undefined ? actor : `${actor} ${kind}${lane === 0 ? "" : ` (${lane + 1})`}`
      // A thread whose tid equals a pid would count as that process's main thread.
      const tid = this.#machines.size + 2 + this.#threads.size
      this.#threads.set(order, { pid: this.#pids.get(process)!, tid, name, order })
    }
    const { pid, tid } = this.#threads.get(order)!
    return { pid, tid }
  }

  * metadata(): Generator<object> {
    for (const [name, pid] of this.#pids) {
      yield { ph: "M", name: "process_name", pid, args: { name } }
      yield { ph: "M", name: "process_sort_index", pid, args: { sort_index: name === cluster ? 0 : pid } }
    }
    const sorted = [...this.#threads.values()].sort((a, b) => a.order < b.order ? -1 : 1)
    for (const [sort_index, { name, pid, tid }] of sorted.entries()) {
      yield { ph: "M", name: "thread_name", pid, tid, args: { name } }
      yield { ph: "M", name: "thread_sort_index", pid, tid, args: { sort_index } }
    }
  }
}

class TraceEvents {
  readonly #selection: Selection
  readonly #slots: ReadonlyArray<Slot>
  readonly #threads: Threads
  readonly #end_ns: number

  constructor(selection: Selection) {
    this.#selection = selection
    this.#slots = slotsOf(selection.all)
    this.#threads = new Threads(selection.all)
    this.#end_ns = this.#slots.reduce((end, { at_ns, width_ns }) => Math.max(end, at_ns + width_ns), 0)
  }

  * all(): Generator<string> {
    for (const part of [this.#events(), this.#spans(), this.#violation(), this.#threads.metadata()]) {
      for (const event of part) yield JSON.stringify(event)
    }
  }

  /** An arrow attaches to the slice around its end, so the events at its ends are short slices instead of instants. */
  * #events(): Generator<object> {
    const { lines, mark, names } = this.#selection
    const causes = selectedCauses(this.#selection)
    const effects = new Set(lines.filter(({ actor, seq }) => (causes[seq]?.actor ?? actor) !== actor))
    const sources = new Set(Array.from(effects, ({ seq }) => causes[seq]))
    const within = ({ actor, seq }: Line): object =>
      ({ ...this.#threads.of(actor), ts: microseconds(this.#slots[seq]!.at_ns + this.#slots[seq]!.width_ns / 4) })
    for (const line of lines) {
      const { actor, at_ms, cause, chart, entity, event, seq, state } = line
      const { at_ns, width_ns } = this.#slots[seq]!
      const { details, subject } = describe(line, names)
      yield {
        ...effects.has(line) || sources.has(line) ? { ph: "X", dur: microseconds(width_ns / 2) } : { ph: "i", s: "t" },
        name: seq === mark ? `✗ ${event.type}` : event.type, cat: chart, ...this.#threads.of(actor),
        ts: microseconds(at_ns),
        args: { seq, at_ms, entity, subject, details: clip(details, details_max),
          state: state && stateText(state), cause }
      }
      if (!effects.has(line)) continue
      const arrow = { name: "cause", cat: "cause", id: seq }
      yield { ph: "s", ...arrow, ...within(causes[seq]!) }
      yield { ph: "f", bp: "e", ...arrow, ...within(line) }
    }
  }

  /** Slices of one thread must nest, so spans that overlap go to different lanes, each a thread of its own. */
  * #spans(): Generator<object> {
    const { all, lines, names } = this.#selection
    const selected = new Set<Line | undefined>(lines)
    const startOf = ({ first }: Span): number => this.#slots[first.seq]!.at_ns
    const spans = spansIn(all).filter(({ first, last }) =>
      selected.has(first) || (last?.chart === first.chart && selected.has(last)))
    /** By actor and kind: when each lane becomes free. */
    const lanes = new Map<string, Array<number>>()
    for (const span of spans.sort((a, b) => startOf(a) - startOf(b))) {
      const { first, kind, last } = span
      // The margin keeps a viewer's rounding from making consecutive slices overlap.
      const end_ns = Math.max(startOf(span) + this.#slots[first.seq]!.width_ns / 2,
        last === undefined ? this.#end_ns : this.#slots[last.seq]!.at_ns - this.#slots[last.seq]!.width_ns / 4)
      const key = `${kind} ${first.actor}`
      if (!lanes.has(key)) lanes.set(key, [])
      const free_ns = lanes.get(key)!
      const found = free_ns.findIndex((at_ns) => at_ns <= startOf(span))
      const lane = found < 0 ? free_ns.length : found
      free_ns[lane] = end_ns
      const { details, subject } = describe(first, names)
      const name = first.event.type === "phase.began" ? first.event.phase
        : first.event.type === "connection.sent" ? first.event.service : subject || details
      const outcome = last === undefined ? "unfinished at the end of the trace"
        : `${last.event.type} ${describe(last, names).details}`
      yield {
        ph: "X", name: clip(name, name_max), cat: kind, ...this.#threads.of(first.actor, kind, lane),
        ts: microseconds(startOf(span)), dur: microseconds(end_ns - startOf(span)),
        args: { first: first.seq, last: last?.seq, details: clip(details, details_max),
          outcome: clip(outcome, details_max) }
      }
    }
  }

  /** A global instant, and for a missed deadline a slice from its start to the end of the trace. */
  * #violation(): Generator<object> {
    const { mark, violation } = this.#selection
    const slot = this.#slots[mark ?? -1]
    if (violation === undefined || slot === undefined) return
    const { id, isDeadline, message, says } = violation
    const common = { cat: "violation", ...this.#threads.of("violation"), args: { property: says, message, seq: mark } }
    if (isDeadline) {
      yield { ph: "X", name: `✗ deadline of ${id}`, ...common, ts: microseconds(slot.at_ns),
        dur: microseconds(this.#end_ns - slot.at_ns) }
    } else yield { ph: "i", s: "t", name: `✗ ${id}`, ...common, ts: microseconds(slot.at_ns) }
    yield { ph: "i", s: "g", name: `✗ violation of ${id}`, ...common,
      ts: microseconds(isDeadline ? this.#end_ns : slot.at_ns) }
  }
}

/** The lines of one JSON document. */
export function* perfetto(selection: Selection): Generator<string> {
  yield `{"traceEvents":[`
  yield* withCommas(new TraceEvents(selection).all())
  yield `],"displayTimeUnit":"ms","otherData":${JSON.stringify({ trace: selection.title })}}`
}
