/** What etcd promises, and the API server does not rely on. */
import { entryText } from "#properties/kubernetes/etcd/store/entry-text.ts"
import { entriesOf } from "#properties/kubernetes/etcd/store/history.ts"
import { checkCurrent } from "#properties/kubernetes/etcd/store/reads.ts"
import type { Requirement } from "#properties/kubernetes/etcd/store/requirement.ts"
import { watchesIn } from "#properties/kubernetes/etcd/store/watches.ts"

const requirements: ReadonlyArray<Requirement> = [
  {
    id: "etcd.revision-increments",
    says: "the revision increases by exactly one with every write",
    *check({ entries }) {
      const writes = entriesOf(entries, "write", "claim")
      // A write without a response may have taken any later revision.
      const unknown = writes.filter(({ outcome }) => outcome === "unknown")
      const acknowledged = writes.filter(({ outcome }) => outcome === "ok").toSorted((a, b) => a.revision - b.revision)
      for (const [index, write] of acknowledged.slice(1).entries()) {
        if (unknown.some(({ began_ms }) => began_ms < write.at_ms)) return
        const before = acknowledged[index]!
        yield write.revision <= before.revision + 1
          ? "held"
          : { found: entryText(write), expected: `revision ${before.revision + 1}`, entries: [before, write] }
      }
    }
  },
  {
    id: "store.conflict-has-revision",
    says: "the response to a write that fails has the current revision",
    *check({ changes, entries }) {
      for (const write of entriesOf(entries, "write")) {
        if (write.outcome === "conflict") yield checkCurrent(write, changes)
      }
    }
  },
  {
    id: "etcd.progress-notification-resumable",
    says: "a progress notification does not take a watch back before its start, or before an event that it has sent",
    *check({ entries }) {
      for (const { events, opened, received } of watchesIn(entries)) {
        for (const progress of entriesOf(received, "progress")) {
          const last = events.findLast(({ at_ms }) => at_ms < progress.at_ms)
          const least = last?.revision ?? opened.start - 1
          yield progress.revision >= least
            ? "held"
            : { found: entryText(progress), expected: `at least ${least}`, entries: [last ?? progress, progress] }
        }
      }
    }
  }
]

export const etcdProfile = {
  name: "etcd",
  says: "the store also keeps the promises of etcd that Kubernetes does not rely on",
  requirements
} as const
