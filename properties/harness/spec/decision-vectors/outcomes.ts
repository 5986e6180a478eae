/**
 * From a view to the writes or the end state that are right. An author runs a controller on the view and compares, and
 * so needs no checker. The rules decide every result.
 */
import { endpointSliceOutcome } from "#harness/spec/decision-vectors/outcomes/endpoint-slice.ts"
import type { Outcome } from "#harness/spec/decision-vectors/outcomes/outcome.ts"
import { schedulerOutcome } from "#harness/spec/decision-vectors/outcomes/scheduler.ts"
import { workloadOutcomes } from "#harness/spec/decision-vectors/outcomes/workloads.ts"
import type { Stored } from "#harness/spec/decision-vectors.ts"
import { evaluatorOf } from "#harness/spec/decision-vectors/evaluator.ts"
import type { Decider } from "#harness/spec/decisions.ts"
import type { JsonObject } from "#harness/spec/shape.ts"

/** By the exported name of a decision chart. */
const outcomes: Readonly<Record<string, Outcome<never>>> = {
  "endpoint-slice": endpointSliceOutcome,
  scheduler: schedulerOutcome,
  ...workloadOutcomes
}

export interface OutcomeVectors {
  /** The meaning of each key of `expected`. */
  readonly keys: Readonly<Record<string, string>>
  readonly cases: ReadonlyArray<{ readonly name: string; readonly view: JsonObject; readonly expected: object }>
}

/** Takes each view of the chart's other vectors in which a sync can begin. Undefined for a chart without outcomes. */
export const outcomeVectors = (decider: Decider, { collections, work, writes }: Stored): OutcomeVectors | undefined => {
  const outcome = outcomes[decider.exportedName]
  if (outcome === undefined) return undefined
  const { viewOf } = evaluatorOf(decider, collections)
  const views = new Map(
    [...(outcome.views?.() ?? []), ...writes, ...work].map(({ name, view }) => [JSON.stringify(view), { name, view }])
  )
  const cases = [...views.values()].flatMap(({ name, view }) => {
    const expected = outcome.of(viewOf({ view }) as never, decider.chart)
    return expected === undefined ? [] : { name, view, expected }
  })
  return { keys: outcome.keys, cases }
}
