/** The requirements that a store does its work at all. The clients decide how long they wait, and record the result. */
import { entryText } from "#properties/kubernetes/etcd/store/entry-text.ts"
import { entriesOf, type EntryOf } from "#properties/kubernetes/etcd/store/history.ts"
import type { Requirement } from "#properties/kubernetes/etcd/store/requirement.ts"

const awaiting = (subject: EntryOf<"wait">["for"], expected: string): Pick<Requirement, "check" | "isLiveness"> => ({
  isLiveness: true,
  check: ({ entries }) =>
    entriesOf(entries, "wait")
      .filter((wait) => wait.for === subject)
      .map((wait) => (wait.isMet ? "held" : { found: entryText(wait), expected, entries: [wait] }))
})

export const progressAnswered: Requirement = {
  id: "store.progress-answered",
  says: "a watch that keeps requesting progress reaches the current revision, if the store's version promises that",
  source: "cacher/progress/watch_progress.go Run; feature/feature_support_checker.go",
  ...awaiting("progress", "a notification")
}

export const liveness: ReadonlyArray<Requirement> = [
  {
    id: "store.request-served",
    says: "without faults, the store eventually serves each kind of request that the API server sends",
    source: "etcd3/store.go; etcd3/compact.go Compact; etcd3/lease_manager.go GetLease",
    ...awaiting("response", "a result")
  },
  {
    id: "store.event-delivered",
    says: "without faults, a watch eventually delivers the latest change",
    source: "cacher/watch_cache.go waitUntilFreshAndBlock",
    ...awaiting("event", "an event")
  },
  progressAnswered,
  {
    id: "store.lease-expires",
    says: "the store eventually deletes every key whose lease has expired",
    source: "etcd3/lease_manager.go GetLease",
    ...awaiting("expiry", "a deletion")
  },
  {
    id: "store.keeps-running",
    says: "the store does not exit, and starts again on its data after it was killed",
    source: "storagebackend/factory/etcd3.go newETCD3Check",
    *check({ entries }) {
      for (const [index, entry] of entries.entries()) {
        if (entry.type !== "process") continue
        if (entry.change === "started") yield "held"
        if (entry.change !== "exited") continue
        const lastEntries = entries.slice(Math.max(0, index - 3), index + 1)
        yield { found: entryText(entry), expected: "a running process", entries: lastEntries }
      }
    }
  }
]
