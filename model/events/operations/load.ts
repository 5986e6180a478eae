/** Sets the total demand on a workload, which its ready pods share. `kind` is, for example, "Deployment". */
import { Schema } from "effect"
import { named } from "#model/events/operations/fields.ts"

export const loadOperations = [
  Schema.Struct({ ...named, type: Schema.tag("load.set"), namespace: Schema.String, kind: Schema.String,
    cpu_m: Schema.Number, memory_mib: Schema.optionalKey(Schema.Number) })
] as const
