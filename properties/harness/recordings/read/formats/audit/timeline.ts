/**
 * Merges the writes of several audit logs, such as rotated files or those of several API servers, in order of time.
 * Memory holds only a window of time, unless a file is not sorted.
 */
import { checkHeap, type InputRecord } from "#harness/files/record.ts"
import { salvageEvent, unwrap, type Unwrapped } from "#harness/recordings/read/formats/audit/envelopes.ts"
import { timeOfEvent, type Write, writeOf } from "#harness/recordings/read/formats/audit/write.ts"
import { KeyedQueue } from "#harness/recordings/read/keyed-queue.ts"
import { BadInputFile } from "#harness/recordings/read/observations.ts"
import type { Facts } from "#harness/recordings/read/facts.ts"
import { recordsOfSource, type Source } from "#harness/recordings/read/source.ts"

/** A request times out after 60 s, and a webhook batch waits up to 30 s. */
const window_ms = 65_000

/** A write when it is received or answered, or a damaged record that may have been any write. */
export type TimelineEntry =
  | { readonly is: "request" | "response"; readonly at_ms: number; readonly write: Write }
  | { readonly is: "damage"; readonly at_ms: number; readonly where: string }

/** An event is older than the window. The caller can start again with `isUnsorted`, if no input is a pipe. */
export class UnsortedLog extends BadInputFile {
  constructor(where: string) {
    super(`${where}: the audit events are not in order of time, and a pipe cannot be read twice to sort them; ` +
      "save the log to a file")
  }
}

class Log {
  readonly source: Source
  records: AsyncGenerator<ReadonlyArray<InputRecord>> | undefined
  /** The time of the last write read. In a file with the newest event first it falls, and nothing is released. */
  at_ms = -Infinity
  first_ms = Infinity
  last_ms = -Infinity

  constructor(source: Source) {
    this.source = source
    // The head shows when the file begins, so that a later file stays closed until its turn.
    for (const { value } of source.firstRecords) {
      unwrap(value, (event) => {
        const at_ms = typeof event === "string" ? NaN : timeOfEvent(event)
        if (this.at_ms === -Infinity ? Number.isFinite(at_ms) : at_ms < this.at_ms) this.at_ms = at_ms
      })
    }
  }
}

export class Timeline {
  readonly #facts: Facts
  readonly #logs: ReadonlyArray<Log>
  readonly #window_ms: number
  readonly #queue = new KeyedQueue<TimelineEntry>()
  #released_ms = -Infinity
  /** The writes released at `#released_ms`: overlapping files repeat them. */
  readonly #released = new Set<string>()

  constructor(sources: ReadonlyArray<Source>, facts: Facts, isUnsorted: boolean) {
    this.#facts = facts
    this.#logs = sources.map((source) => new Log(source))
    this.#window_ms = isUnsorted ? Infinity : window_ms
  }

  async *moments(): AsyncGenerator<ReadonlyArray<TimelineEntry>> {
    const unfinishedLogs = new KeyedQueue<Log>()
    for (const log of this.#logs) unfinishedLogs.add(log.at_ms, log)
    try {
      while (unfinishedLogs.first !== undefined) {
        const log = unfinishedLogs.take()
        const next = await (log.records ??= recordsOfSource(log.source, this.#facts)).next()
        if (next.done !== true) {
          for (const record of next.value) this.#read(record, log)
          checkHeap(log.source.account.file, "the audit events that wait to be sorted by time")
          unfinishedLogs.add(log.at_ms, log)
        }
        yield* this.#release(unfinishedLogs.first === undefined ? Infinity : unfinishedLogs.firstKey - this.#window_ms)
      }
    } finally {
      for (const { records } of this.#logs) await records?.return(undefined)
    }
    this.#noteUncoveredPeriods()
  }

  #read(record: InputRecord, log: Log): void {
    const { account } = log.source
    if (record.problem === undefined) {
      const { itemLines, line, value } = record
      return unwrap(value, (event, entry) => this.#add(event, `${account.file}:${itemLines?.get(entry) ?? line}`, log))
    }
    const where = `${account.file}:${record.line}`
    if (record.problem === "damaged" || record.problem === "cut") {
      return this.#add(salvageEvent(record.start ?? "") ?? "unreadable", where, log)
    }
    account.read()
    account.skip(record.problem === "log" ? "container-log" : "message", where)
  }

  #add(event: Unwrapped, where: string, log: Log): void {
    const { account } = log.source
    account.read()
    const write = typeof event === "string" ? event : writeOf(event, where, account, log.at_ms)
    if (typeof write === "string") {
      account.skip(write, where)
      if (write === "unreadable") this.#queue.add(log.at_ms, { is: "damage", at_ms: log.at_ms, where })
      return
    }
    const { at_ms, received_ms } = write
    if (at_ms < this.#released_ms) throw new UnsortedLog(where)
    log.at_ms = at_ms
    log.first_ms = Math.min(log.first_ms, at_ms)
    log.last_ms = Math.max(log.last_ms, at_ms)
    this.#queue.add(received_ms, { is: "request", at_ms: received_ms, write })
    this.#queue.add(at_ms, { is: "response", at_ms, write })
  }

  *#release(before_ms: number): Generator<ReadonlyArray<TimelineEntry>> {
    const entries: Array<TimelineEntry> = []
    while (this.#queue.firstKey < before_ms) {
      const timelineEntry = this.#queue.take()
      if (timelineEntry.is !== "response" || !this.#isRepeated(timelineEntry.write)) entries.push(timelineEntry)
      if (entries.length === 1_000) yield entries.splice(0)
    }
    if (entries.length > 0) yield entries
  }
  #isRepeated({ account, at_ms, id, name, resource, response, verb, where }: Write): boolean {
    if (at_ms > this.#released_ms) this.#released.clear()
    this.#released_ms = at_ms
    const key = `${id} ${verb} ${resource} ${name} ${response?.metadata?.resourceVersion}`
    if (this.#released.size < this.#released.add(key).size) return false
    account.skip("duplicate", where)
    return true
  }

  /** A live cluster renews its Leases every few seconds, so a period that no file covers suggests a missing file. */
  #noteUncoveredPeriods(): void {
    let before: Log | undefined
    const logs = this.#logs.filter(({ first_ms }) => first_ms < Infinity).sort((a, b) => a.first_ms - b.first_ms)
    for (const log of logs) {
      if (before !== undefined && log.first_ms - before.last_ms > window_ms) {
        const seconds = Math.round((log.first_ms - before.last_ms) / 1000)
        this.#facts.notes.push(`no audit log has a write in the ${seconds} s ` +
          `between ${before.source.account.file} and ${log.source.account.file}; a file may be missing`)
      }
      if (before === undefined || log.last_ms > before.last_ms) before = log
    }
  }
}
