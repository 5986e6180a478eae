/** A machine's state in the chart hardware.machine. Every change is journalled. */
import type { StateOf } from "#impl/journal.ts"
import type { Chassis } from "#impl/ports/hardware.ts"
import type { EventOf } from "#model/events.ts"
import type * as model from "#model/hardware.ts"

export type State = StateOf<typeof model.machine>

export class MachineState {
  readonly #chassis: Chassis
  #now: State = {
    power: "off", supply: "redundant", bmc: "up", cpu: "ok", nic: "up", disk: "ok", dimms: "ok", memory: "ok",
    space: "ok", pids: "ok", clock: "steady"
  }

  constructor(chassis: Chassis) {
    this.#chassis = chassis
  }

  get now(): State {
    return this.#now
  }
  record(event: EventOf<"machine">, change: Partial<State>): void {
    this.#now = { ...this.#now, ...change }
    this.#chassis.wrote(event, this.#now)
  }
}
