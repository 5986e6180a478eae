/** Planted bugs of API servers. */
import type { Bug } from "#harness/bugs/bug.ts"

export const bugs: ReadonlyArray<Bug> = [{
  id: "API-13",
  source: "kubernetes/kubernetes#44098, #43233",
  mechanism: "each API server allocates node ports from its own memory, so several servers assign the same port",
  simplified: "the creations need not be concurrent",
  violates: ["S-VIP"],
  names: [102, "api-server.node-port-rejection-justified"],
  about: "services",
  parts: {
    apiServer: { portsInUse: (remembered, stored) => remembered.length > 0 ? remembered : stored }
  }
}, {
  id: "API-15",
  source: "kubernetes/kubernetes#85894, #92285",
  mechanism: "a node port that another API server released stays allocated in this server's memory: \"already "
    + "allocated\"",
  violates: ["L-ESR"],
  names: ["api-server.node-port-rejection-justified",
    "api-server.service-allocations-released"],
  about: "services",
  parts: {
    apiServer: { portsInUse: (remembered, stored) => [...new Set([...remembered, ...stored])] }
  }
}, {
  id: "QUOTA-HA",
  about: "quotas",
  source: "kubernetes/kubernetes#24494",
  mechanism: "an API server charges a quota from its cached copy and overwrites another server's charge, so together "
    + "they exceed the limit",
  violates: ["S-ADMIT"],
  names: [33],
  parts: {
    apiServer: { mayCharge: () => true }
  }
}, {
  id: "API-08",
  source: "kubernetes/kubernetes#24004",
  mechanism: "a watch from resourceVersion N that the cache serves begins with event N instead of the one after it",
  violates: ["W-ORD"],
  names: ["api-server.watch-complete-and-ordered"],
  parts: { apiServer: { watchStart: (cache, revision) => cache.positionAfter(revision - 1) } }
}, {
  id: "API-03",
  source: "kubernetes/kubernetes#123072",
  mechanism: "a watch cache loses the deletions in the backlog of its starved etcd watch, and so do its informers",
  simplified: "any batch of several revisions loses its deletions",
  violates: ["L-CACHE", "W-REL"],
  names: ["informer.cache-matches-revision", "api-server.watch-complete-and-ordered"],
  parts: { apiServer: { receivedEvents: (events) => {
    const isBacklog = events[0]!.kv.modRevision < events.at(-1)!.kv.modRevision
    return isBacklog ? events.filter(({ type }) => type !== "delete") : events
  } } }
}]
