/**
 * kubelet/container-statuses: each container status matches the runtime's record of that run: its id, its start time
 * and how it terminated.
 * Source: convertToAPIContainerStatuses in pkg/kubelet/kubelet_pods.go, v1.36; the reasons of ends are containerd's.
 */
import type { Line } from "#model/events.ts"
import { epoch_ms } from "#model/limits.ts"
import type { ContainerState, ContainerStatus, Pod } from "#model/objects/pod.ts"
import { containerNamed, initsOf, isSidecar } from "#model/objects/pod/roles.ts"
import { timeOf } from "#model/objects/time.ts"
import type { Calm } from "#properties/history/calm.ts"
import { machineOf, postedPod, statusesOf } from "#properties/kubelet/facts.ts"
import { always, kept, type Property } from "#properties/property.ts"

type Terminated = NonNullable<ContainerState["terminated"]>
type Exited = Extract<Line["event"], { readonly type: "container.exited" }>

export interface Run {
  readonly machine: string
  readonly podUid: string
  readonly name: string
  readonly attempt: number
  startedAt: string | undefined
  /**
   * There can be several: a power loss may drop the exit record, and the runtime then finds the container dead again.
   */
  readonly ends: Array<Exited>
  /** The runtime no longer has a record of the container. */
  isGone: boolean
}

const reasonOf = ({ byNode, exitCode, reason }: Exited): string => reason === "unknown" ? "Unknown"
  : reason === "oomKilled" && byNode === undefined ? "OOMKilled" : exitCode === 0 ? "Completed" : "Error"

/** Container runs, from runtime events. Timestamps assume a clock that has never jumped. */
export class Runs {
  static readonly hears = ["container.created", "container.started", "container.exited", "container.removed",
    "machine.diskReplaced"] as const
  readonly #all = new Map<string, Run>()
  /** By pod and container name: the id of the latest run. */
  readonly #latest = new Map<string, string>()

  hear({ actor, clock_ms, entity, event }: Line): void {
    const run = this.#all.get(entity)
    if (event.type === "container.created") {
      const { attempt, name, podUid } = event
      if (attempt >= (this.latest(podUid, name)?.[1].attempt ?? 0)) this.#latest.set(`${podUid}/${name}`, entity)
      this.#all.set(entity,
        { machine: machineOf(actor), podUid, name, attempt, startedAt: undefined, ends: [], isGone: false })
    } else if (event.type === "machine.diskReplaced") {
      for (const one of this.#all.values()) if (one.machine === entity) one.isGone = true
    } else if (run === undefined) return
    else if (event.type === "container.started") run.startedAt = timeOf(epoch_ms + clock_ms)
    else if (event.type === "container.exited") run.ends.push(event)
    else if (event.type === "container.removed") run.isGone = true
  }
  of(id: string | undefined): Run | undefined {
    return id === undefined ? undefined : this.#all.get(id)
  }
  latest(uid: string, name: string): readonly [id: string, run: Run] | undefined {
    const id = this.#latest.get(`${uid}/${name}`)
    return id === undefined ? undefined : [id, this.#all.get(id)!]
  }
}

/** The status of a container that never ran, or whose record the runtime has lost. */
const isUnknown = ({ containerID, exitCode, reason }: Terminated): boolean =>
  containerID === undefined && exitCode === 137 && reason === "ContainerStatusUnknown"

const isTrueEnd = (end: Terminated, run: Run | undefined, doClocksAgree: boolean): boolean =>
  run?.ends.some((one) => {
    // A power loss may drop the start time.
    const startedAt = end.startedAt ?? undefined
    const isStamped = end.finishedAt === timeOf(epoch_ms + one.finished_ms)
      && (startedAt === run.startedAt || (startedAt === undefined && one.reason === "unknown"))
    return end.exitCode === one.exitCode && end.signal === one.signal && end.reason === reasonOf(one)
      && (isStamped || !doClocksAgree)
  }) === true

/** Returns the name of the part of the status that is wrong, if any. */
const wrongIn = (one: ContainerStatus, uid: string, runs: Runs, { doClocksAgree, isUntouched }: Calm
): string | undefined => {
  const { containerID, lastState: { terminated: before }, name, restartCount, state } = one
  const isOfIt = (run: Run | undefined): run is Run => run?.podUid === uid && run.name === name
  const run = runs.of(containerID)
  if (containerID !== undefined && (!isOfIt(run) || run.attempt !== restartCount)) return "containerID"
  if (Object.keys(state).length !== 1) return "state"
  const { running } = state
  if (running !== undefined && (run === undefined || (doClocksAgree && running.startedAt !== run.startedAt))) {
    return "state.running"
  }
  for (const end of [state.terminated, before]) {
    if (end === undefined) continue
    if (isUnknown(end)) {
      // No record is lost before the first fault.
      if (isUntouched && (runs.latest(uid, name)?.[1].ends.length ?? 0) > 0) return "reason (the exit is known)"
      continue
    }
    const ended = runs.of(end.containerID)
    if (!isOfIt(ended) || !isTrueEnd(end, ended, doClocksAgree)) return "terminated"
  }
  if (containerID === undefined || (state.terminated !== undefined && isUnknown(state.terminated))) return undefined
  // `state` describes the current run. `lastState` describes that run if the container waits, else an earlier one.
  if (state.waiting !== undefined) return before?.containerID === containerID ? undefined : "lastState.terminated"
  if (running === undefined && state.terminated?.containerID !== containerID) return "state.terminated"
  return before?.containerID === undefined || runs.of(before.containerID)!.attempt < restartCount ? undefined
    : "lastState"
}

/** For each waiting reason, the condition under which it is valid. */
const waits: Readonly<Record<string, (pod: Pod, one: ContainerStatus) => boolean>> = {
  ContainerCreating: ({ spec }, { containerID }) => initsOf(spec).length === 0 && containerID === undefined,
  PodInitializing: ({ spec }, { containerID }) => initsOf(spec).length > 0 && containerID === undefined,
  CrashLoopBackOff: (_, { lastState }) => lastState.terminated !== undefined,
  ErrImagePull: ({ spec }, { name }) => containerNamed(spec, name)?.imagePullPolicy !== "Never",
  ImagePullBackOff: ({ spec }, { name }) => containerNamed(spec, name)?.imagePullPolicy !== "Never",
  ErrImageNeverPull: ({ spec }, { name }) => containerNamed(spec, name)?.imagePullPolicy === "Never",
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

export const allOf = (pod: Pod): ReadonlyArray<ContainerStatus> =>
  [...statusesOf(pod), ...pod.status.ephemeralContainerStatuses ?? []]

const matchesRuntime = always("kubelet.container-status-matches-runtime",
  "each container status that a kubelet reports matches the runtime's record of that run", [], (history) => {
    const runs = new Runs()
    return (line) => {
      runs.hear(line)
      const pod = postedPod(history, line)
      if (pod === undefined || pod.status.containerStatuses === undefined) return undefined
      const reported = statusesOf(pod).map(({ name }) => name)
      const { containers, initContainers = [] } = pod.spec
      const names = [...containers, ...initContainers].map(({ name }) => name)
      if (reported.toSorted().join() !== names.toSorted().join()) {
        return `pod ${pod.metadata.name} has statuses for [${reported.join(", ")}]; expected [${names.join(", ")}]`
      }
      for (const one of allOf(pod)) {
        const { image, name, state } = one
        const why = state.waiting?.reason
        const wrong = wrongIn(one, line.entity, runs, history.calm)
          ?? (image !== containerNamed(pod.spec, name)?.image ? "image" : undefined)
          ?? (hasValidReadiness(pod, one) ? undefined : "ready")
          ?? (state.waiting === undefined || waits[why ?? ""]?.(pod, one) === true ? undefined : "state.waiting")
        if (wrong !== undefined) {
          return `container ${pod.metadata.name}/${name} at ${pod.metadata.resourceVersion} has a wrong ${wrong}: ` +
            JSON.stringify(one)
        }
      }
      return kept
    }
  }, ["podStatus.posted", ...Runs.hears])

export const containerStatuses: ReadonlyArray<Property> = [matchesRuntime]
