/** Gets or lists pods. */
import { Schema } from "effect"
import { base, named } from "#model/events/operations/fields.ts"

export const readings = [
  Schema.Struct({ ...named, type: Schema.tag("pod.read"), consistent: Schema.Boolean }),
  /** After `again_ms` it lists again at the first list's resourceVersion, which may have expired. */
  Schema.Struct({ ...base, type: Schema.tag("pods.list"), consistent: Schema.Boolean,
    again_ms: Schema.optionalKey(Schema.Number) })
] as const
