/**
 * The trial that treats the samples' workloads as `check -f` does: it waits for them, restarts them, and drains nodes.
 */
import type { Step } from "#model/events/steps.ts"
import type { Baseline } from "#harness/modes/controller/trials/baseline.ts"
import { createdWorkloads } from "#harness/modes/controller/trials/checks/workloads.ts"
import { apply } from "#harness/modes/controller/trials/sequences/sequence.ts"
import { runAll, type Session } from "#harness/modes/controller/trials/session.ts"

const restarts_max = 4
const drains_max = 4
/** ASSUMED: longer than the grace periods and the starts of the pods of one node. */
const drain_ms = 600_000

const disruptionsOf = ({ created, workload }: Baseline): ReadonlyArray<Step> => {
  const workloads = createdWorkloads(created!.state).filter(({ key }) => !key.endsWith("*"))
  if (workloads.length === 0) return []
  const unpaused = workloads.filter(({ fields }) => fields.get("spec.paused") !== "true")
  const restarts = unpaused.slice(0, restarts_max).map(({ ref: { kind, name, namespace = "" }, resource }): Step => ({
    type: "restart",
    target: { kind, name, namespace, resource }
  }))
  const drains = workload.application.topology.workers
    .slice(0, drains_max)
    .map(({ name }): Step => ({ type: "drain", node: name, blocks: true, timeout_ms: drain_ms }))
  return [...restarts, ...drains]
}

/** Without `disrupts`, the trial only waits for the workloads. */
export const checkWorkloads = async (session: Session, baseline: Baseline, disrupts: boolean): Promise<void> => {
  const { created, samples, workload } = baseline
  if (createdWorkloads(created!.state).length === 0) return
  const steps = [apply(...samples), ...(disrupts ? disruptionsOf(baseline) : [])]
  const generated = { ...workload, initial: [], steps, isGenerated: true }
  const plan = { workload: generated, seed: session.seed, faults: [], isUnchecked: true, checksWorkloads: true }
  const trial = (await runAll(session, [plan], session.stop))[0]!
  // The controller's other violations are sought where they can be confirmed.
  if (trial.broken !== undefined && workload.enforced.includes(trial.broken.id)) session.tally.add(trial, 0)
  else session.tally.observe(trial)
}
