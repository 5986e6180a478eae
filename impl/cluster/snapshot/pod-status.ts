/** The status patches that the kubelet of a restored cluster writes. */
import type { Container, ContainerStatus, Pod } from "#model/objects/pod.ts"

type State = ContainerStatus["state"]

const statusOf = ({ image = "", name }: Container, state: State): object => {
  const isRunning = state.running !== undefined
  return { name, image, imageID: "", restartCount: 0, ready: isRunning, started: isRunning, state }
}

/** The conditions of readiness gates follow the pod's, since their controllers are not simulated. */
export const readiness = ({ spec }: Pod, isReady: boolean, now: string): ReadonlyArray<object> =>
  ["ContainersReady", ...(spec.readinessGates ?? []).map(({ conditionType }) => conditionType), "Ready"].map(
    (type) => ({ type, status: isReady ? "True" : "False", lastTransitionTime: now })
  )

const ended = (exitCode: number, now: string): State => ({
  terminated: { exitCode, reason: exitCode === 0 ? "Completed" : "Error", finishedAt: now }
})

export const runningStatus = (pod: Pod, ip: string, now: string): object => {
  const { containers, initContainers = [] } = pod.spec
  const running: State = { running: { startedAt: now } }
  return {
    phase: "Running",
    startTime: pod.status.startTime ?? now,
    podIP: ip,
    podIPs: [{ ip }],
    conditions: [{ type: "Initialized", status: "True", lastTransitionTime: now }, ...readiness(pod, true, now)],
    initContainerStatuses: initContainers.map((container) =>
      statusOf(container, container.restartPolicy === "Always" ? running : ended(0, now))
    ),
    containerStatuses: containers.map((container) => statusOf(container, running))
  }
}

export const waitingStatus = (pod: Pod, waiting: NonNullable<State["waiting"]>, now: string): object => ({
  conditions: readiness(pod, false, now),
  containerStatuses: pod.spec.containers.map((container) => statusOf(container, { waiting }))
})

/** The pod fails as `failing` does. */
export const failingStatus = (pod: Pod, failing: Pod, now: string): object => {
  const { containerStatuses, initContainerStatuses, phase } = failing.status
  const message = `it does not start, like pod ${failing.metadata.name} of the snapshot`
  const hasReason = [...(initContainerStatuses ?? []), ...(containerStatuses ?? [])].some(
    ({ state }) => state.waiting?.message !== undefined
  )
  if (phase === "Pending" && !hasReason) return waitingStatus(pod, { reason: "ContainerCreating", message }, now)
  return { phase, conditions: readiness(pod, false, now), containerStatuses, initContainerStatuses }
}

export const endedStatus = (pod: Pod, exitCode: number, now: string): object => ({
  phase: exitCode === 0 ? "Succeeded" : "Failed",
  conditions: readiness(pod, false, now),
  containerStatuses: pod.spec.containers.map((container) => statusOf(container, ended(exitCode, now)))
})
