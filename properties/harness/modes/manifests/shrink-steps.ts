/** Shrinks the steps of a counterexample: fewer steps first, then simpler ones. */
import type { Step } from "#model/events/steps.ts"
import type { Topology } from "#harness/generate/run-input.ts"
import { minimized } from "#harness/shrink/delta-debugging.ts"

type Steps = ReadonlyArray<Step>

const shorter = (ms: number): ReadonlyArray<number> => [1_000, 10_000, 60_000].filter((one) => one < ms)

const simpler = (step: Step, { workers }: Topology): Steps => {
  switch (step.type) {
    case "upgrade": return step.nodes.map((node) => ({ type: "drain", node }))
    case "loseZone": return workers.filter(({ zone }) => zone === step.zone).slice(0, 4)
      .map(({ name }) => ({ type: "loseNode", node: name, ...step.for_ms !== undefined && { for_ms: step.for_ms } }))
    case "setImage": return [{ type: "restart", target: step.target }]
    case "advance": return shorter(step.by_ms).map((by_ms) => ({ ...step, by_ms }))
    default: return "for_ms" in step ? shorter(step.for_ms ?? 0).map((for_ms) => ({ ...step, for_ms })) : []
  }
}

export interface Shrinking<F> {
  readonly topology: Topology
  /** Resolves to the failure if the steps still cause it. */
  readonly test: (steps: Steps) => Promise<F | undefined>
  /** The candidates that are tried at the same time. The result does not depend on it. */
  readonly width: number
  readonly isOver: () => boolean
  /** Steps that probably suffice, which are tried first. */
  readonly guess?: Steps
}

/** `isMinimal` is false if the time ran out. */
export const shrinkSteps = async <F>(given: Steps, found: F, { guess, isOver, test, topology, width }: Shrinking<F>
): Promise<{ readonly steps: Steps; readonly failure: F; readonly isMinimal: boolean }> => {
  type Failed = { readonly steps: Steps; readonly failure: F }
  const firstFailure = async (candidates: ReadonlyArray<Steps>): Promise<Failed | undefined> => {
    for (let start = 0; start < candidates.length && !isOver(); start += width) {
      const failures = await Promise.all(candidates.slice(start, start + width).map((steps) => test(steps)))
      const index = failures.findIndex((failure) => failure !== undefined)
      if (index >= 0) return { steps: candidates[start + index]!, failure: failures[index]! }
    }
    return undefined
  }
  const { failure, isMinimal } = await minimized<Step, Failed>({ steps: given, failure: found }, {
    itemsOf: ({ steps }) => steps,
    guesses: guess === undefined ? [[]] : [[], guess],
    simplerLists: (steps) =>
      steps.flatMap((step, index) => simpler(step, topology).map((other) => steps.with(index, other))),
    firstFailure,
    isOver
  })
  return { ...failure, isMinimal }
}
