/** Properties of the node lifecycle controller: grace periods, taints and evictions. Invariants 71-76. */
import { liveness } from "#properties/controllers/node-lifecycle/liveness.ts"
import { patience } from "#properties/controllers/node-lifecycle/patience.ts"
import { rest } from "#properties/controllers/node-lifecycle/rest.ts"
import { order } from "#properties/controllers/node-lifecycle/order.ts"
import { safety } from "#properties/controllers/node-lifecycle/safety.ts"
import { soon } from "#properties/controllers/node-lifecycle/soon.ts"
import { steady } from "#properties/controllers/node-lifecycle/steady.ts"
import { words } from "#properties/controllers/node-lifecycle/words.ts"
import { type Property, sometimes } from "#properties/property.ts"

export const properties: ReadonlyArray<Property> = [
  ...safety,
  ...liveness,
  ...steady,
  ...soon,
  ...order,
  ...rest,
  ...patience,
  ...words,
  sometimes("node-lifecycle.node-marked-unknown", "a node is marked Unknown",
    () => ({ event }) => event.type === "nodeHealth.markedUnknown",
    ["nodeHealth.markedUnknown"]),
  sometimes("node-lifecycle.pods-marked-not-ready", "the pods of an Unknown node are marked not ready",
    () => ({ event }) =>
      event.type === "nodeHealth.podsMarked", ["nodeHealth.podsMarked"]),
  sometimes("node-lifecycle.no-execute-taint-added", "a node gets a NoExecute taint",
    () => ({ event }) => event.type === "nodeTaint.added",
    ["nodeTaint.added"]),
  sometimes("node-lifecycle.pod-evicted", "a toleration expires and its pod is evicted", () => ({ event }) =>
    event.type === "taintEviction.started" && event.why === "time over", ["taintEviction.started"]),
  sometimes("node-lifecycle.node-recovered-before-eviction", "a node recovers before its pods are evicted",
    () => ({ event }) =>
      event.type === "taintEviction.cancelled", ["taintEviction.cancelled"])
]
