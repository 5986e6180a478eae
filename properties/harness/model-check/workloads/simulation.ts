/**
 * Plays each searched change once in the simulator, with all of the user's objects. A search has only a few workloads,
 * so it cannot show what the API server, a webhook or another workload does to the change.
 */
import type { Accepted, RequirementName, Step } from "#model/events/steps.ts"
import { acceptable, type Plan, type Task } from "#harness/manifests/application/plan.ts"
import type { Application } from "#harness/manifests/application/prepare.ts"
import type { Violation } from "#harness/manifests/application/trial.ts"

export interface SimulatedChange {
  readonly steps: ReadonlyArray<Step>
  readonly requires: ReadonlyArray<RequirementName>
  /** The old version, for an upgrade. */
  readonly application?: Application
}

export interface Simulation {
  /** The first violation, with its run. */
  readonly failure?: { readonly task: Task; readonly violation: Violation }
  readonly undecided: ReadonlyArray<string>
}

/** `known` has the violations of the installation. */
export const simulate = async (
  changes: ReadonlyArray<SimulatedChange>,
  known: ReadonlyArray<Violation>,
  plan: Pick<Plan, "progress" | "run" | "seed" | "signal"> & { readonly waived: ReadonlyArray<Accepted> }
): Promise<Simulation> => {
  const accepted = [...plan.waived, ...acceptable(known)].map(({ object, property }) => ({ property, object }))
  const distinct = new Map(changes.map((change) => [JSON.stringify(change.steps), change]))
  const undecided: Array<string> = []
  for (const change of distinct.values()) {
    plan.progress(1, "simulating the searched changes")
    const task: Task = { ...change, steps: [...change.steps, { type: "settle" }], seed: plan.seed, accepted }
    const outcome = await plan.run(task, plan.signal)
    const [violation] = outcome.violations
    if (violation !== undefined) return { failure: { task, violation }, undecided }
    undecided.push(...outcome.undecided)
    if (outcome.isStopped) break
  }
  return { undecided }
}
