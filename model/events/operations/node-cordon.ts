/** Cordons or uncordons a node. */
import { Schema } from "effect"
import { base } from "#model/events/operations/fields.ts"

export const cordonings = [
  Schema.Struct({ ...base, type: Schema.tag("node.cordon"), node: Schema.String }),
  Schema.Struct({ ...base, type: Schema.tag("node.uncordon"), node: Schema.String })
] as const
