/**
 * Generates the vectors of a decision chart. It edits one field of a sample at a time, and keeps both versions if they
 * lie on the two sides of one condition, of a state or of some work. A number or a time moves to the exact bound.
 */
import type { Words } from "#model/decision-chart.ts"
import { type AnyWrite, rulesOf, stateCondition } from "#model/specification.ts"
import type { Stored, WorkResult, WriteResult } from "#properties/harness/spec/decision-vectors.ts"
import { type Edit, edited, staysValid, Vocabulary } from "#properties/harness/spec/decision-vectors/edits.ts"
import type { Harvest, Sample } from "#properties/harness/spec/decision-vectors/harvest.ts"
import { type Collections, readerOf } from "#properties/harness/spec/decision-vectors/json-form.ts"
import { plainFormOf } from "#properties/harness/spec/decision-vectors/plain-views.ts"
import { resultsOf, signatureOf } from "#properties/harness/spec/decision-vectors/results.ts"
import type { Decider } from "#properties/harness/spec/decisions.ts"
import type { Json } from "#properties/harness/spec/shape.ts"

type Result = WorkResult | WriteResult
interface Evaluated {
  readonly sample: Sample
  readonly result: Result
}

interface Pair {
  readonly edit: Edit
  readonly sides: readonly [Evaluated, Evaluated]
}

/** Each pair of a boundary edits another field, so that a condition with several clauses has several pairs. */
const pairsPerBoundary_max = 4
/** A place is edited in the first samples that have it, and then ever more rarely. Most deep ones matter to no rule. */
const isTried = (place: string, samples: number): boolean => {
  const depth = place.split(".").length - 1
  return samples <= 3 || depth <= 2 || samples % (depth <= 5 ? 7 : 41) === 0
}

/** Returns the function that gives the chart's result for a sample. */
export const evaluatorOf = (decider: Decider, collections: Collections): ((sample: Sample) => Result) => {
  const { ofWork, ofWrite } = resultsOf(decider)
  const { toView } = plainFormOf(decider.name)
  const read = readerOf(collections)
  return (sample) => {
    const { view, write } = read(sample as Json) as { readonly view: never; readonly write?: AnyWrite }
    return write === undefined ? ofWork(toView(view)) : ofWrite(toView(view), write)
  }
}

/** The names of all boundaries of a chart: "RULE.CONDITION", "state NAME" and "work NAME". */
export const boundariesOf = ({ chart }: Decider): ReadonlyArray<string> => {
  const states = rulesOf(chart).filter(({ state }) => state !== chart.config.initial)
  const conditions = states.flatMap(({ on }) =>
    on.flatMap(({ guard, rule }) => Object.keys(rule).flatMap((name) => (name === "applies" ? [] : `${guard}.${name}`)))
  )
  const work = Object.keys((chart.root.meta as Words).work).map((name) => `work ${name}`)
  return [...new Set(conditions), ...(states.length > 1 ? states.map(({ state }) => `state ${state}`) : []), ...work]
}

/** The boundaries that lie between two results. For writes, the first result is an allowed one. */
export const crossed = (before: Result, after: Result): ReadonlyArray<string> => {
  if ("unmet" in after) {
    const [condition, ...others] = after.unmet
    if (condition === undefined || others.length > 0) return []
    return [condition === stateCondition ? `no rule in ${after.state}` : `${after.rule}.${condition}`]
  }
  if (before.state !== after.state) return [`state ${after.state}`, `state ${before.state}`]
  const [old, now] = [before as WorkResult, after].map(({ due }) => new Set(due.map(({ name }) => name)))
  return [...old!, ...now!].filter((name) => old!.has(name) !== now!.has(name)).map((name) => `work ${name}`)
}

class Search {
  /** By boundary and by the edited place. */
  readonly pairs = new Map<string, Map<string, Pair>>()
  /** The first edited sample with each signature. These lead to the states and rules that runs rarely reach. */
  readonly found: Array<Sample> = []
  readonly #evaluate: (sample: Sample) => Result
  readonly #vocabulary: Vocabulary
  readonly #tries = new Map<string, number>()
  readonly #signatures = new Map<string, number>()

  constructor(evaluate: (sample: Sample) => Result, vocabulary: Vocabulary) {
    this.#evaluate = evaluate
    this.#vocabulary = vocabulary
  }

  /** Undefined for an edit that has made an object unreadable. */
  #evaluated(sample: Sample): Evaluated | undefined {
    try {
      return { sample, result: this.#evaluate(sample) }
    } catch {
      return undefined
    }
  }

  #with(sample: Sample, { path }: Edit, value: Json | undefined): Evaluated | undefined {
    return this.#evaluated(edited(sample as Json, path, value) as Sample)
  }

  /** Bisects a range until two neighbouring values have different signatures. */
  #pairOf(start: Evaluated, edit: Edit): readonly [Evaluated, Evaluated] | undefined {
    const isSame = (other: Evaluated): boolean => signatureOf(other.result) === signatureOf(start.result)
    let [near, far] = [start, this.#with(start.sample, edit, edit.value)]
    if (far === undefined || isSame(far)) return undefined
    let { from, to } = edit.range ?? { from: 0, to: 0 }
    while (Math.abs(to - from) > 1) {
      const middle = Math.floor((from + to) / 2)
      const one = this.#with(start.sample, edit, edit.range!.valueOf(middle))
      if (one === undefined) return undefined
      if (isSame(one)) [near, from] = [one, middle]
      else [far, to] = [one, middle]
    }
    return staysValid(start.sample as Json, far.sample as Json, edit.path) ? [near, far] : undefined
  }

  #note({ result, sample }: Evaluated): void {
    const count = this.#signatures.get(signatureOf(result)) ?? 0
    this.#signatures.set(signatureOf(result), count + 1)
    if (count === 0 && !("unmet" in result && result.unmet.length > 0)) this.found.push(sample)
  }

  explore(sample: Sample): void {
    const start = this.#evaluated(sample)
    if (start === undefined || ("unmet" in start.result && start.result.unmet.length > 0)) return
    const tried = new Set<string>()
    for (const edit of this.#vocabulary.edits(sample as Json)) {
      const key = `${start.result.state} ${(start.result as WriteResult).rule} ${edit.place}`
      if (!tried.has(key)) this.#tries.set(key, (this.#tries.get(key) ?? 0) + 1)
      tried.add(key)
      const pair = isTried(edit.place, this.#tries.get(key)!) ? this.#pairOf(start, edit) : undefined
      if (pair === undefined) continue
      this.#note(pair[1])
      for (const boundary of crossed(pair[0].result, pair[1].result)) {
        const pairs = this.pairs.get(boundary) ?? new Map<string, Pair>()
        if (!pairs.has(edit.place)) this.pairs.set(boundary, pairs.set(edit.place, { edit, sides: pair }))
      }
    }
  }
}

/** Prefers the numbers and times, and then takes the other fields evenly from all that were found. */
const chosen = (pairs: ReadonlyArray<Pair>): ReadonlyArray<Pair> => {
  const exact = pairs
    .filter(({ edit }) => edit.range !== undefined)
    .sort((a, b) => a.edit.path.length - b.edit.path.length)
    .slice(0, pairsPerBoundary_max / 2)
  const others = pairs.filter((pair) => !exact.includes(pair))
  const step = Math.ceil(others.length / (pairsPerBoundary_max - exact.length))
  return [...exact, ...others.filter((_, index) => index % step === 0)]
}

export const generate = (decider: Decider, { collections, samples }: Harvest): Stored => {
  const vocabulary = new Vocabulary()
  for (const sample of samples) vocabulary.add(sample as Json)
  const search = new Search(evaluatorOf(decider, collections), vocabulary)
  const bySize = samples
    .map((sample) => ({ sample, size: JSON.stringify(sample).length }))
    .sort((a, b) => a.size - b.size)
  for (const { sample } of bySize) search.explore(sample)
  // The list grows while it is read.
  for (const sample of search.found) search.explore(sample)
  const vectors = [...search.pairs.keys()].toSorted().flatMap((boundary) =>
    chosen([...search.pairs.get(boundary)!.values()]).flatMap(({ edit, sides }) =>
      sides.map(({ result, sample }, side) => ({
        name: `${boundary}: ${side === 0 ? "before" : "after"} the edit of ${edit.path.join(".")}`,
        ...result,
        ...sample
      }))
    )
  )
  return {
    format: 1,
    decisions: decider.name,
    collections,
    missing: boundariesOf(decider).filter((boundary) => !search.pairs.has(boundary)),
    writes: vectors.filter((vector) => "unmet" in vector) as Stored["writes"],
    work: vectors.filter((vector) => "due" in vector) as Stored["work"]
  }
}
