/**
 * Turns a failure into a counterexample: the smallest input that fails in the same way, and its events.
 *
 * While a failure is shrunk, recorded and replayed, only the violated property is checked (or the charts, for a
 * conformance failure). An earlier violation of another property would hide it, and a trace must always end at the same
 * event. A phase ends when no monitor has an open obligation, so fewer monitors would change its length. The phases are
 * therefore pinned to those of the failing run.
 */
import type { Line } from "#model/events.ts"
import { keyOf } from "#harness/checks/violation.ts"
import { runBlocking, type Sliced } from "#harness/processes/slices.ts"
import { Run, run, type Broken, type Options, type RunResult } from "#harness/run.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { shrink, type Failure, type Progress, type Shrunk, type Test } from "#harness/shrink.ts"

type What = Pick<Broken, "kind" | "id" | "thrownBy">

/** Pins the phases to their lengths in the failing run. */
export const pinned = (input: RunInput, { at_ms, core_ms, kind, thrownBy }: Broken): RunInput => ({
  ...input, ...(core_ms === undefined ? {} : { core_ms }),
  ...(kind === "liveness" || thrownBy !== undefined ? { until_ms: at_ms } : {})
})

export const narrowed = (options: Options, { id, kind, thrownBy }: What): Options => {
  // A property may also throw when it is asked for its deadlines, or at quiescence.
  if (thrownBy !== undefined) return narrowed(options, { id: thrownBy, kind: "liveness" })
  const { judge, ...rest } = options
  if (kind === "crash") return options
  return {
    ...rest, waitsFor: [], patient: kind !== "liveness",
    properties: kind === "conformance" ? [] : options.properties.filter((property) => property.id === id),
    ...(kind === "conformance" && judge !== undefined ? { judge } : {})
  }
}

export const failureOf = (broken: Broken): Failure =>
  ({ key: keyOf(broken), at_ms: broken.at_ms, needsLiveness: broken.kind === "liveness" })

/** Runs a candidate. One that is unfinished when the time is up counts as held. */
const testOf = (options: Options, isOver: () => boolean): Test => function* (input) {
  const one = new Run(input, options)
  while (one.step()) {
    if (isOver()) return undefined
    yield
  }
  const { broken } = one.result()
  return broken === undefined ? undefined : failureOf(broken)
}

export interface ShrinkBudget {
  readonly budget_ms: number
  readonly signal?: AbortSignal | undefined
  readonly progress?: (progress: Progress) => void
}

/** If the input does not fail again in time, it is returned unchanged and `repeats` is false. */
export function* slicedReduce(input: RunInput, broken: Broken, options: Options, budget: ShrinkBudget): Sliced<Shrunk> {
  const { budget_ms, progress, signal } = budget
  const end_ms = performance.now() + budget_ms
  const isOver = (): boolean => signal?.aborted === true || performance.now() >= end_ms
  const test = testOf(narrowed(options, broken), isOver)
  const small = yield* shrink(broken.kind === "crash" ? input : pinned(input, broken), test, { isOver, progress })
  return small.repeats ? small : { ...small, input }
}

export const reduce = (input: RunInput, broken: Broken, options: Options, budget_ms: number): Shrunk =>
  runBlocking(slicedReduce(input, broken, options, { budget_ms }))

/** Runs the input again with a recorder, up to the event that violates `what`. */
export const recorded = (input: RunInput, what: What, options: Options, record: (line: Line) => void): RunResult =>
  run(input, { ...narrowed(options, what), record })
