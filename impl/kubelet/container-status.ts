/** Computes a container's API status from its state in the runtime (convertToAPIContainerStatuses). Pure. */
import type { ProbeResults } from "#impl/kubelet/prober.ts"
import type { PodView } from "#impl/kubelet/runtime-client.ts"
import { hasRun, lostExitCode, restartsAfter, runsOf, type ShouldRestart, statusOf } from "#impl/kubelet/runs.ts"
import type { ContainerState as Run } from "#impl/ports/runtime.ts"
import type { Container, ContainerState, ContainerStatus, Pod, PodCondition, Waiting } from "#model/objects/pod.ts"
import { allRestartingReason } from "#model/objects/pod/restart-rules.ts"
import { isSidecar } from "#model/objects/pod/roles.ts"
import { messageAt } from "#model/objects/programs.ts"
import { timeOf } from "#model/objects/time.ts"

export interface StatusInput {
  readonly pod: Pod
  readonly view: PodView
  /** The waiting reason, by container name. */
  readonly waiting: ReadonlyMap<string, Waiting>
  /** No container runs or will be started: each has terminated or counts as terminated. */
  readonly isTerminated: boolean
  /** The worker is stopping the pod, so exited containers are not restarted. */
  readonly isTerminating: boolean
  /** The kubelet has failed the pod at its deadline, or evicts it. */
  readonly failure?: "deadline" | "eviction" | undefined
  readonly restarts: ShouldRestart
  /** All containers restart, so one that the runtime no longer has was removed for that. */
  readonly restartsAll: boolean
  /** The `started` and `ready` results of a container instance's probes. */
  readonly probeResults: ProbeResultsOf
  /** The conditions of a resize that is pending or in progress. */
  readonly resizeConditions: ReadonlyArray<PodCondition>
  readonly wall_ms: number
  readonly hostIP?: string
}

export type ProbeResultsOf = (run: Pick<Run, "id" | "name">) => ProbeResults

/** Returns the object without its undefined fields. */
export const withoutUndefined = <T extends object>(all: { readonly [Field in keyof T]: T[Field] | undefined }): T => {
  const found: Partial<T> = {}
  for (const field in all) if (all[field] !== undefined) found[field] = all[field]
  return found as T
}

/** A kill by the node's OOM killer, as opposed to the container's own limit, is reported as a plain Error. */
const reasonOf = ({ byNode, exitCode, reason }: Run): string =>
  reason === "unknown" ? "Unknown" : reason === "oomKilled" && byNode === undefined ? "OOMKilled"
    : exitCode === 0 ? "Completed" : "Error"
/** The API server serializes an unset timestamp as null, because the Go field is not a pointer. */
const noTimestamp = null as unknown as string
/** The runtime loses an instance's start time in a reboot, and the pod's status may still have it. */
const startedAtOf = (pod: Pod, { id, name, started_wall }: Run): string => {
  if (started_wall !== undefined) return timeOf(started_wall)
  const { containerID, lastState, state } = statusOf(pod, name) ?? {}
  if (containerID === id && state?.running !== undefined) return state.running.startedAt ?? noTimestamp
  return [state?.terminated, lastState?.terminated].find((end) => end?.containerID === id)?.startedAt ?? noTimestamp
}
const terminatedOf = (pod: Pod, run: Run): ContainerState => ({
  terminated: withoutUndefined<NonNullable<ContainerState["terminated"]>>({
    exitCode: run.exitCode!,
    reason: reasonOf(run),
    message: run.reason === "unknown" ? undefined : messageAt(run.program, run.finished_ms! - run.started_ms!),
    containerID: run.id,
    startedAt: startedAtOf(pod, run),
    finishedAt: timeOf(run.finished_wall!)
  })
})
const unknownTermination: ContainerState = { terminated: {
  exitCode: lostExitCode, reason: "ContainerStatusUnknown", startedAt: noTimestamp, finishedAt: noTimestamp,
  message: "The container could not be located when the pod was terminated"
} }

/** The termination before this instance according to the pod's status, since the runtime may have removed it. */
const lastReported = (pod: Pod, { id, name }: Run): ContainerState => {
  const reported = statusOf(pod, name)
  const ends = [reported?.state.terminated, reported?.lastState.terminated]
  return withoutUndefined({ terminated: ends.find((end) => end !== undefined && end.containerID !== id) })
}

/** The default waiting reason, which is PodInitializing in a pod with init containers. */
const defaultWaitingReason = ({ spec }: Pod): string =>
  (spec.initContainers?.length ?? 0) > 0 ? "PodInitializing" : "ContainerCreating"

type Mounts = NonNullable<Container["volumeMounts"]>
type MountStatuses = NonNullable<ContainerStatus["volumeMounts"]>
/** Sharing the list lets status comparisons succeed by identity. */
const mountStatuses = new WeakMap<Mounts, MountStatuses>()
/** ASSUMED: every runtime supports recursive read-only mounts. */
const mountStatusesOf = (mounts: Mounts): MountStatuses => {
  if (!mountStatuses.has(mounts)) {
    mountStatuses.set(mounts, mounts.map(({ mountPath, name, readOnly, recursiveReadOnly = "Disabled" }) => ({
      name, mountPath,
      ...readOnly === true && { readOnly, recursiveReadOnly: recursiveReadOnly === "Disabled" ? "Disabled" : "Enabled" }
    })))
  }
  return mountStatuses.get(mounts)!
}
const noResources = {}

/**
 * A container that the runtime has created reports its image's ID and its resources: those that it runs with, or
 * else those that are allocated to it.
 * Deviates: Images have no digest, so the ID of an image is its name. (row image-ids)
 */
export const containerStatus = (input: StatusInput, container: Container): ContainerStatus => {
  const { volumeMounts } = container
  const status: ContainerStatus =
    { ...statusOfRuns(input, container), ...volumeMounts && { volumeMounts: mountStatusesOf(volumeMounts) } }
  if (status.containerID === undefined) return status
  const requests = container.resources?.requests
  const actual = status.state.running && input.view.containers.get(status.containerID)?.size?.own
  const resources = actual ?? container.resources ?? noResources
  return { ...status, imageID: status.image, resources, ...requests && { allocatedResources: requests } }
}

/**
 * True of a regular container that waited for its restart when the kubelet ended its pod. The kubelet removes its
 * instances before the final status, which then knows only the last exit (TerminatePod in status_manager.go).
 */
const wasEndedInBackOff = ({ isTerminated, pod, waiting }: StatusInput, { exitCode, name }: Run): boolean => {
  if (!isTerminated || exitCode === 0 || pod.metadata.deletionTimestamp !== undefined) return false
  return waiting.get(name)?.reason === "CrashLoopBackOff" && pod.spec.containers.some((one) => one.name === name)
}

const statusOfRuns = (input: StatusInput, { image, name }: Container): ContainerStatus => {
  const { isTerminated, isTerminating, pod, restarts, view, waiting } = input
  const [latest, ...older] = runsOf(view, name)
  // Skip instances that were created but never started.
  const before = older.find(({ state }) => state === "exited")
  const last =
    { lastState: before !== undefined ? terminatedOf(pod, before) : latest ? lastReported(pod, latest) : {} }
  const common = { name, image, imageID: "", ready: false, started: false }
  if (latest?.state === "running") {
    const state = { running: { startedAt: timeOf(latest.started_wall!) } }
    return { ...common, ...last, state, ...input.probeResults(latest), restartCount: latest.attempt,
      containerID: latest.id, image: latest.image }
  }
  // No container of a pod that is being deleted will start, so its last failure is not reported any more.
  const failure = pod.metadata.deletionTimestamp === undefined ? waiting.get(name) : undefined
  const reason = failure ?? { reason: defaultWaitingReason(pod) }
  if (latest?.state === "exited") {
    const ended = terminatedOf(pod, latest)
    if (wasEndedInBackOff(input, latest)) {
      return { ...common, state: unknownTermination, lastState: ended, restartCount: latest.attempt }
    }
    const isOver = isTerminating || isTerminated || !restartsAfter(restarts, pod, name, latest.exitCode!)
    if (isOver || !waiting.has(name)) {
      return { ...common, ...last, state: ended, restartCount: latest.attempt, containerID: latest.id,
        image: latest.image }
    }
    return { ...common, state: { waiting: reason }, lastState: ended, restartCount: latest.attempt,
      containerID: latest.id, image: latest.image }
  }
  if (latest === undefined) return withoutRun(input, name, image, reason)
  if (isTerminated) return { ...common, ...last, state: unknownTermination, restartCount: latest.attempt }
  return { ...common, ...last, state: { waiting: reason }, restartCount: latest.attempt }
}

const whyRemoved =
  { reason: allRestartingReason, message: "The container is removed because RestartAllContainers in place" }
const removedForRestart: Pick<ContainerStatus, "state" | "lastState"> = {
  state: { waiting: whyRemoved },
  lastState: { terminated: { ...unknownTermination.terminated!, ...whyRemoved } }
}

const isEphemeral = ({ spec }: Pod, name: string): boolean =>
  spec.ephemeralContainers?.some((one) => one.name === name) === true

/** The status of a container that the runtime does not know: it never ran, or its records were lost. */
const withoutRun = (input: StatusInput, name: string, image: string, reason: Waiting): ContainerStatus => {
  const { isTerminated, isTerminating, pod, restarts } = input
  const reported = statusOf(pod, name)
  const restartCount = reported?.restartCount ?? 0
  const common = { name, image, imageID: "", ready: false, started: false, restartCount, lastState: {} }
  if (!hasRun(reported)) return { ...common, state: { waiting: reason } }
  const isWaiting = reported!.state.waiting !== undefined
  if (input.restartsAll && !isWaiting && !isTerminated && !isEphemeral(pod, name)) {
    const containerID = reported!.state.terminated?.containerID
    return { ...common, ...removedForRestart, ...containerID && { containerID }, restartCount: restartCount + 1 }
  }
  const lastTermination: ContainerState = reported!.state.terminated === undefined
    ? reported!.lastState.terminated === undefined || reported!.state.running !== undefined
      ? unknownTermination : reported!.lastState
    : { terminated: reported!.state.terminated }
  const willRestart = !isTerminated && !isTerminating
    && (isWaiting || restartsAfter(restarts, pod, name, lastTermination.terminated!.exitCode))
  return willRestart ? { ...common, state: { waiting: reason }, lastState: lastTermination }
    : { ...common, state: lastTermination }
}

/** An init container is ready once it has succeeded. A sidecar is ready like a regular container. */
export const initStatus = (input: StatusInput, container: Container): ContainerStatus => {
  const status = containerStatus(input, container)
  if (isSidecar(container)) return status
  // The status of a container that was removed for a restart of all is a copy of its earlier one.
  const wasRemoved = status.state.waiting?.reason === allRestartingReason
  const ready = wasRemoved ? statusOf(input.pod, container.name)!.ready : status.state.terminated?.exitCode === 0
  return status.ready === ready ? status : { ...status, ready }
}

/** The status of an ephemeral container, which is never ready. */
export const ephemeralStatus = (input: StatusInput, container: Container): ContainerStatus => {
  const { started: _started, ...status } = containerStatus(input, container)
  return { ...status, ready: false }
}

/** In a terminated pod, a container that never ran counts as terminated (TerminatePod in status_manager.go). */
export const asTerminated = (status: ContainerStatus): ContainerStatus =>
  status.state.terminated === undefined && status.lastState.terminated === undefined
    ? { ...status, state: unknownTermination } : status
