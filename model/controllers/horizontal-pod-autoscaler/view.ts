/**
 * What the rules of a HorizontalPodAutoscaler read, computed from API objects and samples of usage.
 * Source: pkg/controller/podautoscaler/replica_calculator.go groupPods, calculateRequests, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { EventOf } from "#model/events.ts"
import type { AutoscalerView, MeasuredMetric } from "#model/events/controllers/horizontal-pod-autoscaler.ts"
import {
  cpuInitialization_ms,
  initialReadinessDelay_ms,
  metricsWindow_ms
} from "#model/limits/controllers/horizontal-pod-autoscaler.ts"
import type { HorizontalPodAutoscaler, MetricSpec, ScalingRules } from "#model/objects/horizontal-pod-autoscaler.ts"
import type { Pod } from "#model/objects/pod.ts"
import { lastingOf } from "#model/objects/pod/roles.ts"
import { amount, quantity } from "#model/objects/quantity.ts"
import { hasPodLevelRequests, statedRequestOf } from "#model/objects/requests.ts"
import { millisOf } from "#model/objects/time.ts"

type Spec = HorizontalPodAutoscaler["spec"]
type Rules = NonNullable<AutoscalerView["behavior"]>["scaleUp"]
type Source = NonNullable<MetricSpec["resource"]> & { readonly container?: string }
type MeasuredPod = MeasuredMetric["pods"][number]
export type Samples = EventOf<"metrics">["pods"]

const rulesOf = ({
  policies = [],
  selectPolicy = "Max",
  stabilizationWindowSeconds,
  tolerance
}: ScalingRules = {}): Rules => ({
  policies: policies as Rules["policies"],
  selectPolicy: selectPolicy as Rules["selectPolicy"],
  ...(stabilizationWindowSeconds !== undefined && { stabilizationWindowSeconds }),
  ...(tolerance !== undefined && { tolerance: quantity(`${tolerance}`) })
})

/** `replicas` are those in the spec of the target's scale. */
export const viewOf = ({ behavior, maxReplicas, minReplicas = 1 }: Spec, replicas: number): AutoscalerView => {
  const view = { replicas, minReplicas, maxReplicas }
  if (behavior === undefined) return view
  return { ...view, behavior: { scaleUp: rulesOf(behavior.scaleUp), scaleDown: rulesOf(behavior.scaleDown) } }
}

const sum = (values: ReadonlyArray<number>): number => values.reduce((total, value) => total + value, 0)

/** False if the sample may still show the CPU usage of the pod's start. */
const hasSettledCpu = ({ status }: Pod, sampled_ms: number, wall_ms: number): boolean => {
  const condition = status.conditions?.find(({ type }) => type === "Ready")
  if (condition === undefined || !status.startTime) return false
  const started_ms = millisOf(status.startTime)
  const transition_ms = condition.lastTransitionTime ? millisOf(condition.lastTransitionTime) : -Infinity
  if (wall_ms < started_ms + cpuInitialization_ms)
    return condition.status !== "False" && transition_ms + metricsWindow_ms <= sampled_ms
  return condition.status !== "False" || started_ms + initialReadinessDelay_ms <= transition_ms
}

const isCounted = ({ container }: Source, { name }: { readonly name: string }): boolean => (container ?? name) === name

const usageOf = (source: Source, pod: Pod, samples: Samples, wall_ms: number): MeasuredPod => {
  if (hasDeletionTimestamp(pod) || pod.status.phase === "Failed") return { group: "ignored", usage: 0 }
  if (pod.status.phase === "Pending") return { group: "unready", usage: 0 }
  const sample = samples.find(({ uid }) => uid === pod.metadata.uid)
  const containers = sample?.containers.filter((container) => isCounted(source, container)) ?? []
  if (containers.length === 0 || !["cpu", "memory"].includes(source.name)) return { group: "missing", usage: 0 }
  if (source.name === "memory")
    return { group: "ready", usage: sum(containers.map(({ memory_bytes }) => memory_bytes)) }
  if (!hasSettledCpu(pod, sample!.wall_ms, wall_ms)) return { group: "unready", usage: 0 }
  return { group: "ready", usage: sum(containers.map(({ cpu_m }) => cpu_m)) }
}

const requestOf = (source: Source, { spec }: Pod): Pick<MeasuredPod, "request"> => {
  if (hasPodLevelRequests(spec) && source.container === undefined) {
    const request = statedRequestOf(spec, source.name)
    return request === undefined ? {} : { request }
  }
  const requests = lastingOf(spec)
    .filter((container) => isCounted(source, container))
    .map(({ resources }) => resources?.requests?.[source.name])
  if (requests.length === 0 || requests.includes(undefined)) return {}
  return { request: sum(requests.map((request) => amount(source.name, request!))) }
}

/** `pods` are those that the target selects. Only metrics of resources have samples. */
export const metricsOf = (
  { metrics = [] }: Spec,
  pods: ReadonlyArray<Pod>,
  samples: Samples,
  wall_ms: number
): ReadonlyArray<MeasuredMetric> =>
  metrics.map(({ containerResource, resource: source = containerResource }) => {
    if (source === undefined) return { type: "AverageValue", target: 0, pods: [] }
    const { averageUtilization = 0, averageValue } = source.target
    const measured = pods.map((pod) => ({ ...usageOf(source, pod, samples, wall_ms), ...requestOf(source, pod) }))
    return averageValue === undefined
      ? { type: "Utilization", target: averageUtilization, pods: measured }
      : { type: "AverageValue", target: amount(source.name, `${averageValue}`), pods: measured }
  })
