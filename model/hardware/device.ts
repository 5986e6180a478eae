/**
 * hardware: one device of a machine, such as a GPU.
 *
 * States: healthy, failed (initial: healthy).
 * Time:   none.
 * Errors: a failed device leaves its ResourceSlice. It stays allocated, and the containers that use it keep running.
 * Source: kubernetes.io, "Dynamic Resource Allocation".
 */
import { setup } from "xstate"
import type { EventOf, Judged } from "#model/events.ts"

export const device = setup({ types: { events: {} as Judged<EventOf<"device">> } }).createMachine({
  id: "device",
  initial: "healthy",
  states: {
    healthy: {
      description: "The driver lists the device in the node's ResourceSlice, and prepares it for pods.",
      on: { "device.failed": { target: "failed" } }
    },
    failed: {
      description: "The driver does not list the device. A pod that has claimed it gets no new sandbox.",
      on: { "device.repaired": { target: "healthy" } }
    }
  }
})
