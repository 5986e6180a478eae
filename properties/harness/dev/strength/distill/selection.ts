/** Orders a pool's inputs greedily, by the worth of the features that each adds per event (weighted set cover). */
import { type Candidate, weightOf } from "#harness/dev/strength/distill/pool.ts"

/** A bug that one run executes may do no harm there, so each further run with a feature still has this share. */
const repeatShare = 0.3 // ASSUMED

/** The share of the budget that is kept for inputs with a branch, transition or property that the others lack. */
const reserve = 0.4 // ASSUMED

type Rated = Pick<Candidate, "cost" | "features" | "isBaseline">
const costOf = (all: ReadonlyArray<Rated>): number => all.reduce((sum, { cost }) => sum + cost, 0)

/** A feature that this many baseline runs have needs no entry in the corpus. */
const common_min = 3 // ASSUMED

const commonFeatures = (baseline: ReadonlyArray<Rated>): ReadonlyArray<number> => {
  const counts = new Map<number, number>()
  for (const { features } of baseline) for (const id of features) counts.set(id, (counts.get(id) ?? 0) + 1)
  return [...counts].filter(([, count]) => count >= common_min).map(([id]) => id)
}

/** The best inputs first, until their costs add up to `budget`. An input that adds nothing new is left out. */
export const select = <C extends Rated>(all: ReadonlyArray<C>, budget: number): ReadonlyArray<C> => {
  const common = commonFeatures(all.filter(({ isBaseline }) => isBaseline === true))
  const pool = all.filter(({ isBaseline }) => isBaseline !== true)
  const best = greedily(pool, (1 - reserve) * budget, common)
  const known = new Set([...common, ...best.flatMap(({ features }) => [...features])])
  const rest = pool.map((candidate) => ({ candidate, cost: candidate.cost,
    features: candidate.features.filter((id) => weightOf(id) === 1 && !known.has(id)) }))
  return [...best, ...greedily(rest, budget - costOf(best)).map(({ candidate }) => candidate)]
}

const greedily = <C extends Rated>(
  pool: ReadonlyArray<C>, budget: number, common: ReadonlyArray<number> = []
): ReadonlyArray<C> => {
  const shares = new Map(common.map((id) => [id, repeatShare]))
  const gainOf = ({ cost, features }: C): number =>
    features.reduce((sum, id) => sum + weightOf(id) * (shares.get(id) ?? 1), 0) / cost
  const waiting = pool.map((candidate) => ({ candidate, gain: gainOf(candidate) })).sort((a, b) => a.gain - b.gain)
  const chosen: Array<C> = []
  for (let left = budget, best = waiting.pop(); best !== undefined; best = waiting.pop()) {
    const { candidate } = best
    if (candidate.cost > left) continue
    // Gains only fall, so only the best needs to be computed again.
    const gain = gainOf(candidate)
    if (gain < (waiting.at(-1)?.gain ?? 0)) {
      waiting.splice(waiting.findLastIndex((other) => other.gain <= gain) + 1, 0, { candidate, gain })
    } else if (candidate.features.some((id) => !shares.has(id))) {
      chosen.push(candidate)
      left -= candidate.cost
      for (const id of candidate.features) shares.set(id, (shares.get(id) ?? 1) * repeatShare)
    }
  }
  return chosen
}
