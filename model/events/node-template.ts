/** The labels and taints with which a kubelet registers its Node, in a run's input and in its first event. */
import { Schema } from "effect"

export const Taint = Schema.Struct({
  key: Schema.String, value: Schema.optionalKey(Schema.String),
  effect: Schema.Literals(["NoSchedule", "PreferNoSchedule", "NoExecute"])
})

/** The optional fields of a cloud's node group. */
export const groupOptions = {
  labels: Schema.optionalKey(Schema.Record(Schema.String, Schema.String)),
  taints: Schema.optionalKey(Schema.Array(Taint)),
  /** The workers that the group starts with (default: those of its zone). */
  members: Schema.optionalKey(Schema.Array(Schema.String))
}
