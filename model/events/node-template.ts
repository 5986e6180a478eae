/** The labels, taints and devices of a worker, in a run's input and in its first event. */
import { Schema } from "effect"

export const Taint = Schema.Struct({
  key: Schema.String, value: Schema.optionalKey(Schema.String),
  effect: Schema.Literals(["NoSchedule", "PreferNoSchedule", "NoExecute"])
})

const Attribute = Schema.Union([
  Schema.Struct({ int: Schema.Int }), Schema.Struct({ bool: Schema.Boolean }),
  Schema.Struct({ string: Schema.String }), Schema.Struct({ version: Schema.String })
])

/** A device as its driver lists it in a ResourceSlice. Its name is unique on its machine. */
export const MachineDevice = Schema.Struct({
  driver: Schema.String, name: Schema.String,
  attributes: Schema.optionalKey(Schema.Record(Schema.String, Attribute)),
  capacity: Schema.optionalKey(Schema.Record(Schema.String, Schema.Struct({ value: Schema.String })))
})
export type MachineDevice = typeof MachineDevice.Type

/** The optional fields of a cloud's node group. */
export const groupOptions = {
  labels: Schema.optionalKey(Schema.Record(Schema.String, Schema.String)),
  taints: Schema.optionalKey(Schema.Array(Taint)),
  devices: Schema.optionalKey(Schema.Array(MachineDevice)),
  /** The workers that the group starts with (default: those of its zone). */
  members: Schema.optionalKey(Schema.Array(Schema.String))
}
