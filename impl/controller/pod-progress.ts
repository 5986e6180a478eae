/**
 * controller/pod-progress: the criteria that ReplicaSets and Jobs share when they rank pods for deletion.
 * Source: pkg/controller/controller_utils.go podPhaseToOrdinal, podReadyTime, maxContainerRestarts, v1.36.
 */
import type { ContainerStatus, Pod } from "#model/objects/pod.ts"
import { sidecarsOf } from "#model/objects/pod/roles.ts"
import { millisOf } from "#model/objects/time.ts"

export const phaseRank = ({ status }: Pod): number => ["Pending", "Unknown", "Running"].indexOf(status.phase)

/** When the pod became ready; undefined while it is not. Without a timestamp it counts as ready last (Infinity). */
export const readySince = (pod: Pod): number | undefined => {
  const ready = pod.status.conditions?.find(({ type }) => type === "Ready")
  const timestamp = ready?.lastTransitionTime ?? undefined
  return ready?.status !== "True" ? undefined : timestamp === undefined ? Infinity : millisOf(timestamp)
}

const mostRestarts = (containers: ReadonlyArray<ContainerStatus>): number =>
  containers.reduce((most, { restartCount }) => Math.max(most, restartCount), 0)

/** Negative if `a` restarted more often: regular containers decide, and sidecars break a tie. */
export const byRestarts = (a: Pod, b: Pod): number => {
  const regular = ({ status }: Pod): number => mostRestarts(status.containerStatuses ?? [])
  const sidecars = ({ spec, status }: Pod): number => mostRestarts((status.initContainerStatuses ?? [])
    .filter(({ name }) => sidecarsOf(spec).some((sidecar) => sidecar.name === name)))
  return regular(b) - regular(a) || sidecars(b) - sidecars(a)
}

/** The time until the pod has been ready for minReadySeconds: at most 0 if it has, and Infinity if it is not ready. */
export const availableIn_ms = (pod: Pod, minReadySeconds: number | undefined, now_ms: number): number => {
  const since_ms = readySince(pod)
  return since_ms === undefined ? Infinity : minReadySeconds ? since_ms + 1000 * minReadySeconds - now_ms : 0
}

/** The time until the next ready pod becomes available, if there is one. */
export const nextAvailableIn_ms = (
  pods: ReadonlyArray<Pod>, minReadySeconds: number | undefined, now_ms: number
): number | undefined => pods.map((pod) => availableIn_ms(pod, minReadySeconds, now_ms))
  .filter((in_ms) => in_ms > 0 && in_ms < Infinity).sort((a, b) => a - b)[0]
