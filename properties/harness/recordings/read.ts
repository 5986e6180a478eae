/**
 * Reads the input files in the order in which their events happened. Each format has a reader in read/formats/, and
 * several files are merged by revision. Only events that wait to be ordered are kept in memory.
 */
import { BadInput } from "#harness/files/bad-input.ts"
import type { InputRecord, Unreadable } from "#harness/files/record.ts"
import { parseCovers } from "#harness/recordings/read/covers-flag.ts"
import { type Damage, damageAt } from "#harness/recordings/read/damage.ts"
import { AuditReader } from "#harness/recordings/read/formats/audit.ts"
import { Timeline } from "#harness/recordings/read/formats/audit/timeline.ts"
import { BadInputFile, type Observation } from "#harness/recordings/read/observations.ts"
import type { Facts } from "#harness/recordings/read/facts.ts"
import { mergeByRevision, type ObservationBatches } from "#harness/recordings/read/merge.ts"
import { Order } from "#harness/recordings/read/order.ts"
import { RecordingReader } from "#harness/recordings/read/formats/recording.ts"
import { SnapshotReader } from "#harness/recordings/read/formats/snapshot.ts"
import { Segmenter, type Sink } from "#harness/recordings/read/segments.ts"
import { openFiles, recordsOfSource, skipDamaged, type Source, sourceOf } from "#harness/recordings/read/source.ts"
import { WatchReader } from "#harness/recordings/read/formats/watch.ts"
import type { Input } from "#harness/files/input.ts"
import { withContentStandIns } from "#harness/recordings/read/stand-ins.ts"
import { plural, sumOf } from "#harness/counts.ts"
import { spellsNull } from "#harness/recordings/read/spelled-null.ts"
import { momentsNote } from "#harness/recordings/read/moments.ts"

export const newFacts = (declared = parseCovers()): Facts => ({
  flags: {}, hasTimes: true, hasVersions: true, sources: new Set(), notes: [], streams: [], accounts: [],
  shortfalls: [], partial: new Set(), agents: new Map(), damaged: [], declared, unidentified: []
})

export interface Options {
  readonly ahead_ms?: number
  /** Sort the audit events in memory, however far they are out of order. */
  readonly sortsAudit?: boolean
  /** Pass on the values of ConfigMaps and `env`, instead of stand-ins. */
  readonly keepsContents?: boolean
  /** Called while a snapshot is read, with the bytes read so far and the size of all its regular files. */
  readonly onProgress?: (read: number, size: number) => void
}

/** Accounts for text that is not a record, and returns its place. */
const skipUnreadable = ({ account }: Source, { line, problem }: Unreadable): string => {
  const where = `${account.file}:${line}`
  account.read()
  if (problem === "text") account.skip("message", where)
  else account.skip(problem === "log" ? "container-log" : "unreadable", where)
  return where
}

const flushOrder = (order: Order, name: string, facts: Facts): ReadonlyArray<Observation> => {
  const last: Array<Observation> = []
  order.end(last)
  if (order.stragglers > 0) {
    facts.notes.push(`${name}: ${order.stragglers} changes arrived too late to be put in order; raise --ahead`)
  }
  return last
}

async function* readRecording(source: Source, facts: Facts, options: Options): ObservationBatches {
  const { account } = source
  const [reader, order] = [new RecordingReader(facts, account), new Order(options)]
  for await (const records of recordsOfSource(source, facts)) {
    const into: Array<Observation> = []
    for (const record of records) {
      if (record.problem === undefined) {
        const observation = reader.read(record.value, `${account.file}:${record.line}`)
        if (observation !== undefined) order.onEvent(observation, into)
      } else if (record.problem === "cut") skipUnreadable(source, record)
      // The lost line may be a change of any resource, and no list follows it.
      else throw new BadInputFile(`${account.file}:${record.line} ${record.why}: the recording is damaged`)
    }
    yield into
  }
  yield flushOrder(order, account.file, facts)
}

async function* readWatch(source: Source, facts: Facts): ObservationBatches {
  const reader = new WatchReader(source.account)
  for await (const records of recordsOfSource(source, facts)) {
    yield records.flatMap((record) => {
      if (record.problem === undefined) return reader.read(record.value, `${source.account.file}:${record.line}`)
      const where = skipUnreadable(source, record)
      return record.problem === "damaged" ? reader.lose("a watch event is unreadable", where) : []
    })
  }
  yield reader.end()
}

async function* readAudit(sources: ReadonlyArray<Source>, facts: Facts, isBesideWatches: boolean,
  options: Options): ObservationBatches {
  const [reader, order] = [new AuditReader(facts, isBesideWatches), new Order({ ...options, isUnsorted: true })]
  for await (const entries of new Timeline(sources, facts, options.sortsAudit === true).moments()) {
    const into: Array<Observation> = []
    for (const entry of entries) for (const observation of reader.read(entry)) order.onEvent(observation, into)
    yield into
  }
  reader.end()
  yield flushOrder(order, sources.length === 1 ? sources[0]!.account.file : "the audit logs", facts)
}

/** The output of kubectl does not say which namespaces were asked for. */
const useDeclaredNamespaces = (facts: Facts): void => {
  const { hasAllNamespaces, namespaces } = facts.declared
  facts.infersNamespaces = !hasAllNamespaces
  facts.namespaces = hasAllNamespaces ? undefined : namespaces
}

/** The recordings, watches and audit logs among the sources, as one history. Throws BadInput. */
export async function* historyIn(sources: ReadonlyArray<Source>, facts: Facts,
  options: Options = {}): ObservationBatches {
  const audits = sources.filter(({ form }) => form === "audit log")
  const watches = sources.flatMap((source) => source.form === "recording" ? [readRecording(source, facts, options)]
    : source.form === "watch" ? [readWatch(source, facts)] : [])
  facts.hasVersions = watches.length > 0
  facts.hasTimes = watches.length + audits.length > 0 && !sources.some(({ form }) => form === "watch")
  if (sources.some(({ form }) => form === "watch")) useDeclaredNamespaces(facts)
  if (watches.length === 0 && audits.length > 0) return yield* readAudit(audits, facts, false, options)
  if (watches.length === 1 && audits.length === 0) return yield* watches[0]!
  yield* mergeByRevision(watches, audits.length === 0 ? undefined : readAudit(audits, facts, true, options),
    facts.hasTimes)
}

/** Opens the files and reads them as one history, like `historyIn`. */
export async function* historyInFiles(files: ReadonlyArray<string>, facts: Facts,
  options: Options = {}): ObservationBatches {
  yield* historyIn((await openFiles(files)).map((opened) => sourceOf(opened, facts)), facts, options)
}

/** A command may read its input twice, and a snapshot is in memory anyway. */
const recordsByInput = new WeakMap<Input, ReadonlyArray<InputRecord>>()

/** A damaged list may hold any number of objects, so nothing of its file is used. */
const snapshotRecordsOf = async (
  source: Source, facts: Facts, onBatch: () => void
): Promise<ReadonlyArray<InputRecord> | Damage> => {
  const known = recordsByInput.get(source.input)
  if (known !== undefined) return known
  const all: Array<InputRecord> = []
  try {
    for await (const records of recordsOfSource(source, facts, onBatch)) {
      for (const record of records) {
        if (record.problem === "damaged" || record.problem === "cut") return await damageAt(source.input, record)
        all.push(record)
      }
    }
  } catch (error) {
    if (!(error instanceof BadInput)) throw error
    return { message: error.message, kinds: undefined }
  }
  recordsByInput.set(source.input, all)
  return all
}

const readSnapshot = async (
  sources: ReadonlyArray<Source>, facts: Facts, options: Options
): Promise<SnapshotReader> => {
  const reader = new SnapshotReader(facts.declared.resources)
  const own = sources.filter(({ form }) => form === "snapshot")
  const size = sumOf(own, ({ input }) => input.bytes.size)
  const intact = new Map<Source, ReadonlyArray<InputRecord>>()
  let read = 0
  for (const source of own) {
    const { bytes } = source.input
    const records = await snapshotRecordsOf(source, facts, () => options.onProgress?.(read + bytes.read, size))
    read += bytes.size
    if ("message" in records) {
      if (!source.isInDirectory) throw new BadInputFile(records.message)
      skipDamaged(source.account, records, facts)
      continue
    }
    intact.set(source, records)
  }
  // Only some files of a bundle show how its tool spells null.
  const isNullSpelled = [...intact.values()].some((records) => records.some(({ value }) => spellsNull(value)))
  for (const [source, records] of intact) {
    for (const record of records) {
      if (record.problem === undefined) reader.read(record, source.account, isNullSpelled)
      else skipUnreadable(source, record)
    }
  }
  return reader
}

/** Sends the history among the sources to the sink, and then the snapshot. Throws BadInput. */
export const readClusterInto = async (
  sources: ReadonlyArray<Source>, facts: Facts, sink: Sink, options: Options
): Promise<Segmenter> => {
  const hiding = options.keepsContents === true ? sink : withContentStandIns(sink)
  const segments = new Segmenter(hiding, facts)
  for await (const batch of historyIn(sources, facts, options)) for (const one of batch) segments.onEvent(one)
  segments.end()
  const snapshot = await readSnapshot(sources, facts, options)
  const { incomplete, moments, sharedUids } = snapshot
  facts.unlisted = snapshot.unlisted(facts.declared)
  facts.moments = snapshot.differences
  if (facts.moments !== undefined) facts.notes.push(momentsNote(facts.moments))
  for (const resource of incomplete) facts.partial.add(resource)
  if (sharedUids > 0) facts.notes.push(`${plural(sharedUids, "object")} had the uid of another, and got a suffix to it`)
  if (facts.damaged.length > 0 && segments.resources.size + moments.length === 0) {
    throw new BadInputFile(facts.damaged[0]!)
  }
  if (moments.length > 0) useDeclaredNamespaces(facts)
  for (const lists of moments) {
    for (const listed of lists) segments.onEvent(listed)
    segments.end()
  }
  return segments
}
