/**
 * hardware: the placement of a virtual machine on hosts. Spec: model/hardware/virtual-machine.ts.
 *
 * Deviates: A virtual machine's clocks keep running during live migration, as if they were corrected the instant it
 * resumes. (row slow-machines)
 */
import { Effect } from "effect"
import type { Hardware } from "#impl/hardware.ts"
import type { StateOf } from "#impl/journal.ts"
import type { Chassis, Running } from "#impl/ports/hardware.ts"
import type { EventOf } from "#model/events.ts"
import type * as model from "#model/hardware/virtual-machine.ts"
import * as limits from "#model/limits/hardware.ts"

type State = StateOf<typeof model.virtualMachine>

export class VirtualMachine {
  readonly #chassis: Chassis
  readonly #hardware: Hardware
  #state: State = "absent"
  /** The number of hosts that it has run on. */
  #hostCount = 0
  #operation: Running | undefined

  constructor(chassis: Chassis, hardware: Hardware) {
    this.#chassis = chassis
    this.#hardware = hardware
  }

  place(): void {
    this.#record({ type: "vm.placed", host: this.#nextHost() }, "running")
  }

  /** Live migration: the machine pauses briefly and resumes on another host. */
  migrate(): void {
    if (this.#state !== "running" || !this.#exists) return
    const pause_ms = this.#chassis.draw("migration", limits.migrationPause_ms_min, limits.migrationPause_ms_max)
    this.#record({ type: "vm.paused" }, "moving")
    this.#chassis.move(true)
    this.#operation = this.#chassis.run(Effect.gen({ self: this }, function* () {
      yield* Effect.sleep(pause_ms)
      this.#chassis.move(false)
      if (!this.#exists) return
      this.#record({ type: "vm.resumed", host: this.#nextHost() }, "running")
    }))
  }

  /** The host fails, and the machine loses its memory. */
  loseHost(): void {
    if (this.#state !== "running" || !this.#exists) return
    this.#record({ type: "vm.hostFailed" }, "homeless")
    this.#hardware.bmc.loseHypervisor()
  }
  restart(): void {
    if (this.#state !== "homeless") return
    this.#record({ type: "vm.restarted", host: this.#nextHost() }, "running")
    this.#hardware.bmc.findHypervisor()
  }

  /** The provider reclaims the machine after the notice period, then calls `onReclaimed`. */
  reclaim(notice_ms: number, onReclaimed: () => void): void {
    if (this.#state !== "running" || !this.#exists) return
    this.#record({ type: "vm.noticed", notice_ms }, "noticed")
    this.#operation = this.#chassis.run(Effect.gen({ self: this }, function* () {
      yield* Effect.sleep(notice_ms)
      if (!this.#exists) return
      this.#record({ type: "vm.reclaimed" }, "absent")
      onReclaimed()
    }))
  }

  /** The provider cancels the reclamation. */
  keep(): void {
    if (this.#state !== "noticed" || !this.#exists) return
    this.#operation?.interrupt()
    this.#record({ type: "vm.kept" }, "running")
  }

  get #exists(): boolean {
    return this.#hardware.power !== "gone"
  }
  #nextHost(): string {
    return `${this.#chassis.name}/host-${++this.#hostCount}`
  }
  #record(event: EventOf<"vm">, state: State): void {
    this.#state = state
    this.#chassis.wroteVm(event, state)
  }
}
