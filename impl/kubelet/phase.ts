/**
 * Computes a pod's API status from its state in the runtime (generateAPIPodStatus, getPhase). Pure.
 * Deviates: A pod's status lacks `resources` and `allocatedResources` of the whole pod. No verdict rests on this,
 * because a claim that reads these fields is inconclusive.
 */
import { conditionsOf, isOwned, isSidecarOf } from "#impl/kubelet/conditions.ts"
import {
  ephemeralStatus, asTerminated, containerStatus, withoutUndefined, initStatus, type StatusInput, type ProbeResultsOf
} from "#impl/kubelet/container-status.ts"
import { isResizeCondition } from "#impl/kubelet/resize.ts"
import { runsToReset } from "#impl/kubelet/restart-all.ts"
import { hasBegun, newestSandbox, restartsAfter } from "#impl/kubelet/runs.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import { equal } from "#model/objects/equality.ts"
import type { ContainerState, ContainerStatus, Pod, PodCondition, PodPhase, PodStatus } from "#model/objects/pod.ts"
import { isTerminal } from "#model/objects/pod/phase.ts"
import { allRestartingCondition, allRestartingReason } from "#model/objects/pod/restart-rules.ts"
import { timeOf } from "#model/objects/time.ts"

const willRestart = (
  { pod, restarts }: StatusInput, name: string, { exitCode, reason }: NonNullable<ContainerState["terminated"]>
): boolean => reason === allRestartingReason || restartsAfter(restarts, pod, name, exitCode)

const regularPhase = (input: StatusInput, statuses: ReadonlyArray<ContainerStatus>): PodPhase => {
  let running = 0
  let stopped = 0
  let succeeded = 0
  let isRestartable = false
  for (const status of statuses) {
    const end = status.state.terminated ?? status.lastState.terminated
    if (status.state.running !== undefined) running++
    else if (end === undefined) return input.isTerminated ? "Failed" : "Pending"
    else {
      stopped++
      if (end.exitCode === 0) succeeded++
      if (willRestart(input, status.name, end)) isRestartable = true
    }
  }
  if (running > 0) return "Running"
  if (!input.isTerminated && isRestartable) return "Running"
  return succeeded === stopped ? "Succeeded" : "Failed"
}

const hasFailedInit = (input: StatusInput, inits: ReadonlyArray<ContainerStatus>): boolean =>
  inits.some((status) => {
    const end = status.state.running === undefined ? status.state.terminated ?? status.lastState.terminated : undefined
    return !isSidecarOf(input.pod, status) && end !== undefined && end.exitCode !== 0
      && !willRestart(input, status.name, end)
  })

/**
 * Adjusts the regular containers' phase for init containers. A pod is Pending until they have completed, again in each
 * new sandbox, and stays Running while a sidecar runs.
 */
const phaseOf = (
  input: StatusInput, containers: ReadonlyArray<ContainerStatus>, inits: ReadonlyArray<ContainerStatus>
): PodPhase => {
  const phase = regularPhase(input, containers)
  if (input.isTerminated) return phase
  if (hasFailedInit(input, inits)) return "Failed"
  const { pod, view } = input
  const isInitialised = hasBegun(pod, view)
  let isPending = false
  let isSidecarRunning = false
  for (const status of inits) {
    const { lastState, started, state } = status
    const end = state.terminated ?? lastState.terminated
    if (isSidecarOf(pod, status)) {
      if (state.running !== undefined) isSidecarRunning = true
      if (state.running === undefined ? end === undefined : !isInitialised && started !== true) isPending = true
    } else if (state.running !== undefined || end === undefined) isPending = true
  }
  return isPending ? "Pending" : isSidecarRunning && isTerminal(phase) ? "Running" : phase
}

const none: ReadonlyArray<ContainerStatus> = []
const noConditions: ReadonlyArray<PodCondition> = []

/** Statuses other than those of init containers are reported in the order of their names. */
const byName = (statuses: ReadonlyArray<ContainerStatus>): ReadonlyArray<ContainerStatus> =>
  statuses.length === 1 ? statuses : statuses.toSorted((a, b) => a.name < b.name ? -1 : 1)

type Statuses = Readonly<Record<"containers" | "inits", ReadonlyArray<ContainerStatus>>>

/**
 * The statuses in a terminated pod. The first init container counts as terminated even if it never ran.
 * Deviates: Kubernetes writes these in a further status, and decides by an earlier version of the pod.
 * (row containers-of-failed-pod)
 */
const terminatedStatuses = ({ containers, inits }: Statuses, isInitialised: boolean): Statuses => ({
  containers: isInitialised ? containers.map(asTerminated) : containers,
  inits: inits.map((one, index) => index === 0 ? asTerminated(one) : one)
})

const hasNeverRun = ({ lastState, state }: ContainerStatus): boolean =>
  state.waiting !== undefined && lastState.terminated === undefined

/**
 * `holdsTerminal`: withhold a terminal phase because containers might still run. `before`: the status last generated
 * here, or else the API's. A terminal phase in the API is final regardless of the runtime's state, even after a kubelet
 * restart.
 */
export const statusFor = (input: StatusInput, before: PodStatus, holdsTerminal: boolean): PodStatus => {
  const { hostIP, pod, view, wall_ms } = input
  const found: Statuses = { containers: pod.spec.containers.map((one) => containerStatus(input, one)),
    inits: pod.spec.initContainers?.map((one) => initStatus(input, one)) ?? none }
  const computed = input.failure === "deadline" ? "Failed" : phaseOf(input, found.containers, found.inits)
  const apiPhase = pod.status.phase
  const phase = isTerminal(apiPhase) ? apiPhase : holdsTerminal && isTerminal(computed) ? before.phase : computed
  const sandbox = newestSandbox(view)
  const hasSandbox = sandbox?.state === "ready"
  const isResetting = !input.isTerminated && input.restartsAll && runsToReset(pod, view).length > 0
  // The conditions are computed before TerminatePod fails a pod in which a container has never run.
  const isStillPending = input.isTerminated && input.failure === undefined && found.containers.some(hasNeverRun)
    && !hasFailedInit(input, found.inits)
  // They also follow a terminal phase that is still withheld (mergePodStatus).
  const shown = isTerminal(apiPhase) ? apiPhase : isStillPending ? "Pending" : computed
  const state = { ...found, phase: shown, hasSandbox, isResetting }
  const conditions = conditionsOf(pod, state, before.conditions ?? noConditions, wall_ms)
  const { containers, inits } =
    input.isTerminated ? terminatedStatuses(found, hasCondition({ conditions }, "Initialized")) : found
  return withoutUndefined({
    phase,
    observedGeneration: pod.metadata.generation,
    hostIP,
    hostIPs: hostIP === undefined ? undefined : [{ ip: hostIP }],
    qosClass: pod.status.qosClass,
    conditions: [...input.resizeConditions, ...conditions],
    containerStatuses: byName(containers),
    initContainerStatuses: pod.spec.initContainers && inits,
    ephemeralContainerStatuses: pod.spec.ephemeralContainers
      && byName(pod.spec.ephemeralContainers.map((one) => ephemeralStatus(input, one))),
    startTime: before.startTime ?? timeOf(wall_ms),
    podIP: (pod.spec.hostNetwork === true ? hostIP : hasSandbox ? sandbox.ip : undefined) ?? before.podIP,
    reason: before.reason,
    message: before.message
  })
}
/** Updates the status with the current probe results of its running containers. */
export const withProbeResults = (
  pod: Pod, status: PodStatus, probeResults: ProbeResultsOf, wall_ms: number
): PodStatus => {
  const withResults = (one: ContainerStatus): ContainerStatus => one.state.running === undefined ? one
    : { ...one, ...probeResults({ id: one.containerID!, name: one.name }) }
  const { conditions: before, containerStatuses, initContainerStatuses } = status
  const containers =
    pod.spec.containers.map(({ name }) => withResults(containerStatuses!.find((one) => one.name === name)!))
  const inits = initContainerStatuses?.map((one) => isSidecarOf(pod, one) ? withResults(one) : one)
  const hasSandbox = hasCondition(status, "PodReadyToStartContainers")
  const isResetting = hasCondition(status, allRestartingCondition)
  const state = { phase: status.phase, containers, inits: inits ?? none, hasSandbox, isResetting }
  const conditions = [...before!.filter(isResizeCondition), ...conditionsOf(pod, state, before!, wall_ms)]
  return { ...status, conditions, containerStatuses: byName(containers),
    ...(inits && { initContainerStatuses: inits }) }
}

/** The status fields that the kubelet owns. */
const ownFields = ["phase", "reason", "podIP", "startTime", "containerStatuses", "initContainerStatuses",
  "ephemeralContainerStatuses", "observedGeneration", "hostIP"] as const
const ownConditionsOf = ({ conditions = noConditions }: PodStatus): object => conditions.filter(isOwned)
  .map(({ message, observedGeneration, reason, status, type }) => [type, status, reason, message, observedGeneration])
export const sameStatus = (a: PodStatus, b: PodStatus): boolean => a === b
  || ownFields.every((field) => equal(a[field], b[field])) && equal(ownConditionsOf(a), ownConditionsOf(b))
