/** Properties of the node lifecycle controller: grace periods, taints and evictions. Invariants 71-76. */
import { evictionRate } from "#properties/controllers/node-lifecycle/eviction-rate.ts"
import { evictions } from "#properties/controllers/node-lifecycle/evictions.ts"
import { gracePeriod } from "#properties/controllers/node-lifecycle/grace-period.ts"
import { liveness } from "#properties/controllers/node-lifecycle/liveness.ts"
import { reports } from "#properties/controllers/node-lifecycle/reports.ts"
import { stableLeader } from "#properties/controllers/node-lifecycle/stable-leader.ts"
import { writes } from "#properties/controllers/node-lifecycle/writes.ts"
import { type Property, sharing, sometimes, type Traits } from "#properties/property.ts"

const traits: Traits = { releasedBy: ["nodes/status", "nodes/taints", "leases/spec"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  ...gracePeriod, ...evictionRate, ...evictions, ...liveness, ...stableLeader, ...writes, ...reports,
  sometimes({ id: "node-lifecycle.node-marked-unknown", says: "a node is marked Unknown",
    each: "nodeHealth.markedUnknown" }),
  sometimes({ id: "node-lifecycle.pods-marked-not-ready", says: "the pods of an Unknown node are marked not ready",
    each: "nodeHealth.podsMarked" }),
  sometimes({ id: "node-lifecycle.no-execute-taint-added", says: "a node gets a NoExecute taint",
    each: "nodeTaint.added" }),
  sometimes({ id: "node-lifecycle.pod-evicted", says: "a toleration expires and its pod is evicted",
    each: "taintEviction.started", while: ({ why }) => why === "time over" }),
  sometimes({ id: "node-lifecycle.node-recovered-before-eviction", says: "a pod's pending taint eviction is cancelled",
    each: "taintEviction.cancelled" })
])
