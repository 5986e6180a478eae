/** What an operator changes about a result: it may react to the upgrade, and it undoes changes of its objects. */
import { controllerOf } from "#model/controller.ts"
import { operatorOf } from "#model/objects/restored-pods.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { Explanation } from "#properties/application/forecast/workloads.ts"
import type { ApplicationState } from "#properties/application/state.ts"

/** The operator of the pod, or of its workload. */
export const operatorBehind = (pod: Pod, state: ApplicationState): string | undefined =>
  operatorOf(state.rootOf(pod)) ?? operatorOf(pod)

/** The explanation with the operator's remedy in place of its own, and without a patch. */
export const leftTo = <E extends Explanation>(operator: string, explanation: E): E => {
  const remedy = `Change this in the settings of ${operator}, which would undo a direct change.`
  const { diagnosis } = explanation
  return { ...explanation, remedy, ...(diagnosis && { diagnosis: { ...diagnosis, remedy: { says: remedy } } }) }
}

/** For an explanation whose remedy changes the pod's workload. */
export const throughOperator = <E extends Explanation>(explanation: E, pod: Pod, state: ApplicationState): E => {
  const operator = operatorBehind(pod, state)
  return operator === undefined ? explanation : leftTo(operator, explanation)
}

/**
 * For a replacement that finds no node or does not become ready. An operator may give the next pod another node or
 * volume. The pod of a StatefulSet keeps its claims, whichever operator manages the set.
 */
export const unlessOperatorActs = <E extends Explanation>(explanation: E, pod: Pod, state: ApplicationState): E => {
  const operator = operatorBehind(pod, state)
  if (operator === undefined || controllerOf(pod)?.kind === "StatefulSet") return explanation
  const dependsOn = {
    what: `whether ${operator} replaces the pod in another way`,
    check: "Replace one node of a test cluster, and watch the operator's pods."
  }
  return { ...explanation, dependsOn }
}
