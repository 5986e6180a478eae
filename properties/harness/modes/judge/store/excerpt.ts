/**
 * Shortens a store's history to the evidence of one violation. The excerpt has every change in a span of revisions, and
 * each key's last change before it, so it gives the same states in that span as the whole history.
 */
import { type Checked, checkHistory } from "#properties/kubernetes/etcd/store.ts"
import type { Change } from "#properties/kubernetes/etcd/store/changes.ts"
import { entriesOf, type Entry, revisionOf } from "#properties/kubernetes/etcd/store/history.ts"
import { compactionFinder } from "#properties/kubernetes/etcd/store/reads.ts"
import type { Observed, Violation } from "#properties/kubernetes/etcd/store/requirement.ts"
import { watchesIn } from "#properties/kubernetes/etcd/store/watches.ts"

/** The revisions whose states are needed to check the entry. */
const revisionsIn = (entry: Entry, { changes }: Observed): ReadonlyArray<number> => {
  if (entry.type === "event" || entry.type === "progress") return [entry.revision]
  if (entry.type === "read") return entry.outcome === "ok" ? [revisionOf(entry)] : []
  if (entry.type !== "write") return []
  if (entry.outcome === "ok") return [entry.revision]
  return changes.during(entry.key, entry).map((state) => state?.revision ?? 0)
}

/** The part of each named watch from the revision `first` on, as a watch that starts there. */
const watchParts = (named: ReadonlySet<Entry>, first: number, { entries }: Observed): ReadonlyArray<Entry> =>
  watchesIn(entries).flatMap(({ events, opened, received }) => {
    const last = received.findLast((entry) => named.has(entry))
    if (last === undefined) return []
    const kept = events.filter(({ at_ms, revision }) => revision >= first && at_ms <= last.at_ms)
    return [{ ...opened, start: Math.max(opened.start, first) }, ...kept]
  })

/** The excerpt may lack the entry that showed the revision of a write without a response. */
const entryOf = ({ isExact, revision, write }: Change): Entry =>
  write.outcome === "unknown" && isExact ? { ...write, revision } : write

const evidenceOf = ({ entries, revisions = [] }: Violation, observed: Observed): ReadonlyArray<Entry> => {
  const { changes } = observed
  const span = [...revisions, ...entries.flatMap((entry) => revisionsIn(entry, observed))].filter(Number.isFinite)
  if (span.length === 0) return entries
  const first = Math.min(...span)
  const kept = new Set([...entries, ...watchParts(new Set(entries), first, observed)])
  const events = entriesOf([...kept], "event")
  const last = Math.max(...span, ...events.map(({ revision }) => revision))
  const compactionOf = compactionFinder(observed.entries)
  for (const event of events) kept.add(compactionOf(event.revision - 1, event.at_ms) ?? event)

  const isAboutWrites = entries.every(({ type }) => type === "write")
  const keys = isAboutWrites ? new Set(entriesOf(entries, "write").map(({ key }) => key)) : changes.keys
  for (const key of keys) {
    const from = changes.at(key, first - 1)?.revision ?? first
    for (const change of changes.of(key)) {
      const earliest = change.isExact ? change.revision : change.write.expected
      if (change.revision < from || earliest > last) continue
      kept.delete(change.write)
      kept.add(entryOf(change))
    }
  }
  return [...kept].toSorted((a, b) => a.at_ms - b.at_ms)
}

/** Returns the whole history if the excerpt alone does not show the violation. */
export const excerptOf = (violation: Violation, { observed, requirement }: Checked): ReadonlyArray<Entry> => {
  const excerpt = evidenceOf(violation, observed)
  return checkHistory(excerpt, [requirement])[0]!.violations.length > 0 ? excerpt : observed.entries
}
