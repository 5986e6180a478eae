/**
 * Divides the healed phase into rounds for one property. A round lasts until the timers that were pending at its
 * beginning have fired, and the cluster has had time to react. A cluster with a timer that keeps starting again, such
 * as a crash loop's, never comes to rest, so it is observed for whole rounds instead.
 */
import type { Timer } from "#harness/checks/users/timers.ts"

/** ASSUMED: the controllers react within this time. The slowest is the collection of a deleted Node's pods, in 80 s. */
export const reaction_ms = 90_000
/** Longer than a container's back-off (5 min) and a forced detach (6 min), with the reaction. */
export const round_min_ms = 450_000
const limit_min_ms = 7_200_000 // ASSUMED: an hour is a common TTL and a common schedule.
const plannedLengths_max = 4
/** A run goes on beyond its limit for a deadline of up to this length. */
export const deadline_max_ms = 86_400_000

/** How long the healed phase of a run may last for the properties of a user. */
export const healedLimit_ms = (planned_ms: number): number => Math.max(limit_min_ms, plannedLengths_max * planned_ms)

export class Rounds {
  /** The number of rounds that have ended. */
  completed = 0
  /** True if no timer is pending, and nothing has happened for the time of a reaction. */
  isAtRest = false
  readonly #length_ms: number
  readonly #limit_ms: number
  #began_ms: number
  /** The last check that found a pending timer, and the last that found one from before this round. */
  #timed_ms = -Infinity
  #heldBack_ms = -Infinity

  constructor(healed_ms: number, planned_ms: number) {
    this.#began_ms = healed_ms
    this.#length_ms = Math.max(round_min_ms, planned_ms / 2)
    this.#limit_ms = healed_ms + healedLimit_ms(planned_ms)
  }

  /** True if the run ends before the timer's effect can be seen. The run does not wait for such a timer. */
  outlastsRun({ until_ms = -Infinity }: Timer): boolean {
    return until_ms + reaction_ms > this.#limit_ms
  }

  /** `changed_ms` is Infinity while a machine is down. Returns true if a round has ended now. */
  advance(now_ms: number, changed_ms: number, pending: ReadonlyArray<Timer>): boolean {
    const awaited = pending.filter((timer) => !this.outlastsRun(timer))
    if (awaited.length > 0) this.#timed_ms = now_ms
    const isOfThisRound = ({ since_ms, until_ms }: Timer): boolean =>
      until_ms !== undefined && since_ms <= this.#began_ms + (this.completed === 0 ? reaction_ms : 0)
    if (awaited.some(isOfThisRound)) this.#heldBack_ms = now_ms
    this.isAtRest = now_ms >= Math.max(changed_ms, this.#timed_ms) + reaction_ms
    if (now_ms < Math.max(this.#began_ms + this.#length_ms, this.#heldBack_ms + reaction_ms)) return false
    this.#began_ms = now_ms
    this.completed++
    return true
  }
}
