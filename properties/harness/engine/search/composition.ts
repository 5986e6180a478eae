/**
 * Exhaustive search of a scope of the components' rules. It is breadth first, and ends at the first violation. A
 * deadlock is found as soon as it is reached, and a livelock afterwards on the state graph.
 */
import type { Judgement } from "#model/composition/mover.ts"
import type { Moment, RuleProperty, RuleScope, StateProperty } from "#model/composition/scope.ts"
import { type Sliced, unlessAborted } from "#properties/harness/engine/processes/slices.ts"
import { Batch } from "#properties/harness/engine/search/batch.ts"
import { type PathStep, pathThrough } from "#properties/harness/engine/search/composition/path.ts"
import { type ReadTree, tableCount } from "#properties/harness/engine/search/composition/reads.ts"
import { type State, type Step, Steps } from "#properties/harness/engine/search/composition/steps.ts"
import { GraphBuilder } from "#properties/harness/engine/search/graph.ts"
import { findUnfulfilled } from "#properties/harness/engine/search/liveness.ts"
import { Layout, makeStateSet } from "#properties/harness/engine/search/state-set.ts"

export interface RuleViolation {
  readonly problem: string
  readonly path: ReadonlyArray<PathStep>
  /** For a livelock: how many of the path's last steps repeat for ever, apart from the names of nodes and pods. */
  readonly loop: number
}

export interface RuleVerdict {
  readonly property: RuleProperty
  /** The states or steps that it applied to. */
  readonly premises: number
  /** Without one, the property holds if the search is complete and it has a premise. */
  readonly violation: RuleViolation | undefined
}

export interface RuleResult {
  readonly states: number
  readonly transitions: number
  /** Why the search ended. */
  readonly end: "complete" | "violation" | "cap" | "signal"
  readonly verdicts: ReadonlyArray<RuleVerdict>
}

export interface RuleSearchOptions {
  readonly states_max?: number | undefined
  readonly signal?: AbortSignal | undefined
  /** Receives the number of states found so far, now and then. */
  readonly onProgress?: ((states: number) => void) | undefined
}

/** How a state stands to a property. */
const standings = { unconcerned: 0, met: 1, unmet: 2 } as const
type Standing = (typeof standings)[keyof typeof standings]

interface Tally {
  readonly property: RuleProperty
  premises: number
  violation: RuleViolation | undefined
  readonly trees: Map<number, ReadTree<Standing>>
  /** By state. */
  readonly standings: Array<Standing>
}

const standingIn = ({ applies, problem }: StateProperty, moment: Moment): Standing => {
  if (applies?.(moment) === false) return standings.unconcerned
  return problem(moment) === undefined ? standings.met : standings.unmet
}

const isOfStates = (property: RuleProperty): property is StateProperty =>
  property.kind !== "decision" && property.kind !== "update"

const words = tableCount + 1
const statesPerSlice = 64

class RuleSearch {
  readonly #steps: Steps
  readonly #states = makeStateSet(new Layout(Array.from({ length: words }, () => 32)), true)
  readonly #batch = new Batch(words)
  readonly #graph = new GraphBuilder()
  readonly #tallies: ReadonlyMap<string, Tally>
  /** The action of the graph's edges that are no mover's. */
  readonly #unfair: number
  #transitions = 0
  #isViolated = false

  constructor(scope: RuleScope) {
    this.#steps = new Steps(scope)
    this.#unfair = scope.movers.length
    this.#tallies = new Map(
      scope.properties.map((property) => [
        property.id,
        { property, premises: 0, violation: undefined, trees: new Map(), standings: [] }
      ])
    )
  }

  *run({ onProgress, signal, states_max = 50_000_000 }: RuleSearchOptions): Sliced<RuleResult> {
    this.#add(0, [this.#steps.first])
    let next = 0
    while (next < this.#states.count && this.#states.count < states_max && !this.#isViolated) {
      this.#expand(next++)
      if (next % statesPerSlice !== 0) continue
      onProgress?.(this.#states.count)
      yield
      if (signal?.aborted === true) return this.#result("signal")
    }
    this.#graph.begin(this.#states.count)
    if (this.#isViolated) return this.#result("violation")
    // A state beyond the cap has no edges and counts as a goal, so a loop among the others is a true one.
    const isDecided = yield* unlessAborted(this.#findLivelock(), signal)
    if (isDecided === undefined) return this.#result("signal")
    if (this.#isViolated) return this.#result("violation")
    return this.#result(next < this.#states.count ? "cap" : "complete")
  }

  #result(end: RuleResult["end"]): RuleResult {
    const verdicts = Array.from(this.#tallies.values(), ({ premises, property, violation }) => ({
      property,
      premises,
      violation
    }))
    return { states: this.#states.count, transitions: this.#transitions, end, verdicts }
  }

  #stateAt(number: number): State {
    const { data } = this.#states
    const tables = this.#steps.tables.map(({ all }, index) => all[data[number * words + index]!]!)
    return { tables, progress: data[number * words + tableCount]! }
  }

  /** Afterwards the batch has the number of each target. */
  #add(from: number, targets: ReadonlyArray<State>): void {
    const batch = this.#batch
    while (targets.length > batch.capacity) batch.grow()
    for (let index = 0; index < targets.length; index++) {
      const { progress, tables } = targets[index]!
      for (let table = 0; table < tableCount; table++) batch.states[index * words + table] = tables[table]!.id
      batch.states[index * words + tableCount] = progress
      batch.from[index] = from
    }
    this.#states.add(batch, 0, targets.length)
  }

  #expand(number: number): void {
    const state = this.#stateAt(number)
    const steps = this.#steps.from(state)
    const isQuiescent = steps[0]?.action.mover === undefined
    this.#add(
      number,
      steps.map(({ to }) => to)
    )
    this.#transitions += steps.length
    this.#graph.begin(number)
    for (let index = 0; index < steps.length; index++) {
      const step = steps[index]!
      this.#graph.edge(this.#batch.to[index]!, step.action.mover ?? this.#unfair)
      for (const judgement of step.action.judgements) this.#judge(judgement, number, step)
      for (const judgement of step.judgements) this.#judge(judgement, number, step)
    }
    for (const tally of this.#tallies.values()) {
      if (!this.#isViolated && tally.violation === undefined) this.#check(tally, { number, state, isQuiescent, steps })
    }
  }

  #judge({ problem, property }: Judgement, from: number, step: Step): void {
    const tally = this.#tallies.get(property)
    if (tally === undefined) return
    tally.premises++
    if (problem === undefined || this.#isViolated) return
    const hasProblem = ({ action, judgements }: Step): boolean =>
      [...action.judgements, ...judgements].some((other) => other.property === property && other.problem !== undefined)
    const path = pathThrough(this.#steps, [...this.#statesTo(from), step.to], hasProblem)
    this.#violate(tally, { problem, path, loop: 0 })
  }

  #check(tally: Tally, at: { number: number; state: State; isQuiescent: boolean; steps: ReadonlyArray<Step> }): void {
    const { property, trees } = tally
    if (!isOfStates(property)) return
    const standingOf = (state: State, isQuiescent: boolean): Standing =>
      this.#steps.evaluate(trees, state, isQuiescent, (moment) => standingIn(property, moment))
    const standing = standingOf(at.state, at.isQuiescent)
    if (property.kind === "eventually") tally.standings[at.number] = standing
    if (property.kind === "stays") {
      if (standing !== standings.met) return
      tally.premises++
      const broken = at.steps.find(({ to }) => standingOf(to, false) === standings.unmet)
      if (broken !== undefined) this.#violateIn(tally, [...this.#statesTo(at.number), broken.to], false)
      return
    }
    if (standing !== standings.unconcerned) tally.premises++
    const isViolated = standing === standings.unmet && (property.kind === "always" || at.isQuiescent)
    if (isViolated) this.#violateIn(tally, this.#statesTo(at.number), at.isQuiescent)
  }

  /** The problem is that of the last state, in which a loop also begins. */
  #violateIn(tally: Tally, states: ReadonlyArray<State>, isQuiescent: boolean, loop = 0): void {
    const problem = (tally.property as StateProperty).problem(this.#steps.momentOf(states.at(-1)!, isQuiescent))!
    this.#violate(tally, { problem, path: pathThrough(this.#steps, states), loop })
  }

  #violate(tally: Tally, violation: RuleViolation): void {
    tally.violation = violation
    this.#isViolated ||= tally.property.isWarning !== true
  }

  #statesTo(number: number): ReadonlyArray<State> {
    const numbers = [number]
    while (numbers[0] !== 0) numbers.unshift(this.#states.parent[numbers[0]!]!)
    return numbers.map((other) => this.#stateAt(other))
  }

  *#findLivelock(): Sliced<true> {
    const { count } = this.#states
    const isFair = [...this.#steps.scope.movers.map(() => true), false]
    for (const tally of this.#tallies.values()) {
      if (tally.property.kind !== "eventually" || this.#isViolated) continue
      // Bit 0 is the premise, and bit 1 the goal.
      for (let state = 0; state < count; state++)
        this.#graph.mark(state, tally.standings[state] === standings.unmet ? 1 : 2)
      const { lasso } = yield* findUnfulfilled(this.#graph.graph(count), isFair)
      if (lasso === undefined) continue
      const loop = lasso.loop.map(({ to }) => this.#stateAt(to))
      this.#violateIn(tally, [...this.#statesTo(lasso.state), ...loop], false, loop.length)
    }
    return true
  }
}

/** Throws NoCandidate if a component owes work for which its rules allow no candidate. */
export const searchRules = (scope: RuleScope, options: RuleSearchOptions = {}): Sliced<RuleResult> =>
  new RuleSearch(scope).run(options)
