/** What a decision chart says about a view, or about a write in a view. */
import { phaseFor } from "#model/decision-chart.ts"
import type { Rule } from "#model/described.ts"
import { type AnyWrite, rulesOf, stateCondition, stateFor } from "#model/specification.ts"
import type { WorkResult, WriteResult } from "#harness/spec/decision-vectors.ts"
import type { Decider } from "#harness/spec/decisions.ts"

export interface Results {
  readonly ofWrite: (view: unknown, write: AnyWrite) => WriteResult
  readonly ofWork: (view: unknown) => WorkResult
}

const unmetOf = (rule: Rule<unknown, unknown>, view: unknown, write: AnyWrite): ReadonlyArray<string> =>
  Object.keys(rule).filter((name) => !rule[name]!.holds(view, write))

export const resultsOf = ({ chart, component }: Decider): Results => {
  const transitions = new Map(rulesOf(chart).map(({ on, state }) => [state, on]))
  const placeOf = (view: unknown): Pick<WorkResult, "phase" | "state"> => {
    const state = stateFor(chart, view)
    const phase = phaseFor(chart, state, view)
    return phase === undefined ? { state } : { state, phase }
  }
  return {
    ofWrite: (view, write) => {
      const state = stateFor(chart, view)
      const candidates = transitions.get(state)!.filter(({ type }) => type === write.type)
      const results = candidates.map(({ guard, rule }) => ({
        ...(guard && { rule: guard }),
        unmet: unmetOf(rule, view, write)
      }))
      const result =
        results.find(({ unmet }) => unmet.length === 0) ?? results.find(({ unmet }) => !unmet.includes("applies"))
      return { state, ...(result ?? { unmet: [stateCondition] }) }
    },
    ofWork: (view) => ({
      ...placeOf(view),
      due: Array.from(component.specification.due(view as never), ({ from_ms, name, timer_ms, write }) => ({
        name,
        write,
        ...(Number.isFinite(from_ms) && { from_ms: Math.ceil(from_ms!) }),
        ...(timer_ms !== undefined && { timer_ms })
      }))
    })
  }
}

/** Two results that are on the same side of every boundary have the same signature. */
export const signatureOf = (result: WorkResult | WriteResult): string =>
  "due" in result
    ? `${result.state} ${result.phase} ${[...new Set(result.due.map(({ name }) => name))].toSorted().join()}`
    : `${result.state} ${result.rule} ${result.unmet.join()}`
