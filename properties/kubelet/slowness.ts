/** kubelet/slowness: how slow the runtimes of machines were, and until when. */
import type { Line } from "#model/events.ts"
import { slowestClock } from "#model/limits/hardware.ts"

interface Spell {
  readonly machine: string
  readonly latency_ms: number
  /** World time until which it may delay what was asked. */
  until_ms: number
}

export class Slowness {
  static readonly hears = ["fault.injected", "fault.ended"] as const
  /** By fault. */
  readonly #spells = new Map<number, Spell>()

  hear({ at_ms, event }: Line): void {
    if (event.type !== "fault.injected" && event.type !== "fault.ended") return
    const { fault } = event
    if (fault.type !== "runtime.slow") return
    // A slow clock measures a latency that is longer in the time of the world.
    const until_ms = event.type === "fault.injected" ? Infinity : at_ms + fault.latency_ms / slowestClock
    this.#spells.set(fault.id, { machine: fault.machine, latency_ms: fault.latency_ms, until_ms })
  }
  /** The most by which that machine's runtime has delayed anything since that world time, by its own clock. */
  latency_ms(machine: string, since_ms: number): number {
    let latency_ms = 0
    for (const one of this.#spells.values()) {
      if (one.machine === machine && since_ms <= one.until_ms) latency_ms = Math.max(latency_ms, one.latency_ms)
    }
    return latency_ms
  }
}
