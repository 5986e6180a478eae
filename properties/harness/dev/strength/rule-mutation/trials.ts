/** Searches the built-in scopes with one function of the rules broken, or with one condition removed. */
import { ruleScopes } from "#model/composition.ts"
import { type Mover, NoCandidate } from "#model/composition/mover.ts"
import type { RuleScope } from "#model/composition/scope.ts"
import { stepsOf } from "#model/composition/guard-scopes/widening.ts"
import { rulesOf, stateCondition } from "#model/specification.ts"
import { breakFunction, brokenFunctions } from "#harness/dev/strength/rule-mutation/broken-functions.ts"
import { runBlocking } from "#harness/processes/slices.ts"
import { searchRules } from "#harness/model-check/explore/composition.ts"

export interface Trial {
  readonly mutant: string
  /** A condition is unreached if it holds for every write that a scope tries. */
  readonly outcome: "counterexample" | "unnoticed" | "unreached"
  /** The scope and the property of the counterexample. */
  readonly violated?: string
}

/** A wrong rule can make a scope infinite. */
const states_max = 2_000

/** Work without a candidate stops a search with an error, which does not count as a counterexample. */
const violatedIn = (scope: RuleScope): string | undefined => {
  try {
    const { verdicts } = runBlocking(searchRules(scope, { states_max }))
    return verdicts.find(({ violation }) => violation !== undefined)?.property.id
  } catch (error) {
    if (error instanceof NoCandidate) return undefined
    throw error
  }
}

const trialOf = (mutant: string, scopes: ReadonlyArray<RuleScope>): Trial => {
  for (const scope of scopes) {
    const property = violatedIn(scope)
    if (property !== undefined) return { mutant, outcome: "counterexample", violated: `${scope.name} ${property}` }
  }
  return { mutant, outcome: scopes.length === 0 ? "unreached" : "unnoticed" }
}

export function* functionTrials(): Generator<Trial> {
  for (const broken of brokenFunctions) {
    const scopes = ruleScopes.filter(({ name }) => name === broken.scope)
    breakFunction(broken.name)
    yield trialOf(broken.name, scopes)
  }
  breakFunction(undefined)
}

/** Makes every condition of the movers add its name to the returned set whenever it does not hold. */
const watchConditions = (movers: ReadonlyArray<Mover>): Set<string> => {
  const unmet = new Set<string>()
  const charts = new Set(movers.flatMap((mover) => stepsOf(mover)?.specification.chart ?? []))
  for (const chart of charts) {
    const component = movers.find((mover) => stepsOf(mover)?.specification.chart === chart)!.name
    for (const rule of new Set(rulesOf(chart).flatMap(({ on }) => on.map((transition) => transition.rule)))) {
      for (const [name, condition] of Object.entries(rule)) {
        const holds = (view: unknown, write: unknown): boolean => {
          const isMet = condition.holds(view, write)
          if (!isMet) unmet.add(`${component}: ${name}`)
          return isMet
        }
        Object.assign(rule, { [name]: { ...condition, holds } })
      }
    }
  }
  return unmet
}

const without = (scope: RuleScope, component: string, condition: string): RuleScope => ({
  ...scope,
  movers: scope.movers.map((mover) =>
    mover.name === component && mover.conditions?.has(condition) === true ? mover.without!(condition) : mover
  )
})

/** The conditions of one component that share a name count as one, and are removed together. */
export function* conditionTrials(): Generator<Trial> {
  const movers = ruleScopes.flatMap((scope) => scope.movers)
  const unmet = watchConditions(movers)
  const baselines = ruleScopes.map((scope) => {
    unmet.clear()
    const { end, states } = runBlocking(searchRules(scope))
    if (end !== "complete") throw new Error(`the scope ${scope.name} does not hold with the unchanged rules`)
    return { scope, states, unmet: new Set(unmet) }
  })
  baselines.sort((a, b) => a.states - b.states)
  const tried = new Set<string>()
  for (const { conditions = [], name } of movers) {
    for (const condition of conditions) {
      const mutant = `${name}: ${condition}`
      if (condition === stateCondition || tried.has(mutant)) continue
      tried.add(mutant)
      const reaching = baselines.filter((baseline) => baseline.unmet.has(mutant))
      const weakened = reaching.map(({ scope }) => without(scope, name, condition))
      yield trialOf(mutant, weakened)
    }
  }
}
