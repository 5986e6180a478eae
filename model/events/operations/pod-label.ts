/** Changes a pod's label or annotation. */
import { Schema } from "effect"
import { named } from "#model/events/operations/fields.ts"

export const podMarks = [
  /** With `tolerates` it adds a toleration for all taints instead. That is never generated. */
  Schema.Struct({ ...named, type: Schema.tag("pod.update"), label: Schema.String,
    tolerates: Schema.optionalKey(Schema.Boolean) }),
  /** Sets the pod's deletion cost. A ReplicaSet deletes cheaper pods first. */
  Schema.Struct({ ...named, type: Schema.tag("pod.price"), cost: Schema.Number })
] as const
