/**
 * Checks a verdict *held* of the search by running the same design in the simulator. The runs have no faults, and the
 * design acts only on caches that are up to date, so the runs stay within the bounds of every scope.
 */
import type { RuleScope } from "#model/composition/scope.ts"
import { plural } from "#harness/counts.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import { runYielding, type Sliced } from "#harness/processes/slices.ts"
import { qualifiedId, type SecondOpinion } from "#harness/modes/model-check/report.ts"
import { Needs } from "#harness/modes/model-check/simulation/needs.ts"
import type { Plan } from "#harness/modes/model-check/simulation/plans.ts"
import { RandomScript } from "#harness/modes/model-check/simulation/random-script.ts"
import { simulate, type Simulation } from "#harness/modes/model-check/simulation/simulation.ts"
import { whyNotCompared } from "#harness/modes/model-check/simulation/topology.ts"
import { writeRun } from "#harness/modes/model-check/simulation/trace.ts"

/** One run makes each change when the cluster has been idle for a while. Another makes each as early as it can. */
const plansFor = ({ sequences }: RuleScope): ReadonlyArray<Plan> => {
  const order = sequences.flatMap((items, sequence) => items.map(() => sequence))
  // A change may become possible only after a change of a later sequence, so each one is tried twice.
  const tries = sequences.length > 1 ? [...order, ...order] : order
  const planOf = (seed: number, commits: number): Plan => ({
    seed,
    changes: tries.map((sequence) => ({ sequence, pick: seed, commits, delay_ms: 0 })),
    faults: []
  })
  return order.length === 0 ? [planOf(0, 0)] : [planOf(0, 30), planOf(1, 0)]
}

/** The first run that has a violation or could not be finished. */
export function* firstFailingRun(scope: RuleScope, signal: AbortSignal): Sliced<Simulation | undefined> {
  const needs = new Needs(scope)
  for (const plan of plansFor(scope)) {
    const scriptOf = (): RandomScript => new RandomScript(plan, true)
    const { script, simulation } = yield* simulate(scope, needs, { scriptOf, seed: plan.seed, signal })
    if (!script.isVoid && (simulation.monitor.violation !== undefined || !simulation.isOver)) return simulation
  }
  return undefined
}

export const secondOpinion = async (
  scope: RuleScope,
  module: string,
  { out, signal }: ModeContext
): Promise<SecondOpinion> => {
  const obstacle = whyNotCompared(scope)
  if (obstacle !== undefined) return { outcome: "not run", message: obstacle }
  let failing: Simulation | undefined
  try {
    failing = await runYielding(firstFailingRun(scope, signal))
  } catch (error) {
    return { outcome: "not run", message: `the simulator cannot build its cluster: ${String(error)}` }
  }
  if (failing === undefined) {
    return { outcome: "agrees", message: `no violation in ${plural(plansFor(scope).length, "run")} without faults` }
  }
  const { error, failure, monitor, rejection } = failing
  if (rejection !== undefined) return { outcome: "disagrees", message: rejection }
  if (error !== undefined) return { outcome: "disagrees", message: `a function of the scope throws ${String(error)}` }
  if (monitor.violation === undefined) return { outcome: "not run", message: failure ?? "the run was interrupted" }
  const id = qualifiedId(scope.name, monitor.violation.property)
  const { trace } = writeRun(failing, {
    id,
    module,
    out,
    why: `plimsoll model-check ran the scope ${scope.name} without faults`
  })
  const where = trace === undefined ? "" : ` (${trace})`
  return { outcome: "disagrees", message: `a run violates ${id}: ${monitor.violation.problem}${where}` }
}
