/** Writes or removes a static pod manifest on a node. */
import { Schema } from "effect"
import { named, PodSpec } from "#model/events/operations/fields.ts"

export const manifestOperations = [
  Schema.Struct({ ...named, type: Schema.tag("manifest.write"), node: Schema.String, spec: PodSpec }),
  Schema.Struct({ ...named, type: Schema.tag("manifest.remove"), node: Schema.String })
] as const
