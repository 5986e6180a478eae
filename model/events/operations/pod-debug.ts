/** Adds an ephemeral container to a running pod. */
import { Schema } from "effect"
import { named } from "#model/events/operations/fields.ts"

export const podDebuggings = [
  Schema.Struct({ ...named, type: Schema.tag("pod.debug"), container: Schema.String, run_ms: Schema.Number })
] as const
