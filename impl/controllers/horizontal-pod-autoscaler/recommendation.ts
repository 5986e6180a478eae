/**
 * The number of replicas that one metric recommends.
 * Source: pkg/controller/podautoscaler/replica_calculator.go, metrics/utilization.go, v1.36.
 */
import type { PodMetrics } from "#impl/ports/metrics.ts"
import type { MeasuredMetric } from "#model/events/controllers/horizontal-pod-autoscaler.ts"
import * as limits from "#model/limits/controllers/horizontal-pod-autoscaler.ts"
import type { HorizontalPodAutoscaler, MetricSpec, MetricStatus } from "#model/objects/horizontal-pod-autoscaler.ts"
import type { Pod } from "#model/objects/pod.ts"
import { lastingOf } from "#model/objects/pod/roles.ts"
import { amount, canonical, quantity } from "#model/objects/quantity.ts"
import { hasPodLevelRequests, statedRequestOf } from "#model/objects/requests.ts"
import { millisOf } from "#model/objects/time.ts"

export interface Observed {
  readonly spec: HorizontalPodAutoscaler["spec"]
  readonly current: number
  readonly pods: ReadonlyArray<Pod>
  readonly samples: ReadonlyArray<PodMetrics>
  readonly wall_ms: number
  readonly contradicts: typeof contradicts
}
export interface Failure { readonly reason: string; readonly error: string }
export interface Recommendation { readonly replicas: number; readonly from: string; readonly status: MetricStatus }
type Source = NonNullable<MetricSpec["resource"]> & { readonly container?: string }
type Usage = ReadonlyMap<Pod, number>

const sum = (values: Iterable<number>): number => [...values].reduce((a, b) => a + b, 0)

/** True if the pod's CPU usage may still be that of its start. */
const isStarting = ({ status: { conditions, startTime } }: Pod, sample: PodMetrics, wall_ms: number): boolean => {
  const ready = conditions?.find(({ type }) => type === "Ready")
  if (ready === undefined || !startTime) return true
  const changed_ms = ready.lastTransitionTime ? millisOf(ready.lastTransitionTime) : 0
  return millisOf(startTime) + limits.cpuInitialization_ms > wall_ms
    ? ready.status === "False" || sample.wall_ms < changed_ms + limits.metricsWindow_ms
    : ready.status === "False" && millisOf(startTime) + limits.initialReadinessDelay_ms > changed_ms
}

const grouped = ({ container, name }: Source, { pods, samples, wall_ms }: Observed) => {
  const [ready, unready, missing] = [new Map<Pod, number>(), [] as Array<Pod>, [] as Array<Pod>]
  for (const pod of pods) {
    if (pod.metadata.deletionTimestamp !== undefined || pod.status.phase === "Failed") continue
    const sample = samples.find(({ uid }) => uid === pod.metadata.uid)
    const counted = sample?.containers.filter((one) => container === undefined || one.name === container) ?? []
    if (pod.status.phase === "Pending") unready.push(pod)
    else if (counted.length === 0 || (name !== "cpu" && name !== "memory")) missing.push(pod)
    else if (name === "cpu" && isStarting(pod, sample!, wall_ms)) unready.push(pod)
    else ready.set(pod, sum(counted.map(({ cpu_m, memory_bytes }) => name === "cpu" ? cpu_m : memory_bytes)))
  }
  return { ready, unready, missing }
}

/** The pod's request, or an error message. */
const requestOf = ({ container, name }: Source, { metadata, spec }: Pod): number | string => {
  if (container === undefined && hasPodLevelRequests(spec)) {
    return statedRequestOf(spec, name) ?? `missing pod-level request for ${name} in Pod ${metadata.name}`
  }
  const counted = lastingOf(spec).filter((one) => container === undefined || one.name === container)
  if (counted.length === 0) return `container ${container} not found in Pod ${metadata.name}`
  const lacking = counted.find(({ resources }) => resources?.requests?.[name] === undefined)
  return lacking === undefined ? sum(counted.map(({ resources }) => amount(name, resources!.requests![name]!)))
    : `missing request for ${name} in container ${lacking.name} of Pod ${metadata.name}`
}

const isTolerated = ({ spec: { behavior } }: Observed, ratio: number): boolean => {
  const [down, up] = [behavior?.scaleDown?.tolerance, behavior?.scaleUp?.tolerance]
    .map((given) => given === undefined ? limits.tolerance : quantity(`${given}`))
  return 1 - down! <= ratio && ratio <= 1 + up!
}

/** True if the change is against the usage ratio, as when a rollout's surge adds pods that are not replicas. */
export const contradicts = (ratio: number, change: number): boolean => (ratio - 1) * change < 0

const ofResource = (source: Source, observed: Observed) => {
  const { name, target: { averageUtilization, averageValue } } = source
  const { current, pods, samples } = observed
  if (samples.length === 0) {
    return `unable to get metrics for resource ${name}: no metrics returned from resource metrics API`
  }
  const { missing, ready, unready } = grouped(source, observed)
  if (ready.size === 0) return "did not receive metrics for targeted pods (pods might be unready)"
  const isRaw = averageValue !== undefined
  const error = isRaw ? undefined : pods.map((pod) => requestOf(source, pod)).find((one) => typeof one === "string")
  if (error !== undefined) return error
  const request = (pod: Pod): number => requestOf(source, pod) as number
  const average = (usage: Usage): number => Math.floor(sum(usage.values()) / usage.size)
  const level = (usage: Usage): number =>
    isRaw ? average(usage) : Math.floor(100 * sum(usage.values()) / sum([...usage.keys()].map(request)))
  if (!Number.isFinite(level(ready))) return "no metrics returned matched known pods"
  const target = isRaw ? amount(name, `${averageValue}`) : averageUtilization!
  const ratio = level(ready) / target
  // Pods without a usable sample are assumed to work against the change.
  const usage = new Map(ready)
  if (ratio > 1) for (const pod of [...missing, ...unready]) usage.set(pod, 0)
  for (const pod of ratio < 1 ? missing : []) {
    usage.set(pod, isRaw ? target : Math.floor(request(pod) * Math.max(100, target) / 100))
  }
  const corrected = level(usage) / target
  const proposed = Math.ceil(corrected * usage.size)
  const isReversed = usage.size > ready.size && ((ratio - 1) * (corrected - 1) < 0
    || observed.contradicts(corrected, proposed - current))
  const value = canonical(name === "cpu" ? `${average(ready)}m` : `${average(ready) / 1024}Ki`)!
  return { replicas: isTolerated(observed, corrected) || isReversed ? current : proposed,
    current: { averageValue: value, ...isRaw ? {} : { averageUtilization: level(ready) } } }
}

/** The inputs of `recommend`, as the journal records them. */
export const measure = ({ containerResource, resource }: MetricSpec, observed: Observed): MeasuredMetric => {
  const source: Source | undefined = resource ?? containerResource
  if (source === undefined) return { type: "AverageValue", target: 0, pods: [] }
  const { averageUtilization, averageValue } = source.target
  const { missing, ready, unready } = grouped(source, observed)
  const groups = new Map<Pod, MeasuredMetric["pods"][number]["group"]>()
  for (const pod of missing) groups.set(pod, "missing")
  for (const pod of unready) groups.set(pod, "unready")
  for (const pod of ready.keys()) groups.set(pod, "ready")
  const pods = observed.pods.map((pod) => {
    const request = requestOf(source, pod)
    const measured = { group: groups.get(pod) ?? "ignored", usage: ready.get(pod) ?? 0 }
    return typeof request === "number" ? { ...measured, request } : measured
  })
  return averageValue === undefined ? { type: "Utilization", target: averageUtilization!, pods }
    : { type: "AverageValue", target: amount(source.name, `${averageValue}`), pods }
}

export const recommend = (metric: MetricSpec, observed: Observed): Recommendation | Failure => {
  const { containerResource, external, object, pods, resource, type } = metric
  const reason = `FailedGet${type}Metric`
  const source: Source | undefined = resource ?? containerResource
  if (source === undefined) {
    return { reason, error: `unable to get metric ${(external ?? object ?? pods)?.metric.name}: no ${
      external === undefined ? "custom" : "external"} metrics API is registered` }
  }
  const { container, name, target } = source
  const isRaw = target.averageValue !== undefined
  const result = ofResource(source, observed)
  if (typeof result === "string") {
    return { reason, error: `failed to get ${name} ${isRaw ? "usage" : "utilization"}: ${result}` }
  }
  const { current, replicas } = result
  return {
    replicas, from: isRaw ? `${name} resource`
      : `${name} ${container === undefined ? "" : "container "}resource utilization (percentage of request)`,
    status: container === undefined ? { type, resource: { name, current } }
      : { type, containerResource: { name, container, current } }
  }
}

/** The highest recommendation. If some metrics fail, the others may scale up but not down. */
export const highestOf = (
  results: ReadonlyArray<Recommendation | Failure>, current: number
): Recommendation | Failure | undefined => {
  const failure = results.find((one) => "error" in one)
  const [best] = results.filter((one) => "status" in one).toSorted((a, b) => b.replicas - a.replicas)
  return failure !== undefined && (best === undefined || best.replicas < current) ? failure : best
}
