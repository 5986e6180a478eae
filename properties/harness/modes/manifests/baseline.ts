/** Decides whether the old version of an upgrade has a violation too, by running it. */
import type { Step } from "#model/events/steps.ts"
import { upgradePropertyIds } from "#properties/application/upgrades.ts"
import { spreadWarnings } from "#harness/manifests/application/placement.ts"
import { acceptable, keyOf, type Plan, planFor, type Ran, type Task } from "#harness/manifests/application/plan.ts"
import type { Application } from "#harness/manifests/application/prepare.ts"
import { type Baseline, runsOf, runStages } from "#harness/modes/manifests/stages.ts"
import type { Outcome, Violation } from "#harness/manifests/application/trial.ts"
import { subjectOf } from "#harness/run/script/apply.ts"

/** The steps that apply to the old version by itself. */
const stepsFor = ({ objects, topology }: Application, steps: ReadonlyArray<Step>): ReadonlyArray<Step> => {
  const subjects = new Set(objects.map(subjectOf))
  const hasNode = (node: string): boolean => topology.workers.some(({ name }) => name === node)
  return steps.filter((step) => {
    if ("target" in step) return subjects.has(subjectOf({ kind: step.target.kind, metadata: step.target }))
    if ("node" in step) return hasNode(step.node)
    if ("nodes" in step) return step.nodes.every(hasNode)
    return step.type !== "apply" || step.prune !== true
  })
}

/** The old version's single disruptions run only when a violation needs them, and then once. */
export const baselineOf = (old: Application, deployed: Outcome, plan: Plan, stop: AbortSignal): Baseline => {
  const oldPlan = { ...planFor(old, plan), width: 1, failFast: false, upgrade: undefined }
  const surveys = new Map<string, Promise<ReadonlyArray<Ran>>>()
  const survey = ({ accepted = [] }: Pick<Task, "accepted">): Promise<ReadonlyArray<Ran>> => {
    // A requirement reports one object in a run, so the objects that are already known must not hide the next.
    const waived = [...acceptable(deployed.violations), ...accepted]
    const key = JSON.stringify(waived)
    if (!surveys.has(key)) {
      surveys.set(key, runStages({ ...oldPlan, waived }, { stop }).then(runsOf))
    }
    return surveys.get(key)!
  }
  const has = async (violation: Violation, task: Task): Promise<boolean> => {
    const isSame = (other: Violation): boolean => keyOf(other) === keyOf(violation)
    if (deployed.violations.some(isSame)) return true
    if (task.steps.length === 0 || upgradePropertyIds.includes(violation.broken.id)) return false
    const repeated = await oldPlan.run({ ...task, steps: stepsFor(old, task.steps) }, stop)
    // The pods of the old version may be on other nodes, at which only its own disruptions aim.
    return repeated.violations.some(isSame) || (await survey(task)).some(({ sightings }) => sightings.some(isSame))
  }
  const warnings: Baseline["warnings"] = async () => [
    ...(await survey({})).flatMap(({ outcome }) => outcome.warnings),
    ...spreadWarnings(old.objects, deployed.placement, plan.requirements)
  ]
  return { deployed, has, warnings }
}
