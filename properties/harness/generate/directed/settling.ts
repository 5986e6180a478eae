/**
 * Waits between two episodes until the liveness properties hold. They are decided only at the end of a run, and a later
 * operation or restart repairs most wrong states. So a state that stays wrong ends the safety phase, and the healed
 * phase decides whether it is a violation. All numbers are ASSUMED.
 */
import type { UnmetProperty } from "#harness/generate/directed/director.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import type { Tried } from "#harness/generate/directed/tried.ts"

/** After this long without a step, the rest of the wait is left to the healed phase. */
const patience_ms = 100_000
/** A property that usually takes this long to come true, such as one with a back-off, is rarely waited for. */
const slow_ms = 15_000
const poll_min_ms = 2_000

export class Settling {
  readonly #random: Random
  /** By property: the number of waits in the whole campaign, and their total length. */
  readonly #waits: Tried
  /** These wait for up to a minute, without writes or for a bookmark. The healed phase checks them. */
  readonly #ignored = new Set(["cluster.quiesces", "informer.catches-up"])
  /** When the last operation began, or the last fault ends. */
  #disturbed_ms = 0
  #nextPoll_ms = 0
  #unmet: { readonly id: string; readonly since_ms: number } | undefined

  constructor(random: Random, tried: Tried) {
    this.#random = random
    this.#waits = tried.within("waits")
  }

  get disturbed_ms(): number {
    return this.#disturbed_ms
  }

  disturbUntil(until_ms: number): void {
    this.#disturbed_ms = Math.max(this.#disturbed_ms, until_ms)
  }

  stateAt(now_ms: number, unmet: UnmetProperty): "settling" | "settled" | "stuck" {
    if (now_ms < Math.max(this.#disturbed_ms + poll_min_ms, this.#nextPoll_ms)) return "settling"
    const waited_ms = now_ms - this.#disturbed_ms
    this.#nextPoll_ms = now_ms + Math.max(poll_min_ms, waited_ms / 4)
    let id = unmet(this.#ignored)
    while (id !== undefined && id !== this.#unmet?.id && this.#isSkipped(id)) id = unmet(this.#ignored.add(id))
    if (id !== this.#unmet?.id) {
      this.#endWait(now_ms)
      if (id !== undefined) this.#unmet = { id, since_ms: now_ms }
    }
    if (id === undefined) return "settled"
    if (waited_ms <= patience_ms) return "settling"
    this.#endWait(now_ms)
    return "stuck"
  }

  #isSkipped(id: string): boolean {
    const isSlow = this.#waits.count(`${id} ms`) > slow_ms * (1 + this.#waits.count(id))
    return isSlow && this.#random.chance(0.85)
  }

  #endWait(now_ms: number): void {
    if (this.#unmet === undefined) return
    const { id, since_ms } = this.#unmet
    this.#waits.add(id)
    this.#waits.add(`${id} ms`, now_ms - since_ms)
    this.#unmet = undefined
  }
}
