/** Enumerates the scenarios of a sweep, and generates the random ones. */
import type { Step } from "#model/events/steps.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import type { FaultStep } from "#harness/run/script/faults.ts"

export interface Scenario {
  /** Each has `atWrite`, and they are in the order of their writes. */
  readonly faults: ReadonlyArray<FaultStep>
  /** The operations, each with the wait after it. */
  readonly steps: ReadonlyArray<Step>
}

export interface Played extends Scenario {
  /** The number of writes at which a fault could have begun. */
  readonly writes: number
}

/** Scenarios that are counted before they are made. */
export interface Scenarios {
  readonly count: number
  readonly all: () => Iterable<Scenario>
}

/** ASSUMED: the controllers react within this time, and a rollout of a few pods ends. */
const reaction: Step = { type: "advance", by_ms: 20_000 }

function* sequences(operations: ReadonlyArray<Step>, length: number): Generator<Scenario> {
  if (length === 0) return yield { faults: [], steps: [] }
  for (const { steps } of sequences(operations, length - 1)) {
    for (const last of operations) yield { faults: [], steps: [...steps, last, reaction] }
  }
}

/** Every sequence of this many operations. */
export const withoutFaults = (operations: ReadonlyArray<Step>, length: number): Scenarios => ({
  count: operations.length ** length,
  all: () => sequences(operations, length)
})

const lastWriteOf = ({ faults }: Scenario): number => faults.at(-1)?.atWrite ?? 0

/** Each parent with each further fault, at each of its writes after its last fault. */
export const withOneMoreFault = (parents: ReadonlyArray<Played>, faults: ReadonlyArray<FaultStep>): Scenarios => ({
  count: parents.reduce((sum, parent) => sum + faults.length * Math.max(0, parent.writes - lastWriteOf(parent)), 0),
  *all() {
    for (const parent of parents) {
      for (let atWrite = lastWriteOf(parent) + 1; atWrite <= parent.writes; atWrite++) {
        for (const fault of faults) yield { steps: parent.steps, faults: [...parent.faults, { ...fault, atWrite }] }
      }
    }
  }
})

export interface Choices {
  readonly operations: ReadonlyArray<Step>
  readonly faults: ReadonlyArray<FaultStep>
  readonly faults_max: number
  /** The writes of the deployment, and about as many as an operation adds. */
  readonly writes: { readonly deployment: number; readonly operation: number }
}

const operations_max = 4

export const randomScenario = ({ faults, faults_max, operations, writes }: Choices, random: Random): Scenario => {
  const chosen = operations.length === 0 ? [] : random.several(operations, 1 + random.below(operations_max))
  const steps = chosen.flatMap((step): ReadonlyArray<Step> => [
    step,
    { type: "advance", by_ms: 1_000 * random.logUniform(1, 90) }
  ])
  const span = writes.deployment + chosen.length * writes.operation
  const armed = (faults.length === 0 ? [] : random.several(faults, 1 + random.below(faults_max))).map((fault) => ({
    ...fault,
    atWrite: 1 + random.below(span)
  }))
  return { faults: armed.toSorted((a, b) => a.atWrite - b.atWrite), steps }
}
