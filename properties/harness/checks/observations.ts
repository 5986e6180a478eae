/** What the run loop tracks from the events: the faults, and the machines and processes that are down. */
import type { Line } from "#model/events.ts"
import { machineOf } from "#properties/framework/faults.ts"

export const longestBoot_ms = 300_000 // ASSUMED: a boot after the reset of a management controller takes 273 s.

/** Receives events in batches together with the monitors, up to the violating one. */
export class RunObservations {
  readonly faults: Record<string, number> = {}
  /** Machines that went down or hung, and have not booted since. */
  readonly down = new Set<string>()
  /** Machines that no longer exist. */
  readonly gone = new Set<string>()
  /** Processes that have exited and not started again. */
  readonly exited = new Set<string>()

  onEvent({ actor, event }: Line): void {
    switch (event.type) {
      case "process.crashed":
      case "process.stopped":
        this.exited.add(event.process)
        break
      case "process.started":
        this.exited.delete(event.process)
        break
      case "machine.powerLost":
      case "machine.panicked":
      case "machine.hung":
      case "machine.reset":
      case "machine.poweredOff":
        this.down.add(machineOf(actor))
        break
      case "machine.unitsStarted":
        this.down.delete(machineOf(actor))
        break
      case "machine.vanished":
        this.down.delete(machineOf(actor))
        this.gone.add(machineOf(actor))
        break
      case "fault.injected":
        this.faults[event.fault.type] = (this.faults[event.fault.type] ?? 0) + 1
    }
  }
}
