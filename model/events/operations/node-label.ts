/**
 * Adds or removes a label of a node. With `zone` it changes the zone label instead; that is never generated, because a
 * node that really moves is recreated.
 */
import { Schema } from "effect"
import { base } from "#model/events/operations/fields.ts"

export const labellings = [
  Schema.Struct({ ...base, type: Schema.tag("node.label"), node: Schema.String, present: Schema.Boolean,
    zone: Schema.optionalKey(Schema.String) })
] as const
