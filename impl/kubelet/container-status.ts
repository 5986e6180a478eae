/** Computes a container's API status from its state in the runtime (convertToAPIContainerStatuses). Pure. */
import type { ProbeResults } from "#impl/kubelet/prober.ts"
import type { PodView } from "#impl/kubelet/runtime-client.ts"
import { hasRun, lostExitCode, policyFor, runsOf, type ShouldRestart, statusOf } from "#impl/kubelet/runs.ts"
import type { ContainerState as Run } from "#impl/ports/runtime.ts"
import type { Container, ContainerState, ContainerStatus, Pod, Waiting } from "#model/objects/pod.ts"
import { isSidecar } from "#model/objects/pod/roles.ts"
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
  readonly restarts: ShouldRestart
  /** The `started` and `ready` results of a container instance's probes. */
  readonly probeResults: ProbeResultsOf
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
const terminatedOf = (run: Run): ContainerState => ({
  terminated: withoutUndefined<NonNullable<ContainerState["terminated"]>>({
    exitCode: run.exitCode!,
    reason: reasonOf(run),
    containerID: run.id,
    signal: run.signal,
    startedAt: run.started_wall === undefined ? noTimestamp : timeOf(run.started_wall),
    finishedAt: timeOf(run.finished_wall!)
  })
})
const unknownTermination: ContainerState = { terminated:
  { exitCode: lostExitCode, reason: "ContainerStatusUnknown", startedAt: noTimestamp, finishedAt: noTimestamp } }

/** The previous termination according to the pod's status, since the runtime may have removed that container. */
const lastReported = (pod: Pod, name: string): { readonly lastState: ContainerState } => {
  const reported = statusOf(pod, name)
  return { lastState: withoutUndefined({ terminated: reported?.state.terminated ?? reported?.lastState.terminated }) }
}

/** The default waiting reason, which is PodInitializing in a pod with init containers. */
const defaultWaitingReason = ({ spec }: Pod): string =>
  (spec.initContainers?.length ?? 0) > 0 ? "PodInitializing" : "ContainerCreating"

/** A container that the runtime has created reports its resources. Nothing resizes it, so they are the spec's. */
export const containerStatus = (input: StatusInput, container: Container): ContainerStatus => {
  const status = statusOfRuns(input, container)
  const { resources } = container
  if (status.containerID === undefined || resources?.requests === undefined) return status
  return { ...status, resources, allocatedResources: resources.requests }
}

const statusOfRuns = (input: StatusInput, { image, name }: Container): ContainerStatus => {
  const { isTerminated, isTerminating, pod, restarts, view, waiting } = input
  const [latest, ...older] = runsOf(view, name)
  // Skip instances that were created but never started.
  const before = older.find(({ state }) => state === "exited")
  // Deviates: A started container loses its lastState once the runtime has removed the earlier instance.
  const last = before !== undefined ? { lastState: terminatedOf(before) }
    : latest?.state === "created" ? lastReported(pod, name) : { lastState: {} }
  // Deviates: Images have no digest, so container statuses report none.
  const common = { name, image, imageID: "", ready: false, started: false }
  if (latest?.state === "running") {
    const state = { running: { startedAt: timeOf(latest.started_wall!) } }
    return { ...common, ...last, state, ...input.probeResults(latest), restartCount: latest.attempt,
      containerID: latest.id, image: latest.image }
  }
  const reason = waiting.get(name) ?? { reason: defaultWaitingReason(pod) }
  if (latest?.state === "exited") {
    const ended = terminatedOf(latest)
    const isOver = isTerminating || isTerminated
      || !restarts(policyFor(pod.spec, name), latest.exitCode!)
    if (isOver || !waiting.has(name)) {
      return { ...common, ...last, state: ended, restartCount: latest.attempt, containerID: latest.id }
    }
    return { ...common, state: { waiting: reason }, lastState: ended, restartCount: latest.attempt,
      containerID: latest.id }
  }
  if (latest === undefined) return withoutRun(input, name, image, reason)
  if (isTerminated) return { ...common, ...last, state: unknownTermination, restartCount: latest.attempt }
  return { ...common, ...last, state: { waiting: reason }, restartCount: latest.attempt }
}

/** The status of a container that the runtime does not know: it never ran, or its records were lost. */
const withoutRun = (input: StatusInput, name: string, image: string, reason: Waiting): ContainerStatus => {
  const { isTerminated, isTerminating, pod, restarts } = input
  const reported = statusOf(pod, name)
  const restartCount = reported?.restartCount ?? 0
  const common = { name, image, imageID: "", ready: false, started: false, restartCount, lastState: {} }
  if (!hasRun(reported)) return { ...common, state: { waiting: reason } }
  const lastTermination: ContainerState = reported!.state.terminated === undefined
    ? reported!.lastState.terminated === undefined || reported!.state.running !== undefined
      ? unknownTermination : reported!.lastState
    : { terminated: reported!.state.terminated }
  const willRestart = !isTerminated && !isTerminating
    && restarts(policyFor(pod.spec, name), lastTermination.terminated!.exitCode)
  return willRestart ? { ...common, state: { waiting: reason }, lastState: lastTermination }
    : { ...common, state: lastTermination }
}

/** An init container is ready once it has succeeded. A sidecar is ready like a regular container. */
export const initStatus = (input: StatusInput, container: Container): ContainerStatus => {
  const status = containerStatus(input, container)
  if (isSidecar(container)) return status
  const ready = status.state.terminated?.exitCode === 0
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
