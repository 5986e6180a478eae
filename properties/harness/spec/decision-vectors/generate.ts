/** Generates the vectors of a decision chart: it searches for pairs, and keeps those that show the most clauses. */
import type { Stored } from "#harness/spec/decision-vectors.ts"
import { boundariesOf } from "#harness/spec/decision-vectors/boundaries.ts"
import { branchesOf, clausesOf, kindOf, placeOf } from "#harness/spec/decision-vectors/clauses.ts"
import { Vocabulary } from "#harness/spec/decision-vectors/edits.ts"
import { type Evaluator, evaluatorOf } from "#harness/spec/decision-vectors/evaluator.ts"
import type { Harvest, Sample } from "#harness/spec/decision-vectors/harvest.ts"
import { type Pair, Search } from "#harness/spec/decision-vectors/search.ts"
import type { Decider } from "#harness/spec/decisions.ts"
import type { Json } from "#harness/spec/shape.ts"

interface Candidate {
  readonly pair: Pair
  readonly bytes: number
  /** What the pair shows, each with its weight. */
  readonly features: ReadonlyMap<string, number>
  /** The fields that its condition reads. */
  readonly clauses: ReadonlySet<string>
}

/** ASSUMED. A clause that decides a pair counts for more than a branch that the pair only passes. */
const weights = { boundary: 10_000, bound: 30, clause: 10, branch: 1 }
/** ASSUMED. They keep the package and the export small. */
const bytesPerBoundary_max = 36_000
/** ASSUMED. These charts have few conditions, each with many clauses. */
const budgetFactors: Readonly<Record<string, number>> = { scheduler: 2, "kubelet-status": 2 }
const foundSamples_max = 250

/** Several rules may share a condition, and its clauses count once. */
const conditionOf = ({ boundary }: Pair): string => boundary.replace(/^\w+\./, "")

const candidateOf = (evaluator: Evaluator, pair: Pair): Candidate => {
  const { boundary, edit, sides } = pair
  const { result } = sides[1]
  const condition = "unmet" in result && result.rule !== undefined ? result.unmet[0] : undefined
  const reads = sides.map(({ sample }) => evaluator.readsOf(sample, condition))
  const clause = `${conditionOf(pair)} ${placeOf(edit.path)}`
  const features = new Map([
    [boundary, weights.boundary],
    [clause, weights.clause]
  ])
  if (edit.range === undefined) features.set(`${clause} ${kindOf(edit.value)}`, weights.branch)
  else features.set(`${clause} bound`, weights.bound)
  for (const [side, ofSide] of reads.entries()) {
    for (const branch of branchesOf(ofSide))
      features.set(`${condition === undefined ? "work" : side} ${branch}`, weights.branch)
  }
  const clauses = condition === undefined ? new Set<string>() : clausesOf(reads.flat())
  return { pair, features, clauses, bytes: JSON.stringify(sides).length }
}

/** Takes the pair that adds the most for its size, until none adds anything or the budget is spent. */
const chosen = (candidates: ReadonlyArray<Candidate>, budget_bytes: number): ReadonlyArray<Candidate> => {
  const covered = new Set<string>()
  const pairsByCondition = new Map<string, number>()
  const pairsLike = (pair: Pair): number => pairsByCondition.get(conditionOf(pair)) ?? 0
  const gainOf = ({ bytes, features, pair }: Candidate): number => {
    let sum = 0
    for (const [feature, weight] of features) if (!covered.has(feature)) sum += weight
    // A condition that compares whole objects has hundreds of fields, and would otherwise take the whole budget.
    return sum / Math.sqrt(bytes) / (1 + pairsLike(pair))
  }
  const queue = candidates.map((candidate) => ({ candidate, gain: gainOf(candidate) }))
  const taken: Array<Candidate> = []
  let bytes = 0
  while (queue.length > 0 && bytes < budget_bytes) {
    queue.sort((a, b) => a.gain - b.gain)
    const best = queue.at(-1)!
    const gain = gainOf(best.candidate)
    // A gain only falls, so the best entry is right once it is up to date.
    if (gain < best.gain) best.gain = gain
    else if (gain === 0) break
    else {
      taken.push(queue.pop()!.candidate)
      pairsByCondition.set(conditionOf(best.candidate.pair), pairsLike(best.candidate.pair) + 1)
      bytes += best.candidate.bytes
      for (const feature of best.candidate.features.keys()) covered.add(feature)
    }
  }
  return taken
}

/** By condition: the fields that it reads, and that decide none of its pairs. */
const missingClauses = (all: ReadonlyArray<Candidate>, taken: ReadonlyArray<Candidate>): Stored["missingClauses"] => {
  const byCondition = new Map<string, Set<string>>()
  for (const { clauses, pair } of all.filter((candidate) => candidate.clauses.size > 0)) {
    byCondition.set(conditionOf(pair), new Set([...(byCondition.get(conditionOf(pair)) ?? []), ...clauses]))
  }
  for (const { pair } of taken) byCondition.get(conditionOf(pair))?.delete(placeOf(pair.edit.path))
  const entries = [...byCondition].filter(([, clauses]) => clauses.size > 0)
  return Object.fromEntries(entries.map(([condition, clauses]) => [condition, [...clauses].toSorted()]))
}

const searched = (evaluator: Evaluator, samples: ReadonlyArray<Sample>): ReadonlyArray<Pair> => {
  const vocabulary = new Vocabulary()
  for (const sample of samples) vocabulary.add(sample as Json)
  const search = new Search(evaluator, vocabulary)
  const texts = [...new Set(samples.map((sample) => JSON.stringify(sample)))].sort((a, b) => a.length - b.length)
  for (const text of texts) search.explore(JSON.parse(text) as Sample)
  // The list grows while it is read.
  for (const [index, sample] of search.found.entries()) if (index < foundSamples_max) search.explore(sample)
  return [...search.pairs.values()].flat()
}

export const generate = (decider: Decider, { collections, samples }: Harvest): Stored => {
  const evaluator = evaluatorOf(decider, collections)
  const boundaries = boundariesOf(decider)
  const candidates = searched(evaluator, samples).map((pair) => candidateOf(evaluator, pair))
  const budget_bytes = bytesPerBoundary_max * boundaries.length * (budgetFactors[decider.name] ?? 1)
  const taken = chosen(candidates, budget_bytes)
  const pairs = taken
    .map(({ pair }) => pair)
    .sort((a, b) => Number(a.boundary > b.boundary) - Number(a.boundary < b.boundary))
  const vectors = pairs.flatMap(({ boundary, edit, sides }, index) =>
    sides.map(({ result, sample }, side) => ({
      name: `${boundary}: pair ${index + 1}, ${side === 0 ? "before" : "after"} the edit of ${edit.path.join(".")}`,
      ...result,
      ...sample
    }))
  )
  return {
    format: 1,
    decisions: decider.name,
    collections,
    missing: boundaries.filter((name) => !pairs.some(({ boundary }) => boundary === name)),
    missingClauses: missingClauses(candidates, taken),
    writes: vectors.filter((vector) => "unmet" in vector) as Stored["writes"],
    work: vectors.filter((vector) => "due" in vector) as Stored["work"]
  }
}
