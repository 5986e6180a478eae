/**
 * Properties of the HorizontalPodAutoscaler controller. Those in this file read its committed statuses. A status is
 * written on the version that the sync read, so it comes with the spec that the decision was made for.
 * Source: pkg/controller/podautoscaler/horizontal.go, v1.36.
 */
import { isOn } from "#model/kinds/releases.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import type { HorizontalPodAutoscaler as Autoscaler } from "#model/objects/horizontal-pod-autoscaler.ts"
import { writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import { changeSyncedPromptly } from "#properties/kubernetes/controllers/horizontal-pod-autoscaler/changes.ts"
import { followsMetrics } from "#properties/kubernetes/controllers/horizontal-pod-autoscaler/decisions.ts"
import { followsLoad } from "#properties/kubernetes/controllers/horizontal-pod-autoscaler/convergence.ts"
import { autoscalerController } from "#properties/kubernetes/controllers/horizontal-pod-autoscaler/scalings.ts"
import { always, type Property, sharing, sometimes, type Traits } from "#properties/framework/property.ts"
import { allowed, prompt, settled } from "#properties/framework/specification/checks.ts"

const each = "horizontalpodautoscalers.updated"
/** The change of replicas that this update reports; 0 if it reports none. */
const changeOf = ({ status }: Autoscaler, { previous }: { readonly previous: Autoscaler }): number =>
  status.lastScaleTime === previous.status.lastScaleTime ? 0 : status.desiredReplicas - (status.currentReplicas ?? 0)

const traits: Traits = { releasedBy: ["horizontalpodautoscalers/status"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  always({
    id: "horizontal-pod-autoscaler.scales-within-bounds",
    says: "a HorizontalPodAutoscaler scales its target only to between minReplicas and maxReplicas",
    each, while: (autoscaler, context) => changeOf(autoscaler, context) !== 0,
    check: ({ spec: { maxReplicas, minReplicas = 1 }, status: { desiredReplicas } }) =>
      (minReplicas <= desiredReplicas && desiredReplicas <= maxReplicas)
      || `scaled to ${desiredReplicas}, expected ${minReplicas} to ${maxReplicas}`
  }),
  always({
    id: "horizontal-pod-autoscaler.default-rate-respected",
    says: "by default a HorizontalPodAutoscaler at most doubles the replicas, or raises them to 4 or its minimum",
    each, while: (autoscaler, context) => changeOf(autoscaler, context) > 0 && autoscaler.spec.behavior === undefined,
    check: ({ spec: { minReplicas = 1 }, status: { currentReplicas = 0, desiredReplicas } }) => {
      const most = Math.max(2 * currentReplicas, 4, minReplicas)
      return desiredReplicas <= most || `scaled from ${currentReplicas} to ${desiredReplicas}, expected at most ${most}`
    }
  }),
  always({
    id: "horizontal-pod-autoscaler.scaling-to-zero-reported",
    says: "after a scaling, a HorizontalPodAutoscaler's condition ScaledToZero is True exactly if it scaled to zero",
    each, while: (autoscaler, context) => changeOf(autoscaler, context) !== 0
      && isOn("HPAScaleToZero", context.history.releaseOf("horizontal-pod-autoscaler-controller")),
    check: ({ status }) => {
      const isReported = hasCondition(status, "ScaledToZero")
      const found = isReported ? "is True" : "is not True"
      return isReported === (status.desiredReplicas === 0)
        || `scaled to ${status.desiredReplicas}, and its condition ScaledToZero ${found}`
    }
  }),
  followsMetrics,
  allowed(autoscalerController, {
    id: "horizontal-pod-autoscaler.scaling-justified",
    says: "a HorizontalPodAutoscaler scales its target only as its metrics, stabilization windows and policies allow",
    needs: [writersAndFaults], conditions: { "target.scaled": "all" }
  }),
  prompt(autoscalerController, {
    id: "horizontal-pod-autoscaler.bounds-enforced-promptly",
    says: "a target with too few or too many replicas for its HorizontalPodAutoscaler is scaled within two periods",
    needs: [writersAndFaults], work: { bounds: "target.scaled" }
  }),
  settled(autoscalerController, {
    id: "horizontal-pod-autoscaler.within-bounds-at-quiescence",
    says: "at quiescence the replicas of a HorizontalPodAutoscaler's target are within its bounds",
    needs: [writersAndFaults]
  }),
  changeSyncedPromptly,
  followsLoad,
  sometimes({ id: "horizontal-pod-autoscaler.scaled-up", says: "a HorizontalPodAutoscaler scales its target up",
    each, while: (autoscaler, context) => changeOf(autoscaler, context) > 0 }),
  sometimes({ id: "horizontal-pod-autoscaler.scaled-down", says: "a HorizontalPodAutoscaler scales its target down",
    each, while: (autoscaler, context) => changeOf(autoscaler, context) < 0 })
])
