/**
 * hardware: the placement of a virtual machine on hosts. Spec: model/hardware/virtual-machine.ts.
 *
 * Deviates: A virtual machine's clocks keep running during live migration, as if they were corrected the instant it
 * resumes.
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
  #moves = 0
  #under: Running | undefined

  constructor(chassis: Chassis, hardware: Hardware) {
    this.#chassis = chassis
    this.#hardware = hardware
  }

  place(): void {
    this.#happened({ type: "vm.placed", host: this.#nextHost() }, "running")
  }

  /** Live migration: the machine pauses briefly and resumes on another host. */
  migrate(): void {
    if (this.#state !== "running" || !this.#isThere) return
    const pause_ms = this.#chassis.draw("migration", limits.migrationPause_ms_min, limits.migrationPause_ms_max)
    this.#happened({ type: "vm.paused" }, "moving")
    this.#chassis.move(true)
    this.#under = this.#chassis.run(Effect.gen({ self: this }, function* () {
      yield* Effect.sleep(pause_ms)
      this.#chassis.move(false)
      if (!this.#isThere) return
      this.#happened({ type: "vm.resumed", host: this.#nextHost() }, "running")
    }))
  }

  /** The host fails, and the machine loses its memory. */
  loseHost(): void {
    if (this.#state !== "running" || !this.#isThere) return
    this.#happened({ type: "vm.hostFailed" }, "homeless")
    this.#hardware.bmc.loseHypervisor()
  }
  restart(): void {
    if (this.#state !== "homeless") return
    this.#happened({ type: "vm.restarted", host: this.#nextHost() }, "running")
    this.#hardware.bmc.findHypervisor()
  }

  /** The provider reclaims the machine after the notice period, then calls `then`. */
  reclaim(notice_ms: number, then: () => void): void {
    if (this.#state !== "running" || !this.#isThere) return
    this.#happened({ type: "vm.noticed", notice_ms }, "noticed")
    this.#under = this.#chassis.run(Effect.gen({ self: this }, function* () {
      yield* Effect.sleep(notice_ms)
      if (!this.#isThere) return
      this.#happened({ type: "vm.reclaimed" }, "absent")
      then()
    }))
  }

  /** The provider cancels the reclamation. */
  keep(): void {
    if (this.#state !== "noticed" || !this.#isThere) return
    this.#under?.interrupt()
    this.#happened({ type: "vm.kept" }, "running")
  }

  get #isThere(): boolean {
    return this.#hardware.power !== "gone"
  }
  #nextHost(): string {
    return `${this.#chassis.name}/host-${++this.#moves}`
  }
  #happened(event: EventOf<"vm">, state: State): void {
    this.#state = state
    this.#chassis.wroteVm(event, state)
  }
}
