/**
 * Edits one field of a sample at a time, and keeps both versions if they lie on the two sides of a boundary. A number
 * or a time moves to the exact bound. An edited sample that takes a new branch of the rules is edited in its turn.
 */
import type { Path, Read } from "#properties/framework/specification/reads.ts"
import { crossed } from "#harness/spec/decision-vectors/boundaries.ts"
import { branchesOf, isItem, kindOf, placeOf } from "#harness/spec/decision-vectors/clauses.ts"
import { type Edit, edited, staysValid, type Vocabulary } from "#harness/spec/decision-vectors/edits.ts"
import type { Evaluator, Result } from "#harness/spec/decision-vectors/evaluator.ts"
import type { Sample } from "#harness/spec/decision-vectors/harvest.ts"
import { signatureOf } from "#harness/spec/decision-vectors/results.ts"
import type { Json } from "#harness/spec/shape.ts"

export interface Evaluated {
  readonly sample: Sample
  readonly result: Result
}

export interface Pair {
  readonly boundary: string
  readonly edit: Edit
  /** Of two writes, the allowed one comes first. */
  readonly sides: readonly [Evaluated, Evaluated]
}

/** Pairs with the same boundary and the same edit still differ in the rest of their views. */
const pairsPerEdit_max = 4 // ASSUMED
/** An edit is tried in the first samples of each signature that have its place, and then ever more rarely. */
const isTried = (tries: number): boolean => tries <= 4 || Number.isInteger(Math.sqrt(tries))

/** Returns true if one of the features is new. */
const addTo = (known: Set<string>, features: ReadonlyArray<string>): boolean => {
  const { size } = known
  for (const feature of features) known.add(feature)
  return known.size > size
}

const isRefused = (result: Result): boolean => "unmet" in result && result.unmet.length > 0

/** True for a field that the chart has read. It cannot see into a set or a map, so their parts count. */
const isReadIn = (reads: ReadonlyArray<Read>): ((path: Path) => boolean) => {
  const paths = new Set(reads.map(({ path }) => path.join()))
  const opaque = reads.filter(({ value }) => value instanceof Set || value instanceof Map)
  const prefixes = [...new Set(opaque.map(({ path }) => `${path.join()},`))]
  return (path) => {
    const key = path.join()
    // A new item or label is read through its list or map.
    if (paths.has(key) || (isItem(path, path.length - 1) && paths.has(path.slice(0, -1).join()))) return true
    return prefixes.some((prefix) => key.startsWith(prefix))
  }
}

export class Search {
  /** By boundary and edit. */
  readonly pairs = new Map<string, Array<Pair>>()
  /** The edited samples that have a new signature, or have taken a new branch. */
  readonly found: Array<Sample> = []
  readonly #evaluator: Evaluator
  readonly #vocabulary: Vocabulary
  readonly #tries = new Map<string, number>()
  readonly #seen = new Set<string>()
  readonly #explored = new Set<string>()

  constructor(evaluator: Evaluator, vocabulary: Vocabulary) {
    this.#evaluator = evaluator
    this.#vocabulary = vocabulary
  }

  /** Undefined for an edit that has made an object unreadable. */
  #evaluated(sample: Sample): Evaluated | undefined {
    try {
      return { sample, result: this.#evaluator.resultOf(sample) }
    } catch {
      return undefined
    }
  }

  #with(sample: Sample, { path }: Edit, value: Json | undefined): Evaluated | undefined {
    return this.#evaluated(edited(sample as Json, path, value) as Sample)
  }

  /** Bisects a range until two neighbouring values have different signatures. */
  #narrowed(start: Evaluated, end: Evaluated, edit: Edit): Pair["sides"] | undefined {
    let near = start
    let far = end
    let { from, to } = edit.range ?? { from: 0, to: 0 }
    while (Math.abs(to - from) > 1) {
      const middle = Math.floor((from + to) / 2)
      const between = this.#with(start.sample, edit, edit.range!.valueOf(middle))
      if (between === undefined) return undefined
      if (signatureOf(between.result) === signatureOf(start.result)) [near, from] = [between, middle]
      else [far, to] = [between, middle]
    }
    return isRefused(near.result) ? [far, near] : [near, far]
  }

  #note(start: Sample, { result, sample }: Evaluated, { path }: Edit, isTraced: boolean): void {
    if ("unmet" in result && result.unmet.length > 1) return
    const features = [signatureOf(result), ...(isTraced ? branchesOf(this.#evaluator.readsOf(sample)) : [])]
    if (features.every((feature) => this.#seen.has(feature)) || !staysValid(start as Json, sample as Json, path)) return
    addTo(this.#seen, features)
    this.found.push(sample)
  }

  #addPair(start: Evaluated, sides: Pair["sides"], edit: Edit, change: string): void {
    if (isRefused(sides[0].result)) return
    const isValid = ({ sample }: Evaluated): boolean =>
      sample === start.sample || staysValid(start.sample as Json, sample as Json, edit.path)
    for (const boundary of crossed(sides[0].result, sides[1].result)) {
      const pairs = this.pairs.get(`${boundary} ${change}`) ?? []
      if (pairs.length < pairsPerEdit_max && sides.every(isValid))
        this.pairs.set(`${boundary} ${change}`, [...pairs, { boundary, edit, sides }])
    }
  }

  explore(sample: Sample): void {
    const start = this.#evaluated(sample)
    if (start === undefined) return
    const signature = signatureOf(start.result)
    const reads = this.#evaluator.readsOf(sample)
    const branches = [...branchesOf(reads)]
    addTo(this.#seen, [signature, ...branches])
    const kind = "unmet" in start.result ? signature : start.result.state
    if (!addTo(this.#explored, [signature, ...branches.map((branch) => `${kind} ${branch}`)])) return
    for (const edit of this.#vocabulary.edits(sample as Json, isReadIn(reads))) {
      const change = `${placeOf(edit.path)} ${edit.range === undefined ? kindOf(edit.value) : "bound"}`
      const tries = (this.#tries.get(`${signature} ${change}`) ?? 0) + 1
      this.#tries.set(`${signature} ${change}`, tries)
      const end = isTried(tries) ? this.#with(sample, edit, edit.value) : undefined
      if (end === undefined) continue
      const hasCrossed = signatureOf(end.result) !== signature
      const sides = hasCrossed ? this.#narrowed(start, end, edit) : ([start, end] as const)
      if (sides !== undefined) this.#addPair(start, sides, edit, change)
      this.#note(sample, end, edit, tries === 1)
    }
  }
}
