/** Answers the viewer's questions about the trace in the page. */
import { chunkName, type Part, rowsPerChunk, type TraceIndex } from "#traces/page-data/trace.ts"
import { readBlock } from "#traces/viewer/blocks.ts"

/** The index of the last item whose key is at most `limit`, or -1. The keys must not decrease. */
export const lastUpTo = <T>(items: ArrayLike<T>, limit: number, keyOf: (item: T) => number = Number): number => {
  let [low, high] = [0, items.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if (keyOf(items[middle]!) <= limit) low = middle + 1
    else high = middle
  }
  return low - 1
}

export const seconds = (ms: number): string => `${(ms / 1000).toFixed(3)} s`
export const count = (number: number): string => number.toLocaleString("en-US")

/** A part of the cluster, and the row since which it has had this value. */
export type Current<Kind extends Part["kind"] = Part["kind"]> = Part & { readonly kind: Kind; readonly since: number }

const chunks_max = 64

export class Store {
  readonly index: TraceIndex
  readonly length: number
  /** The index in `objects` of the object that a row commits. */
  readonly objectOfRow = new Map<number, number>()
  readonly #chunks = new Map<string, ReadonlyArray<unknown>>()

  constructor(index: TraceIndex) {
    this.index = index
    this.length = index.columns.seq.length
    for (const [i, { versions }] of index.objects.entries()) {
      for (const { row } of versions) this.objectOfRow.set(row, i)
    }
  }

  text(column: "type" | "subject" | "details" | "state" | "taken", row: number): string {
    return this.index.strings[this.index.columns[column][row]!] ?? ""
  }
  seq(row: number): number {
    return this.index.columns.seq[row]!
  }
  at_ms(row: number): number {
    return this.index.columns.at_ms[row]!
  }
  /** The event's time, or its number in a counterexample of the model checker. */
  when(row: number): string {
    return this.index.isTimed ? seconds(this.at_ms(row)) : `step ${this.seq(row)}`
  }
  actor(row: number): string {
    return this.#ofInstance(row, 0)
  }
  chart(row: number): string {
    return this.#ofInstance(row, 1)
  }
  #ofInstance(row: number, field: 0 | 1): string {
    const { columns, instances, strings } = this.index
    return strings[instances[columns.instance[row]!]![field]]!
  }

  /** The whole event. */
  event(row: number): unknown {
    const name = chunkName(row)
    if (!this.#chunks.has(name)) {
      if (this.#chunks.size >= chunks_max) this.#chunks.delete(this.#chunks.keys().next().value!)
      this.#chunks.set(name, readBlock(name))
    }
    return this.#chunks.get(name)![row % rowsPerChunk]
  }
  /** The object that a row commits. */
  object(row: number): unknown {
    return (this.event(row) as { readonly event: { readonly object: unknown } }).event.object
  }

  /** The cluster just after this row. */
  partsAt(row: number): ReadonlyArray<Current> {
    return this.index.parts.flatMap((history) => {
      const [since, value] = history[lastUpTo(history, row, ([from]) => from)] ?? [0, null]
      return value === null ? [] : [{ ...value, since }]
    })
  }
}

export const ofKind = <Kind extends Part["kind"]>(parts: ReadonlyArray<Current>, kind: Kind) =>
  parts.filter((part): part is Current<Kind> => part.kind === kind)
