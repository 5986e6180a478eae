/**
 * Each container status matches the runtime's record of that run: its id, its start time
 * and how it terminated.
 * Source: convertToAPIContainerStatuses in pkg/kubelet/kubelet_pods.go, v1.36; the reasons of ends are containerd's.
 */
import type { ContainerState, ContainerStatus, Pod } from "#model/objects/pod.ts"
import { environmentReferences } from "#model/objects/pod/references.ts"
import { containerNamed, initsOf, isSidecar } from "#model/objects/pod/roles.ts"
import { timeOf } from "#model/objects/time.ts"
import type { History } from "#properties/history.ts"
import { ofPostedPods, statusesOf, using } from "#properties/kubelet/facts.ts"
import { NodeFaults } from "#properties/kubelet/node-faults.ts"
import { type Exited, type Run, Runs } from "#properties/kubelet/runs.ts"
import { type Property, withTraits } from "#properties/property.ts"
import { isValidImageName } from "#model/objects/image-name.ts"
import { isForbiddenRoot } from "#properties/kubelet/refusals.ts"

type Terminated = NonNullable<ContainerState["terminated"]>

const reasonOf = ({ byNode, exitCode, reason }: Exited): string => reason === "unknown" ? "Unknown"
  : reason === "oomKilled" && byNode === undefined ? "OOMKilled" : exitCode === 0 ? "Completed" : "Error"

/** Valid for a clock that has never jumped. */
const startedAtOf = ({ started }: Run, epoch_ms: number): string | undefined =>
  started && timeOf(epoch_ms + started.clock_ms)

/** The status of a container that never ran, or whose record the runtime has lost. */
const isUnknown = ({ containerID, exitCode, reason }: Terminated): boolean =>
  containerID === undefined && exitCode === 137 && reason === "ContainerStatusUnknown"

const isTrueEnd = (end: Terminated, run: Run | undefined, { epoch_ms, faultFree }: History): boolean =>
  run?.exits.some(({ event: one }) => {
    // A power loss may drop the start time.
    const startedAt = end.startedAt ?? undefined
    const hasCorrectTimes = end.finishedAt === timeOf(epoch_ms + one.finished_ms)
      && (startedAt === startedAtOf(run, epoch_ms) || (startedAt === undefined && one.reason === "unknown"))
    return end.exitCode === one.exitCode && end.signal === one.signal && end.reason === reasonOf(one)
      && (hasCorrectTimes || !faultFree.doClocksAgree)
  }) === true

/** Returns the name of the part of the status that is wrong, if any. */
const firstWrongField = (one: ContainerStatus, uid: string, runs: Runs, history: History): string | undefined => {
  const { epoch_ms, faultFree: { doClocksAgree, isSinceStart } } = history
  const { containerID, lastState: { terminated: before }, name, restartCount, state } = one
  const isOfContainer = (run: Run | undefined): run is Run => run?.podUid === uid && run.name === name
  const run = runs.get(containerID)
  if (containerID !== undefined && (!isOfContainer(run) || run.attempt !== restartCount)) return "containerID"
  if (Object.keys(state).length !== 1) return "state"
  const { running } = state
  if (running !== undefined
    && (run === undefined || (doClocksAgree && running.startedAt !== startedAtOf(run, epoch_ms)))) {
    return "state.running"
  }
  for (const end of [state.terminated, before]) {
    if (end === undefined) continue
    if (isUnknown(end)) {
      // No record is lost before the first fault.
      if (isSinceStart && (runs.latest(uid, name)?.exits.length ?? 0) > 0) return "reason (the exit is known)"
      continue
    }
    const ended = runs.get(end.containerID)
    if (!isOfContainer(ended) || !isTrueEnd(end, ended, history)) return "terminated"
  }
  if (containerID === undefined || (state.terminated !== undefined && isUnknown(state.terminated))) return undefined
  // `state` describes the current run. `lastState` describes that run if the container waits, else an earlier one.
  if (state.waiting !== undefined) return before?.containerID === containerID ? undefined : "lastState.terminated"
  if (running === undefined && state.terminated?.containerID !== containerID) return "state.terminated"
  return before?.containerID === undefined || runs.get(before.containerID)!.attempt < restartCount ? undefined
    : "lastState"
}

/** For each waiting reason, the condition under which it is valid. */
const waitingReasons: Readonly<Record<string, (pod: Pod, one: ContainerStatus) => boolean>> = {
  ContainerCreating: ({ spec }, { containerID }) => initsOf(spec).length === 0 && containerID === undefined,
  PodInitializing: ({ spec }, { containerID }) => initsOf(spec).length > 0 && containerID === undefined,
  CrashLoopBackOff: (_, { lastState }) => lastState.terminated !== undefined,
  ErrImagePull: ({ spec }, { name }) => containerNamed(spec, name)?.imagePullPolicy !== "Never",
  ImagePullBackOff: ({ spec }, { name }) => containerNamed(spec, name)?.imagePullPolicy !== "Never",
  ErrImageNeverPull: ({ spec }, { name }) => containerNamed(spec, name)?.imagePullPolicy === "Never",
  CreateContainerConfigError: ({ spec }, { name }) => environmentReferences(containerNamed(spec, name)!).length > 0
    || isForbiddenRoot(spec, containerNamed(spec, name)!),
  // The reason stays until the next attempt, also if the image has been corrected.
  InvalidImageName: ({ metadata }, { image }) => !isValidImageName(image) || (metadata.generation ?? 1) > 1,
  PostStartHookError: ({ spec }, { name }) => containerNamed(spec, name)?.lifecycle?.postStart !== undefined
}

/**
 * Checks `ready` and `started`. A container that is not running is not ready, except for a completed init container. A
 * running container without probes is ready at once.
 */
const hasValidReadiness = ({ spec }: Pod, { name, ready, started = false, state }: ContainerStatus): boolean => {
  const container = containerNamed(spec, name)
  if (container === undefined) return false
  if (spec.ephemeralContainers?.some((one) => one.name === name) === true) return !ready
  if (spec.initContainers?.includes(container) === true && !isSidecar(container)) {
    return ready === (state.terminated?.exitCode === 0)
  }
  if (state.running === undefined) return !ready && !started
  const { readinessProbe, startupProbe } = container
  return startupProbe !== undefined && !started ? !ready : started && (ready || readinessProbe !== undefined)
}

/** The image may have changed since the kubelet computed the status (generateAPIPodStatus, kubelet_pods.go v1.36). */
const hadImage = ({ now }: History, pod: Pod, { image, name }: ContainerStatus): boolean =>
  containerNamed(pod.spec, name)?.image === image || now.pods.versions(pod.metadata.uid)
    .some(({ object }) => object !== undefined && containerNamed(object.spec, name)?.image === image)

export const allOf = (pod: Pod): ReadonlyArray<ContainerStatus> =>
  [...statusesOf(pod), ...pod.status.ephemeralContainerStatuses ?? []]

const matchesRuntime = withTraits(ofPostedPods({
  id: "kubelet.container-status-matches-runtime", ...using(Runs, NodeFaults),
  says: "each container status that a kubelet reports matches the runtime's record of that run",
  while: ({ status }) => status.containerStatuses !== undefined,
  check: (pod, { entity, history }) => {
    const reported = statusesOf(pod).map(({ name }) => name)
    const names = [...pod.spec.containers, ...initsOf(pod.spec)].map(({ name }) => name)
    if (reported.toSorted().join() !== names.toSorted().join()) {
      return `with statuses for [${reported.join(", ")}]; expected [${names.join(", ")}]`
    }
    for (const one of allOf(pod)) {
      const { name, state: { waiting } } = one
      const wrong = firstWrongField(one, entity, history.part(Runs), history)
        ?? (hadImage(history, pod, one) ? undefined : "image")
        ?? (hasValidReadiness(pod, one) ? undefined : "ready")
        ?? (waiting === undefined || waitingReasons[waiting.reason ?? ""]?.(pod, one) === true ? undefined
          : "state.waiting")
      if (wrong !== undefined) return `with a wrong ${wrong} for container ${name}: ${JSON.stringify(one)}`
    }
    return true
  }
}), { trust: { taken: "that it posted a status: it must report every successful write" } })

export const containerStatuses: ReadonlyArray<Property> = [matchesRuntime]
