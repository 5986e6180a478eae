/** kubectl replace --force: deletes an object and recreates it unchanged. */
import { Schema } from "effect"
import { named } from "#model/events/operations/fields.ts"

export const replacements = [
  Schema.Struct({ ...named, type: Schema.tag("service.replace") }),
  Schema.Struct({ ...named, type: Schema.tag("replicaSet.replace") }),
  Schema.Struct({ ...named, type: Schema.tag("deployment.replace") }),
  Schema.Struct({ ...named, type: Schema.tag("job.replace") })
] as const
