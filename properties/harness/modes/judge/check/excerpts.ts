/**
 * Reads the input of `judge` a second time, and keeps the events up to and around each given violation. Memory stays
 * bounded: of the events that no longer fit, only the last version of each object is kept.
 */
import type { Line } from "#model/events.ts"
import { type Breach, objectOf, timestampOf } from "#harness/modes/judge/check/verdict.ts"
import type { Sink } from "#harness/recordings/read/segments.ts"
import { type Coverage, noCoverage } from "#properties/framework/history/coverage.ts"
import type { Segment } from "#harness/explain/moment.ts"
import { isChange } from "#properties/framework/history.ts"

export interface Bounds {
  /** The most events of an excerpt. */
  readonly events: number
  /** The most of those that carry an object, and also the most objects that are kept from before them. */
  readonly changes: number
  /** If true, an excerpt lies within one gap-free segment, as the check that found the violation did. */
  readonly endsAtGaps: boolean
  /** If true, the excerpt is the input's last segment. */
  readonly isLastSegment?: boolean
}

export interface Excerpt {
  /** Numbered from 0. The objects from before the excerpt come first, as `object.seen`. */
  readonly lines: ReadonlyArray<Line>
  /** The `seq` in the input of the first and the last event. */
  readonly from: number
  readonly to: number
  /** Converts a `seq` of the input; undefined if the excerpt lacks that event. */
  readonly seqOf: (seq: number | undefined) => number | undefined
  /** The coverage of each gap-free segment, with its first event. Empty for a trace. */
  readonly segments: ReadonlyArray<Segment>
  /** The excerpt's last event about the violation's object. */
  readonly lastOfObject: number | undefined
}

/** The events after a violation that an excerpt has at least, if the input has them. */
const eventsAfter = 200

const asSeen = ({ actor, at_ms, chart, clock_ms, entity, event, seq }: Line): Line => {
  const { previous: _, ...change } = event as Line["event"] & { readonly previous?: unknown }
  return { seq, at_ms, clock_ms, actor, chart, entity, event: { ...change, type: "object.seen" } as Line["event"] }
}

/** The latest events. */
class Window {
  readonly #bounds: Bounds
  /** Objects that are kept however long ago they changed. */
  readonly #pinned: ReadonlySet<string | undefined>
  /** By uid, the most recently changed last. */
  readonly #earlier = new Map<string, Line>()
  #lines: Array<Line> = []
  #changes = 0
  /** With the `seq` of the input. */
  readonly #segments: Array<Segment> = []
  #pending: Coverage | undefined
  #hasDroppedObjects = false
  isFull = false

  constructor(bounds: Bounds, pinned: ReadonlySet<string | undefined>) {
    this.#bounds = bounds
    this.#pinned = pinned
  }

  /** The next event is the first of a segment. */
  begin(coverage: Coverage | undefined): void {
    this.#pending = coverage
  }

  add(line: Line): void {
    if (this.#pending !== undefined) this.#segments.push({ seq: line.seq, coverage: this.#pending })
    this.#pending = undefined
    this.#lines.push(line)
    if (isChange(line.event)) this.#changes++
    const { changes, events } = this.#bounds
    this.isFull ||= this.#lines.length >= events || this.#changes >= changes
    // Trimming takes time in proportion to the window, so it waits for a quarter more.
    if (this.#lines.length > 1.25 * events || this.#changes > 1.25 * changes) this.#trim()
  }

  #trim(): void {
    const { changes, events } = this.#bounds
    let dropped = 0
    for (; this.#lines.length - dropped > events || this.#changes > changes; dropped++) {
      const line = this.#lines[dropped]!
      if (!isChange(line.event)) continue
      this.#changes--
      this.#earlier.delete(line.entity)
      if (line.event.type !== "object.deleted") this.#earlier.set(line.entity, asSeen(line))
    }
    this.#lines = this.#lines.slice(dropped)
    for (const [uid, line] of this.#earlier) {
      if (this.#earlier.size <= changes) break
      if (this.#pinned.has(objectOf(line).object)) continue
      this.#earlier.delete(uid)
      this.#hasDroppedObjects = true
    }
  }

  excerpt(object: string | undefined): Excerpt {
    this.#trim()
    const kept = [...this.#earlier.values(), ...this.#lines]
    const seqs = new Map(kept.map(({ seq }, index) => [seq, index]))
    const lines = kept.map((line, seq): Line => {
      const { cause, ...rest } = line
      return cause === undefined || !seqs.has(cause) ? { ...rest, seq } : { ...line, seq, cause: seqs.get(cause)! }
    })
    const from = this.#lines[0]?.seq ?? 0
    const segments = this.#hasDroppedObjects ? [{ seq: 0, coverage: noCoverage() }]
      : this.#segments.map(({ coverage, seq }) => ({ coverage, seq: seq <= from ? 0 : seqs.get(seq)! }))
    return {
      segments, lines, from, to: this.#lines.at(-1)?.seq ?? -1, seqOf: (seq) => seqs.get(seq ?? -1),
      lastOfObject: object === undefined ? undefined
        : lines.findLast((line) => isChange(line.event) && objectOf(line).object === object)?.seq
    }
  }
}

/** Ends the reading once every excerpt is complete. */
class Complete extends Error {}

/** A violation without a `seq` was found at the end of the input, or at the end of one snapshot among several. */
export type Target = Pick<Breach, "seq" | "object"> & Partial<Pick<Breach, "at">>

/** Calls `onExcerpt` once for each target, as soon as its excerpt is complete. `read` sends the input to a sink. */
export const readExcerpts = async <T extends Target>(
  read: (sink: Sink) => Promise<unknown>, targets: ReadonlyArray<T>, bounds: Bounds,
  onExcerpt: (target: T, excerpt: Excerpt) => void
): Promise<void> => {
  const pinned = new Set(targets.map(({ object }) => object))
  const open = new Set(targets)
  let window = new Window(bounds, pinned)
  let lastSeq = -1
  const complete = (isDue: (target: T) => boolean): void => {
    for (const target of open) {
      if (isDue(target) && open.delete(target)) onExcerpt(target, window.excerpt(target.object))
    }
    if (open.size === 0) throw new Complete()
  }
  const isAtEnd = ({ at = "", object }: T, at_ms: number): boolean =>
    timestampOf(at_ms) >= at && (object === undefined || window.excerpt(object).lastOfObject !== undefined)
  try {
    await read({
      begin: (_, coverage) => {
        if (bounds.endsAtGaps || bounds.isLastSegment === true) window = new Window(bounds, pinned)
        window.begin(coverage)
      },
      line: (line) => {
        window.add(line)
        lastSeq = line.seq
        if (window.isFull) complete(({ seq = Infinity }) => lastSeq >= seq + eventsAfter)
      },
      end: (at_ms, why, isLast = why === undefined) => complete((target) => bounds.endsAtGaps &&
        (target.seq === undefined ? isLast && isAtEnd(target, at_ms) : target.seq <= lastSeq)),
      forget: () => {}, disturbed: () => {}
    })
    complete(() => true)
  } catch (error) {
    if (!(error instanceof Complete)) throw error
  }
}
