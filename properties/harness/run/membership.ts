/** Tracks the etcd members that have lost their data. */
import type { Line } from "#model/events.ts"
import { machineOf } from "#properties/framework/faults.ts"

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
      case "member.reported":
        this.#begun.add(machineOf(actor))
        break
      // The member stopped before its first record was durable, or its log is damaged.
      case "member.dataLost":
        this.#lost.add(machineOf(actor))
    }
  }

  /** True if the machine's etcd member has lost its data or has not bootstrapped. */
  isOut(machine: string): boolean {
    return this.#hasData && (this.#lost.has(machine) || !this.#begun.has(machine))
  }
}
