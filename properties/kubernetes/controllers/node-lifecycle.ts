/** Properties of the node lifecycle controller: grace periods, taints and evictions. Invariants 71-76. */
import { writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import { nodeController } from "#properties/kubernetes/controllers/node-lifecycle/component.ts"
import { evictionRate } from "#properties/kubernetes/controllers/node-lifecycle/eviction-rate.ts"
import { evictionController } from "#properties/kubernetes/controllers/node-lifecycle/eviction.ts"
import { writes } from "#properties/kubernetes/controllers/node-lifecycle/writes.ts"
import { after, keyed } from "#properties/framework/order.ts"
import {
  alsoKnownAs,
  type LeadsTo,
  needing,
  type Property,
  sharing,
  sometimes,
  type Traits
} from "#properties/framework/property.ts"
import { allowed, prompt, settled } from "#properties/framework/specification/checks.ts"

const traits: Traits = { releasedBy: ["nodes/status", "nodes/taints", "leases/spec"] }

const ids = (...names: ReadonlyArray<string>): ReadonlyArray<string> => names.map((name) => `node-lifecycle.${name}`)

/** The core phase, in which nodes stay down, waits for the work of this property. */
const inCore = (property: LeadsTo): LeadsTo => ({ ...property, inCore: true })

/** These conditions read only the write and the version before it, so they apply to any record of Nodes. */
const wellFormed = allowed(nodeController, {
  id: "node-lifecycle.writes-well-formed",
  aliases: ids("unknown-conditions-complete", "no-execute-taints-exclusive", "taint-has-time-added"),
  invariants: [71, 72],
  says: "the node controller's conditions and taints have Kubernetes' reasons, messages and times",
  conditions: {
    "node.markedUnknown": ["setsConditions", "keepsOtherStatus"],
    "taints.written": ["datesMirroringTaints", "addsOneEvictingTaint"]
  }
})

export const properties: ReadonlyArray<Property> = sharing(traits, [
  { ...needing(["nodes"], wellFormed), hears: ["nodes.updated"] },
  allowed(nodeController, {
    id: "node-lifecycle.writes-justified",
    aliases: ids(
      "grace-period-respected",
      "renewing-node-not-marked-unknown",
      "late-heartbeat-reported",
      "no-taints-in-full-disruption",
      "observed-node-exists",
      "writes-only-for-taken-key",
      "reported-taint-committed",
      "taint-removal-reported",
      "zone-added-with-first-node"
    ),
    invariants: [71, 72, 74],
    needs: [writersAndFaults],
    says: "the node controller marks a Node or its pods, and changes its taints, only as its view requires",
    conditions: {
      "node.markedUnknown": ["isSilent"],
      "taints.written": [
        "hasSubject",
        "isNeeded",
        "keepsOtherTaints",
        "addsRequiredTaints",
        "keepsRequiredTaints",
        "addsMatchingTaint",
        "respectsZoneRate",
        "keepsMatchingTaint"
      ],
      "pod.markedNotReady": "all"
    }
  }),
  inCore(
    prompt(nodeController, {
      id: "node-lifecycle.silent-node-marked-unknown",
      aliases: ids(
        "silent-node-marked-promptly",
        "unknown-node-pods-not-ready",
        "pods-marked-not-ready-promptly",
        "stable-leader-marks-pods-not-ready"
      ),
      invariants: [71],
      says: "a silent Node is marked Unknown, and its pods not ready, within seconds after the grace period",
      work: { marking: "node.markedUnknown", podMarking: "pod.markedNotReady" }
    })
  ),
  inCore(
    prompt(nodeController, {
      id: "node-lifecycle.taints-match-conditions",
      aliases: ids(
        "taints-synced-promptly",
        "stale-taint-removed-promptly",
        "unready-node-tainted-promptly",
        "stable-leader-syncs-taints",
        "stable-leader-clears-taints"
      ),
      invariants: [72, 73],
      says: "a Node's taints follow its conditions within seconds, or as soon as its zone's rate allows",
      work: { mirroring: "taints.written", untainting: "taints.written", tainting: "taints.written" }
    })
  ),
  settled(nodeController, {
    id: "node-lifecycle.converges",
    aliases: ids("zone-state-converges", "node-view-converges"),
    invariants: [72, 109],
    says: "at quiescence every Node has the taints that its conditions require, and no pod is left to mark"
  }),
  allowed(evictionController, {
    id: "node-lifecycle.no-eviction-before-toleration-expires",
    aliases: ids("disruption-condition-before-eviction", "eviction-end-justified"),
    invariants: [75],
    needs: ["leases"],
    says: "a pod is evicted for a taint only after its tolerationSeconds, and first gets a DisruptionTarget condition",
    conditions: { "pod.marked": "all", "pod.deleted": "all" }
  }),
  prompt(evictionController, {
    id: "node-lifecycle.expired-toleration-evicts",
    aliases: ids("untolerated-taint-evicts", "untolerated-taint-evicts-promptly"),
    invariants: [76],
    needs: ["leases"],
    says: "a pod is evicted within seconds once it does not, or no longer, tolerate a NoExecute taint of its Node",
    work: { eviction: "pod.deleted" }
  }),
  settled(evictionController, {
    id: "node-lifecycle.untolerated-pods-evicted",
    says: "at quiescence no pod is left to evict for a NoExecute taint",
    needs: ["leases"]
  }),
  alsoKnownAs(
    ids("token-taken-for-queued-node"),
    after({
      id: "node-lifecycle.first-taint-needs-token",
      says: "a node gets its first NoExecute taint only with a rate limiter token of its zone",
      spends: true,
      trust: { taken: "its tokens: another property checks the rate of committed first taints" },
      first: keyed("zone.tokenTaken", ({ node }) => node),
      second: keyed("nodeTaint.added")
    })
  ),
  ...evictionRate,
  ...writes,
  sometimes({
    id: "node-lifecycle.node-marked-unknown",
    says: "a node is marked Unknown",
    each: "nodeHealth.markedUnknown"
  }),
  sometimes({
    id: "node-lifecycle.pods-marked-not-ready",
    says: "the pods of an Unknown node are marked not ready",
    each: "nodeHealth.podsMarked"
  }),
  sometimes({
    id: "node-lifecycle.no-execute-taint-added",
    says: "a node gets a NoExecute taint",
    each: "nodeTaint.added"
  }),
  sometimes({
    id: "node-lifecycle.pod-evicted",
    says: "a toleration expires and its pod is evicted",
    each: "taintEviction.started",
    while: ({ why }) => why === "time over"
  }),
  sometimes({
    id: "node-lifecycle.node-recovered-before-eviction",
    says: "a pod's pending taint eviction is cancelled",
    each: "taintEviction.cancelled"
  })
])
