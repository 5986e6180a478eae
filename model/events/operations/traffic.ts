/** Sends requests to a Service one after the other, and continues until one gets a response. */
import { Schema } from "effect"
import { base } from "#model/events/operations/fields.ts"

export const trafficOperations = [
  /**
   * `from`: a container on the node, the node itself, or outside the cluster. `door`: the node whose node port is used;
   * absent means the cluster IP. `balanced`: the load balancer is used instead, while the Service has one.
   */
  Schema.Struct({ ...base, type: Schema.tag("traffic.send"), service: Schema.String,
    from: Schema.Literals(["pod", "node", "outside"]), node: Schema.String, door: Schema.optionalKey(Schema.String),
    balanced: Schema.optionalKey(Schema.Literal(true)),
    count: Schema.Number, every_ms: Schema.Number })
] as const
