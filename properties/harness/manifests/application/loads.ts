/** The loads that `check -f` puts on a workload with an autoscaler. */
import type { ScriptObject, StepOf } from "#model/events/steps.ts"
import { amount, canonical } from "#model/objects/quantity.ts"
import { runLimits } from "#harness/files/run-limits.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { autoscalerOf, numberAt, targetOf, templateOf, valuesAt } from "#harness/manifests/application/objects.ts"

/** The autoscaler's maximum. Beyond the limit, the number of busy pods that it scales up to the limit. */
const loadedPods = (autoscaler: ScriptObject | undefined): number => {
  const maximum = numberAt(autoscaler, "spec.maxReplicas", 1)
  if (maximum <= runLimits["loaded pods"]) return maximum
  const metrics = [fieldOf(autoscaler, "spec.metrics")].flat()
  const fallback = numberAt(autoscaler, "spec.targetCPUUtilizationPercentage", 80)
  const targets = metrics.map((metric) => numberAt(metric, "resource.target.averageUtilization", fallback))
  return (runLimits["loaded pods"] * Math.min(100, ...targets)) / 100
}

export interface CustomMetric {
  readonly name: string
  readonly target: unknown
}

/** The Pods, Object and External metrics of an autoscaler's manifest. */
export const customMetricsOf = (autoscaler: unknown): ReadonlyArray<CustomMetric> =>
  ["pods", "object", "external"]
    .flatMap((type) => valuesAt(autoscaler, `spec.metrics.${type}`))
    .map(({ value }) => ({ name: String(fieldOf(value, "metric.name")), target: fieldOf(value, "target") }))

/**
 * The total of a metric, as a quantity. More pods do not lower a metric with a `value` as its target, so any total
 * above that target scales up to the maximum. If the maximum is beyond the limit, the total stays at the target.
 */
const totalOf = (target: unknown, autoscaler: ScriptObject | undefined, share: number): string => {
  const maximum = numberAt(autoscaler, "spec.maxReplicas", 1)
  const limit = runLimits["loaded pods"]
  const average = fieldOf(target, "averageValue")
  const value = fieldOf(target, "value")
  const isAverage = value === undefined || (average !== undefined && fieldOf(target, "type") !== "Value")
  const multiple = isAverage ? share * Math.min(maximum, limit) : Math.min(2 * share, maximum > limit ? 1 : 2)
  const target_m = amount("cpu", String((isAverage ? average : value) ?? 0))
  return canonical(`${BigInt(Math.floor(multiple * target_m))}m`)!
}

/** A demand of `share` times what the autoscaler's maximum number of pods requests, or serves by its other metrics. */
export const loadOf = (workload: ScriptObject, all: ReadonlyArray<ScriptObject>, share: number): StepOf<"load"> => {
  const autoscaler = autoscalerOf(workload, all)
  const pods = loadedPods(autoscaler)
  const spec = templateOf(workload)?.template.spec
  const ofPod = spec?.resources?.requests?.["cpu"] ?? spec?.resources?.limits?.["cpu"]
  const cpu_m = (ofPod === undefined ? (spec?.containers ?? []) : [spec!]).reduce(
    (sum, { resources }) =>
      sum + amount("cpu", String(resources?.requests?.["cpu"] ?? resources?.limits?.["cpu"] ?? "100m")),
    0
  )
  const totals = customMetricsOf(autoscaler).map(({ name, target }) => [name, totalOf(target, autoscaler, share)])
  return {
    type: "load",
    target: targetOf(workload),
    cpu_m: Math.ceil(cpu_m * pods * share),
    ...(totals.length > 0 && { metrics: Object.fromEntries(totals) })
  }
}
