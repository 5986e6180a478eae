/** Why a drain cannot remove a pod from its node. */
import type { Pod } from "#model/objects/pod.ts"
import { covers, type PodDisruptionBudget } from "#model/objects/pod-disruption-budget.ts"
import { isActive, isReady } from "#model/objects/pod/phase.ts"
import { whyUnready } from "#properties/application/forecast/placement.ts"
import { budgetsOf, type Explanation, workloadOf } from "#properties/application/forecast/workloads.ts"
import type { ApplicationState } from "#properties/application/state.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"

export interface Block extends Explanation {
  /** The PodDisruptionBudget, or else the pod's workload. */
  readonly subject: string
  /** True if neither a budget nor a finalizer is the cause, so that the real cluster may not have the block. */
  readonly isUnexplained?: true
}

const byBudget = (pod: Pod, budget: PodDisruptionBudget, state: ApplicationState): Explanation => {
  const { conditions, currentHealthy, desiredHealthy, expectedPods } = budget.status
  const failure = conditions?.find(({ reason }) => reason === "SyncFailed")
  if (failure !== undefined) {
    return {
      cause: `The disruption controller cannot count the budget's pods: ${failure.message}.`,
      remedy: "Set minAvailable to a whole number, or narrow the selector to the pods of one workload."
    }
  }
  const counts = `The budget needs ${desiredHealthy} of ${expectedPods} pods to be ready`
  if (!isReady(pod)) {
    return {
      cause: `${counts} and has ${currentHealthy}, so it protects even a pod that is not ready.`,
      remedy: "Set unhealthyPodEvictionPolicy: AlwaysAllow in the budget."
    }
  }
  if (desiredHealthy >= expectedPods) {
    return {
      cause: `${counts}, so it never allows an eviction.`,
      remedy:
        expectedPods > 1
          ? "Set maxUnavailable: 1 in the budget."
          : "Run 2 replicas with maxUnavailable: 1. That setting alone lets the only replica go down."
    }
  }
  const others = state.all("pods").filter((other) => covers(budget, other.metadata) && isActive(other))
  const unready = others.find((other) => !isReady(other))
  if (unready === undefined) {
    return { cause: `${counts}, and only ${others.length} exist.`, remedy: "Find out why the others are not created." }
  }
  const { cause, remedy } = whyUnready(unready, state)
  return { cause: `${counts} and has ${currentHealthy}. ${cause}`, remedy }
}

export const blockOf = (pod: Pod, state: ApplicationState): Block => {
  const { deletionTimestamp, finalizers = [] } = pod.metadata
  const budgets = deletionTimestamp === undefined ? budgetsOf(pod, state) : []
  const [budget, second] = budgets
  if (second !== undefined) {
    return {
      subject: nameOf(budget!),
      cause: `The API server evicts no pod that has several budgets: ${budgets.map(nameOf).join(", ")}.`,
      remedy: "Let only one of them select the pod."
    }
  }
  if (budget !== undefined) return { subject: nameOf(budget), ...byBudget(pod, budget, state) }
  const subject = workloadOf(pod, state)
  if (deletionTimestamp === undefined || finalizers.length === 0) {
    return { subject, cause: "The pod does not go away.", remedy: "Delete the pod.", isUnexplained: true }
  }
  return {
    subject,
    cause: `The pod is terminating, and nothing removes its finalizer ${finalizers.join(", ")}.`,
    remedy: "Repair the controller of that finalizer, or remove the finalizer."
  }
}
