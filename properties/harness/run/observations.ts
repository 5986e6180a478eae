/** What the harness itself must know of a run: how much there was, and whose data is gone for good. */
import type { Line } from "#model/events.ts"
import { machineOf } from "#properties/faults.ts"

/** Hears lines with the promises, a batch late, and up to the one at which the run broke. */
export class Noted {
  readonly faults: Record<string, number> = {}
  /** Machines that went down, or stand still until they are reset, and have not booted since. */
  readonly dark = new Set<string>()
  /** Machines that are no more. */
  readonly gone = new Set<string>()

  hear({ actor, event }: Line): void {
    switch (event.type) {
      case "machine.powerLost": case "machine.panicked": case "machine.hung": case "machine.reset":
      case "machine.poweredOff":
        this.dark.add(machineOf(actor))
        break
      case "machine.unitsStarted":
        this.dark.delete(machineOf(actor))
        break
      case "machine.vanished":
        this.dark.delete(machineOf(actor))
        this.gone.add(machineOf(actor))
        break
      case "fault.injected":
        this.faults[event.fault.type] = (this.faults[event.fault.type] ?? 0) + 1
    }
  }
}

/** Hears each line as it is written: whether a fault may strike must not depend on when the promises listen. */
export class Membership {
  /** Machines whose disk was lost, or whose member of etcd stays out, whatever is healed. */
  readonly #lost = new Set<string>()
  /** Machines whose member of etcd has a log. One that was stopped before it had one asks all its peers first. */
  readonly #begun = new Set<string>()

  hear({ actor, event }: Line): void {
    switch (event.type) {
      case "fault.injected":
        if (event.fault.type === "disk.lose") this.#lost.add(event.fault.machine)
        break
      case "member.bootstrapped":
        this.#begun.add(machineOf(actor))
        break
      // It stopped before its first record was durable, or its log is damaged.
      case "member.dataLost": this.#lost.add(machineOf(actor))
    }
  }

  /** No member of etcd is there now, nor will be before peers of it are asked or its disk is replaced. */
  isOut(machine: string): boolean {
    return this.#lost.has(machine) || !this.#begun.has(machine)
  }
}
