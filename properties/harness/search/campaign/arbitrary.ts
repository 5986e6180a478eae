/**
 * Runs as a fast-check arbitrary, for users' own tests:
 *
 * await fc.assert(fc.property(runInput(), holds(properties)))
 *
 * `generate` depends only on the random source and the weights; `shrink` yields the candidates of shrink.ts. `holds`
 * remembers which property an input violated and when, and checks a candidate for that property only. So runs are cut
 * at the violation and shrink to one failure. With another predicate they shrink too, but more slowly.
 *
 * `plimsoll check` generates the same inputs, but does not start the components that a small run leaves idle.
 */
import * as fc from "fast-check"
import { generatedInput, type Options as GeneratorOptions } from "#harness/generate.ts"
import { decodeRunInput, type RunInput } from "#harness/generate/run-input.ts"
import type { CaseCounts } from "#harness/checks/cases.ts"
import { keyOf } from "#harness/checks/violation.ts"
import { failureOf, narrowed, pinned } from "#harness/shrink/counterexample.ts"
import { Shrinker, type Outcome, type OwnForms } from "#harness/shrink.ts"
import { runBlocking } from "#harness/processes/slices.ts"
import { Run, type Broken, type Options, type RunResult } from "#harness/run.ts"

/** The violation that `holds` found for each input, and the violation that each candidate must reproduce. */
const foundViolations = new WeakMap<RunInput, Broken>()
const requiredViolations = new WeakMap<RunInput, Broken>()

const ownForms = new WeakMap<RunInput, OwnForms | undefined>()
/** Returns the input, which then also shrinks to these forms of its operations. */
export const withOwnForms = (input: RunInput, forms: OwnForms | undefined): RunInput => {
  ownForms.set(input, forms)
  return input
}

type Failing = Exclude<Outcome, undefined>
const outcomeOf = (input: RunInput): Failing => {
  const broken = foundViolations.get(input)
  return broken === undefined ? "failed" : failureOf(broken)
}

/** The outcomes so far as a linked list: the number of candidates that held since the last failing one. */
interface Outcomes {
  readonly held: number
  readonly failed: Failing | undefined
  readonly before: Outcomes | undefined
}
const noOutcomes: Outcomes = { held: 0, failed: undefined, before: undefined }

/** The state of the shrinker for one input. */
class Walk {
  outcomes = noOutcomes
  readonly #candidates: Generator<RunInput, void, Outcome>
  #next: IteratorResult<RunInput, void> | undefined

  constructor(root: RunInput, first: Failing) {
    this.#candidates = new Shrinker(root, first, ownForms.get(root)).candidates(first)
  }
  /** The next candidate to try. */
  get candidate(): RunInput | undefined {
    this.#next ??= this.#candidates.next()
    return this.#next.done === true ? undefined : this.#next.value
  }
  report(outcome: Outcome): void {
    if (this.candidate === undefined) return
    this.#next = this.#candidates.next(outcome)
    this.outcomes = outcome === undefined ? { ...this.outcomes, held: this.outcomes.held + 1 }
      : { held: 0, failed: outcome, before: this.outcomes }
  }
}

/** The outcomes that led to a value. If fast-check returns to an older value, the walk is replayed up to it. */
class Origin {
  readonly root: RunInput
  readonly first: Failing
  readonly #outcomes: Outcomes
  readonly #walk: Walk

  constructor(root: RunInput, first: Failing, walk: Walk) {
    this.root = root
    this.first = first
    this.#outcomes = walk.outcomes
    this.#walk = walk
  }
  resumed(): Walk {
    if (this.#walk.outcomes === this.#outcomes) return this.#walk
    const walk = new Walk(this.root, this.first)
    const all: Array<Outcomes> = []
    for (let one: Outcomes | undefined = this.#outcomes; one !== undefined; one = one.before) all.unshift(one)
    for (const { failed, held } of all) {
      if (failed !== undefined) walk.report(failed)
      for (let i = 0; i < held; i++) walk.report(undefined)
    }
    return walk
  }
}

/** A caller may add operations to an input, so no component that they could need is left out. */
const withAllComponents = (input: RunInput): RunInput => {
  const { disabled: _, ...topology } = input.topology
  return { ...input, topology }
}

/** Shrinks the inputs of another arbitrary as `check` does. */
export class RunInputs extends fc.Arbitrary<RunInput> {
  readonly #drawn: fc.Arbitrary<RunInput>

  constructor(drawn: fc.Arbitrary<RunInput>) {
    super()
    this.#drawn = drawn
  }

  /** Ignores the bias, which would make every second length or time the minimum or the maximum. */
  override generate(random: fc.Random, _bias: number | undefined): fc.Value<RunInput> {
    return new fc.Value(this.#drawn.generate(random, undefined).value, undefined)
  }

  override canShrinkWithoutContext(value: unknown): value is RunInput {
    try {
      decodeRunInput(value)
      return true
    } catch {
      return false
    }
  }

  override shrink(value: RunInput, context: unknown): IteratorObject<fc.Value<RunInput>> {
    const outcome = outcomeOf(value)
    if (!(context instanceof Origin)) {
      const broken = foundViolations.get(value)
      const root = broken === undefined || broken.kind === "crash" ? value
        : withOwnForms(pinned(value, broken), ownForms.get(value))
      return Iterator.from(this.#from(root, outcome, new Walk(root, outcome), broken))
    }
    const walk = context.resumed()
    walk.report(outcome)
    return Iterator.from(this.#from(context.root, context.first, walk, requiredViolations.get(value)))
  }

  *#from(root: RunInput, first: Failing, walk: Walk, broken: Broken | undefined): Generator<fc.Value<RunInput>> {
    for (let input = walk.candidate; input !== undefined; input = walk.candidate) {
      if (broken !== undefined) requiredViolations.set(input, broken)
      const { outcomes } = walk
      yield new fc.Value(input, new Origin(root, first, walk))
      // Another stream has advanced the walk, so this one is stale.
      if (walk.outcomes !== outcomes) return
      walk.report(undefined)
    }
  }
}

/** Generates inputs for runs of the whole cluster: topology, operations, faults, task order and times. */
export const runInput = (options: GeneratorOptions = {}): fc.Arbitrary<RunInput> =>
  new RunInputs(generatedInput(options).map(withAllComponents))

/**
 * Runs the input for `holds`, as `adapt` changes it. A candidate of the shrinker fails only with the violation that is
 * being shrunk, and has no cases.
 */
export const runCandidate = (
  input: RunInput, all: Options, adapt = (given: RunInput): RunInput => given
): Pick<RunResult, "broken" | "undecided"> & { readonly cases?: CaseCounts } => {
  const required = requiredViolations.get(input)
  const run = new Run(adapt(decodeRunInput(input)), required === undefined ? all : narrowed(all, required))
  runBlocking(run.slices())
  const { broken, undecided } = run.result()
  const isOther = required !== undefined && (broken === undefined || keyOf(required) !== keyOf(broken))
  if (isOther) return { broken: undefined, undecided: [] }
  if (broken !== undefined) foundViolations.set(input, broken)
  return { broken, undecided, cases: run.cases() }
}
