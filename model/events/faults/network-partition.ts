/** A network partition between two groups of machines. It affects every process on them. */
import { Schema } from "effect"
import { lasting } from "#model/events/faults/fields.ts"

export const partitionFaults = [
  /** No packet passes from a machine in `from` to one in `to`, nor back unless `oneWay` is set. */
  Schema.Struct({ ...lasting, type: Schema.tag("network.partition"), from: Schema.Array(Schema.String),
    to: Schema.Array(Schema.String), oneWay: Schema.Boolean })
] as const
