/**
 * An autoscaler's target ends with the replicas that its load calls for. A run therefore does not end while a change
 * waits for a stabilization window or a policy.
 */
import { isDisabled, withinBounds } from "#model/controllers/horizontal-pod-autoscaler/normalization.ts"
import { recommendationOf } from "#model/controllers/horizontal-pod-autoscaler/recommendation.ts"
import { isRequested, metricsOf, viewOf } from "#model/controllers/horizontal-pod-autoscaler/view.ts"
import { syncPeriod_ms } from "#model/limits/controllers/horizontal-pod-autoscaler.ts"
import type { HorizontalPodAutoscaler as Autoscaler } from "#model/objects/horizontal-pod-autoscaler.ts"
import { keyOf } from "#model/kinds.ts"
import { changesByItself } from "#properties/kubernetes/cluster/quiescence.ts"
import { writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import { podsOf, type Target, targetResourceOf } from
  "#properties/kubernetes/controllers/horizontal-pod-autoscaler/targets.ts"
import { slow, sync_ms } from "#properties/framework/history/bounds.ts"
import { type Context, eventually } from "#properties/framework/property.ts"
import { podsChangeByThemselves } from "#properties/framework/exemptions.ts"

/** A stabilization window or a policy holds the scaling back for longer than a run waits. */
const slowBehavior = { name: "slow-behavior" }

/** No metric gives a recommendation, so the autoscaler keeps the replicas. */
const noUsableMetric = { name: "no-usable-metric" }

/** The autoscaler's behavior has selectPolicy Disabled in the direction that the load calls for. */
const directionDisabled = { name: "direction-disabled" }

/** How long a run waits for windows and policies. They may take hours, and other properties check each step. */
const patience_ms = 900_000 // ASSUMED: three default windows.
/** The reasons of conditions that explain a delay in each direction. */
const holdingBack: Readonly<Record<"scaleUp" | "scaleDown", ReadonlySet<string | undefined>>> = {
  scaleUp: new Set(["ScaleUpStabilized", "ScaleUpLimit"]),
  scaleDown: new Set(["ScaleDownStabilized", "ScaleDownLimit"])
}

const targetOf = ({ metadata, spec }: Autoscaler, { now }: Context): Target | undefined => {
  const resource = targetResourceOf(spec)
  return resource && now[resource].named(`${metadata.namespace}/${spec.scaleTargetRef.name}`) as Target | undefined
}

const isShared = (autoscaler: Autoscaler, context: Context): boolean => {
  const { horizontalpodautoscalers, pods } = context.now
  const own = podsOf(pods, targetOf(autoscaler, context)!)
  return horizontalpodautoscalers.by("namespace", autoscaler.metadata.namespace).some((other) => {
    const target = other.metadata.uid === autoscaler.metadata.uid ? undefined : targetOf(other, context)
    return target !== undefined && podsOf(pods, target).some((pod) => own.includes(pod))
  })
}

export const followsLoad = eventually({
  id: "horizontal-pod-autoscaler.follows-load",
  says: "at quiescence a HorizontalPodAutoscaler's target has the replicas that its load calls for",
  each: "horizontalpodautoscalers", needs: ["pods", "deployments", "replicasets", writersAndFaults],
  recalls: ["metrics.served", "phase.began"],
  while: (autoscaler, context) => {
    const target = targetOf(autoscaler, context)
    return target !== undefined && !isDisabled(viewOf(autoscaler.spec, target.spec.replicas, autoscaler.status))
  },
  unless: [
    { name: "pods-of-several-autoscalers",
      reason: "Kubernetes does not scale a target whose pods another autoscaler selects too.",
      when: isShared },
    // A run in real time ends without waiting for a sync period or a window.
    { name: "not-yet-due",
      reason: "A run in real time ends without waiting for a sync period or a stabilization window.",
      when: (_, { history }) => history.end_ms !== undefined }
  ],
  check: (autoscaler, context) => {
    const { at_ms, history, last, now } = context
    const { spec, status: { conditions = [] } } = autoscaler
    const target = targetOf(autoscaler, context)!
    const [current, pods] = [target.spec.replicas, podsOf(now.pods, target)]
    if (spec.metrics?.some(isRequested) === false) return noUsableMetric
    const served = last("metrics.served", keyOf(autoscaler), "world")
    const began_ms = last("phase.began", "run", "world")?.at_ms ?? 0
    if (served === undefined || served.at_ms < Math.max(began_ms, at_ms - slow(syncPeriod_ms) - sync_ms)) {
      return `has not read the metrics of its ${current} replicas in the last sync period`
    }
    if (pods.some((pod) => changesByItself(history.programs, pod, pod))) return podsChangeByThemselves
    const wall_ms = history.epoch_ms + served.at_ms
    const view = viewOf(spec, current, autoscaler.status)
    const totals = { statusReplicas: target.status?.replicas, values_m: served.event.values_m }
    const proposal = recommendationOf(view, metricsOf(spec, pods, served.event.pods, wall_ms, totals))
    if (proposal === undefined) return noUsableMetric
    const wanted = withinBounds(view, proposal)
    if (wanted === current) return true
    const direction = wanted > current ? "scaleUp" : "scaleDown"
    if (spec.behavior?.[direction]?.selectPolicy === "Disabled") return directionDisabled
    return at_ms - began_ms > patience_ms && conditions.some(({ reason }) => holdingBack[direction].has(reason))
      ? slowBehavior : `has ${current} replicas, expected ${wanted} for its load`
  }
})
