/** Events of controllers/pod-gc. */
import { Schema } from "effect"

export const PodGcEvent = [
  // Chart "pod-gc.node", entity: node name. A pod is bound to a Node that is not in the informer cache.
  /** A pod is bound to the Node, which is not in the informer cache. */
  Schema.Struct({ type: Schema.tag("nodeQuarantine.began") }),
  /** The Node is in the cache again, no pod is bound to it any more, or the live GET failed. */
  Schema.Struct({ type: Schema.tag("nodeQuarantine.ended") }),
  /** A live GET determined whether the Node exists. */
  Schema.Struct({ type: Schema.tag("nodeQuarantine.checked"), isMissing: Schema.Boolean }),

  // Chart "pod-gc.pod", entity: pod uid.
  /** `phase` is that in the informer cache. A pod that is not terminal is marked Failed before it is deleted. */
  Schema.Struct({ type: Schema.tag("podGc.chosen"), pod: Schema.String, node: Schema.String, phase: Schema.String,
    reason: Schema.Literals(["terminated", "orphaned", "unscheduledTerminating", "outOfService"]) }),
  /** The pod's phase was set to Failed. */
  Schema.Struct({ type: Schema.tag("podGc.markedFailed") }),
  /** The pod was deleted with a grace period of 0. */
  Schema.Struct({ type: Schema.tag("podGc.deleted") }),
  /** A request to mark or delete the pod failed. */
  Schema.Struct({ type: Schema.tag("podGc.failed"), reason: Schema.String })
] as const
