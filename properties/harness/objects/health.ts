/**
 * When each tool that waits for an object goes on. tools.ts gives each tool its function.
 * Deviates: Services, Ingresses and custom objects are healthy at once, and a missed progress deadline ends no wait.
 */
import type { ApiObject, Objects } from "#model/kinds.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver, isReady } from "#model/objects/pod/phase.ts"

export interface Health {
  readonly status: "healthy" | "progressing" | "failed"
  /** What keeps a progressing object from becoming healthy, if no property of the application reports that. */
  readonly obstacle?: string
  readonly field?: string
}

/** `isRolledOut` is false for a workload that lacks updated or ready replicas. */
export type HealthCheck = (live: ApiObject, isRolledOut: boolean) => Health

export const healthy: Health = { status: "healthy" }
const progressing: Health = { status: "progressing" }
const failed: Health = { status: "failed" }
const paused: Health = { status: "progressing", obstacle: "it is paused", field: "spec.paused" }
const suspended: Health = { status: "progressing", obstacle: "it is suspended", field: "spec.suspend" }

const healthyIf = (condition: boolean): Health => (condition ? healthy : progressing)

const jobCompletion = ({ spec, status }: Objects["jobs"]): Health => {
  if (hasCondition(status, "Complete")) return healthy
  if (hasCondition(status, "Failed")) return failed
  return spec.suspend === true ? suspended : progressing
}

const podCompletion = ({ status }: Pod): Health =>
  status.phase === "Failed" ? failed : healthyIf(status.phase === "Succeeded")

/** The rules on which Argo CD and kstatus agree. */
const commonHealth: HealthCheck = (live, isRolledOut) => {
  if (live.kind === "Job") return jobCompletion(live)
  if (live.kind === "PersistentVolumeClaim") return healthyIf(live.status.phase !== "Pending")
  return healthyIf(isRolledOut)
}

/** Source: fluxcd/cli-utils, pkg/kstatus/status/core.go; for Jobs fluxcd/pkg, runtime/statusreaders/job.go. */
export const kstatusHealth: HealthCheck = (live, isRolledOut) => {
  if (live.kind === "Job" && live.spec.suspend === true) return healthy
  if (live.kind === "Pod") return healthyIf(isOver(live) || isReady(live))
  if (live.kind === "StatefulSet" && live.spec.updateStrategy.type === "OnDelete") return healthy
  if (live.kind === "Deployment" && live.spec.paused === true) return paused
  return commonHealth(live, isRolledOut)
}

/** Source: Helm, pkg/kube/statuswait.go, wait. Deviates: Helm's own --wait-for-jobs waits for a suspended Job. */
export const helmWaitHealth: HealthCheck = (live, isRolledOut) =>
  live.kind === "Deployment" && live.spec.paused === true ? healthy : kstatusHealth(live, isRolledOut)

/** Source: Helm, pkg/kube/statuswait.go, WatchUntilReady. */
export const helmHookHealth: HealthCheck = (live) => {
  if (live.kind === "Job") return jobCompletion(live)
  return live.kind === "Pod" ? podCompletion(live) : healthy
}

const autoscalerHealth = ({ spec, status }: Objects["horizontalpodautoscalers"]): Health => {
  // A custom target has no scale subresource in the simulator.
  if (spec.scaleTargetRef.apiVersion?.includes(".") === true) return healthy
  const able = status.conditions?.find(({ type }) => type === "AbleToScale")
  if (able?.reason !== "FailedGetScale") return healthyIf(able !== undefined)
  return { status: "progressing", obstacle: "its target does not exist yet", field: "spec.scaleTargetRef" }
}

/** Source: gitops-engine, pkg/health/. */
export const argoHealth: HealthCheck = (live, isRolledOut) => {
  if (live.kind === "Pod") return live.spec.restartPolicy === "Always" && isReady(live) ? healthy : podCompletion(live)
  if (live.kind === "DaemonSet" && live.spec.updateStrategy.type === "OnDelete") return healthy
  if (live.kind === "Deployment" && live.spec.paused === true) return paused
  if (live.kind === "HorizontalPodAutoscaler") return autoscalerHealth(live)
  return commonHealth(live, isRolledOut)
}
