/** The machine runs short of memory, disk space or process ids, regardless of what its pods use. */
import { Schema } from "effect"
import { lasting } from "#model/events/faults/fields.ts"

export const pressureFaults = [
  Schema.Struct({ ...lasting, type: Schema.tag("machine.pressure"), machine: Schema.String,
    resource: Schema.Literals(["memory", "disk", "pid"]),
    /** Only the kubelet's soft eviction threshold is crossed. */
    isSoft: Schema.optionalKey(Schema.Literal(true)) })
] as const
