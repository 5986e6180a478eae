/** Events of controllers/node-group. */
import { Schema } from "effect"

export const NodeGroupEvent = [
  // Chart "node-group.group", entity: the group's name.
  /** `pods` unschedulable pods would fit on `by` more machines of the group, so its size is requested to be `size`. */
  Schema.Struct({ type: Schema.tag("nodeGroup.asked"), size: Schema.Number, by: Schema.Number, pods: Schema.Number }),
  /** The cloud accepted the request, and machines are being provisioned. */
  Schema.Struct({ type: Schema.tag("nodeGroup.accepted") }),
  /** The cloud rejected the request or did not respond, or a machine did not appear. The group backs off. */
  Schema.Struct({ type: Schema.tag("nodeGroup.failed"), reason: Schema.String }),
  /** All requested machines have registered. */
  Schema.Struct({ type: Schema.tag("nodeGroup.completed") }),
  /** The group's back-off is over, and it may grow again. */
  Schema.Struct({ type: Schema.tag("nodeGroup.reopened") }),

  // Chart "node-group.node", entity: the Node's name.
  /** The node is underutilized, and its pods would fit elsewhere. */
  Schema.Struct({ type: Schema.tag("idleNode.seen") }),
  /** The node is no longer a candidate for removal. */
  Schema.Struct({ type: Schema.tag("idleNode.needed") }),
  /** The node is tainted against new pods, and its pods are evicted. */
  Schema.Struct({ type: Schema.tag("idleNode.drained") }),
  /** The node's instance is deleted. */
  Schema.Struct({ type: Schema.tag("idleNode.returned") }),
  /** The removal of the node failed, and the node stays. */
  Schema.Struct({ type: Schema.tag("idleNode.kept"), reason: Schema.String })
] as const
