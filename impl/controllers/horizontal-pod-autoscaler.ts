/**
 * horizontal-pod-autoscaler: every 15 s, sets a workload's replicas from its metrics.
 *
 * Source: pkg/controller/podautoscaler/horizontal.go reconcileAutoscaler, v1.36; enqueueHPA, v1.37.
 * Deviates: A HorizontalPodAutoscaler that is recreated under its name between two syncs starts without the past
 * recommendations, which Kubernetes keeps by name. (row recommendations-of-earlier-autoscaler)
 */
import { Effect, Result } from "effect"
import { type ApiError, messageOf } from "#impl/client/errors.ts"
import { controller as make, type Seen, type Services } from "#impl/controller.ts"
import type * as framework from "#impl/controller.ts"
import type { Sync } from "#impl/controller/sync.ts"
import { Past } from "#impl/controllers/horizontal-pod-autoscaler/behavior.ts"
import {
  contradicts, highestOf, measure, recommend
} from "#impl/controllers/horizontal-pod-autoscaler/recommendation.ts"
import type { Observed } from "#impl/controllers/horizontal-pod-autoscaler/observed.ts"
import { multiplied } from "#impl/controllers/horizontal-pod-autoscaler/totals.ts"
import { journalOf } from "#impl/journal.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import type { Metrics } from "#impl/ports/metrics.ts"
import type { AutoscalerView, MeasuredMetric } from "#model/events/controllers/horizontal-pod-autoscaler.ts"
import { keyOf, type Resource, resources } from "#model/kinds.ts"
import { builtInKind, builtInResources, definitions } from "#model/kinds/catalogue.ts"
import { isAtLeast, isOn } from "#model/kinds/releases.ts"
import { scaleAttempts, syncPeriod_ms, workers } from "#model/limits/controllers/horizontal-pod-autoscaler.ts"
import { hasCondition, withCondition } from "#model/objects/conditions.ts"
import { asDefinition, isEstablished } from "#model/objects/custom-resource-definition.ts"
import { equal } from "#model/objects/equality.ts"
import type { HorizontalPodAutoscaler, ScalingRules } from "#model/objects/horizontal-pod-autoscaler.ts"
import { quantity } from "#model/objects/quantity.ts"
import type { Scale } from "#model/objects/scale.ts"
import { parseLabelSelector } from "#model/objects/selector-text.ts"
import { timeOf } from "#model/objects/time.ts"

/** True if the autoscaler may raise a target that has no replicas, because it has removed them itself. */
const scalesFromZero = ({ spec: { metrics = [], minReplicas }, status }: HorizontalPodAutoscaler): boolean =>
  hasCondition(status, "ScaledToZero")
    && (minReplicas !== 0 || metrics.some(({ type }) => type === "Object" || type === "External"))

interface OwnParts extends Pick<Observed, "contradicts" | "multiplied"> {
  readonly release: string | undefined
  readonly scalesFromZero: typeof scalesFromZero
  /** The status of the condition ScaledToZero after a scaling to these replicas. */
  readonly isScaledToZero: (replicas: number) => boolean
}
export interface Parts extends framework.Parts, OwnParts {
  /** The time from the creation of an autoscaler, or a change of its generation, to its sync. */
  readonly delay_ms: number
}
/** The memory is by uid. */
type Input = Seen<"horizontalpodautoscalers", never, OwnParts, Map<string, Past>>

const messages = {
  SucceededGetScale: "the HPA controller was able to get the target's current scale",
  ScaledToZero: "the HPA controller scaled the workload to zero",
  NotScaledToZero: "the HPA controller did not scale the workload to zero",
  ScalingDisabled: "scaling is disabled since the replica count of the target is zero",
  ReadyForNewScale: "recommended size matches current size",
  ScaleUpStabilized: "recent recommendations were lower than current one, applying the lowest recent recommendation",
  ScaleDownStabilized:
    "recent recommendations were higher than current one, applying the highest recent recommendation",
  ScaleUpLimit: "the desired replica count is increasing faster than the maximum scale rate",
  ScaleDownLimit: "the desired replica count is decreasing faster than the maximum scale rate",
  TooManyReplicas: "the desired replica count is more than the maximum replica count",
  TooFewReplicas: "the desired replica count is less than the minimum replica count",
  DesiredWithinRange: "the desired count is within the acceptable range"
} as Readonly<Record<string, string>>

/** Any version of a kind names its resource. */
const resourceOf = (
  { informers }: Services, served: ReadonlyArray<string>, group: string, kind: string
): Resource | undefined => {
  const custom = !served.includes(definitions) ? [] : [...informers.of(definitions).values()].map(asDefinition)
  return (builtInResources.find((one) => builtInKind(one)!.group === group && builtInKind(one)!.kind === kind)
    ?? custom.find((one) => one.spec.group === group && one.spec.names.kind === kind && isEstablished(one))
      ?.metadata.name) as Resource | undefined
}

type Rules = NonNullable<AutoscalerView["behavior"]>["scaleUp"]

const rulesOf = ({ tolerance, ...rules }: ScalingRules = {}): Rules =>
  (tolerance === undefined ? rules : { ...rules, tolerance: quantity(`${tolerance}`) }) as Rules

/** What a sync of a HorizontalPodAutoscaler has observed, as its journal records it. */
const viewOf = (
  { behavior, maxReplicas, minReplicas = 1 }: HorizontalPodAutoscaler["spec"],
  replicas: number,
  scalesFromZero = false
): AutoscalerView => ({
  replicas,
  minReplicas,
  maxReplicas,
  ...(scalesFromZero && { scalesFromZero }),
  ...(behavior !== undefined && {
    behavior: { scaleUp: rulesOf(behavior.scaleUp), scaleDown: rulesOf(behavior.scaleDown) }
  })
})

/** One sync, and the status that it builds. */
class Reconciliation {
  status: HorizontalPodAutoscaler["status"]
  readonly #sync: Sync<"horizontalpodautoscalers">
  readonly #input: Input
  readonly #on: Services
  readonly #metrics: Metrics
  readonly #served: ReadonlyArray<string>
  readonly #record: ReturnType<typeof journalOf<"horizontal-pod-autoscaler.decision">>

  constructor(
    sync: Sync<"horizontalpodautoscalers">, input: Input, on: Services, metrics: Metrics, served: ReadonlyArray<string>
  ) {
    this.#record = journalOf(on.journal, "horizontal-pod-autoscaler.decision", input.object.metadata.uid)
    this.#served = served
    this.status = input.object.status
    this.#sync = sync
    this.#input = input
    this.#on = on
    this.#metrics = metrics
  }

  /** Returns the error of a failed write to the scale. */
  run(): Effect.Effect<ApiError | undefined> {
    return Effect.gen({ self: this }, function*() {
      const { memory, object: { metadata: { generation = 0, namespace, uid }, spec }, parts } = this.#input
      const { client, process } = this.#on
      const { apiVersion = "", kind, name } = spec.scaleTargetRef
      const group = apiVersion.includes("/") ? apiVersion.split("/")[0] : ""
      const resource = resourceOf(this.#on, this.#served, group!, kind)
      const read = resource === undefined ? Result.fail(`no matches for kind "${kind}" in group "${group}"`)
        : yield* Effect.result(Effect.mapError(client.getScale(resource, namespace, name), messageOf))
      if (Result.isFailure(read)) {
        return this.#set("AbleToScale", false, "FailedGetScale",
          `the HPA controller was unable to get the target's current scale: ${read.failure}`)
      }
      this.#sync.readScale(resource!, read.success, process.wall_ms())
      this.#set("AbleToScale", true, "SucceededGetScale")
      const current = read.success.spec.replicas ?? 0
      const past = memory.get(uid) ?? new Past(process.monotonic_ms(), current)
      memory.set(uid, past)
      const { currentMetrics: _metrics, currentReplicas: _replicas, ...rest } = this.status
      this.status = current === 0 ? rest : { ...rest, currentReplicas: current }
      if (isOn("HPAGeneration", parts.release)) this.status = { ...this.status, observedGeneration: generation }
      const desired = this.#desired(read.success, current, past)
      if (desired === undefined) return undefined
      this.#record({ type: "autoscaler.decided", replicas: desired }, desired === current ? "idle" : "scaling")
      if (desired !== current) {
        const written = yield* Effect.result(this.#rescale(resource!, read.success, desired))
        this.#record({ type: Result.isFailure(written) ? "autoscaler.scaleFailed" : "autoscaler.scaled" }, "idle")
        if (Result.isFailure(written)) {
          this.#set("AbleToScale", false, "FailedUpdateScale",
            `the HPA controller was unable to update the target scale: ${messageOf(written.failure)}`)
          return written.failure
        }
        this.#set("AbleToScale", true, "SucceededRescale",
          `the HPA controller was able to update the target scale to ${desired}`)
        if (isOn("HPAScaleToZero", parts.release)) {
          const isAtZero = parts.isScaledToZero(desired)
          this.#set("ScaledToZero", isAtZero, isAtZero ? "ScaledToZero" : "NotScaledToZero")
        }
        if (spec.behavior !== undefined) past.scaled(process.monotonic_ms(), desired - current)
        this.status = { ...this.status, lastScaleTime: timeOf(process.wall_ms()) }
      }
      this.status = { ...this.status, desiredReplicas: desired }
      return undefined
    })
  }

  /** Undefined if the metrics allow no decision. */
  #desired(scale: Scale, current: number, past: Past): number | undefined {
    const { object, parts } = this.#input
    const { spec } = object
    const { maxReplicas, minReplicas = 1 } = spec
    const isFromZero = current === 0 && isOn("HPAScaleToZero", parts.release) && parts.scalesFromZero(object)
    const observed = { type: "autoscaler.observed", view: viewOf(spec, current, isFromZero) } as const
    if (current === 0 && !isFromZero) {
      this.#record(observed, "disabled")
      return this.#set("ScalingActive", false, "ScalingDisabled") ?? 0
    }
    if (current > maxReplicas || (current < minReplicas && !isFromZero)) {
      this.#record(observed, "outOfBounds")
      return current > maxReplicas ? maxReplicas : minReplicas
    }
    this.#record(observed, "measuring")
    past.selector = scale.status.selector
    const recommended = this.#recommended(scale.status, current)
    if (recommended === undefined) return undefined
    const now_ms = this.#on.process.monotonic_ms()
    const stabilized = past.stabilize(spec, now_ms, current, recommended)
    this.#set("AbleToScale", true, stabilized === recommended ? "ReadyForNewScale"
      : stabilized < recommended ? "ScaleUpStabilized" : "ScaleDownStabilized")
    const { reason, replicas } = past.limit(spec, now_ms, current, stabilized)
    this.#set("ScalingLimited", replicas !== stabilized, reason)
    return replicas
  }

  #recommended({ replicas: statusReplicas, selector = "" }: Scale["status"], current: number): number | undefined {
    const { memory, object: { metadata: { namespace }, spec }, parts, view } = this.#input
    if (selector === "") {
      return this.#fail([], "InvalidSelector", "the HPA target's scale is missing a selector")
    }
    const isMatch = parseLabelSelector(selector)
    const pods = [...view.of("pods").values()]
      .filter(({ metadata }) => metadata.namespace === namespace && isMatch(metadata.labels ?? {}))
    const rivals = [...view.of("horizontalpodautoscalers").values()].filter(({ metadata }) => {
      const other = metadata.namespace === namespace ? memory.get(metadata.uid)?.selector : undefined
      return other !== undefined && pods.some((pod) => parseLabelSelector(other)(pod.metadata.labels ?? {}))
    })
    if (rivals.length > 1) {
      return this.#fail([], "AmbiguousSelector",
        `pods by selector ${selector} are controlled by multiple HPAs: [${rivals.map(keyOf).join(" ")}]`)
    }
    const { pods: samples, values_m } = this.#metrics.of(this.#sync.key, pods.map(({ metadata }) => metadata.uid))
    const wall_ms = this.#on.process.wall_ms()
    const observed = { spec, current, statusReplicas, pods, samples, values_m, wall_ms, ...parts }
    const results = (spec.metrics ?? []).map((metric) => recommend(metric, observed))
    this.status = { ...this.status, currentMetrics: results.map((one) => "status" in one ? one.status : { type: "" }) }
    const metrics = (spec.metrics ?? []).map((metric) => measure(metric, observed))
    const best = highestOf(results, current)
    if (best !== undefined && "error" in best) {
      return this.#fail(metrics, best.reason, `the HPA was unable to compute the replica count: ${best.error}`)
    }
    this.#set("ScalingActive", true, "ValidMetricFound",
      `the HPA was able to successfully calculate a replica count from ${best?.from}`)
    if (best === undefined) this.#record({ type: "autoscaler.metricsFailed", metrics }, "idle")
    else this.#record({ type: "autoscaler.recommended", metrics, replicas: best.replicas }, "normalizing")
    return best?.replicas
  }

  #fail(metrics: ReadonlyArray<MeasuredMetric>, reason: string, message: string): undefined {
    this.#record({ type: "autoscaler.metricsFailed", metrics }, "idle")
    return this.#set("ScalingActive", false, reason, message)
  }

  #rescale(resource: Resource, scale: Scale, replicas: number, attempt = 1): Effect.Effect<unknown, ApiError> {
    const { client } = this.#on
    const { name, namespace, uid } = scale.metadata
    this.#sync.acts()
    return this.#sync.write({ verb: "update", resource, subresource: "scale", uid },
      client.updateScale(resource, { ...scale, spec: { replicas } })).pipe(
      Effect.catchTag("Conflict", (conflict) => attempt >= scaleAttempts ? Effect.fail(conflict)
        : Effect.flatMap(client.getScale(resource, namespace, name), (latest) =>
          this.#rescale(resource, latest, replicas, attempt + 1))))
  }

  #set(type: string, isTrue: boolean, reason: string, message = messages[reason]!): undefined {
    const lastTransitionTime = timeOf(this.#on.process.wall_ms())
    this.status = { ...this.status, conditions: withCondition(this.status.conditions ?? [],
      { type, status: isTrue ? "True" : "False", lastTransitionTime, reason, message }) }
  }
}

export const controller = (
  metrics: Metrics, replaced?: Partial<Parts>, served: ReadonlyArray<string> = resources
): Controller =>
  make<"horizontalpodautoscalers", never, OwnParts, Map<string, Past>>("horizontal-pod-autoscaler-controller", {
    queue: "horizontalpodautoscaler", of: "horizontalpodautoscalers", workers, also: { pods: () => [] },
    // Before 1.37, a new or changed autoscaler waits for a whole period too (kubernetes/kubernetes#138294).
    delay_ms: replaced?.delay_ms ?? (isAtLeast(replaced?.release, "1.37") ? 0 : syncPeriod_ms),
    batch_ms: syncPeriod_ms, limiter: { first_ms: syncPeriod_ms, max_ms: syncPeriod_ms },
    parts: {
      contradicts, multiplied, scalesFromZero, isScaledToZero: (replicas) => replicas === 0, release: undefined
    },
    memory: () => new Map(),
    act: (sync, input, on) => Effect.gen(function*() {
      const reconciliation = new Reconciliation(sync, input, on, metrics, served)
      const failure = yield* reconciliation.run()
      if (!equal(reconciliation.status, input.object.status)) {
        sync.acts()
        yield* sync.put(reconciliation.status)
      }
      return failure === undefined ? syncPeriod_ms : yield* Effect.fail(failure)
    })
  })(replaced)
