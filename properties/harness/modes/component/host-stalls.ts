/** Follows the stalls of the host during one run in real time. */
import type { Line } from "#model/events.ts"
import { sync_ms, viewLag_ms } from "#properties/framework/history/bounds.ts"
import { backoffAfter_ms } from "#properties/framework/history/recovery.ts"
import { stalled } from "#harness/external/server/live-cluster.ts"
import type { Broken } from "#harness/checks/violation.ts"
import { sampleEvery_ms } from "#harness/external/server/cpu-waits.ts"

export interface Stalls {
  /** True if the host fell so far behind real time that the process was not held to its deadlines. */
  readonly hasStalled: boolean
  /** Until when a stall allowed the process a staler view than usual. It is 0 without a stall. */
  readonly staleUntil_ms: number
}

export class HostStalls {
  soFar: Stalls = { hasStalled: false, staleUntil_ms: 0 }
  #began_ms = 0

  /** A stall before the process's first watch causes no violation, but it may hide one. */
  onEvent({ at_ms, event }: Line, hasWatched: boolean): void {
    if (event.type === "operator.interrupted" && event.cause === stalled) this.#began_ms = at_ms
    if (event.type !== "operator.continued" || event.cause !== stalled) return
    const recovered_ms = at_ms + backoffAfter_ms(at_ms - this.#began_ms)
    const staleUntil_ms = Math.max(this.soFar.staleUntil_ms, recovered_ms + viewLag_ms)
    this.soFar = { hasStalled: hasWatched, staleUntil_ms }
  }
}

/** A program that has waited for a core acts late, and on an old view. The rules allow for neither. */
export const mayFollowStarvation = ({ at_ms, mismatches }: Broken, starved_ms: ReadonlyArray<number> = []): boolean =>
  mismatches !== undefined && starved_ms.some((by_ms) => at_ms - sync_ms <= by_ms && by_ms <= at_ms + sampleEvery_ms)
