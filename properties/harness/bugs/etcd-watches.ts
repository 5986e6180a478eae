/** Planted bugs of etcd's watches. The abstract store has them too. */
import { type Revision, since, type Store } from "#impl/etcd/mvcc.ts"
import type { Bug } from "#harness/bugs/bug.ts"

const withoutCompactedDeletions = (store: Store, from: number): ReadonlyArray<Revision> =>
  since(store, from).map(({ events, revision }) =>
    ({ revision, events: events.filter(({ type }) => type !== "delete" || revision !== store.compactRevision) }))
const reliable = ["etcd.watch-complete", "etcd.watches-caught-up", "etcd.progress-notification-ordered"]
const window_revisions = 20 // etcd 2 kept 1,000, which is more than most runs commit.

export const bugs: ReadonlyArray<Bug> = [{
  id: "ETCD-05",
  source: "etcd-io/etcd#15220",
  mechanism: "a watch that is not yet synced gets a progress notification, which claims that it has all earlier events",
  violates: ["W-BOOK"],
  names: ["etcd.progress-notification-ordered"],
  parts: { etcd: { mayNotify: () => true } }
}, {
  id: "ETCD-08",
  source: "etcd-io/etcd#17529",
  mechanism: "a slow watcher is moved to the current revision after one batch, and never gets the events in between",
  simplified: "any watcher that is more than one batch behind loses events",
  violates: ["W-REL"],
  names: reliable,
  parts: { etcd: { afterBatch: () => 0 } }
}, {
  id: "ETCD-10",
  source: "etcd-io/etcd#18089",
  mechanism: "a compaction at the revision of a deletion removes the tombstone, so a watch that is behind misses it",
  violates: ["W-REL", "W-RESUME"],
  names: reliable,
  parts: { etcd: { watchHistory: withoutCompactedDeletions } }
}, {
  id: "ETCD-11",
  source: "etcd-io/etcd#19179",
  mechanism: "a watch that is opened on the very revision of the last compaction misses a deletion at that revision",
  violates: ["W-REL"],
  names: reliable,
  parts: { etcd: { watchHistory: (store, from, { start }) =>
    (start === store.compactRevision ? withoutCompactedDeletions : since)(store, from) } }
}, {
  id: "ETCD-15",
  source: "etcd-io/etcd#20221",
  mechanism: "a watch on a revision that its member has not reached begins at the member's, and gets older events",
  violates: ["W-FILTER", "W-ORD"],
  names: ["etcd.watch-ordered"],
  parts: { etcd: { watchStart: (requested, revision) => Math.min(requested || Infinity, revision + 1) } }
}, {
  id: "API-06",
  source: "kubernetes/kubernetes#97294",
  mechanism: "an API server's watch stays on an etcd member without a leader, so its cache is stale for minutes",
  violates: ["S-CACHE-MONO", "L-CACHE"],
  names: ["informer.catches-up", "etcd.leaderless-watch-cancelled"],
  parts: { etcd: { requiresLeader: false } }
}, {
  id: "API-10",
  about: "api-server",
  source: "kubernetes/kubernetes#30873",
  mechanism: "a watch cache resumes outside etcd's short window of events, so it ends all its watchers together",
  simplified: "the window has 20 revisions instead of 1,000",
  violates: ["L-NOLOOP"],
  names: ["api-server.watch-reset-needs-compaction", "informer.no-relist-without-fault"],
  parts: { etcd: { isCompacted: (store, next) =>
    next < Math.max(store.compactRevision, store.revision - window_revisions) } }
}]
