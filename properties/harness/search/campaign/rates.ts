/**
 * How often each `sometimes` property is reached, as measured by `plimsoll rates` (rates.json), and after how many runs
 * it is required.
 *
 * A short campaign may miss a rare property by chance. A property is required once fewer than one in a thousand
 * campaigns of that length would miss it. This uses the lower confidence bound of the rate, since a property that was
 * reached twice may have been lucky.
 */
import { readFileSync } from "node:fs"
import { packageFile } from "#harness/package-files.ts"

export interface Rates {
  readonly seed: number
  readonly runs: number
  /** The id of a `sometimes` property → runs that reached it. A property that is newer has no entry. */
  readonly reached: Readonly<Record<string, number>>
}

export const ratesFile = packageFile("properties/harness/search/campaign/rates.json")
const measured = JSON.parse(readFileSync(ratesFile, "utf8")) as Rates

// ASSUMED: with some 150 `sometimes` properties, about one false alarm in ten long campaigns at most.
const missedByChance = 1e-3
const z = 2.576 // For a two-sided 99% interval.
/** The bound for a `sometimes` property that is newer than the measurement. */
// ASSUMED: a property with a rate of 1 in 300 is reached in 99.9% of such campaigns.
export const runsWithoutRate = 2_000

/** Wilson's lower bound of a share. */
const wilsonLowerBound = (reached: number, runs: number): number => {
  const share = reached / runs
  const spread = z * Math.sqrt(share * (1 - share) / runs + z * z / (4 * runs * runs))
  return Math.max(0, (share + z * z / (2 * runs) - spread) / (1 + z * z / runs))
}

/** The number of generated runs after which the property must have been reached. */
export const requiredAfter = (id: string, { reached, runs }: Rates = measured): number => {
  if (reached[id] === undefined) return runsWithoutRate
  // A property that no measured run reached is at least as rare as one that a single run reached.
  const times = Math.max(1, reached[id])
  return Math.ceil(Math.log(missedByChance) / Math.log1p(-wilsonLowerBound(times, runs)))
}
