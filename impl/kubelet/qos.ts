/**
 * Computes a container's memory limit and oom_score_adj.
 * Deviates: A sidecar's OOM score is not lowered to match the containers that depend on it. (row sidecar-oom-score)
 * Source: pkg/kubelet/qos/policy.go GetContainerOOMScoreAdjust, v1.36.
 */
import type { Container, Pod } from "#model/objects/pod.ts"
import { containerTotals } from "#model/objects/pod/resources.ts"
import { amount } from "#model/objects/quantity.ts"
import { podLevelOf } from "#model/objects/requests.ts"

const guaranteed = -997
const bestEffort = 1000

/** Each container gets an equal share of the pod-level request that no container has claimed. */
const sharedRequest_bytes = ({ spec }: Pod): number => {
  const ofPod = podLevelOf(spec, "requests")["memory"]
  if (ofPod === undefined) return 0
  const remaining = amount("memory", ofPod) - amount("memory", containerTotals(spec, "requests")["memory"] ?? "0")
  return Math.floor(remaining / (spec.containers.length + (spec.initContainers?.length ?? 0)))
}

/** The larger a Burstable container's memory request, the lower its score and the later it is killed. */
const scoreOf = (pod: Pod, { resources }: Container, capacity_bytes: number): number => {
  const { spec: { priorityClassName }, status: { qosClass } } = pod
  if (qosClass === "Guaranteed" || priorityClassName === "system-node-critical") return guaranteed
  if (qosClass === "BestEffort") return bestEffort
  const request_bytes = amount("memory", resources.requests?.["memory"] ?? "0") + sharedRequest_bytes(pod)
  const score = 1000 - Math.floor(1000 * request_bytes / Math.max(1, capacity_bytes))
  return Math.min(bestEffort - 1, Math.max(1000 + guaranteed, score))
}

/** In bytes. */
export const memoryLimitOf = ({ spec }: Pod, { resources }: Container): number | undefined => {
  const limit = resources.limits?.["memory"] ?? podLevelOf(spec, "limits")["memory"]
  return limit === undefined ? undefined : amount("memory", limit)
}

/** `capacity_bytes`: the machine's actual memory, regardless of the Node's status. */
export const allowanceOf = (
  pod: Pod, container: Container, capacity_bytes: number
): { readonly memoryLimit?: number; readonly oomScoreAdj: number } => {
  const memoryLimit = memoryLimitOf(pod, container)
  const oomScoreAdj = scoreOf(pod, container, capacity_bytes)
  return memoryLimit === undefined ? { oomScoreAdj } : { oomScoreAdj, memoryLimit }
}
