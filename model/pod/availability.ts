/** When a workload counts a pod as available. Source: pkg/api/v1/pod/util.go IsPodAvailable, v1.36. */
import type { Pod } from "#model/objects/pod.ts"
import { millisOf } from "#model/objects/time.ts"

/** True if the pod has been Ready for `minReadySeconds` at that Unix time. */
export const isAvailable = ({ status }: Pod, minReadySeconds: number | undefined, wall_ms: number): boolean => {
  const ready = status.conditions?.find(({ type }) => type === "Ready")
  if (ready?.status !== "True") return false
  if (!minReadySeconds) return true
  return Boolean(ready.lastTransitionTime) && millisOf(ready.lastTransitionTime!) + 1_000 * minReadySeconds <= wall_ms
}
