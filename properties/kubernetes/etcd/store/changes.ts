/**
 * Works out the changes that a store has committed, from what its clients saw. An acknowledged write has the revision
 * of its response. A write without a response took effect if a client saw its result.
 */
import {
  covers,
  entriesOf,
  type Entry,
  type EntryOf,
  type Read,
  revisionOf,
  type Stored,
  type Write
} from "#properties/kubernetes/etcd/store/history.ts"

export interface Change extends Pick<Write, "key" | "revision" | "value"> {
  readonly write: Write
  /** False for a deletion whose revision no client saw. `revision` is then an upper bound, which may be infinite. */
  readonly isExact: boolean
  /** The first response or event that showed the change. */
  readonly shownBy: Entry | undefined
}

interface Sighting {
  readonly entry: Entry
  readonly revision: number
}

const versionsIn = (entry: Entry): ReadonlyArray<Stored> => {
  if (entry.type === "read") return entry.only === undefined ? entry.items : []
  if (entry.type === "write" && entry.outcome !== "ok") return entry.current ? [entry.current] : []
  if (entry.type !== "write" && entry.type !== "event") return []
  return entry.value === null ? [] : [{ key: entry.key, revision: entry.revision, value: entry.value }]
}

const firstSightings = (entries: ReadonlyArray<Entry>): ReadonlyMap<string, Sighting> => {
  const byValue = new Map<string, Sighting>()
  for (const entry of entries) {
    for (const { revision, value } of versionsIn(entry)) {
      if (!byValue.has(value)) byValue.set(value, { entry, revision })
    }
  }
  return byValue
}

const exactChange = (write: Write, revision: number, shownBy: Entry | undefined): Change => ({
  key: write.key,
  value: write.value,
  revision,
  write,
  isExact: true,
  shownBy
})

const byRevision = (a: Change, b: Change): number => a.revision - b.revision

export const isPresent = (change: Change | undefined): boolean => change !== undefined && change.value !== null

/** etcd deletes all keys of a lease in one transaction, so these changes may have the same revision. */
export const areOfOneExpiry = (a: Change | undefined, b: Change | undefined): boolean =>
  a?.write.lease !== undefined && a.write.lease === b?.write.lease && a.key !== b.key

export const isShownBefore = ({ shownBy }: Change, at_ms: number): boolean =>
  shownBy !== undefined && shownBy.at_ms < at_ms

export class Changes {
  /** In the order of their revisions. */
  readonly all: ReadonlyArray<Change>
  /** Deletions that succeeded, although `first` had replaced their version, and that changed nothing. */
  readonly idleDeletions: Array<{ readonly write: Write; readonly first: Change }> = []
  /** Puts without a response whose value no client saw. */
  readonly unseenPuts: Array<Write> = []
  readonly #byKey = new Map<string, ReadonlyArray<Change>>()
  readonly #reads: ReadonlyArray<Read>
  readonly #deletionEvents: ReadonlyMap<string, ReadonlyArray<EntryOf<"event">>>

  constructor(entries: ReadonlyArray<Entry>) {
    this.#reads = entriesOf(entries, "read")
    const deletionEvents = entriesOf(entries, "event").filter(({ value }) => value === null)
    this.#deletionEvents = Map.groupBy(deletionEvents, ({ key }) => key)
    const sightings = firstSightings(entries)
    const writes = entriesOf(entries, "write").filter(({ outcome }) => outcome !== "conflict")
    for (const [key, ofKey] of Map.groupBy(writes, (write) => write.key)) {
      const puts = this.#putsIn(ofKey, sightings)
      const attempts = Map.groupBy(
        ofKey.filter(({ value }) => value === null),
        ({ expected }) => expected
      )
      const deletions = [...attempts.values()].flatMap((ofVersion) => this.#deletionIn(ofVersion, puts) ?? [])
      this.#byKey.set(key, this.#withoutIdleDeletions([...puts, ...deletions].toSorted(byRevision)))
    }
    this.all = [...this.#byKey.values()].flat().toSorted(byRevision)
  }

  get keys(): ReadonlyArray<string> {
    return [...this.#byKey.keys()]
  }

  of(key: string): ReadonlyArray<Change> {
    return this.#byKey.get(key) ?? []
  }

  /** The change that gave the key its state at this revision. */
  at(key: string, revision: number): Change | undefined {
    return this.of(key).findLast((change) => change.revision <= revision)
  }

  /** The change with the highest revision that a client had seen by then. */
  latestShown(at_ms: number): Change | undefined {
    return this.all.findLast((change) => isShownBefore(change, at_ms))
  }

  /** The states that the key may have had during a request. Undefined stands for the time before its first change. */
  during(key: string, request: Pick<Write, "at_ms" | "began_ms">): ReadonlyArray<Change | undefined> {
    const changes = this.of(key)
    const first = changes.findLastIndex((change) => isShownBefore(change, request.began_ms))
    return [changes[first], ...changes.slice(first + 1).filter(({ write }) => write.began_ms < request.at_ms)]
  }

  /** True if a creation without a response may have taken effect by then, although no client saw its value. */
  mayExistUnseen(key: string, at_ms: number): boolean {
    return this.unseenPuts.some((put) => put.key === key && put.expected === 0 && put.began_ms < at_ms)
  }

  #putsIn(writes: ReadonlyArray<Write>, sightings: ReadonlyMap<string, Sighting>): ReadonlyArray<Change> {
    const puts: Array<Change> = []
    for (const write of writes) {
      if (write.value === null) continue
      const sighting = sightings.get(write.value)
      const revision = write.outcome === "ok" || write.revision > 0 ? write.revision : sighting?.revision
      if (revision === undefined) this.unseenPuts.push(write)
      else puts.push(exactChange(write, revision, sighting?.entry))
    }
    return puts.toSorted(byRevision)
  }

  /** Chooses the one that took effect among the attempts to delete one version. A watch's event decides first. */
  #deletionIn(attempts: ReadonlyArray<Write>, puts: ReadonlyArray<Change>): Change | undefined {
    const { expected, key } = attempts[0]!
    const next = puts.find(({ revision }) => revision > expected)
    const end = next?.revision ?? Infinity
    const event = this.#deletionEvents.get(key)?.find(({ revision }) => revision > expected && revision < end)
    const acknowledged = attempts.filter(({ outcome }) => outcome === "ok")
    const candidates = acknowledged.map((write) => exactChange(write, write.revision, write))
    const [unknown] = attempts
      .filter(({ outcome }) => outcome === "unknown")
      .toSorted((a, b) => a.began_ms - b.began_ms)
    if (unknown !== undefined && next?.write.expected !== expected) {
      const revision = event?.revision ?? unknown.revision
      candidates.push(revision > 0 ? exactChange(unknown, revision, event) : this.#boundedDeletion(unknown, end))
    }
    candidates.sort(byRevision)
    const first = candidates.find(({ revision }) => revision === event?.revision) ?? candidates[0]
    if (first === undefined) return undefined
    for (const write of acknowledged) if (write !== first.write) this.idleDeletions.push({ write, first })
    return first
  }

  /** `end` is the revision of the key's next creation. */
  #boundedDeletion(write: Write, end: number): Change {
    const { began_ms, expected, key } = write
    let revision = end - 1
    for (const read of this.#reads) {
      const lacksKey = read.at_ms > began_ms && covers(read, key) && !read.items.some((item) => item.key === key)
      if (lacksKey && revisionOf(read) > expected) revision = Math.min(revision, revisionOf(read))
    }
    return { key, value: null, revision, write, isExact: false, shownBy: undefined }
  }

  #withoutIdleDeletions(changes: ReadonlyArray<Change>): ReadonlyArray<Change> {
    const kept: Array<Change> = []
    for (const [index, change] of changes.entries()) {
      const first = kept.at(-1)
      const isIgnored =
        change.write.expected !== first?.revision && changes[index + 1]?.write.expected === first?.revision
      if (first === undefined || change.value !== null || (isPresent(first) && !isIgnored)) kept.push(change)
      else if (change.write.outcome === "ok") this.idleDeletions.push({ write: change.write, first })
    }
    return kept
  }
}
