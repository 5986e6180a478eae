/** The boundaries of a decision chart: its conditions, its states and their phases, and its kinds of work. */
import { phasesOf, type Words } from "#model/decision-chart.ts"
import { rulesOf, stateCondition } from "#model/specification.ts"
import type { WorkResult } from "#harness/spec/decision-vectors.ts"
import type { Result } from "#harness/spec/decision-vectors/evaluator.ts"
import type { Decider } from "#harness/spec/decisions.ts"

/** Their names are "RULE.CONDITION", "state NAME", "phase STATE.NAME" and "work NAME". */
export const boundariesOf = ({ chart }: Decider): ReadonlyArray<string> => {
  const states = rulesOf(chart).filter(({ state }) => state !== chart.config.initial)
  const conditions = states.flatMap(({ on }) =>
    on.flatMap(({ guard, rule }) => Object.keys(rule).flatMap((name) => (name === "applies" ? [] : `${guard}.${name}`)))
  )
  const ofStates = states.length > 1 ? states.map(({ state }) => `state ${state}`) : []
  const phases = states.flatMap(({ state }) =>
    Object.keys(phasesOf(chart, state)).map((name) => `phase ${state}.${name}`)
  )
  const work = Object.keys((chart.root.meta as Words).work).map((name) => `work ${name}`)
  return [...new Set(conditions), ...ofStates, ...phases, ...work]
}

const timesOf = ({ due }: WorkResult, work: string): string =>
  due
    .filter(({ name }) => name === work)
    .map(({ from_ms, timer_ms }) => `${from_ms} ${timer_ms}`)
    .toSorted()
    .join()

const crossedByViews = (before: WorkResult, after: WorkResult): ReadonlyArray<string> => {
  if (before.state !== after.state) return [`state ${after.state}`, `state ${before.state}`]
  const phases =
    before.phase === after.phase ? [] : [before, after].map(({ phase, state }) => `phase ${state}.${phase}`)
  const old = new Set(before.due.map(({ name }) => name))
  const now = new Set(after.due.map(({ name }) => name))
  const work = [...old, ...now].filter((name) => old.has(name) !== now.has(name))
  const moved = [...old].filter((name) => now.has(name) && timesOf(before, name) !== timesOf(after, name))
  return [...work.map((name) => `work ${name}`), ...moved.map((name) => `time of ${name}`), ...phases]
}

/** The boundaries that lie between two results. For writes, the first result is an allowed one. */
export const crossed = (before: Result, after: Result): ReadonlyArray<string> => {
  if (!("unmet" in after)) return crossedByViews(before as WorkResult, after)
  const [condition, ...others] = after.unmet
  if (condition === undefined || others.length > 0) return []
  return [condition === stateCondition ? `no rule in ${after.state}` : `${after.rule}.${condition}`]
}
