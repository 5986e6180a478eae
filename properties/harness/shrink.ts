/**
 * Shrinks a failing run over operations, faults, task-order choices, topology and time, keeping the violated property.
 *
 * It uses delta debugging on the expanded input (Zeller and Hildebrandt, 2002): it removes chunks of halving size, then
 * simplifies single elements. This works because random numbers are keyed by identity, so the rest of the run behaves
 * as before. The run is first cut soon after the violation, since nothing later can have caused it.
 *
 * The shrinker is a generator that yields candidates and receives their outcomes. The caller owns the budget: either
 * `shrink` below, which keeps the best input so far, or fast-check (campaign/arbitrary.ts).
 */
import type { Fault } from "#model/events/faults.ts"
import type { Operation } from "#model/events/operations.ts"
import { withAbstractStore } from "#harness/generate/abstract-store.ts"
import { simplerFault, within } from "#harness/generate/faults.ts"
import { validFaults } from "#harness/generate/fault-constraints.ts"
import { sizeOf, type RunInput, type Topology } from "#harness/generate/run-input.ts"
import { simplerOperation } from "#harness/generate/operations/table.ts"
import type { Sliced } from "#harness/processes/slices.ts"
import { atFixedTime, directedOption } from "#harness/run/directed-steps.ts"

/** The identity and the time of a candidate's failure. */
export interface Failure {
  readonly key: string
  readonly at_ms: number
  /** True of a liveness failure, which needs the later phases. */
  readonly needsLiveness: boolean
}
export type Test = (input: RunInput) => Sliced<Failure | undefined>
/**
 * The result of running a candidate. Undefined means that it held. "failed" has no details and counts as the same
 * failure.
 */
export type Outcome = Failure | "failed" | undefined
/** Yields candidates and receives their outcomes, until it has no more. */
type Candidates<Result> = Generator<RunInput, Result, Outcome>

/** Further simpler forms of an operation, from the arbitrary of a user's steps. */
export type OwnForms = (operation: Operation) => ReadonlyArray<Operation>

export interface Shrunk {
  readonly input: RunInput
  readonly executions: number
  /** False if the budget ran out, so that smaller inputs may exist. */
  readonly isMinimal: boolean
  /** False if the original input did not fail again within the budget. */
  readonly repeats: boolean
}

export interface Progress {
  readonly executions: number
  readonly operations: number
  readonly faults: number
  readonly choices: number
}

const pairs_max = 12 // ASSUMED: 66 pairs take about as long as the rest of shrinking.
const readableSize = 12 // ASSUMED: few enough operations and faults to read.
const seeds_max = 12 // ASSUMED: with nine candidates each, about as long as the rest of shrinking.
/** The margin after the violation. A smaller input may fail slightly later, which an exact cut would hide. */
// ASSUMED: for NOD-02 with seed 3, 30 s of shrinking left 28 elements with a margin of 1 ms, and 5 with this one.
const margin_ms = 3_000

const finalMargin_ms = 1 // The final margin, so that the run still reaches the violating event.

/** Cuts the candidate at its violation. */
const cutAtOutcome = (input: RunInput, outcome: Outcome): RunInput =>
  outcome === undefined || outcome === "failed" ? input
  : outcome.needsLiveness ? { ...input, until_ms: outcome.at_ms } : cutAt(input, outcome.at_ms, margin_ms)

export class Shrinker {
  best: RunInput
  readonly #key: string | undefined
  readonly #tried = new Set<string>()
  readonly #hasFailureDetails: boolean
  /** The outcome of the best input. */
  #last: Outcome
  /** The length of the original run. */
  readonly #originalLength_ms: number
  readonly #ownForms: OwnForms

  constructor(input: RunInput, outcome: Exclude<Outcome, undefined>, ownForms: OwnForms = () => []) {
    this.#ownForms = ownForms
    this.best = input
    this.#hasFailureDetails = outcome !== "failed"
    this.#last = outcome
    this.#originalLength_ms = input.safety_ms + input.core_ms + input.healed_ms
    this.#tried.add(JSON.stringify(input))
    this.#key = outcome === "failed" ? undefined : outcome.key
  }

  /** `first`: the outcome of the original input. */
  *candidates(first: Outcome): Candidates<void> {
    const cut = cutAtOutcome(this.best, first)
    if (this.#hasFailureDetails) yield* this.accepts(cut)
    if (this.best.swarm.includes(directedOption)) yield* withFixedTimes(this)
    for (let before = ""; before !== JSON.stringify(this.best);) {
      before = JSON.stringify(this.best)
      yield* shrinkTime(this)
      // Early, because it makes every later candidate cheaper and the trace shorter.
      yield* this.accepts(withAbstractStore(this.best))
      if (this.best.choices.length > 0) yield* this.accepts({ ...this.best, choices: [] })
      yield* this.without((run) => run.faults, withFaults)
      yield* this.without((run) => run.coreFaults ?? [], (run, coreFaults) => ({ ...run, coreFaults }))
      yield* this.without((run) => run.operations, withOperations)
      yield* shrinkTopology(this)
      yield* this.without((run) => run.choices, (run, choices) => ({ ...run, choices }))
      yield* this.simpler((run) => run.operations, withOperations,
        (operation) => [...this.#ownForms(operation), ...simplerOperation(operation)])
      yield* this.simpler((run) => run.faults, withFaults, simplerFault)
      if (before !== JSON.stringify(this.best)) continue
      yield* this.withoutPairs((run) => run.operations, withOperations)
      yield* this.withoutPairs((run) => run.faults, withFaults)
      if (before === JSON.stringify(this.best)) yield* this.inOnePhase()
      if (before === JSON.stringify(this.best)) yield* this.withMoreTime()
      if (before === JSON.stringify(this.best)) yield* this.withOtherSeeds()
    }
    const last = this.#last
    if (last !== undefined && last !== "failed" && !last.needsLiveness) {
      yield* this.accepts(cutAt(this.best, last.at_ms, finalMargin_ms))
    }
  }

  /** Yields the candidate, and keeps it if it fails in the same way. */
  *accepts(candidate: RunInput): Candidates<boolean> {
    const text = JSON.stringify(candidate)
    if (this.#tried.has(text)) return false
    this.#tried.add(text)
    const outcome = yield candidate
    if (outcome === undefined) return false
    if (outcome !== "failed" && this.#key !== undefined && outcome.key !== this.#key) return false
    this.#last = outcome
    this.best = cutAtOutcome(candidate, outcome)
    this.#tried.add(JSON.stringify(this.best))
    return true
  }

  /** Removes chunks of an array, from halves down to single elements, starting at the end. */
  *without<T>(get: (input: RunInput) => ReadonlyArray<T>,
    set: (input: RunInput, values: ReadonlyArray<T>) => RunInput): Candidates<void> {
    let chunk = get(this.best).length
    while (chunk >= 1) {
      let end = get(this.best).length
      while (end > 0) {
        const values = get(this.best)
        end = Math.min(end, values.length)
        const begin = Math.max(0, end - chunk)
        if (end > begin) yield* this.accepts(set(this.best, [...values.slice(0, begin), ...values.slice(end)]))
        end = begin
      }
      chunk = chunk === 1 ? 0 : Math.ceil(chunk / 2)
    }
  }

  /** Removes pairs, because one element may only undo another. It is quadratic, so it applies to short arrays only. */
  *withoutPairs<T>(get: (input: RunInput) => ReadonlyArray<T>,
    set: (input: RunInput, values: ReadonlyArray<T>) => RunInput): Candidates<void> {
    for (let i = get(this.best).length - 1; i > 0 && get(this.best).length <= pairs_max; i--) {
      for (let j = i - 1; j >= 0; j--) {
        const values = get(this.best)
        if (yield* this.accepts(set(this.best, values.filter((_, k) => k !== i && k !== j)))) break
      }
    }
  }

  /** A safety violation in a later phase may need only more time, and no healing. */
  *inOnePhase(): Candidates<void> {
    const [{ core_ms, healed_ms, safety_ms }, last] = [this.best, this.#last]
    if (last === undefined || last === "failed" || last.needsLiveness) return
    yield* this.accepts({ ...this.best, safety_ms: safety_ms + core_ms + healed_ms, core_ms: 0, healed_ms: 0 })
  }

  /**
   * Retries removals with the original run's length. An element that only makes a safety violation come sooner cannot
   * be removed from a run that ends at the violation.
   */
  *withMoreTime(): Candidates<void> {
    const { best } = this
    if (!this.#hasFailureDetails || sizeOf(best) > readableSize || best.core_ms + best.healed_ms > 0) return
    const longer = { ...best, safety_ms: this.#originalLength_ms }
    const without = <T>(all: ReadonlyArray<T>, i: number) => all.filter((_, k) => k !== i)
    for (let i = best.faults.length - 1; i >= 0; i--) {
      if (yield* this.accepts(withFaults(longer, without(best.faults, i)))) return
    }
    for (let i = best.operations.length - 1; i >= 0; i--) {
      if (yield* this.accepts(withOperations(longer, without(best.operations, i)))) return
    }
  }

  /**
   * Retries removals with other seeds. If the failure depends on a race, every removal shifts the timing and hides it.
   */
  *withOtherSeeds(): Candidates<void> {
    const { best } = this
    const size = sizeOf(best)
    if (size <= readableSize) return
    for (let seed = 1; seed <= seeds_max && sizeOf(this.best) === size; seed++) {
      for (const { operations, faults, choices } of partsOf(best)) {
        if (yield* this.accepts(withFaults({ ...best, seed, operations, choices }, faults))) break
      }
    }
  }

  /** Tries the simpler forms of each element in turn, most aggressive first. */
  *simpler<T>(
    get: (input: RunInput) => ReadonlyArray<T>, set: (input: RunInput, values: ReadonlyArray<T>) => RunInput,
    forms: (value: T) => ReadonlyArray<T>
  ): Candidates<void> {
    for (let i = 0; i < get(this.best).length; i++) {
      for (let again = true; again;) {
        again = false
        const values = get(this.best)
        if (i >= values.length) return
        for (const form of forms(values[i]!)) {
          if (yield* this.accepts(set(this.best, values.map((value, j) => j === i ? form : value)))) {
            again = true
            break
          }
        }
      }
    }
  }
}

type Part = Pick<RunInput, "operations" | "faults" | "choices">
/** The input without its choices, or without a quarter of its operations or faults, starting at the end. */
function* partsOf({ operations, faults, choices }: RunInput): Iterable<Part> {
  if (choices.length > 0) yield { operations, faults, choices: [] }
  for (let quarter = 3; quarter >= 0; quarter--) {
    const without = <T>(all: ReadonlyArray<T>) => all.filter((_, i) => Math.floor(4 * i / all.length) !== quarter)
    if (operations.length > 0) yield { operations: without(operations), faults, choices }
    if (faults.length > 0) yield { operations, faults: without(faults), choices }
  }
}

/** Removes everything after the violation: operations, faults, the rest of its phase, and later phases. */
const cutAt = (input: RunInput, at_ms: number, more_ms: number): RunInput => {
  const upTo = (length_ms: number, begin_ms: number): number =>
    Math.max(0, Math.min(length_ms, Math.ceil(at_ms) + more_ms - begin_ms))
  return {
    ...input, safety_ms: upTo(input.safety_ms, 0), core_ms: upTo(input.core_ms, input.safety_ms),
    healed_ms: upTo(input.healed_ms, input.safety_ms + input.core_ms),
    operations: input.operations.filter((operation) => operation.at_ms <= at_ms),
    faults: input.faults.filter((fault) => fault.at_ms <= at_ms)
  }
}

const withFaults = (input: RunInput, faults: ReadonlyArray<Fault>): RunInput =>
  ({ ...input, faults: validFaults(faults, input.topology) })
const withOperations = (input: RunInput, operations: ReadonlyArray<Operation>): RunInput => ({ ...input, operations })

/** Applies a smaller topology, and drops the faults and operations whose machines no longer exist. */
const withTopology = (input: RunInput, topology: Topology): RunInput => {
  const names = new Set(topology.workers.map(({ name }) => name))
  const kept = new Set([...names, ...Array.from({ length: 9 }, (_, i) => `cp-${i}`)])
  const narrowed = input.faults.map((fault) => within(fault, kept))
  return {
    ...input, topology, faults: validFaults(narrowed, topology),
    operations: input.operations.filter((operation) => !("node" in operation) || names.has(operation.node))
  }
}

const counts = ["controllerManagers", "schedulers", "apiServers", "etcds"] as const

function* shrinkTopology(shrinker: Shrinker): Candidates<void> {
  yield* shrinker.without((input) => input.topology.workers, (input, workers) =>
    workers.length === 0 ? input : withTopology(input, { ...input.topology, workers }))
  const { cloud, ...without } = shrinker.best.topology
  if (cloud !== undefined) yield* shrinker.accepts(withTopology(shrinker.best, without))
  for (const count of counts) {
    for (const fewer of [1, count === "etcds" ? 3 : 2]) {
      const { topology } = shrinker.best
      if (fewer < topology[count] &&
        (yield* shrinker.accepts(withTopology(shrinker.best, { ...topology, [count]: fewer })))) break
    }
  }
}

/** In a directed run each step's trigger is an effect of earlier steps, which therefore could not be removed. */
function* withFixedTimes(shrinker: Shrinker): Candidates<void> {
  const { best } = shrinker
  const timed = withOperations(best, best.operations.map(atFixedTime))
  const faults = best.faults.map(atFixedTime)
  if (yield* shrinker.accepts(withFaults(timed, faults))) return
  if (!(yield* shrinker.accepts(timed))) yield* shrinker.accepts(withFaults(best, faults))
}

/** Shortens the phases. This comes first, because it makes every later candidate cheaper. */
function* shrinkTime(shrinker: Shrinker): Candidates<void> {
  if (shrinker.best.core_ms > 0) yield* shrinker.accepts({ ...shrinker.best, core_ms: 0 })
  for (const part of [0.25, 0.5, 0.75, 0.9]) {
    const safety_ms = Math.ceil(shrinker.best.safety_ms * part)
    const within = <T extends { readonly at_ms: number }>(items: ReadonlyArray<T>) =>
      items.filter(({ at_ms }) => at_ms <= safety_ms)
    const { operations, faults } = shrinker.best
    if (yield* shrinker.accepts({ ...shrinker.best, safety_ms, operations: within(operations),
      faults: within(faults) })) return
  }
}

interface ShrinkOptions {
  /** True once the budget is used up. */
  readonly isOver: () => boolean
  readonly progress?: ((progress: Progress) => void) | undefined
}

/** Shrinks within a budget, which includes the first run, and returns the best input so far. */
export function* shrink(input: RunInput, test: Test, options: ShrinkOptions): Sliced<Shrunk> {
  const { isOver } = options
  const first = yield* test(input)
  if (first === undefined) return { input, executions: 1, isMinimal: false, repeats: false }
  const shrinker = new Shrinker(input, first)
  const candidates = shrinker.candidates(first)
  let executions = 0
  let next = candidates.next()
  while (next.done !== true && !isOver()) {
    executions++
    const { best } = shrinker
    next = candidates.next(yield* test(next.value))
    if (best === shrinker.best) continue
    options.progress?.({
      executions, operations: shrinker.best.operations.length, faults: shrinker.best.faults.length,
      choices: shrinker.best.choices.filter((choice) => choice !== 0).length
    })
  }
  return { input: shrinker.best, executions, isMinimal: next.done === true, repeats: true }
}
