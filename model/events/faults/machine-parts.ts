/** Parts of a machine fail. They are repaired when the fault ends. */
import { Schema } from "effect"
import { lasting } from "#model/events/faults/fields.ts"

export const partFaults = [
  /** A memory module reports errors. They are corrected, or one of them hits a process or the kernel. */
  Schema.Struct({ ...lasting, type: Schema.tag("memory.fail"), machine: Schema.String,
    hits: Schema.Literals(["nothing", "process", "kernel"]) }),
  /** A device, such as a GPU, stops working and leaves its ResourceSlice. */
  Schema.Struct({ ...lasting, type: Schema.tag("device.fail"), machine: Schema.String, device: Schema.String }),
  /** The CPUs are throttled. `trips`: they overheat until the power is cut. */
  Schema.Struct({ ...lasting, type: Schema.tag("cooling.fail"), machine: Schema.String, trips: Schema.Boolean }),
  /**
   * The kernel hangs. A watchdog resets the machine if there is one; otherwise an administrator does when the fault
   * ends.
   */
  Schema.Struct({ ...lasting, type: Schema.tag("kernel.hang"), machine: Schema.String, isWatched: Schema.Boolean })
] as const
