/**
 * Virtual time. One thing happens at a time, in a fixed order, and the clock moves to the next timer only when neither
 * Node nor a process has work left. So the host's speed decides nothing.
 */
import { setTimeout as sleep } from "node:timers/promises"
import type { Clock } from "#harness/external/server/clock.ts"

/** A process that runs only in its turns. */
export interface Member {
  /** When it needs its next turn. */
  readonly due_ms: number
  turn(): Promise<void> | void
}

interface Timer {
  readonly due_ms: number
  readonly callback: () => void
}

interface Waiter {
  readonly due_ms: number
  readonly condition: () => boolean
  readonly resolve: (isMet: boolean) => void
}

/** Bounds the wait if other code in this process keeps setting immediates. TLS and HTTP/2 need fewer than ten. */
const immediates_max = 64
/** Node handles signals after this many steps at the latest. */
const stepsPerYield = 4_096
/** A paced clock notices the work of clients in real time this much later at most. */
const pacedSleep_max_ms = 4

/** Node's TLS and HTTP/2 pass bytes on in immediates, and Node counts those of its native code too. */
const finishedImmediates = (): Promise<void> =>
  new Promise((resolve) => {
    let rounds = 0
    const check = (): void => {
      if (++rounds < immediates_max && process.getActiveResourcesInfo().includes("Immediate")) setImmediate(check)
      else resolve()
    }
    setImmediate(check)
  })

export class VirtualClock implements Clock {
  readonly isVirtual = true
  readonly members = new Set<Member>()
  readonly #start_ms: number
  readonly #onFailure: (error: unknown) => void
  readonly #timers: Array<Timer> = []
  readonly #waiters: Array<Waiter> = []
  readonly #hostWork: Array<() => Promise<void>> = []
  #now_ms = 0
  #hasNodeWork = false
  #isStopped = false
  #running: Promise<void> | undefined
  /** Present if the clock is paced: the reading of `performance.now()` at which it may show 0. */
  #hostZero_ms: number | undefined

  /** `start_ms` is a Unix time. The clock starts at the first call of `until` or `onHost`. */
  constructor(start_ms: number, onFailure: (error: unknown) => void) {
    this.#start_ms = start_ms
    this.#onFailure = onFailure
  }

  now_ms(): number {
    return this.#now_ms
  }

  unix_ms(): number {
    return this.#start_ms + this.#now_ms
  }

  /**
   * Runs the clock until `stop`, and never ahead of the host's, so that clients in real time can take part. After a
   * long turn it catches up. Such a run does not repeat.
   */
  pace(): void {
    this.#hostZero_ms = performance.now() - (Date.now() - this.#start_ms)
    void this.until(() => false)
  }

  /** Lets a paced clock run ahead of the host's by this much more. */
  lead(by_ms: number): void {
    if (this.#hostZero_ms !== undefined) this.#hostZero_ms -= by_ms
  }

  after(delay_ms: number, callback: () => void): () => void {
    const timer = { due_ms: this.#now_ms + Math.ceil(delay_ms), callback }
    this.#timers.splice(this.#timers.findLastIndex(({ due_ms }) => due_ms <= timer.due_ms) + 1, 0, timer)
    return () => {
      const index = this.#timers.indexOf(timer)
      if (index >= 0) this.#timers.splice(index, 1)
    }
  }

  defer(callback: () => void): void {
    this.expectNodeWork()
    queueMicrotask(callback)
  }

  /** Lets Node's promises and streams finish before anything else happens. */
  expectNodeWork(): void {
    this.#hasNodeWork = true
  }

  until(condition: () => boolean, limit_ms = Infinity): Promise<boolean> {
    if (this.#isStopped) return Promise.resolve(false)
    return new Promise((resolve) => {
      this.#waiters.push({ condition, resolve, due_ms: this.#now_ms + Math.ceil(limit_ms) })
      this.#running ??= this.#run()
    })
  }

  onHost<A>(work: () => Promise<A>): Promise<A> {
    if (this.#isStopped) return work()
    return new Promise((resolve, reject) => {
      // The work may close connections. Their handlers must run before the caller goes on, however fast the host is.
      this.#hostWork.push(() => work().finally(finishedImmediates).then(resolve, reject))
      this.#running ??= this.#run()
    })
  }

  /** Time no longer passes, and every wait ends. Resolves when the current turn has ended. */
  async stop(): Promise<void> {
    this.#isStopped = true
    for (const { resolve } of this.#waiters.splice(0)) resolve(false)
    await this.#running
  }

  async #run(): Promise<void> {
    for (let steps = 0; !this.#isStopped; steps++) {
      if (steps % stepsPerYield === 0) this.expectNodeWork()
      try {
        const step = this.#step()
        if (step === "idle") break
        if (step !== undefined) await step
      } catch (error) {
        this.expectNodeWork()
        this.#onFailure(error)
      }
    }
    for (const work of this.#hostWork.splice(0)) await work()
    this.#running = undefined
  }

  #step(): Promise<void> | "idle" | void {
    if (this.#hasNodeWork) return finishedImmediates().then(() => void (this.#hasNodeWork = false))
    if (this.#hostWork.length > 0) return this.#hostWork.shift()!().then(() => this.expectNodeWork())
    let next_ms = this.#timers[0]?.due_ms ?? Infinity
    if (next_ms <= this.#now_ms) return this.#timers.shift()!.callback()
    for (const member of this.members) {
      if (member.due_ms <= this.#now_ms) return member.turn()
      next_ms = Math.min(next_ms, member.due_ms)
    }
    for (const waiter of this.#waiters) {
      const isMet = waiter.condition()
      if (isMet || waiter.due_ms <= this.#now_ms) {
        this.#waiters.splice(this.#waiters.indexOf(waiter), 1)
        this.expectNodeWork()
        return waiter.resolve(isMet)
      }
      next_ms = Math.min(next_ms, waiter.due_ms)
    }
    if (next_ms === Infinity && this.#hostZero_ms === undefined) return "idle"
    const limit_ms = this.#hostZero_ms === undefined ? Infinity : Math.floor(performance.now() - this.#hostZero_ms)
    this.#now_ms = Math.max(this.#now_ms, Math.min(next_ms, limit_ms))
    if (next_ms > limit_ms) return sleep(Math.min(next_ms - limit_ms, pacedSleep_max_ms))
  }
}
