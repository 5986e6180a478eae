/** Plays a suite's cases on the simulator. */
import { isNodeAgent, type Replaceable } from "#model/events/replaceable.ts"
import type { Component } from "#properties/framework/history/clients.ts"
import { outsideChecks } from "#harness/dev/strength/from-outside.ts"
import { judging } from "#harness/options/checks.ts"
import { type Options, run } from "#harness/run.ts"
import type { Case } from "#properties/cases/case.ts"
import { inputOf } from "#harness/suite/input.ts"
import { type CaseResult, judgeRun, noProgress, noteProgress, type PlayedRun } from "#harness/suite/results.ts"
import { runsOf } from "#harness/suite/sharing.ts"
import { outcomeProperties } from "#properties/outcome.ts"

/** The checks of `check --without`. A node's component is judged by its own events, as its adapter is. */
export const checksFromOutside = (component: Replaceable): Options => {
  if (isNodeAgent(component) || component === "cloud-controller-manager") {
    const { options } = judging(undefined, {})
    return { ...options, properties: [...options.properties, ...outcomeProperties] }
  }
  const process: Component = component === "scheduler" ? component : "controller-manager"
  return outsideChecks(process)
}

/** The cases must be able to share a cluster. */
export const playTogether = (cases: ReadonlyArray<Case>, seed: number, options: Options): PlayedRun => {
  const progress = noProgress()
  const listen: Options["listen"] = (line) => {
    noteProgress(progress, line)
    options.listen?.(line)
  }
  const { all, undecided } = run(inputOf(cases, seed), { ...options, listen })
  return { violations: all, undecided, progress }
}

/** Yields each case's result as soon as it is known. */
export function* playCases(
  cases: ReadonlyArray<Case>,
  seed: number,
  options: Options
): Generator<readonly [Case, CaseResult]> {
  const runs = [...runsOf(cases, "virtual")]
  for (const together of runs) {
    const { again, results } = judgeRun(together, playTogether(together, seed, { ...options, collect: true }))
    runs.push(...again)
    yield* results
  }
}
