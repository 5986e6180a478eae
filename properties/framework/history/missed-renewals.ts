/**
 * A recording shows no faults, but it shows when a leader did not renew its Lease. That leader may have been paused or
 * cut off, and may then act on what it had observed before.
 *
 * Deviates: A recording does not name its writers, so a gap in any election counts for every write.
 */
import { retryPeriod_ms } from "#model/limits.ts"
import type { Lease } from "#model/objects/lease.ts"
import { sync_ms, viewLag_ms } from "#properties/framework/history/bounds.ts"
import type { Period } from "#properties/framework/history/periods.ts"

const elections: ReadonlySet<string> = new Set(["kube-controller-manager", "kube-scheduler"])
/** A leader that works renews its Lease within this time. */
const renewed_ms = retryPeriod_ms + viewLag_ms

export class MissedRenewals {
  /** By election: the time since its holder's last renewal. */
  readonly #open = new Map<string, Period>()
  /** The gaps that have ended, each with the time in which the same leader catches up. */
  readonly #gaps: Array<Period> = []

  /** The earliest last renewal of a leader that has lost its Lease. It may wake up at any time. */
  #deposed_ms = Infinity
  /** If true, a leader counts as paused unless its Lease shows that it was not. */
  assumesPauses = false

  /** Takes note of an update of a Lease. */
  onUpdate(at_ms: number, before: Lease, after: Lease): void {
    const { name } = after.metadata
    if (!elections.has(name)) return
    const holder = after.spec.holderIdentity ?? ""
    const last = this.#open.get(name)
    if (last !== undefined && at_ms - last.from_ms > renewed_ms) {
      const isSameLeader = holder === before.spec.holderIdentity
      this.#gaps.push({ from_ms: last.from_ms, to_ms: isSameLeader ? at_ms + sync_ms : at_ms })
      if (!isSameLeader) this.#deposed_ms = Math.min(this.#deposed_ms, last.from_ms)
    }
    if (holder === "") this.#open.delete(name)
    else this.#open.set(name, { from_ms: at_ms, to_ms: Infinity })
  }

  /** The last time at which every leader that may write at `at_ms` is known to have been up to date. */
  currentAt_ms(at_ms: number): number {
    if (this.assumesPauses && this.#open.size < elections.size) return -Infinity
    const gaps = [...this.#gaps, ...this.#open.values()].filter(
      ({ from_ms, to_ms }) => at_ms - from_ms > renewed_ms && at_ms <= to_ms
    )
    return Math.min(at_ms, this.assumesPauses ? this.#deposed_ms : at_ms, ...gaps.map(({ from_ms }) => from_ms))
  }

  forget(before_ms: number): void {
    this.#gaps.splice(0, this.#gaps.length, ...this.#gaps.filter(({ to_ms }) => to_ms >= before_ms))
  }
}
