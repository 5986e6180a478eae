/** A machine goes down and boots again, or its power supplies or management controller fail. */
import { Schema } from "effect"
import { base, lasting } from "#model/events/faults/fields.ts"

export const powerFaults = [
  /** One of the two power supplies fails. The machine loses power if both do. */
  Schema.Struct({ ...lasting, type: Schema.tag("supply.fail"), machine: Schema.String, feed: Schema.Literals(["a", "b"])
  }),
  /** The BMC stops responding. When the fault ends it is reset, and is unavailable for minutes. */
  Schema.Struct({ ...lasting, type: Schema.tag("bmc.fail"), machine: Schema.String }),
  /** An administrator powers the machine off, and on when the fault ends. `heeds`: the OS shuts down gracefully. */
  Schema.Struct({ ...lasting, type: Schema.tag("machine.switchOff"), machine: Schema.String, heeds: Schema.Boolean }),
  Schema.Struct({ ...lasting, type: Schema.tag("machine.powerLoss"), machine: Schema.String }),
  Schema.Struct({ ...base, type: Schema.tag("machine.kernelPanic"), machine: Schema.String }),
  Schema.Struct({ ...base, type: Schema.tag("machine.reboot"), machine: Schema.String })
] as const
