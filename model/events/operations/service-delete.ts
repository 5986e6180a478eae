/** Deletes a Service. */
import { Schema } from "effect"
import { cascade, named } from "#model/events/operations/fields.ts"

export const serviceDeletions = [
  Schema.Struct({ ...named, type: Schema.tag("service.delete"), policy: cascade })
] as const
