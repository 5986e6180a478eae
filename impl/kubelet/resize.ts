/**
 * Compares the resources that are allocated to a pod with those that its containers have. Pure.
 * Source: computePodResizeAction, IsPodResizeInProgress and validateMemoryResizeAction in
 * pkg/kubelet/kuberuntime/kuberuntime_manager.go, v1.36.
 * Deviates: The kubelet compares only a container's memory limit with its usage, and not that of the whole pod.
 * (row measured-usage)
 */
import { memoryLimitOf } from "#impl/kubelet/qos.ts"
import { runsOf } from "#impl/kubelet/runs.ts"
import type { PodView } from "#impl/kubelet/runtime-client.ts"
import type { ContainerState, Size } from "#impl/ports/runtime.ts"
import { equal } from "#model/objects/equality.ts"
import type { Container, Pod, PodCondition } from "#model/objects/pod.ts"
import { mayBeResized, resizeInProgress, resizePending } from "#model/objects/pod/resize.ts"
import { containerNamed, initsOf } from "#model/objects/pod/roles.ts"
import { memoryOf } from "#model/objects/programs.ts"
import { timeOf } from "#model/objects/time.ts"

export const sizeOf = ({ spec }: Pod, container: Container): Size => ({
  own: container.resources,
  ofPod: spec.resources
})

const amountsIn = ({ ofPod, own }: Size, resource: string): object => ({
  request: own.requests?.[resource],
  limit: own.limits?.[resource] ?? ofPod?.limits?.[resource]
})

/** Whether the container's resizePolicy demands a restart for the difference between the pod and the instance. */
export const restartsForResize = (pod: Pod, { name, size }: ContainerState): boolean => {
  const container = containerNamed(pod.spec, name)
  if (size === undefined || container?.resizePolicy === undefined) return false
  return container.resizePolicy.some(
    ({ resourceName, restartPolicy }) =>
      restartPolicy === "RestartContainer" &&
      !equal(amountsIn(size, resourceName), amountsIn(sizeOf(pod, container), resourceName))
  )
}

/** The running instances that lack the resources which are allocated to them. */
export const runsToResize = (pod: Pod, view: PodView): ReadonlyArray<ContainerState> => {
  if (!mayBeResized(pod)) return []
  return [...pod.spec.containers, ...initsOf(pod.spec)].flatMap((container) =>
    runsOf(view, container.name).filter(
      ({ size, state }) => state === "running" && size !== undefined && !equal(size, sizeOf(pod, container))
    )
  )
}

/** Why the instances cannot be resized in place. `now_ms` is on the machine's monotonic clock. */
export const resizeError = (pod: Pod, runs: ReadonlyArray<ContainerState>, now_ms: number): string | undefined => {
  const errors = runs.flatMap((run) => {
    const limit_bytes = memoryLimitOf(pod, containerNamed(pod.spec, run.name)!) ?? Infinity
    const used_bytes = Math.ceil(memoryOf(run.program, now_ms - run.started_ms!))
    if (restartsForResize(pod, run) || used_bytes < limit_bytes) return []
    return `attempting to set container "${run.name}" memory limit (${limit_bytes}) below current usage (${used_bytes})`
  })
  return errors.length === 0 ? undefined : `cannot decrease memory limits: ${errors.join(", ")}`
}

/** What one of the two conditions of a resize says. */
export interface ResizeState {
  readonly observedGeneration?: number
  readonly reason?: string
  readonly message?: string
}

export const isResizeCondition = ({ type }: PodCondition): boolean =>
  type === resizePending || type === resizeInProgress

/** Returns no condition without a state. lastTransitionTime is kept while the reason stays. */
export const resizeCondition = (
  type: string,
  state: ResizeState | undefined,
  before: ReadonlyArray<PodCondition>,
  wall_ms: number
): ReadonlyArray<PodCondition> => {
  if (state === undefined) return []
  const now = timeOf(wall_ms)
  const earlier = before.find((condition) => condition.type === type && condition.reason === state.reason)
  return [
    { type, status: "True", ...state, lastProbeTime: now, lastTransitionTime: earlier?.lastTransitionTime ?? now }
  ]
}
