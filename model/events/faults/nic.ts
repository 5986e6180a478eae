/** A machine's NIC fails. */
import { Schema } from "effect"
import { lasting } from "#model/events/faults/fields.ts"

export const nicFaults = [
  Schema.Struct({ ...lasting, type: Schema.tag("nic.fail"), machine: Schema.String,
    state: Schema.Literals(["down", "rxOnly", "txOnly"]) }),
  /** The carrier is lost and regained repeatedly, as with a bad cable. */
  Schema.Struct({ ...lasting, type: Schema.tag("nic.flap"), machine: Schema.String })
] as const
