/**
 * The pod conditions that the kubelet owns, with upstream's reasons and messages. Pure.
 * Source: pkg/kubelet/status/generate.go, v1.36.
 */
import { hasCondition } from "#model/objects/conditions.ts"
import type { ContainerStatus, Pod, PodCondition, PodPhase, PodStatus } from "#model/objects/pod.ts"
import { resizeInProgress, resizePending } from "#model/objects/pod/resize.ts"
import { allRestartingCondition, canRestartAll } from "#model/objects/pod/restart-rules.ts"
import { initsOf, isSidecar } from "#model/objects/pod/roles.ts"
import { timeOf } from "#model/objects/time.ts"

export const ownedConditions: ReadonlySet<string> =
  new Set(["PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady", "PodScheduled",
    allRestartingCondition, resizePending, resizeInProgress])

/** The status, reason and message of a condition. */
interface Verdict {
  readonly reason?: string
  readonly message?: string
  readonly isTrue: boolean
}
const satisfied: Verdict = { isTrue: true }
const terminalVerdicts: Partial<Record<PodPhase, Verdict>> =
  { Succeeded: { isTrue: false, reason: "PodCompleted" }, Failed: { isTrue: false, reason: "PodFailed" } }

const namesOf = (all: ReadonlyArray<{ readonly name: string }>): string => `[${all.map(({ name }) => name).join(" ")}]`

/** Builds a condition. lastTransitionTime is kept if the status is unchanged. */
const condition = (
  before: ReadonlyArray<PodCondition>, type: string, { isTrue, message, reason }: Verdict, wall_ms: number,
  observedGeneration: number | undefined
): PodCondition => {
  const status = isTrue ? "True" : "False"
  const existing = before.find((one) => one.type === type)
  // Reusing the object lets later status comparisons succeed by identity.
  if (existing?.status === status && existing.reason === reason && existing.message === message
    && existing.observedGeneration === observedGeneration) return existing
  return {
    type, status, ...(observedGeneration === undefined ? {} : { observedGeneration }),
    lastTransitionTime: existing?.status === status ? existing.lastTransitionTime ?? null : timeOf(wall_ms),
    ...(reason === undefined ? {} : { reason }), ...(message === undefined ? {} : { message })
  }
}

const byKubelet = "TerminationByKubelet"
/** Whether the kubelet writes the condition. DisruptionTarget has several writers, so its reason decides. */
export const isOwned = ({ reason, type }: PodCondition): boolean => ownedConditions.has(type) || reason === byKubelet
export const withDisruption = (
  { conditions = [], observedGeneration }: PodStatus, message: string, wall_ms: number
): ReadonlyArray<PodCondition> => [
  condition(conditions, "DisruptionTarget", { isTrue: true, reason: byKubelet, message }, wall_ms, observedGeneration),
  ...conditions.filter(({ type }) => type !== "DisruptionTarget")
]

export const withReadySandbox = (
  { conditions = [], observedGeneration }: PodStatus, wall_ms: number
): ReadonlyArray<PodCondition> => conditions.map((one) => one.type === "PodReadyToStartContainers"
  ? condition(conditions, one.type, satisfied, wall_ms, observedGeneration) : one)

export interface PodState {
  readonly phase: PodPhase
  readonly containers: ReadonlyArray<ContainerStatus>
  readonly inits: ReadonlyArray<ContainerStatus>
  readonly hasSandbox: boolean
  /** All containers are to restart, and some have not been removed yet. */
  readonly isResetting: boolean
}

/** Whether the status of an init container is that of a sidecar. */
export const isSidecarOf = ({ spec }: Pod, { name }: ContainerStatus): boolean =>
  initsOf(spec).some((one) => one.name === name && isSidecar(one))
/** True for an init container that has succeeded, or a sidecar that has started. */
const isComplete = (pod: Pod, status: ContainerStatus): boolean =>
  isSidecarOf(pod, status) ? status.started === true : status.ready

const initialised = (
  pod: Pod, { containers, inits, phase }: PodState, before: ReadonlyArray<PodCondition>
): Verdict => {
  if (phase === "Succeeded") return { isTrue: true, reason: "PodCompleted" }
  if (inits.length === 0 || containers.some(({ state }) => state.waiting === undefined)) return satisfied
  const incomplete = inits.filter((one) => !isComplete(pod, one))
  // An initialized pod stays initialized while its init containers run again (RestartAllContainersOnContainerExits).
  const wasInitialised = hasCondition({ conditions: before }, "Initialized")
  const message = `containers with incomplete status: ${namesOf(incomplete)}`
  return incomplete.length === 0 || wasInitialised ? satisfied
    : { isTrue: false, reason: "ContainersNotInitialized", message }
}

const containersReady = (pod: Pod, { containers, inits, phase }: PodState): Verdict => {
  const ended = terminalVerdicts[phase]
  if (ended !== undefined) return ended
  const sidecars = inits.filter((one) => isSidecarOf(pod, one))
  if (containers.every(({ ready }) => ready) && sidecars.every(({ ready }) => ready)) return satisfied
  const unready = [...sidecars, ...containers].filter(({ ready }) => !ready)
  return { isTrue: false, reason: "ContainersNotReady", message: `containers with unready status: ${namesOf(unready)}` }
}

/** Ready requires ContainersReady and all readiness gates, which are conditions that other clients set. */
const ready = ({ spec, status }: Pod, containers: Verdict): Verdict => {
  if (!containers.isTrue) return containers
  const messages = (spec.readinessGates ?? []).flatMap(({ conditionType }) => {
    const existing = status.conditions?.find(({ type }) => type === conditionType)
    if (existing?.status === "True") return []
    return existing === undefined ? `corresponding condition of pod readiness gate "${conditionType}" does not exist.`
      : `the status of pod readiness gate "${conditionType}" is not "True", but ${existing.status}`
  })
  return messages.length === 0 ? containers
    : { isTrue: false, reason: "ReadinessGatesNotReady", message: messages.join(", ") }
}

const allRestarting = ({ isResetting, phase }: PodState): Verdict => terminalVerdicts[phase] ?? (isResetting
  ? { isTrue: true, reason: "RestartAllContainersStarted", message: "container exited with restart policy rule" }
  : { isTrue: false })

/** The conditions of the API object that the kubelet leaves as they are. */
export const otherConditions = ({ status }: Pod): ReadonlyArray<PodCondition> =>
  (status.conditions ?? []).filter(({ type }) => !ownedConditions.has(type))

/** Returns all conditions of the pod. */
export const conditionsOf = (
  pod: Pod, state: PodState, before: ReadonlyArray<PodCondition>, wall_ms: number
): ReadonlyArray<PodCondition> => {
  const running = containersReady(pod, state)
  const { generation } = pod.metadata
  return [
    ...otherConditions(pod),
    condition(before, "PodReadyToStartContainers", { isTrue: state.hasSandbox }, wall_ms, generation),
    condition(before, "Initialized", initialised(pod, state, before), wall_ms, generation),
    condition(before, "Ready", ready(pod, running), wall_ms, generation),
    condition(before, "ContainersReady", running, wall_ms, generation),
    condition(before, "PodScheduled", satisfied, wall_ms, generation),
    ...canRestartAll(pod.spec)
      ? [condition(before, allRestartingCondition, allRestarting(state), wall_ms, undefined)] : []
  ]
}
