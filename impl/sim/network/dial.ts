/** A dial, from its first SYN to its connection or its failure. */
import { Effect } from "effect"
import { type Connection, ConnectionRefused, DialTimedOut } from "#impl/ports.ts"
import type { Kernel, Timer } from "#impl/sim/kernel.ts"
import type { End } from "#impl/sim/network/connection.ts"
import type { ProcessScheduler } from "#impl/sim/scheduler.ts"
import * as limits from "#model/limits/hardware.ts"

/** Caches one failure per address: creating an Error costs more than the dial, and clients redial endlessly. */
const byAddress = <E>(make: (address: string) => E): (address: string) => Effect.Effect<never, E> => {
  const cache = new Map<string, Effect.Effect<never, E>>()
  return (address) => cache.get(address) ?? cache.set(address, Effect.fail(make(address))).get(address)!
}
const refusedBy = byAddress((address) => new ConnectionRefused({ address }))
const timedOutAt = byAddress((address) => new DialTimedOut({ address }))

/** One call of connect(2): SYNs are retransmitted until a response arrives or the dial times out. */
export class Dial {
  readonly #kernel: Kernel
  readonly #owner: ProcessScheduler
  readonly #resume: (result: Effect.Effect<Connection, ConnectionRefused | DialTimedOut>) => void
  readonly #address: string
  readonly #syn: (dial: Dial) => boolean
  readonly #deadline_us: number
  #timer: Timer | undefined
  #end: End | undefined
  #attempt = 0

  constructor(
    kernel: Kernel, owner: ProcessScheduler,
    resume: (result: Effect.Effect<Connection, ConnectionRefused | DialTimedOut>) => void, address: string,
    syn: (dial: Dial) => boolean
  ) {
    this.#kernel = kernel
    this.#owner = owner
    this.#resume = resume
    this.#address = address
    this.#syn = syn
    this.#deadline_us = kernel.now_us + limits.dialTimeout_ms * 1_000
  }

  sendSyn(attempt: number): void {
    this.#attempt = attempt
    if (this.#owner.dead || this.#syn(this)) return
    this.retry()
  }

  /** Schedules the next SYN, or the timeout if no retry is left. */
  retry(): void {
    const start_us = this.#deadline_us - limits.dialTimeout_ms * 1_000
    for (;;) {
      const retry_ms = limits.synRetries_ms[this.#attempt]
      if (retry_ms === undefined) break
      this.#attempt++
      const at_us = start_us + retry_ms * 1_000
      if (at_us < this.#kernel.now_us) continue
      this.#timer = this.#kernel.at(at_us, () => this.sendSyn(this.#attempt))
      return
    }
    this.#timer = this.#kernel.at(Math.max(this.#deadline_us, this.#kernel.now_us), () => this.#timedOut())
  }

  answer(at_us: number, task: () => void, end?: End): void {
    this.#end = end
    this.#timer = this.#kernel.at(at_us, task)
  }

  refused(): void {
    this.#owner.schedule(() => this.#resume(refusedBy(this.#address)))
  }
  connected(end: End): void {
    this.#owner.schedule(() => {
      // From here on the connection is the caller's to close.
      this.#end = undefined
      this.#resume(Effect.succeed(end))
    })
  }
  #timedOut(): void {
    this.#owner.schedule(() => this.#resume(timedOutAt(this.#address)))
  }

  /** Cancels the dial and closes the connection if one was established in the meantime. */
  cancel(): void {
    this.#timer?.cancel()
    this.#end?.close()
  }
}
