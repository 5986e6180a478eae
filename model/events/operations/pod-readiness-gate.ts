/** Sets the condition of a pod's readiness gate. */
import { Schema } from "effect"
import { named } from "#model/events/operations/fields.ts"

export const podVouchings = [
  Schema.Struct({ ...named, type: Schema.tag("pod.vouch"), isReady: Schema.Boolean })
] as const
