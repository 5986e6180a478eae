/** What the run loop tracks from the events: counts, machines that are down, and etcd members that lost their data. */
import type { Line } from "#model/events.ts"
import { machineOf } from "#properties/faults.ts"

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
      case "process.crashed": case "process.stopped":
        this.exited.add(event.process)
        break
      case "process.started":
        this.exited.delete(event.process)
        break
      case "machine.powerLost": case "machine.panicked": case "machine.hung": case "machine.reset":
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

/** Receives each event immediately, because whether a fault is injected must not depend on the monitors' batches. */
export class Membership {
  /** Machines whose etcd member lost its data. Healing does not bring it back. */
  readonly #lost = new Set<string>()
  /** Machines whose etcd member has a log. A member that stopped before it had one must first ask all its peers. */
  readonly #begun = new Set<string>()
  /** The endpoints of the abstract store have no data to lose. */
  #hasData = true

  onEvent({ actor, event }: Line): void {
    switch (event.type) {
      case "run.started":
        this.#hasData = event.store === undefined
        break
      case "fault.injected":
        if (event.fault.type === "disk.lose") this.#lost.add(event.fault.machine)
        break
      case "member.bootstrapped":
        this.#begun.add(machineOf(actor))
        break
      // The member stopped before its first record was durable, or its log is damaged.
      case "member.dataLost": this.#lost.add(machineOf(actor))
    }
  }

  /** True if the machine's etcd member has lost its data or has not bootstrapped. */
  isOut(machine: string): boolean {
    return this.#hasData && (this.#lost.has(machine) || !this.#begun.has(machine))
  }
}
