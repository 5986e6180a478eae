/** Why a drain cannot remove a pod from its node. */
import { controllerOf } from "#model/controller.ts"
import { hasFailed } from "#model/controllers/disruption/decision.ts"
import type { ApiObject } from "#model/kinds.ts"
import { covers, type PodDisruptionBudget } from "#model/objects/pod-disruption-budget.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive, isReady } from "#model/objects/pod/phase.ts"
import { diagnoseAdmission, diagnoseAwaitedPod, diagnoseCreation } from "#properties/application/diagnosis/creation.ts"
import { diagnosePod } from "#properties/application/diagnosis/pods.ts"
import { patchOf } from "#properties/application/diagnosis/templates.ts"
import type { ApplicationState, Workload } from "#properties/application/state.ts"
import { type Diagnosis, type Remedy, withLead } from "#properties/framework/diagnosis.ts"
import { refOf } from "#properties/framework/object-ref.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"

/** What a budget selects. */
interface Guarded {
  readonly pods: ReadonlyArray<Pod>
  /** The workloads whose templates it selects. */
  readonly workloads: ReadonlyArray<Workload>
  /** The pods that belong to none of these workloads. */
  readonly others: ReadonlyArray<Pod>
}

const guardedBy = (budget: PodDisruptionBudget, state: ApplicationState): Guarded => {
  const pods = state.all("pods").filter((pod) => isActive(pod) && covers(budget, pod.metadata))
  const workloads = state.workloads.filter(({ metadata: { namespace }, spec }) =>
    covers(budget, { namespace, labels: spec.template.metadata?.labels ?? {} })
  )
  const roots = new Set<ApiObject>(workloads)
  return { pods, workloads, others: pods.filter((pod) => !roots.has(state.rootOf(pod))) }
}

const withSpec = (budget: PodDisruptionBudget, fields: object): Remedy["patch"] =>
  patchOf(budget, { ...budget, spec: { ...budget.spec, ...fields } })

const limitField = ({ spec }: PodDisruptionBudget): string =>
  spec.minAvailable === undefined ? "spec.maxUnavailable" : "spec.minAvailable"

/** The disruption controller can apply maxUnavailable only to pods whose controllers have a scale. */
const allowingOne = (budget: PodDisruptionBudget, { others, workloads }: Guarded, scale: number): Remedy => {
  const hasScale = others.length === 0 && workloads.every(({ kind }) => kind !== "DaemonSet")
  const setting = hasScale ? "maxUnavailable: 1" : `minAvailable: ${scale - 1}`
  const outage = scale > 1 ? "" : " A drain then stops the only replica."
  const fields = hasScale
    ? { minAvailable: undefined, maxUnavailable: 1 }
    : { minAvailable: scale - 1, maxUnavailable: undefined }
  return { says: `Set ${setting} in the budget.${outage}`, patch: withSpec(budget, fields) }
}

/** Why some of the guarded pods are not ready, or do not exist. */
const ofShortfall = ({ others, pods, workloads }: Guarded, state: ApplicationState): Diagnosis | undefined => {
  const unready = pods.find((pod) => !isReady(pod))
  if (unready !== undefined) return diagnoseAwaitedPod(unready, state)
  for (const workload of workloads) {
    const diagnosis = diagnoseCreation(workload, state)
    if (diagnosis !== undefined) return withLead(`${nameOf(workload)} lacks a pod.`, diagnosis)
  }
  const owned = others.find((pod) => controllerOf(pod) !== undefined)
  return owned && diagnoseAdmission(owned, 1, state)
}

/**
 * Why the budget allows no eviction of a ready pod. Undefined if it allows one, or selects no pod.
 *
 * With a whole number as minAvailable, `status.expectedPods` counts only the pods that exist. While one of two replicas
 * cannot be created, it is 1, and the budget looks like one that never allows an eviction. So the workloads' replicas
 * decide that. `replicas_min` is a lower bound of them, for pods whose owner the input lacks.
 */
export const diagnoseBudget = (
  budget: PodDisruptionBudget,
  state: ApplicationState,
  replicas_min = 0
): Diagnosis | undefined => {
  const { conditions, currentHealthy, desiredHealthy, disruptionsAllowed, expectedPods } = budget.status
  if (disruptionsAllowed > 0) return undefined
  const guarded = guardedBy(budget, state)
  const about = { object: refOf(budget), field: limitField(budget) }
  if (hasFailed(budget)) {
    const { message } = conditions!.find(({ type }) => type === "DisruptionAllowed")!
    const cause = {
      kind: "budget-uncountable",
      says: `The disruption controller cannot count the budget's pods: ${message}.`
    }
    const remedy = { says: "Set minAvailable to a whole number, or narrow the selector to the pods of one workload." }
    return { ...about, cause, remedy }
  }
  const ofWorkloads = guarded.workloads.reduce((sum, workload) => sum + state.desiredCount(workload), 0)
  const scale = Math.max(ofWorkloads + guarded.others.length, expectedPods, replicas_min)
  if (scale === 0) return undefined
  const counts = `The budget needs ${desiredHealthy} of ${scale} pods to be ready`
  const shortfall = currentHealthy < scale ? ofShortfall(guarded, state) : undefined
  if (desiredHealthy >= scale) {
    const cause = { kind: "budget-allows-none", says: `${counts}, so it never allows an eviction.` }
    const remedy = allowingOne(budget, guarded, scale)
    if (currentHealthy >= scale) return { ...about, cause, remedy }
    const says = `${remedy.says} All its pods must be ready too, and ${currentHealthy} are.`
    return { ...about, cause, remedy: { says } }
  }
  const lead = `${counts} and has ${currentHealthy}.`
  if (shortfall !== undefined) return withLead(lead, shortfall)
  return { ...about, cause: { kind: "budget-used-up", says: lead }, remedy: { says: "Repair the other pods." } }
}

/** The budgets that the API server asks before it evicts the pod. */
export const budgetsOf = (pod: Pod, state: ApplicationState): ReadonlyArray<PodDisruptionBudget> =>
  state.all("poddisruptionbudgets").filter((budget) => covers(budget, pod.metadata))

/** Undefined if the rules know nothing that keeps the pod. `replicas_min` is that of `diagnoseBudget`. */
export const diagnoseEviction = (pod: Pod, state: ApplicationState, replicas_min = 0): Diagnosis | undefined => {
  if (pod.metadata.deletionTimestamp !== undefined) return diagnosePod(pod, state)
  const budgets = budgetsOf(pod, state)
  const [budget, second] = budgets
  if (budget === undefined) return undefined
  if (second !== undefined) {
    const says = `The API server evicts no pod that has several budgets: ${budgets.map(nameOf).join(", ")}.`
    const remedy = { says: "Let only one of them select the pod." }
    return { cause: { kind: "several-budgets", says }, object: refOf(second), field: "spec.selector", remedy }
  }
  if (isReady(pod) || hasFailed(budget)) return diagnoseBudget(budget, state, replicas_min)
  const { currentHealthy, desiredHealthy } = budget.status
  const needed = desiredHealthy === 1 ? "1 pod" : `${desiredHealthy} pods`
  const counts = `The budget needs ${needed} to be ready and has ${currentHealthy}`
  return {
    cause: { kind: "budget-keeps-unready-pod", says: `${counts}, so it protects even a pod that is not ready.` },
    object: refOf(budget),
    field: "spec.unhealthyPodEvictionPolicy",
    remedy: {
      says: "Set unhealthyPodEvictionPolicy: AlwaysAllow in the budget.",
      patch: withSpec(budget, { unhealthyPodEvictionPolicy: "AlwaysAllow" })
    }
  }
}
