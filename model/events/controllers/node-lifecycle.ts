/** Events of node-lifecycle. Actor "controller-manager/<n>". */
import { Schema } from "effect"

const Ready = Schema.Literals(["none", "True", "False", "Unknown"])
const EvictingKey = Schema.Literals(["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"])

export const NodeLifecycleEvent = [
  // Chart "node-lifecycle.nodeHealth", entity: node name. Only the absence of heartbeats is recorded.
  /** The controller observes the node for the first time. */
  Schema.Struct({ type: Schema.tag("nodeHealth.seen"), ready: Ready }),
  /** Another client changed the node's Ready condition. */
  Schema.Struct({ type: Schema.tag("nodeHealth.observed"), ready: Ready }),
  /** No heartbeat for at least half of the grace period. `silent_ms`: the time since the last, or since creation. */
  Schema.Struct({ type: Schema.tag("nodeHealth.late"), silent_ms: Schema.optionalKey(Schema.Number) }),
  /** A heartbeat was observed after a late one. */
  Schema.Struct({ type: Schema.tag("nodeHealth.fresh") }),
  /** The API server accepted the update of the conditions to Unknown. */
  Schema.Struct({ type: Schema.tag("nodeHealth.markedUnknown"),
    reason: Schema.Literals(["NodeStatusUnknown", "NodeStatusNeverUpdated"]) }),
  /** The controller set Ready=False on `pods` pods of the node, starting at `began_ms` on its clock. */
  Schema.Struct({ type: Schema.tag("nodeHealth.podsMarked"), pods: Schema.Number, began_ms: Schema.Number }),
  /** A write about the node's health failed. */
  Schema.Struct({ type: Schema.tag("nodeHealth.writeFailed"), reason: Schema.String }),
  /** The controller observed the Node's deletion. */
  Schema.Struct({ type: Schema.tag("nodeHealth.gone") }),

  // Chart "node-lifecycle.taint", entity: node name. NoExecute taints.
  /** The node waits for a token of its zone's rate limiter. */
  Schema.Struct({ type: Schema.tag("nodeTaint.queued"), zone: Schema.String, ready: Ready }),
  /** `late`: while the write was in flight, the node was removed from the queue or its taint was swapped. */
  Schema.Struct({ type: Schema.tag("nodeTaint.added"), key: EvictingKey, late: Schema.optionalKey(Schema.Boolean) }),
  /** One NoExecute taint replaced the other, which needs no token. */
  Schema.Struct({ type: Schema.tag("nodeTaint.swapped"), key: EvictingKey }),
  /**
   * The node is dequeued and untainted: it is ready, new or gone, all zones are disrupted, or a user removed the taint.
   */
  Schema.Struct({ type: Schema.tag("nodeTaint.cleared"),
    why: Schema.Literals(["ready", "seen", "gone", "disruption", "removed"]) }),

  // Chart "node-lifecycle.zone", entity: the zone's name.
  /** The controller observes a node of the zone for the first time. */
  Schema.Struct({ type: Schema.tag("zone.seen") }),
  /** The zone's disruption state changed. `ready` and `notReady` count its nodes. */
  Schema.Struct({ type: Schema.tag("zone.changed"), to: Schema.Literals(["normal", "partial", "full"]),
    ready: Schema.Number, notReady: Schema.Number }),
  /** Every zone is fully disrupted, so the controller stops tainting and removes its taints. */
  Schema.Struct({ type: Schema.tag("zone.evictionsStopped"), notReady: Schema.Number }),
  /** The zone's rate limiter allows a node to be tainted. */
  Schema.Struct({ type: Schema.tag("zone.tokenTaken"), node: Schema.String }),
  /** The zone has no nodes left. */
  Schema.Struct({ type: Schema.tag("zone.gone") }),

  // Chart "node-lifecycle.evictionTimer", entity: pod uid.
  /** `seconds`: the shortest tolerationSeconds of the pod's matching tolerations. */
  Schema.Struct({ type: Schema.tag("taintEviction.scheduled"), pod: Schema.String, node: Schema.String,
    seconds: Schema.Number }),
  /** The pod is no longer to be evicted. */
  Schema.Struct({ type: Schema.tag("taintEviction.cancelled") }),
  /** The toleration has expired, or the pod does not tolerate a taint. */
  Schema.Struct({ type: Schema.tag("taintEviction.started"), pod: Schema.String, node: Schema.String,
    why: Schema.Literals(["time over", "not tolerated"]) }),
  /** The pod was deleted, or was already gone. */
  Schema.Struct({ type: Schema.tag("taintEviction.done"), outcome: Schema.Literals(["deleted", "not found"]) }),
  /** A request of the eviction failed. */
  Schema.Struct({ type: Schema.tag("taintEviction.failed"), reason: Schema.String })
] as const
