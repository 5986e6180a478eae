/**
 * The model checker's speed on the default scopes, in transitions per CPU time. Only the largest scope has a required
 * speed, because in a scope of a thousand states compiling and evaluating the charts dominates.
 */
import { scopes } from "#model/cluster.ts"
import { search } from "#properties/harness/search.ts"
import { cost_ms, type Measured } from "#properties/harness/bench/measured.ts"

const measure = { scope: "raft-election", states: 1_000_000, least: 5 } as const

export const searchBench = (): ReadonlyArray<Measured> => scopes.map((scope) => {
  let rate = { states: 0, transitions: 0 }
  const cost = cost_ms(() => {
    rate = search(scope)
  })
  const isMeasure = scope.name === measure.scope
  if (isMeasure && rate.states < measure.states) throw new Error(`${scope.name} is too small to be the measure`)
  return {
    name: `${scope.name}: ${rate.states} states, ${rate.transitions} transitions`,
    value: rate.transitions / cost / 1000, unit: "M transitions/s", ...(isMeasure ? { least: measure.least } : {})
  }
})
