/** Which pairs of a fault and a response the search has played for one property, and which have met its premise. */
import type { PairTotals } from "#harness/search/results/search-totals.ts"

export interface Pair {
  readonly fault: string
  readonly response: string
}

const keyOf = ({ fault, response }: Pair): string => `${fault}\n${response}`

export class PairCoverage {
  readonly #pairs = new Map<string, PairTotals>()
  /** The pairs that have had a run, or whose run is open. */
  readonly #planned = new Set<string>()

  /**
   * For a pair whose stored run has met the premise. The search no longer owes it a run. It still plays the pair if
   * that is promising, because the stored run had another workload and only one timing.
   */
  cover(pair: Pair): void {
    this.plan(pair)
    this.addRun(pair, true, 0)
  }

  add(pair: Pair): void {
    this.#pairs.getOrInsert(keyOf(pair), { ...pair, runs: 0, runsWithPremise: 0, reads: 0 })
  }

  plan(pair: Pair): void {
    this.#planned.add(keyOf(pair))
  }

  isPlanned(pair: Pair): boolean {
    return this.#planned.has(keyOf(pair))
  }

  get hasUnplanned(): boolean {
    return !this.#planned.isSupersetOf(this.#pairs)
  }

  /** For a pair that cannot be played. */
  remove(pair: Pair): void {
    if (this.#pairs.get(keyOf(pair))?.runs === 0) this.#pairs.delete(keyOf(pair))
  }

  /** `reads` is the number of fields that the premise read where it came nearest to being true. */
  addRun(pair: Pair, meetsPremise: boolean, reads: number): void {
    this.addTotals({ ...pair, runs: 1, runsWithPremise: Number(meetsPremise), reads })
  }

  addTotals(more: PairTotals): void {
    const { reads = 0, runs = 0, runsWithPremise = 0 } = this.#pairs.get(keyOf(more)) ?? {}
    this.#pairs.set(keyOf(more), {
      ...more,
      runs: runs + more.runs,
      runsWithPremise: runsWithPremise + more.runsWithPremise,
      reads: Math.max(reads, more.reads)
    })
  }

  get totals(): ReadonlyArray<PairTotals> {
    return [...this.#pairs.values()]
  }
}
