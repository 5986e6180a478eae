/** kubectl taint. */
import { Schema } from "effect"
import { base } from "#model/events/operations/fields.ts"

export const taintings = [
  /** Adds or removes a PreferNoSchedule taint. */
  Schema.Struct({ ...base, type: Schema.tag("node.avoid"), node: Schema.String, present: Schema.Boolean }),
  /** Adds or removes a NoExecute taint. */
  Schema.Struct({ ...base, type: Schema.tag("node.taint"), node: Schema.String, key: Schema.String,
    present: Schema.Boolean })
] as const
