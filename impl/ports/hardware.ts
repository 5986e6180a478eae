/** The simulator services that the machine lifecycle uses: the machine's clock, randomness, and physical effects. */
import type { Effect } from "effect"
import type { StateValue } from "#impl/journal.ts"
import type { EventOf } from "#model/events.ts"

/** A running fiber of the machine's lifecycle. */
export interface Running {
  /** Stops the fiber immediately. */
  readonly interrupt: () => void
}

export interface Chassis {
  readonly name: string
  /** Starts a fiber of the machine itself. It survives crashes and sleeps on the machine's monotonic clock. */
  readonly run: (effect: Effect.Effect<void>) => Running
  /** A random integer number of ms in [min, max], keyed by this machine. */
  readonly draw: (what: string, min: number, max: number) => number
  readonly newBootId: () => string
  /** The machine id of a fresh installation. A virtual machine always gets the same one. */
  readonly newMachineId: () => string
  /** Called when the machine comes into existence. */
  readonly appeared: () => void
  readonly wrote: (event: EventOf<"machine">, state: StateValue) => void
  readonly wroteVm: (event: EventOf<"vm">, state: StateValue) => void
  /** Sets whether the machine's kernel responds to packets (with refusals, resets and acknowledgements). */
  readonly online: (isOnline: boolean) => void
  /** Discards everything in memory at once: processes, containers and unsynced disk writes. */
  readonly loseMemory: (reason: "power lost" | "kernel panic" | "reset") => void
  /** Stops all processes until the machine loses its memory. */
  readonly freeze: () => void
  /** Pauses or resumes all processes. */
  readonly stall: (isStalled: boolean) => void
  /** Pauses the whole machine and blocks its network while it migrates to another host. */
  readonly move: (isMoving: boolean) => void
  /** Kills a random process with SIGBUS, because memory that it reads has failed. */
  readonly damage: () => void
  /** Sets whether a flapping NIC has a carrier. */
  readonly carrier: (hasCarrier: boolean) => void
  readonly startUnits: () => void
  /** Sends SIGTERM to every process, and SIGKILL after the supervisor's timeout. Succeeds once all have exited. */
  readonly stopUnits: Effect.Effect<void>
  readonly emptyDisk: () => void
}
