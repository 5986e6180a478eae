/** What the JSON and the YAML reader deliver. */
import { getHeapStatistics } from "node:v8"
import { BadInput } from "#harness/files/bad-input.ts"
import { inputLimits, overLimit } from "#harness/files/limits.ts"
import type { OnPart } from "#harness/files/lines.ts"

/** A top-level value, or an element of a top-level array. */
export interface Parsed {
  readonly value: object
  /** The line on which it begins. */
  readonly line: number
  /** The line of each item of its lists, if the record spans several lines. */
  readonly itemLines?: ReadonlyMap<unknown, number>
  readonly problem?: undefined
}
/** Text that is not a record. */
export interface Unreadable {
  readonly value?: undefined
  readonly line: number
  /**
   * "text": a line without a record. "damaged": a record that does not parse. "cut": the input ends within a record.
   * "log": the log of a container, in the output of `kubectl cluster-info dump`.
   */
  readonly problem: "text" | "damaged" | "cut" | "log"
  /** The beginning of a damaged or cut JSON record. */
  readonly start?: string
  /** A clause for messages: "is not JSON". */
  readonly why: string
}
export type InputRecord = Parsed | Unreadable

export interface RecordReader {
  /** Takes a line, or a part of a long one. */
  take(text: string, line: number, isEnd: boolean): void
  end(): void
}

/** Throws BadInput before the heap runs out. `what` is kept in memory: "the items of the list". */
export const checkHeap = (where: string, what: string): void => {
  const { heap_size_limit, used_heap_size } = getHeapStatistics()
  if (used_heap_size < 0.7 * heap_size_limit) return
  throw new BadInput({ message: `${where}: ${what} do not fit within Node's heap limit of ` +
    `${Math.round(heap_size_limit / 2 ** 20)} MiB; raise it with NODE_OPTIONS=--max-old-space-size=MIB` })
}

/** A line up to this length reaches a reader in one part. */
export const shortLine = 1 << 20

/** Keeps the container logs in the output of `kubectl cluster-info dump` from a reader: they may hold any text. */
export const withoutContainerLogs = (name: string, emit: (record: InputRecord) => void, onPart: OnPart): OnPart => {
  let length: number | undefined
  return (text, line, isEnd) => {
    if (length === undefined && !text.startsWith("==== START logs for ")) return onPart(text, line, isEnd)
    if (length === undefined) emit({ line, problem: "log", why: "begins the log of a container" })
    length = text.includes("==== END logs for ") ? undefined : (length ?? 0) + text.length + 1
    if (length! > inputLimits.wholeFile) throw overLimit("wholeFile", `${name}:${line}`)
  }
}

/** The items of a record's lists. They are parsed one by one, so that a list may exceed the limit on one record. */
export class ListItems {
  readonly lines = new Map<unknown, number>()
  readonly #name: string
  #count = 0
  #sinceHeapCheck = 0

  constructor(name: string) {
    this.#name = name
  }
  /** Counts an item whose text had `length` characters. Throws BadInput before the heap runs out. */
  add(item: unknown, line: number, length: number): void {
    if (++this.#count > inputLimits.listItems) throw overLimit("listItems", `${this.#name}:${line}`)
    this.lines.set(item, line)
    this.#sinceHeapCheck += length
    if (this.#sinceHeapCheck < 1 << 22) return
    this.#sinceHeapCheck = 0
    checkHeap(`${this.#name}:${line}`, "the items of the list")
  }
}
