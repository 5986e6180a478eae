/** How long the cluster has been fault-free, and which assumptions no fault has invalidated yet. */
import { caughtUp_ms, reconnected_ms } from "#properties/framework/history/bounds.ts"
import type { FaultLog } from "#properties/framework/history/fault-log.ts"

/** The time until the initial elections are over and machines that reboot late have found the leader. */
export const leads_ms = 15_000 // ASSUMED

export class FaultFree {
  readonly #log: FaultLog

  constructor(log: FaultLog) {
    this.#log = log
  }

  /** True if no fault has been injected yet, so no component has anything to recover from. */
  get isSinceStart(): boolean {
    return this.#log.condition.faults.size === 0
  }
  /** No clock has jumped or run at another rate. */
  get doClocksAgree(): boolean {
    return !this.#log.condition.hasClockSkew
  }
  /**
   * The start of the fault-free period; undefined while a fault is active or anything is down. A process or machine
   * that starts resets it.
   */
  get since_ms(): number | undefined {
    const { down, healed_ms, restarted_ms } = this.#log.condition
    return down > 0 || healed_ms === undefined ? undefined : Math.max(healed_ms, restarted_ms)
  }
  /** True if the cluster was fault-free at that time and had recovered from earlier faults. */
  wasSettled(at_ms: number): boolean {
    return this.hadLasted(this.isSinceStart ? leads_ms : reconnected_ms, at_ms)
  }
  /** Like `wasSettled`, but after a fault it also allows for every informer to catch up. */
  wasCaughtUp(at_ms: number): boolean {
    return this.hadLasted(this.isSinceStart ? leads_ms : caughtUp_ms, at_ms)
  }
  /** True if the cluster is fault-free now, and had been for at least `ms` at `at_ms`. */
  hadLasted(ms: number, at_ms: number): boolean {
    const since_ms = this.since_ms
    return since_ms !== undefined && at_ms - since_ms >= ms
  }
}
