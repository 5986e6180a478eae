/** Keeps the steps of a counterexample aimed at its workloads, and notices one that has lost its effect. */
import type { Step } from "#model/events/steps.ts"
import { type ScriptObject } from "#model/events/steps.ts"
import { subjectOf } from "#harness/run/script/awaiting.ts"
import { aimOf, subjectOfTarget, withAim } from "#harness/run/script/places.ts"
import { targetOf } from "#harness/manifests/application/objects.ts"
import type { Outcome } from "#harness/manifests/application/trial.ts"

export interface AimedStep {
  readonly step: Step
  /** True if the verdict is inconclusive unless the step affects a workload. */
  readonly mustAffect: boolean
}

/**
 * Gives each step the workloads by which it names its place, or else the demand to have an effect. `concerned` has the
 * subjects of the finding's workloads. `effects` is by the number of the step, in which the deployment is 0.
 */
export const aimedSteps = (
  steps: ReadonlyArray<Step>,
  effects: Outcome["effects"],
  concerned: ReadonlyArray<string>,
  objects: ReadonlyArray<ScriptObject>
): ReadonlyArray<AimedStep> =>
  steps.map((step, index) => {
    const { affected = [], naming = [], place } = effects[index + 1] ?? {}
    const candidates = affected.flatMap((subject) => objects.find((object) => subjectOf(object) === subject) ?? [])
    const own = candidates.filter((object) => concerned.includes(subjectOf(object)))
    const first = own[0] ?? candidates.find(({ kind }) => kind !== "DaemonSet")
    if (place === undefined || first === undefined) return { step, mustAffect: affected.length > 0 }
    // A step has one namespace.
    const workloads = [first, ...own.slice(1).filter(({ metadata }) => metadata.namespace === first.metadata.namespace)]
    const isNamedAgain = steps.some((other) => other !== step && aimOf(other) === place)
    const needsName = isNamedAgain || workloads.length > 1 || !naming.includes(subjectOf(first))
    return { step: { ...withAim(step, needsName ? place : ""), placeOf: workloads.map(targetOf) }, mustAffect: false }
  })

const workloadsNamedBy = (step: Step): ReadonlyArray<string> =>
  "placeOf" in step ? (step.placeOf ?? []).map(subjectOfTarget) : []

/** The steps with the places that they had in this run. */
export const performedSteps = (steps: ReadonlyArray<Step>, { effects }: Outcome): ReadonlyArray<Step> =>
  steps.map((step, index) => {
    if (aimOf(step) === undefined) return step
    return withAim(
      step,
      effects[index + 1]?.place ?? (aimOf(step) || `that of ${workloadsNamedBy(step).join(" and ")}`)
    )
  })

export interface LostEffect {
  /** The number of the step, in which the deployment is 0. */
  readonly number: number
  readonly message: string
  /** False if the scenario does not demand the effect. */
  readonly isDemanded: boolean
}

export const lostEffects = (aimed: ReadonlyArray<AimedStep>, { effects }: Outcome): ReadonlyArray<LostEffect> =>
  aimed.flatMap(({ mustAffect, step }, index) => {
    const number = index + 1
    const effect = effects[number]
    if (effect === undefined) return []
    const named = workloadsNamedBy(step)
    if (!named.every((subject) => effect.affected.includes(subject))) {
      const place = step.type === "loseZone" ? "zone" : "node"
      return {
        number,
        isDemanded: true,
        message: `the ${step.type} step found no ${place} with a pod of ${named.join(" and of ")}`
      }
    }
    if (effect.affected.length > 0) return []
    if (step.type === "drain")
      return { number, isDemanded: mustAffect, message: `the drain of ${effect.place} evicted no pod` }
    const isFault = effect.place !== undefined && step.type !== "avoid"
    if (!mustAffect && !isFault) return []
    // Every other fault of a node hits at least its kubelet.
    const isDemanded = mustAffect || step.type === "killContainers"
    return { number, isDemanded, message: `the ${step.type} step affected no workload` }
  })
