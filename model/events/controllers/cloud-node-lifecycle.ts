/** Events of controllers/cloud-node-lifecycle. Chart "cloud-node-lifecycle.node", entity: node name. */
import { Schema } from "effect"

export const CloudNodeLifecycleEvent = [
  /** The Node is not ready, and the cloud has no instance for it. */
  Schema.Struct({ type: Schema.tag("cloudNode.missed") }),
  /** The controller deleted the Node. */
  Schema.Struct({ type: Schema.tag("cloudNode.deleted") }),
  /** The instance is stopped, and the Node is tainted. */
  Schema.Struct({ type: Schema.tag("cloudNode.shutDown") }),
  /** The Node is ready again, and the taint is removed. */
  Schema.Struct({ type: Schema.tag("cloudNode.returned") }),
  /** The Node's deletion failed. The next period checks it again. */
  Schema.Struct({ type: Schema.tag("cloudNode.kept"), reason: Schema.String })
] as const
