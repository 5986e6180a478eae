/** A virtual machine is migrated, loses its host, or is reclaimed. */
import { Schema } from "effect"
import { base, lasting } from "#model/events/faults/fields.ts"

export const vmFaults = [
  /** Live migration, which pauses the machine briefly. */
  Schema.Struct({ ...base, type: Schema.tag("vm.migrate"), machine: Schema.String }),
  /** The host fails, so the machine loses power. Another host starts it when the fault ends. */
  Schema.Struct({ ...lasting, type: Schema.tag("host.fail"), machine: Schema.String }),
  /** The machine gets a termination notice, and is reclaimed after `notice_ms` unless the fault ends first. */
  Schema.Struct({ ...lasting, type: Schema.tag("vm.reclaim"), machine: Schema.String, notice_ms: Schema.Number })
] as const
