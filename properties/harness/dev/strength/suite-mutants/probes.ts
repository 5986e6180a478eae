/**
 * Notes which mutants would change the value of their expression in a run. Most cases execute a condition, but few give
 * it its rare value, and only those can kill the mutant that fixes it at the usual one.
 */
import type { Mutant } from "@stryker-mutator/api/core"
import { type Hits, takeHits } from "#harness/dev/strength/code-mutation/switches.ts"

/** By mutant: true if it would not have this value of the original expression. */
const wouldChange = new Map<string, (value: unknown) => boolean>()
const changing = new Set<string>()

/** Stryker writes `(cover(IDS), ORIGINAL)`. That becomes a call, whose last argument is the original. */
const coveredExpression = /\((stryCov_9fa48\(([^)]*)\)), /g
const constantMutant = /stryMutAct_9fa48\("(\d+)"\) \? (true|false) :/g

const plimsollProbe = (_covered: unknown, ids: ReadonlyArray<string>, value: unknown): unknown => {
  for (const id of ids) if (wouldChange.get(id)?.(value) === true) changing.add(id)
  return value
}

/** Adds the probes to the instrumented code of a file. */
export const withProbes = (code: string, mutants: ReadonlyArray<Mutant>): string => {
  Object.assign(globalThis, { plimsollProbe })
  for (const [, id, constant] of code.matchAll(constantMutant)) {
    const mutated = constant === "true"
    wouldChange.set(id!, (value) => value !== mutated)
  }
  for (const { id, mutatorName } of mutants) {
    if (mutatorName === "OptionalChaining") wouldChange.set(id, (value) => value === undefined)
  }
  return code.replaceAll(coveredExpression, "plimsollProbe($1, [$2], ")
}

export interface Reach {
  readonly hits: Hits
  /** The mutants that were executed, except those that would have had the original's value each time. */
  readonly infected: ReadonlySet<string>
}

/** Returns what the code has reached since the last call. */
export const takeReach = (): Reach => {
  const hits = takeHits()
  const infected = new Set(Object.keys(hits).filter((id) => changing.has(id) || !wouldChange.has(id)))
  changing.clear()
  return { hits, infected }
}
