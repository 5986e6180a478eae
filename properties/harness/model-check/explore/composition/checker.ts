/**
 * Visits the states of a model, and checks the scope's properties. It ends at the first violation. A deadlock is found
 * as soon as it is reached, and a loop on the graph of the states visited so far.
 */
import { getHeapStatistics } from "node:v8"
import type { Mover } from "#model/composition/mover.ts"
import type { RuleProperty } from "#model/composition/scope.ts"
import { type Sliced, unlessAborted } from "#harness/processes/slices.ts"
import { Duties, type Fairness, noDuty } from "#harness/model-check/explore/composition/fairness.ts"
import type { RuleModel, State, Step } from "#harness/model-check/explore/composition/model.ts"
import { goal, type Monitor, monitorOf } from "#harness/model-check/explore/composition/monitors.ts"
import { type PathStep, pathThrough } from "#harness/model-check/explore/composition/path.ts"
import { isWait } from "#harness/model-check/explore/composition/wake-ups.ts"
import { GraphBuilder } from "#harness/model-check/explore/graph.ts"
import { findUnfulfilled, type Graph, waitingPathTo } from "#harness/model-check/explore/liveness.ts"

export interface RuleViolation {
  readonly problem: string
  readonly path: ReadonlyArray<PathStep>
  /** For a livelock: how many of the path's last steps repeat for ever, apart from the names of pods. */
  readonly loop: number
}

export interface RuleVerdict {
  readonly property: RuleProperty
  /** The states or steps that it applied to. */
  readonly premises: number
  /** Without one, the property holds if the search is complete and it has a premise. */
  readonly violation: RuleViolation | undefined
}

/** How many of the transitions each mover has, and each item of each sequence. */
export interface StepCounts {
  readonly movers: ReadonlyArray<number>
  readonly changes: ReadonlyArray<ReadonlyArray<number>>
  /** The names of the movers with a request that was refused. That is no transition, unless the mover reacts to it. */
  readonly refused: ReadonlyArray<string>
}

export interface RuleResult {
  readonly states: number
  readonly transitions: number
  readonly steps: StepCounts
  /** Why the search ended. The cap is `states_max`, or the size of the heap. */
  readonly end: "complete" | "violation" | "cap" | "signal"
  readonly verdicts: ReadonlyArray<RuleVerdict>
}

export interface Limits {
  readonly states_max?: number | undefined
  readonly signal?: AbortSignal | undefined
  /** Receives the number of states found so far, now and then. */
  readonly onProgress?: ((states: number) => void) | undefined
}

const statesPerSlice = 64
/** Loops are sought after this many states, and whenever their number has grown fourfold. A scope may be infinite. */
const firstLoopCheck = 1_024

const isHeapFull = (): boolean => {
  const { heap_size_limit, used_heap_size } = getHeapStatistics()
  return used_heap_size > 0.8 * heap_size_limit
}

const owesNothing = ({ actions, offsets }: Graph, state: number): boolean =>
  actions.subarray(offsets[state], offsets[state + 1]).every((duty) => duty === noDuty)

export class Checker {
  readonly #model: RuleModel
  readonly #duties: Duties
  readonly #monitors: ReadonlyArray<Monitor>
  readonly #violations = new Map<Monitor, RuleViolation>()
  /** In the order of their discovery, which is breadth first. */
  readonly #states: Array<State> = []
  readonly #parents: Array<number> = []
  readonly #numbers = new Map<string, number>()
  readonly #graph = new GraphBuilder()
  readonly #moverSteps = new Map<Mover, number>()
  readonly #changeSteps: ReadonlyArray<Array<number>>
  #visited = 0
  #transitions = 0
  #isViolated = false

  constructor(model: RuleModel, fairness: Fairness) {
    this.#model = model
    this.#duties = new Duties(model, fairness)
    this.#monitors = model.scope.properties.map((property) => monitorOf(model, property))
    this.#changeSteps = model.scope.sequences.map((sequence) => sequence.map(() => 0))
    this.#numberOf(model.initial, 0)
  }

  *run({ onProgress, signal, states_max = Infinity }: Limits): Sliced<RuleResult> {
    let loopCheck = firstLoopCheck
    while (this.#visited < this.#states.length && this.#states.length < states_max && !this.#isViolated) {
      this.#visit(this.#visited++)
      if (this.#visited % statesPerSlice !== 0) continue
      if (this.#visited === loopCheck) {
        loopCheck *= 4
        yield* unlessAborted(this.#findLoops(), signal)
      }
      onProgress?.(this.#states.length)
      yield
      if (signal?.aborted === true) return this.#result("signal")
      if (isHeapFull()) break
    }
    if ((yield* unlessAborted(this.#findLoops(), signal)) === undefined) return this.#result("signal")
    if (this.#isViolated) return this.#result("violation")
    return this.#result(this.#visited < this.#states.length ? "cap" : "complete")
  }

  #visit(number: number): void {
    const state = this.#states[number]!
    const steps = this.#model.stepsFrom(state)
    this.#addEdges(number, steps)
    this.#count(state, steps)
    for (const monitor of this.#monitors) {
      if (!this.#isOpen(monitor)) continue
      const failure = monitor.visit(state, steps)
      if (failure === undefined) continue
      const { isWrong, problem, to } = failure
      const states = [...this.#statesTo(number), ...(to === undefined ? [] : [to])]
      this.#violate(monitor, { problem, path: pathThrough(this.#model, states, isWrong), loop: 0 })
    }
  }

  #count({ done }: State, steps: ReadonlyArray<Step>): void {
    for (const { action } of steps) {
      if (action.type === "sync" && !isWait(action.sync)) {
        this.#moverSteps.set(action.mover, (this.#moverSteps.get(action.mover) ?? 0) + 1)
      }
      if (action.type === "change") this.#changeSteps[action.sequence]![done[action.sequence]!]!++
    }
  }

  /** A step has one edge for each duty that it does. */
  #addEdges(from: number, steps: ReadonlyArray<Step>): void {
    this.#transitions += steps.length
    this.#graph.begin(from)
    this.#duties.doneBy(steps).forEach((duties, index) => {
      const to = this.#numberOf(steps[index]!.to, from)
      if (duties.length === 0) this.#graph.edge(to, noDuty)
      for (const duty of duties) this.#graph.edge(to, duty)
    })
  }

  #numberOf(state: State, parent: number): number {
    const fingerprint = this.#model.fingerprint(state)
    let number = this.#numbers.get(fingerprint)
    if (number === undefined) {
      number = this.#states.push(state) - 1
      this.#parents.push(parent)
      this.#numbers.set(fingerprint, number)
    }
    return number
  }

  /** A state that has not been visited counts as a goal, so a loop among the others is a true one. */
  *#findLoops(): Sliced<true> {
    const count = this.#states.length
    this.#graph.begin(this.#visited)
    for (const monitor of this.#monitors) {
      const { liveness } = monitor
      if (liveness === undefined || !this.#isOpen(monitor)) continue
      for (let state = 0; state < count; state++) this.#graph.mark(state, liveness.marks[state] ?? goal)
      const graph = this.#graph.graph(count)
      const { lasso } = yield* findUnfulfilled(graph, this.#duties.all)
      if (lasso === undefined) continue
      const prefix = waitingPathTo(graph, lasso.state)
      // A change or a crash after a deadlock is no part of its cause.
      const deadlock = lasso.loop.length === 0 ? prefix.findIndex((state) => owesNothing(graph, state)) : prefix.length
      const [start, ...waiting] = prefix.slice(0, deadlock + 1)
      const later = [...waiting, ...lasso.loop.map(({ to }) => to)].map((number) => this.#states[number]!)
      const states = [...this.#statesTo(start!), ...later]
      const problem = liveness.problem(states.at(-1)!, lasso.loop.length === 0)
      this.#violate(monitor, { problem, path: pathThrough(this.#model, states), loop: lasso.loop.length })
    }
    return true
  }

  #isOpen(monitor: Monitor): boolean {
    return !this.#isViolated && !this.#violations.has(monitor)
  }

  #violate(monitor: Monitor, violation: RuleViolation): void {
    this.#violations.set(monitor, violation)
    this.#isViolated ||= monitor.property.isWarning !== true
  }

  #statesTo(number: number): ReadonlyArray<State> {
    const numbers = [number]
    while (numbers[0] !== 0) numbers.unshift(this.#parents[numbers[0]!]!)
    return numbers.map((other) => this.#states[other]!)
  }

  #result(end: RuleResult["end"]): RuleResult {
    const verdicts = this.#monitors.map((monitor) => {
      const { premises, property } = monitor
      return { property, premises, violation: this.#violations.get(monitor) }
    })
    const movers = this.#model.scope.movers.map((mover) => this.#moverSteps.get(mover) ?? 0)
    const steps = { movers, changes: this.#changeSteps, refused: Array.from(this.#model.refused, ({ name }) => name) }
    return { states: this.#states.length, transitions: this.#transitions, steps, end, verdicts }
  }
}
