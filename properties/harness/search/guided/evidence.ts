/** What the runs of a search have shown one property: the distinct cases, and the values of the fields it reads. */
import type { Reads } from "#harness/search/guided/reads.ts"
import type { PropertyTotals } from "#harness/search/results/search-totals.ts"

/** What one run has added. */
export interface Gain {
  /** The number of new cases that met the premise. */
  readonly cases: number
  /** The number of fields with a new class of value. The premise need not be met, so this shows an approach to it. */
  readonly values: number
}

/** Returns the number of items that were new. */
const addAll = (known: Set<string>, items: ReadonlyArray<string>): number => {
  const before = known.size
  for (const item of items) known.add(item)
  return known.size - before
}

/** A property that is not observed has a new case if this source has not yet met its premise about as often. */
export const unobservedReads = (source: string, premises: number): Reads => ({
  values: [],
  cases: premises === 0 ? [] : [`${source} ${Math.floor(Math.log2(premises))}`],
  constants: {}
})

export class Evidence {
  /** By the name of a field: its only value so far, or null once it has had two. */
  readonly constants = new Map<string, string | null>()
  readonly #changes: Record<string, boolean> = {}
  readonly #values = new Set<string>()
  readonly #cases = new Set<string>()
  #runsWithPremise = 0
  #runsSinceGain = 0
  #nearestMiss: Reads["nearestMiss"]

  get runsSinceGain(): number {
    return this.#runsSinceGain
  }

  addRun(reads: Reads, premises: number): Gain {
    const gain = this.addReads(reads)
    if (premises > 0) this.#runsWithPremise++
    this.#runsSinceGain = gain.cases + gain.values > 0 ? 0 : this.#runsSinceGain + 1
    return gain
  }

  addReads({ cases, changes = {}, constants, nearestMiss, values }: Reads): Gain {
    const gain = { cases: addAll(this.#cases, cases), values: addAll(this.#values, values) }
    for (const [field, value] of Object.entries(constants)) {
      this.constants.set(field, this.constants.getOrInsert(field, value) === value ? value : null)
    }
    for (const [field, hasChanged] of Object.entries(changes)) this.#changes[field] ||= hasChanged
    if ((nearestMiss?.reads ?? -1) > (this.#nearestMiss?.reads ?? -1)) this.#nearestMiss = nearestMiss
    return gain
  }

  totals(isObserved: boolean): PropertyTotals {
    return {
      runsWithPremise: this.#runsWithPremise,
      runsSinceGain: this.#runsSinceGain,
      ...(isObserved && { cases: [...this.#cases] }),
      constants: Object.fromEntries(this.constants),
      changes: this.#changes,
      ...(this.#nearestMiss !== undefined && { nearestMiss: this.#nearestMiss })
    }
  }
}
