/**
 * The number of replicas that an Object or External metric recommends.
 *
 * Source: pkg/controller/podautoscaler/horizontal.go computeStatusForObjectMetric, computeStatusForExternalMetric;
 * replica_calculator.go, v1.36.
 * Deviates: The kind that an Object metric describes is taken to exist if its group could be that of a CRD.
 * (row metric-of-unknown-kind)
 * Deviates: Without pods, the status has the total as the average. Kubernetes divides by zero there.
 * (row average-without-pods)
 */
import {
  type Failure,
  isTolerated,
  milliQuantity,
  milliValue,
  type Observed,
  type Recommendation
} from "#impl/controllers/horizontal-pod-autoscaler/observed.ts"
import type { MeasuredMetric } from "#model/events/controllers/horizontal-pod-autoscaler.ts"
import { builtInKind, builtInResources } from "#model/kinds/catalogue.ts"
import type { MetricSpec } from "#model/objects/horizontal-pod-autoscaler.ts"
import { ownValue } from "#model/objects/own.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isReady } from "#model/objects/pod/phase.ts"

type ObjectSource = NonNullable<MetricSpec["object"]>

interface Total {
  readonly usage_m: number
  readonly target_m: number
  readonly isPerPod: boolean
}

/** Why the controller cannot ask for the metric. Undefined if it can. */
const errorOf = ({ describedObject: { apiVersion = "", kind }, target }: ObjectSource): string | undefined => {
  const isValue = target.type === "Value" && target.value !== undefined
  const isAverage = target.type === "AverageValue" && target.averageValue !== undefined
  if (!isValue && !isAverage) {
    return "invalid object metric source: neither a value target nor an average value target was set"
  }
  const group = apiVersion.includes("/") ? apiVersion.split("/")[0]! : ""
  const isBuiltIn = builtInResources.some((one) => builtInKind(one)!.group === group && builtInKind(one)!.kind === kind)
  if (isBuiltIn || group.includes(".")) return undefined
  return `unable to map the described object to a resource: no matches for kind "${kind}" in group "${group}"`
}

/** The metric's value and target, or an error message. */
const totalOf = ({ external, object }: MetricSpec, { values_m = {} }: Observed): Total | string => {
  const error = object && errorOf(object)
  if (error !== undefined) return error
  const { metric, target } = (object ?? external)!
  const usage_m = ownValue(values_m, metric.name)
  if (usage_m === undefined) {
    const api = object === undefined ? "external" : "custom"
    return `unable to get metric ${metric.name}: no metrics returned from ${api} metrics API`
  }
  const isPerPod = object === undefined ? target.averageValue !== undefined : target.type === "AverageValue"
  return { usage_m, target_m: milliValue(isPerPod ? target.averageValue! : target.value!), isPerPod }
}

const isServing = (pod: Pod): boolean => pod.status.phase === "Running" && isReady(pod)

export const multiplied: Observed["multiplied"] = (ratio, pods) => Math.ceil(ratio * pods.filter(isServing).length)

/** The replicas, or an error message. */
const replicasFor = ({ isPerPod, target_m, usage_m }: Total, observed: Observed): number | string => {
  const { current, pods, statusReplicas } = observed
  if (isPerPod && isTolerated(observed, usage_m / (target_m * statusReplicas))) return statusReplicas
  const ratio = usage_m / target_m
  if (isPerPod || current === 0) return Math.ceil(ratio)
  if (isTolerated(observed, ratio)) return current
  if (pods.length > 0) return observed.multiplied(ratio, pods)
  return "unable to calculate ready pods: no pods returned by selector while calculating replica count"
}

export const ofTotal = (spec: MetricSpec, observed: Observed): Recommendation | Failure => {
  const { external, object, type } = spec
  const reason = `FailedGet${type}Metric`
  const total = totalOf(spec, observed)
  if (typeof total === "string") return { reason, error: total }
  const replicas = replicasFor(total, observed)
  if (typeof replicas === "string") return { reason, error: replicas }
  const current = total.isPerPod
    ? { averageValue: milliQuantity(Math.ceil(total.usage_m / Math.max(1, observed.statusReplicas))) }
    : { value: milliQuantity(total.usage_m) }
  if (object === undefined) {
    const { metric } = external!
    return { replicas, from: `external metric ${metric.name}`, status: { type, external: { metric, current } } }
  }
  const { describedObject, metric } = object
  const status = { type, object: { describedObject, metric, current } }
  return { replicas, from: `${describedObject.kind} metric ${metric.name}`, status }
}

/** The inputs of `ofTotal`, as the journal records them. */
export const measureTotal = (spec: MetricSpec, observed: Observed): MeasuredMetric => {
  const read = totalOf(spec, observed)
  if (typeof read === "string") return { type: "Total", target: 0, pods: [] }
  const measured = { target: read.target_m, total: read.usage_m }
  if (read.isPerPod) return { type: "TotalPerPod", ...measured, statusReplicas: observed.statusReplicas, pods: [] }
  const pods = observed.pods.map((pod) => ({ group: isServing(pod) ? "ready" : "unready", usage: 0 }) as const)
  return { type: "Total", ...measured, pods }
}
