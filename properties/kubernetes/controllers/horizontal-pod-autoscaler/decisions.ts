/**
 * Recomputes each sync of a HorizontalPodAutoscaler from the objects that it read and the metrics that it was served,
 * and compares the result with the replicas that it committed.
 * Source: pkg/controller/podautoscaler/horizontal.go reconcileAutoscaler, v1.36.
 */
import {
  type Memory, normalized, withChange, withinBounds, withRecommendation
} from "#model/controllers/horizontal-pod-autoscaler/normalization.ts"
import { recommendationOf } from "#model/controllers/horizontal-pod-autoscaler/recommendation.ts"
import { metricsOf, viewOf } from "#model/controllers/horizontal-pod-autoscaler/view.ts"
import type { Line } from "#model/events.ts"
import type { AutoscalerView } from "#model/events/controllers/horizontal-pod-autoscaler.ts"
import type { Resource } from "#model/kinds.ts"
import type { HorizontalPodAutoscaler } from "#model/objects/horizontal-pod-autoscaler.ts"
import type { Pod } from "#model/objects/pod.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { objectsOf } from "#properties/kubernetes/controller/description.ts"
import { podsOf, type Target } from "#properties/kubernetes/controllers/horizontal-pod-autoscaler/targets.ts"
import type { History } from "#properties/framework/history.ts"
import {
  always, type MonitorResult, needing, type Property, satisfied, type Subject
} from "#properties/framework/property.ts"

type Remembered = { -readonly [Field in keyof Memory]: Memory[Field] }
interface Decision {
  readonly spec: HorizontalPodAutoscaler["spec"]
  readonly view: AutoscalerView
  readonly pods: ReadonlyArray<Pod>
  readonly statusReplicas: number | undefined
  readonly wall_ms: number
  readonly memory: Remembered
  readonly now_ms: number
  expected: number
  why: string
  hasWritten?: true
}

class Decisions {
  readonly #history: History
  /** By the autoscaler's uid. */
  readonly #memories = new ByActor<Remembered>()
  /** The syncs in progress, by their entity. */
  readonly #decisions = new ByActor<Decision>()
  /** Metrics are served in the same step as the scale is read. */
  #latest: Decision | undefined

  constructor(history: History) {
    this.#history = history
  }

  onEvent(line: Line): MonitorResult {
    const { actor, entity, event } = line
    if (event.type === "sync.readScale") return this.#begin(line, event)
    if (event.type === "metrics.served") return this.#propose(event)
    if (event.type === "process.crashed" || event.type === "process.stopped") {
      for (const one of [this.#memories, this.#decisions]) one.forget(event.process)
    }
    const decision = this.#decisions.get(actor, entity)
    if (decision === undefined) return undefined
    const { expected, hasWritten, memory, view, why } = decision
    const current = view.replicas
    const report = (actual: number): MonitorResult => actual === expected ? satisfied
      : `${actor} synced ${entity} from ${current} to ${actual} replicas, expected ${expected}: ${why}`
    if (event.type === "key.done") {
      this.#decisions.take(actor, entity)
      return hasWritten ? undefined : report(current)
    }
    if ((event.type !== "sync.wrote" && event.type !== "sync.failed") || event.subresource !== "scale") return undefined
    decision.hasWritten = true
    if (event.type === "sync.failed") return undefined
    const { replicas } = this.#target(event.resource, event.uid, event.revision!).spec
    memory.changes = withChange(memory, view, replicas, line.clock_ms)
    return report(replicas)
  }

  #target(resource: string, uid: string, revision: number): Target {
    return objectsOf(this.#history.at(revision), resource as Resource).get(uid) as Target
  }

  #begin({ actor, clock_ms: now_ms, entity }: Line, read: Subject<"sync.readScale">): undefined {
    const { spec, status } = this.#history.at(read.revision).horizontalpodautoscalers.get(read.uid)!
    const target = this.#target(read.target.resource, read.target.uid, read.target.revision)
    const current = target.spec.replicas
    const memory = this.#memories.get(actor, read.uid)
      ?? { recommendations: [{ at_ms: now_ms, replicas: current }], changes: [] }
    const view = viewOf(spec, current, status)
    this.#memories.set(actor, read.uid, memory)
    this.#decisions.set(actor, entity, this.#latest = {
      spec, view, memory, now_ms, wall_ms: read.wall_ms, pods: podsOf(this.#history.view(actor, "pods"), target),
      statusReplicas: target.status?.replicas,
      expected: current === 0 ? 0 : withinBounds(view, current), why: "without a usable metric only the bounds apply"
    })
  }

  #propose({ pods: samples, values_m }: Subject<"metrics.served">): undefined {
    const decision = this.#latest
    if (decision === undefined) return
    const { memory, now_ms, pods, spec, statusReplicas, view, wall_ms } = decision
    const proposal = recommendationOf(view, metricsOf(spec, pods, samples, wall_ms, { statusReplicas, values_m }))
    if (proposal === undefined) return
    decision.expected = normalized(view, memory, proposal, now_ms)
    decision.why = `the metrics call for ${proposal}, before stabilization, policies and bounds`
    memory.recommendations = withRecommendation(memory, proposal, now_ms)
  }
}

const needs = ["objects", "controllers", "queues", "users"] as const
export const followsMetrics: Property = { isOurs: true, ...needing(needs, always(
  "horizontal-pod-autoscaler.follows-metrics",
  "each sync of a HorizontalPodAutoscaler sets the replicas that its metrics, stabilization windows and policies give",
  [], (history) => {
    const decisions = new Decisions(history)
    return (line) => decisions.onEvent(line)
  }, ["sync.readScale", "metrics.served", "sync.wrote", "sync.failed", "key.done", "process.crashed",
    "process.stopped"], {
    trust: { taken: "its wall clock and which versions it read, whose contents come from the store; and that it "
      + "wrote the scale: its client must have received that response" }
  }
)) }
