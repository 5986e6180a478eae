/**
 * Recomputes each sync of a HorizontalPodAutoscaler from the objects that it read and the metrics that it was served,
 * and compares the result with the replicas that it committed.
 * Source: pkg/controller/podautoscaler/horizontal.go reconcileAutoscaler, stabilizeRecommendation,
 * stabilizeRecommendationWithBehaviors, convertDesiredReplicasWithRules, convertDesiredReplicasWithBehaviorRate, v1.36.
 */
import type { Line } from "#model/events.ts"
import type { Resource } from "#model/kinds.ts"
import { downscaleStabilization_s } from "#model/limits/controllers/horizontal-pod-autoscaler.ts"
import type { ScalingRules } from "#model/objects/horizontal-pod-autoscaler.ts"
import { ByActor } from "#properties/by-actor.ts"
import { objectsOf } from "#properties/controller/description.ts"
import {
  podsOf, proposalOf, type Situation, type Spec, type Target
} from "#properties/controllers/horizontal-pod-autoscaler/arithmetic.ts"
import type { History } from "#properties/history.ts"
import { always, type MonitorResult, needing, type Property, satisfied, type Subject } from "#properties/property.ts"

/** Values with the times of the controller's monotonic clock. */
type Series = Array<{ readonly at_ms: number; readonly value: number }>
/** What one process remembers of one autoscaler. */
interface Memory { readonly proposals: Series; readonly changes: Series }
interface Decision extends Omit<Situation, "samples"> {
  readonly memory: Memory
  readonly now_ms: number
  expected: number
  why: string
  hasWritten?: true
}

const lastOf = (series: Series, period_s: number, now_ms: number): ReadonlyArray<number> =>
  series.filter(({ at_ms }) => now_ms - 1_000 * period_s < at_ms).map(({ value }) => value)
const clamp = (least: number, value: number, most: number): number => Math.min(most, Math.max(least, value))

/** The furthest that the policies allow in one direction. */
const limitOf = ({ current, memory, now_ms }: Decision, rules: ScalingRules, isUp: boolean): number => {
  if (rules.selectPolicy === "Disabled") return current
  const limits = (rules.policies ?? []).map(({ periodSeconds, type, value }) => {
    const start = current - lastOf(memory.changes, periodSeconds, now_ms).reduce((sum, one) => sum + one, 0)
    if (type === "Pods") return isUp ? start + value : start - value
    return isUp ? Math.ceil(start * (1 + value / 100)) : Math.trunc(start * (1 - value / 100))
  })
  const limit = isUp === (rules.selectPolicy === "Min") ? Math.min(...limits) : Math.max(...limits)
  return isUp ? Math.max(current, limit) : Math.min(current, limit)
}

const normalized = (decision: Decision, proposal: number): number => {
  const { current, memory, now_ms, spec: { behavior } } = decision
  const recent = (window_s: number) => [proposal, ...lastOf(memory.proposals, window_s, now_ms)]
  const highest = Math.max(...recent(behavior?.scaleDown?.stabilizationWindowSeconds ?? downscaleStabilization_s))
  if (behavior === undefined) return Math.min(highest, Math.max(2 * current, 4))
  const { scaleDown = {}, scaleUp = {} } = behavior
  const stabilized = clamp(Math.min(...recent(scaleUp.stabilizationWindowSeconds ?? 0)), current, highest)
  return clamp(limitOf(decision, scaleDown, false), stabilized, limitOf(decision, scaleUp, true))
}

export const withinBounds = ({ maxReplicas, minReplicas = 1 }: Spec, replicas: number): number =>
  clamp(minReplicas, replicas, maxReplicas)

class Decisions {
  readonly #history: History
  /** By the autoscaler's uid. */
  readonly #memories = new ByActor<Memory>()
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
    const { current, expected, hasWritten, memory, spec, why } = decision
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
    if (spec.behavior !== undefined) memory.changes.push({ at_ms: line.clock_ms, value: replicas - current })
    return report(replicas)
  }

  #target(resource: string, uid: string, revision: number): Target {
    return objectsOf(this.#history.at(revision), resource as Resource).get(uid) as Target
  }

  #begin({ actor, clock_ms: now_ms, entity }: Line, read: Subject<"sync.readScale">): undefined {
    const { spec } = this.#history.at(read.revision).horizontalpodautoscalers.get(read.uid)!
    const target = this.#target(read.target.resource, read.target.uid, read.target.revision)
    const current = target.spec.replicas
    const memory = this.#memories.get(actor, read.uid)
      ?? { proposals: [{ at_ms: now_ms, value: current }], changes: [] }
    this.#memories.set(actor, read.uid, memory)
    this.#decisions.set(actor, entity, this.#latest = {
      spec, current, memory, now_ms, wall_ms: read.wall_ms, pods: podsOf(this.#history.view(actor, "pods"), target),
      expected: current === 0 ? 0 : withinBounds(spec, current), why: "without a usable metric only the bounds apply"
    })
  }

  #propose({ pods: samples }: Subject<"metrics.served">): undefined {
    const decision = this.#latest
    const proposal = decision && proposalOf({ ...decision, samples })
    if (decision === undefined || proposal === undefined) return
    decision.expected = withinBounds(decision.spec, normalized(decision, proposal))
    decision.why = `the metrics call for ${proposal}, before stabilization, policies and bounds`
    decision.memory.proposals.push({ at_ms: decision.now_ms, value: proposal })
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
