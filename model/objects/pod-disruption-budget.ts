/**
 * The type and validation of a stored PodDisruptionBudget. Spec: model/controllers/disruption.ts.
 * Source: kubernetes apis/policy/validation ValidatePodDisruptionBudget and related, registry/policy, v1.36.
 */
import { type Causes, invalidValue, notNegative, oneOf } from "#model/objects/causes.ts"
import { withCondition } from "#model/objects/conditions.ts"
import { selects, validateLabelSelector } from "#model/objects/label-selector.ts"
import type { NamespacedMeta, Schemas, With } from "#model/objects/metadata.ts"
import { validateMeta } from "#model/objects/metadata-rules.ts"
import { pathSegment } from "#model/objects/names.ts"
import { timeOf } from "#model/objects/time.ts"

export type GivenPodDisruptionBudget = Schemas["io.k8s.api.policy.v1.PodDisruptionBudget"]
export type PodDisruptionBudgetSpec = Schemas["io.k8s.api.policy.v1.PodDisruptionBudgetSpec"]

export interface PodDisruptionBudget {
  readonly apiVersion: "policy/v1"
  readonly kind: "PodDisruptionBudget"
  readonly metadata: With<NamespacedMeta, "generation">
  readonly spec: PodDisruptionBudgetSpec
  readonly status: With<Schemas["io.k8s.api.policy.v1.PodDisruptionBudgetStatus"], (typeof counts)[number]>
}

const counts = ["disruptionsAllowed", "currentHealthy", "desiredHealthy", "expectedPods"] as const
export const guaranteedPodDisruptionBudget: ReadonlyArray<string> = ["metadata.namespace", "metadata.generation",
  "spec", ...counts.map((name) => `status.${name}`)]

export const defaultPodDisruptionBudget = (given: PodDisruptionBudget): PodDisruptionBudget =>
  ({ ...given, spec: given.spec ?? {} })

/** The status of a new budget, before its controller has synced it. */
export const newPodDisruptionBudget = (budget: PodDisruptionBudget): PodDisruptionBudget =>
  ({ ...budget, status: { disruptionsAllowed: 0, currentHealthy: 0, desiredHealthy: 0, expectedPods: 0 } })

/** Whether the budget selects the pod. An absent selector matches no pod, and an empty one matches all. */
export const covers = (
  { metadata, spec: { selector } }: PodDisruptionBudget, pod: Pick<NamespacedMeta, "labels" | "namespace">
): boolean => selector !== undefined && metadata.namespace === pod.namespace && selects(selector, pod.labels ?? {})

type Status = PodDisruptionBudget["status"]
/**
 * Returns the status with the DisruptionAllowed condition that matches its disruptionsAllowed.
 * Source: component-helpers apps/poddisruptionbudget/helpers.go UpdateDisruptionAllowedCondition, v1.36.
 */
export const withDisruptionAllowed = (status: Status, now_ms: number, failure?: string): Status => {
  const { conditions = [], disruptionsAllowed, observedGeneration } = status
  const isAllowed = disruptionsAllowed > 0
  const state = isAllowed ? "True" : "False"
  const condition = {
    type: "DisruptionAllowed", status: state, message: failure ?? "",
    reason: failure !== undefined ? "SyncFailed" : isAllowed ? "SufficientPods" : "InsufficientPods",
    lastTransitionTime: timeOf(now_ms),
    ...(observedGeneration === undefined ? {} : { observedGeneration })
  }
  return { ...status, conditions: withCondition(conditions, condition) }
}

const validateShare = (value: number | string | undefined, field: string): Causes => {
  if (typeof value !== "string") return notNegative(field, value)
  if (!/^\d+%$/.test(value)) {
    return [invalidValue(field, value, "a valid percent string must be a numeric string followed by an ending '%' "
      + "(e.g. '1%',  or '93%', regex used for validation is '[0-9]+%')")]
  }
  return Number.parseInt(value, 10) <= 100 ? [] : [invalidValue(field, value, "must not be greater than 100%")]
}

const validateSpec = (spec: PodDisruptionBudgetSpec): Causes => {
  const { maxUnavailable, minAvailable, selector, unhealthyPodEvictionPolicy } = spec
  return [
    ...(minAvailable !== undefined && maxUnavailable !== undefined
      ? [invalidValue("spec", spec, "minAvailable and maxUnavailable cannot be both set")] : []),
    ...validateShare(minAvailable, "spec.minAvailable"), ...validateShare(maxUnavailable, "spec.maxUnavailable"),
    ...validateLabelSelector(selector, "spec.selector"),
    ...oneOf("spec.unhealthyPodEvictionPolicy", unhealthyPodEvictionPolicy, ["AlwaysAllow", "IfHealthyBudget"])
  ]
}

export const validatePodDisruptionBudget = ({ metadata, spec }: PodDisruptionBudget): Causes =>
  [...validateMeta(metadata, true, pathSegment), ...validateSpec(spec)]
export const validatePodDisruptionBudgetUpdate = ({ spec }: PodDisruptionBudget): Causes => validateSpec(spec)
export const validatePodDisruptionBudgetStatusUpdate = ({ status }: PodDisruptionBudget): Causes =>
  counts.flatMap((name) => notNegative(`status.${name}`, status[name]))
