/** The runs that deploy the old version and apply the new one. */
import * as fc from "fast-check"
import type { Step } from "#model/events/steps.ts"
import type { FaultBudget } from "#harness/manifests/application/flags.ts"
import { claimUsersByNode } from "#harness/manifests/application/placement.ts"
import type { Trial, Upgrade } from "#harness/manifests/application/plan.ts"
import { faultSteps, withinBudget } from "#harness/manifests/application/random-steps.ts"
import type { Placed } from "#harness/manifests/application/trial.ts"
import { logUniform } from "#harness/generate/numbers.ts"

const settle: Step = { type: "settle" }
const rollback: Step = { type: "apply", prune: true }
export const upgradeStep = ({ helm, to }: Pick<Upgrade, "helm" | "to">): Step => ({
  type: "apply",
  objects: to,
  prune: true,
  ...(helm && { helm })
})

export const isUpgrade = (step: Step): boolean =>
  step.type === "apply" && step.prune === true && step.objects !== undefined
export const isRollback = (step: Step): boolean =>
  step.type === "apply" && step.prune === true && step.objects === undefined

/** `placement` is that of the old version. */
export const upgradeTrials = (
  upgrade: Upgrade,
  placement: ReadonlyArray<Placed>,
  seed: number
): ReadonlyArray<Trial> => {
  const steps = [upgradeStep(upgrade), settle]
  const moves = [...claimUsersByNode(upgrade.from.objects, placement).keys()].map((node): Trial => ({
    condition: "upgrade",
    name: `upgrade-off-${node}`,
    steps: [{ type: "avoid", node }, ...steps],
    seed
  }))
  return [
    { condition: "upgrade", name: "upgrade", steps, seed },
    ...moves,
    { condition: "rollback", name: "rollback", steps: [...steps, rollback, settle], seed }
  ]
}

/** An upgrade that drains and faults interrupt. Half of them are rolled back, whether they have finished or not. */
export const randomUpgrade = (upgrade: Upgrade, budget: FaultBudget): fc.Arbitrary<ReadonlyArray<Step>> => {
  const drain = fc
    .constantFrom(...upgrade.from.topology.workers)
    .map(({ name }): Step => ({ type: "drain", node: name }))
  const disruption = fc.oneof({ weight: 3, arbitrary: drain }, ...faultSteps(upgrade.from, budget))
  const pause = logUniform(1, 30).map((seconds): Step => ({ type: "advance", by_ms: seconds * 1000 }))
  const disruptions = fc.array(fc.tuple(pause, disruption), { minLength: 1, maxLength: 2 })
  return fc
    .noBias(fc.tuple(disruptions, pause, fc.boolean()))
    .map(([pairs, wait, isRolledBack]) =>
      withinBudget([upgradeStep(upgrade), ...pairs.flat(), ...(isRolledBack ? [wait, rollback] : []), settle], budget)
    )
}
