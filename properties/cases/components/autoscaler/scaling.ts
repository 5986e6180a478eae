/** The objects and the form that most cases of HorizontalPodAutoscalers share. */
import type { OperationOf } from "#model/events/operations.ts"
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  container,
  create,
  type Fields,
  named,
  podSpecWith,
  type Steps
} from "#harness/generate/sessions/steps.ts"
import { caseId, type Situation } from "#properties/cases/case.ts"
import { createWorkload } from "#properties/cases/components/shared/workloads.ts"
import { counted } from "#properties/cases/objects.ts"
import { type Counts, throughout } from "#properties/cases/outcomes.ts"

export const autoscalers = "horizontalpodautoscalers"
const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" }
export const autoscaler = (spec: Fields): SessionStep =>
  create(autoscalers, named("web", { spec: { scaleTargetRef, ...spec } }))
export const requests = (cpu: string): Fields => ({ resources: { requests: { cpu } } })
export const requesting = podSpecWith({}, container(requests("100m")))
export const target = createWorkload("deployments", { replicas: 2 }, requesting)
export const scaledTo = (replicas: number): Counts => counted("deployments", 1, { spec: { replicas } })

export const withCondition = (type: string, status: string, reason: string): Counts =>
  counted(autoscalers, 1, { status: { conditions: [{ type, status, reason }] } })
export const inactive = (reason: string): Counts => withCondition("ScalingActive", "False", reason)

export const halfUsed = { name: "cpu", target: { type: "Utilization", averageUtilization: 50 } }
export const byCpu = { type: "Resource", resource: halfUsed }
export const atOnce = { stabilizationWindowSeconds: 0 }

export type Totals = NonNullable<OperationOf<"load.set">["metrics"]>

export const loadAt = (at_ms: number, metrics: Totals | undefined): Omit<OperationOf<"load.set">, "id"> => ({
  type: "load.set",
  at_ms,
  namespace: caseId,
  kind: "Deployment",
  name: "web",
  cpu_m: 0,
  ...(metrics && { metrics })
})

export interface Scaling {
  /** The load of all pods together. One pod is meant to take 50m. */
  readonly cpu_m: number
  /** The totals of the Pods, Object and External metrics. */
  readonly metrics?: Totals
  readonly from?: number
  readonly to: number
  /** The size for the first minute. */
  readonly via?: number
  readonly also?: Counts
  readonly podSpec?: Fields
  /** The steps before the creation of the Deployment. */
  readonly others?: Steps
}

/** The HPA comes when the pods have metrics. Source: pkg/controller/podautoscaler, v1.36. */
export const scales = (
  name: string,
  spec: Fields,
  { also = [], cpu_m, from = 2, metrics, others = [], podSpec = requesting, to, via = to }: Scaling
): Situation => ({
  name,
  given: [...others, createWorkload("deployments", { replicas: from }, podSpec)],
  operations: [{ ...loadAt(-20_000, metrics), cpu_m, memory_mib: 500 }],
  when: [after(30_000, autoscaler({ maxReplicas: 6, metrics: [byCpu], ...spec }))],
  timeline: throughout(scaledTo(via), { from_ms: 40_000, until_ms: 58_000 }),
  ends: [...scaledTo(to), ...counted(autoscalers, 1, { status: { currentReplicas: to, conditions: [{}] } }), ...also]
})

export const byAverage = (name: string, averageValue: string): Fields => ({
  type: "Resource",
  resource: { name, target: { type: "AverageValue", averageValue } }
})
export const ofContainer = (name: string): Fields => ({
  type: "ContainerResource",
  containerResource: { ...halfUsed, container: name }
})
