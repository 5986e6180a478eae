/** Drains a node. */
import { Schema } from "effect"
import { base } from "#model/events/operations/fields.ts"

export const drainings = [
  /** Cordons the node and evicts all its pods concurrently, retrying rejected evictions. */
  Schema.Struct({ ...base, type: Schema.tag("node.drain"), node: Schema.String })
] as const
