/**
 * The type, defaults and validation of a stored HorizontalPodAutoscaler.
 * Source: kubernetes apis/autoscaling/v2/defaults.go, apis/autoscaling/validation, v1.36.
 */
import { type Causes, forbidden, invalidValue, notNegative, oneOf, required } from "#model/objects/causes.ts"
import { eachItem, requiredIf } from "#model/objects/field-rules.ts"
import { validateMetric, validateObjectReference } from "#model/objects/horizontal-pod-autoscaler/metrics.ts"
import type { NamespacedMeta, Replace, Schemas, With } from "#model/objects/metadata.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"
import { quantity } from "#model/objects/quantity.ts"
import { isOn } from "#model/kinds/releases.ts"

export type GivenHorizontalPodAutoscaler = Schemas["io.k8s.api.autoscaling.v2.HorizontalPodAutoscaler"]
export type HorizontalPodAutoscaler = Replace<With<GivenHorizontalPodAutoscaler, "spec" | "status">, {
  readonly apiVersion: "autoscaling/v2"
  readonly kind: "HorizontalPodAutoscaler"
  readonly metadata: NamespacedMeta
}>

export const guaranteedHorizontalPodAutoscaler: ReadonlyArray<string> = ["metadata.namespace", "spec", "status"]

export type MetricSpec = Schemas["io.k8s.api.autoscaling.v2.MetricSpec"]
export type MetricStatus = Schemas["io.k8s.api.autoscaling.v2.MetricStatus"]
export type ScalingRules = Schemas["io.k8s.api.autoscaling.v2.HPAScalingRules"]
type Spec = HorizontalPodAutoscaler["spec"]

export const period_max_s = 1_800
export const stabilization_max_s = 3_600

const cpuMetric: MetricSpec =
  { type: "Resource", resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 80 } } }
const byAll = { type: "Percent", value: 100, periodSeconds: 15 }
const scaleUp: ScalingRules = { stabilizationWindowSeconds: 0, selectPolicy: "Max",
  policies: [{ type: "Pods", value: 4, periodSeconds: 15 }, byAll] }
const scaleDown: ScalingRules = { selectPolicy: "Max", policies: [byAll] }

export const defaultHorizontalPodAutoscaler = (given: HorizontalPodAutoscaler): HorizontalPodAutoscaler => {
  const { behavior } = given.spec
  return { ...given, spec: { minReplicas: 1, metrics: [cpuMetric], ...given.spec, ...behavior && { behavior: {
    scaleUp: { ...scaleUp, ...behavior.scaleUp }, scaleDown: { ...scaleDown, ...behavior.scaleDown } } } } }
}

/**
 * Converts an autoscaling/v1 object, or a merge patch of one, to autoscaling/v2. Anything else is returned unchanged.
 * Deviates: The annotations in which autoscaling/v1 carries other metrics and the behavior are not converted. No
 * verdict rests on this, because the table of fields has that gap.
 */
export const asVersion2 = (given: object, isPatch = false): object => {
  const { apiVersion, spec, status: _status, ...rest } = given as Readonly<Record<string, unknown>>
  const { targetCPUUtilizationPercentage: averageUtilization, ...others } = (spec ?? {}) as Record<string, unknown>
  const isImplied = isPatch && apiVersion === undefined && averageUtilization !== undefined
  if (apiVersion !== "autoscaling/v1" && !isImplied) return given
  const metrics = averageUtilization === null ? null
    : [{ type: "Resource", resource: { name: "cpu", target: { type: "Utilization", averageUtilization } } }]
  return { ...rest, apiVersion: "autoscaling/v2", spec: averageUtilization === undefined ? others
    : { ...others, metrics } }
}

const inRange = (field: string, value: number, least: 0 | 1, most = Infinity): Causes =>
  value < least ? [invalidValue(field, value, `must be greater than ${least === 0 ? "or equal to " : ""}zero`)]
    : value > most ? [invalidValue(field, value, `must be less than or equal to ${most}`)] : []

const validateRules = (field: string, rules: ScalingRules = {}): Causes => [
  ...inRange(`${field}.stabilizationWindowSeconds`, rules.stabilizationWindowSeconds ?? 0, 0, stabilization_max_s),
  ...oneOf(`${field}.selectPolicy`, rules.selectPolicy, ["Disabled", "Max", "Min"]),
  ...requiredIf(rules.policies?.length === 0, `${field}.policies`, "must specify at least one Policy"),
  ...(rules.policies ?? []).flatMap(({ periodSeconds, type, value }, i) => [
    ...oneOf(`${field}.policies[${i}].type`, type, ["Percent", "Pods"]),
    ...inRange(`${field}.policies[${i}].value`, value, 1),
    ...inRange(`${field}.policies[${i}].periodSeconds`, periodSeconds, 1, period_max_s)]),
  ...notNegative(`${field}.tolerance`, quantity(`${rules.tolerance ?? 0}`))
]

const validateMinReplicas = (minReplicas: number, release: string | undefined): Causes => {
  const least = isOn("HPAScaleToZero", release) ? 0 : 1
  return minReplicas >= least ? []
    : [invalidValue("spec.minReplicas", minReplicas, `must be greater than or equal to ${least}`)]
}

const validateSpec = (
  { behavior, maxReplicas, metrics = [], minReplicas = 1, scaleTargetRef }: Spec, release: string | undefined
): Causes => [
  ...validateMinReplicas(minReplicas, release),
  ...minReplicas !== 0 || metrics.some(({ type }) => type === "Object" || type === "External") ? [] : [forbidden(
    "spec.metrics", "must specify at least one Object or External metric to support scaling to zero replicas")],
  ...maxReplicas === 0 ? [required("spec.maxReplicas", "must be set and greater than 0")] : [],
  ...maxReplicas >= minReplicas ? []
    : [invalidValue("spec.maxReplicas", maxReplicas, "must be greater than or equal to `minReplicas`")],
  ...validateObjectReference(scaleTargetRef, "spec.scaleTargetRef"),
  .../^.+\//.test(scaleTargetRef.apiVersion ?? "") || scaleTargetRef.kind === "ReplicationController" ? []
    : [invalidValue("spec.scaleTargetRef.apiVersion", scaleTargetRef.apiVersion ?? "",
      "apiVersion must specify API group")],
  ...eachItem(metrics, "spec.metrics", validateMetric), ...validateRules("spec.behavior.scaleUp", behavior?.scaleUp),
  ...validateRules("spec.behavior.scaleDown", behavior?.scaleDown)
]

export const validateHorizontalPodAutoscaler = (
  { metadata, spec }: HorizontalPodAutoscaler, release?: string
): Causes => [...validateMeta(metadata, true, dnsSubdomain, true), ...validateSpec(spec, release)]

export const validateHorizontalPodAutoscalerUpdate = (
  { metadata, spec, status }: HorizontalPodAutoscaler, existing: HorizontalPodAutoscaler, release?: string
): Causes => [...validateMetaUpdate(metadata, existing.metadata), ...validateSpec(spec, release),
  ...notNegative("status.currentReplicas", status.currentReplicas),
  ...notNegative("status.desiredReplicas", status.desiredReplicas)]
