/** Events of controllers/daemon-set. */
import { Schema } from "effect"

const Amount = Schema.Union([Schema.Number, Schema.String])

const Node = Schema.Struct({ name: Schema.String, fit: Schema.Literals(["eligible", "tolerated", "excluded"]) })

const Pod = Schema.Struct({
  name: Schema.String,
  node: Schema.String,
  isBound: Schema.Boolean,
  created_ms: Schema.Number,
  phase: Schema.String,
  isReady: Schema.Boolean,
  isAvailable: Schema.Boolean,
  isTerminating: Schema.Boolean,
  isUpdated: Schema.Boolean,
  /** Present if only its template generation is current, and its controller-revision-hash is not. */
  lacksHash: Schema.optionalKey(Schema.Literal(true))
})

const View = Schema.Struct({
  observedGeneration: Schema.Number,
  updateStrategy: Schema.Literals(["RollingUpdate", "OnDelete"]),
  maxSurge: Amount,
  maxUnavailable: Amount,
  nodes: Schema.Array(Node),
  pods: Schema.Array(Pod)
})
export type DaemonSetView = typeof View.Type

export const DaemonSetEvent = [
  // Chart "daemon-set.decision", entity: the DaemonSet's uid.
  /**
   * A sync has read the DaemonSet, its pods and the nodes. The DaemonSet is not terminating, and the controller has
   * observed its earlier creations and deletions. The chart's terms define the fields of `view`.
   */
  Schema.Struct({ type: Schema.tag("daemonSet.observed"), view: View }),
  /** The sync will create a pod of the current template for this node. */
  Schema.Struct({ type: Schema.tag("daemonSet.creationChosen"), node: Schema.String }),
  /** The sync will delete the pod of this name. */
  Schema.Struct({ type: Schema.tag("daemonSet.deletionChosen"), pod: Schema.String }),
  /** No node needs a pod created or deleted, so the sync continues with the rolling update. */
  Schema.Struct({ type: Schema.tag("daemonSet.updateBegan") }),
  /** The sync creates and deletes no other pod. */
  Schema.Struct({ type: Schema.tag("daemonSet.decided") })
] as const
