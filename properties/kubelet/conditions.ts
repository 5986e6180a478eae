/**
 * kubelet/conditions: a pod's phase and conditions, with their reasons and messages, follow from its container
 * statuses. The kubelet writes them together, so one version of the pod is enough for the check.
 * Source: pkg/kubelet/status/generate.go, getPhase in kubelet_pods.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import type { ContainerStatus, Pod, PodCondition } from "#model/objects/pod.ts"
import { initsOf, isSidecar, lastingOf } from "#model/objects/pod/roles.ts"
import { isTerminal } from "#model/pod/phase.ts"
import type { History } from "#properties/history.ts"
import { endOf, haveSucceeded, postedPod, statusesOf } from "#properties/kubelet/facts.ts"
import { always, kept, type Property } from "#properties/property.ts"

type Verdict = Pick<PodCondition, "status" | "reason" | "message">
const isTrue: Verdict = { status: "True" }
const not = (reason: string, message?: string): Verdict =>
  ({ status: "False", reason, ...(message === undefined ? {} : { message }) })
const isAs = (condition: PodCondition | undefined, verdict: Verdict): boolean => condition?.status === verdict.status
  && condition.reason === verdict.reason && condition.message === verdict.message

const conditionOf = ({ status }: Pod, type: string): PodCondition | undefined =>
  status.conditions?.find((one) => one.type === type)
const namesOf = (all: ReadonlyArray<{ readonly name: string }>): string => `[${all.map(({ name }) => name).join(" ")}]`

/** True if the kubelet failed the pod for a reason such as eviction. Its containers may still have exited with 0. */
const wasFailedByKubelet = ({ status }: Pod): boolean => status.phase === "Failed" && status.reason !== undefined

/** An evicted pod whose containers succeeded may have either reason, depending on whether they would restart. */
const containersReady = (pod: Pod): Verdict => {
  const { spec, status: { phase } } = pod
  if (phase === "Succeeded") return not("PodCompleted")
  if (phase === "Failed") {
    const said = conditionOf(pod, "ContainersReady")?.reason
    return not(wasFailedByKubelet(pod) && haveSucceeded(pod) && said === "PodCompleted" ? said : "PodFailed")
  }
  const left = lastingOf(spec).filter(({ name }) => !statusesOf(pod).some((one) => one.name === name && one.ready))
  return left.length === 0 ? isTrue : not("ContainersNotReady", `containers with unready status: ${namesOf(left)}`)
}

/** The valid values of Initialized. It stays True once set; initialisation.ts checks that it is justified. */
const initialized = (pod: Pod): ReadonlyArray<Verdict> => {
  const { containerStatuses = [], phase } = pod.status
  const completed: Verdict = { status: "True", reason: "PodCompleted" }
  if (phase === "Succeeded") return [completed]
  const left = initsOf(pod.spec).filter((init) => {
    const status = statusesOf(pod).find(({ name }) => name === init.name)
    return isSidecar(init) ? status?.started !== true : status?.ready !== true
  })
  const hasBegun = containerStatuses.some(({ state }) => state.waiting === undefined)
  if (left.length === 0 || hasBegun) return wasFailedByKubelet(pod) ? [isTrue, completed] : [isTrue]
  return [isTrue, not("ContainersNotInitialized", `containers with incomplete status: ${namesOf(left)}`)]
}

/** The Ready condition that the readiness gates yield, given the conditions in `version`. */
const gated = ({ spec: { readinessGates = [] } }: Pod, version: Pod): Verdict => {
  const complaints = readinessGates.flatMap(({ conditionType }) => {
    const condition = conditionOf(version, conditionType)
    if (condition?.status === "True") return []
    return condition === undefined ? `corresponding condition of pod readiness gate "${conditionType}" does not exist.`
      : `the status of pod readiness gate "${conditionType}" is not "True", but ${condition.status}`
  })
  return complaints.length === 0 ? isTrue : not("ReadinessGatesNotReady", complaints.join(", "))
}

const wrongCondition = (
  pod: Pod, versions: () => ReadonlyArray<Pod>, hadSandbox: boolean
): string | undefined => {
  const own = containersReady(pod)
  if (!isAs(conditionOf(pod, "ContainersReady"), own)) return "ContainersReady"
  if (!initialized(pod).some((verdict) => isAs(conditionOf(pod, "Initialized"), verdict))) return "Initialized"
  const ready = conditionOf(pod, "Ready")
  // The kubelet may have evaluated the gates on an older version of the pod.
  const isReadyRight = own.status === "False" ? isAs(ready, own)
    : isAs(ready, gated(pod, pod)) || versions().some((version) => isAs(ready, gated(pod, version)))
  if (!isReadyRight) return "Ready"
  const hasNetwork = conditionOf(pod, "PodReadyToStartContainers")
  const doesRun = statusesOf(pod).some(({ state }) => state.running !== undefined)
  const isNetworkRight = hasNetwork?.status === "True" ? hadSandbox : hasNetwork?.status === "False" && !doesRun
  return isNetworkRight ? undefined : "PodReadyToStartContainers"
}

const startsAgain = ({ spec: { restartPolicy } }: Pod, one: ContainerStatus): boolean =>
  restartPolicy === "Always" || (restartPolicy === "OnFailure" && endOf(one)?.exitCode !== 0)

/** Tracks each pod's newest sandbox, and whether a regular container has been created in it. */
class Sandboxes {
  static readonly hears = ["sandbox.created", "container.created"] as const
  readonly #newest = new Map<string, { readonly id: string; readonly ip: string; hasBegun: boolean }>()

  hear({ entity, event }: Line, { now }: History): void {
    if (event.type === "sandbox.created") {
      // If the IP is reused, the status no longer distinguishes the two sandboxes.
      const hasBegun = this.#newest.get(event.podUid)?.ip === event.ip
      this.#newest.set(event.podUid, { id: entity, ip: event.ip, hasBegun })
    } else if (event.type === "container.created") {
      const one = this.#newest.get(event.podUid)
      const isRegular = now.pods.known(event.podUid)?.spec.containers.some(({ name }) => name === event.name) === true
      if (one?.id === event.sandbox && isRegular) one.hasBegun = true
    }
  }
  has(uid: string): boolean {
    return this.#newest.has(uid)
  }
  /** True if the status describes the newest sandbox and no regular container has been created in it. */
  isBeforeAll(uid: string, { status: { podIP } }: Pod): boolean {
    const one = this.#newest.get(uid)
    return one?.hasBegun === false && one.ip === podIP
  }
}

/** True if each init container has exited or is a started sidecar. One that exited and waits to restart counts. */
const isPrepared = ({ spec, status: { initContainerStatuses = [] } }: Pod): boolean =>
  initContainerStatuses.every((one) => one.state.running === undefined ? endOf(one) !== undefined
    : one.started === true && initsOf(spec).some((init) => init.name === one.name && isSidecar(init)))

/** The kubelet reports a terminal phase only when no container runs. */
const isWrongPhase = (pod: Pod, isBeforeAll: boolean): boolean => {
  const { spec, status: { containerStatuses = [], initContainerStatuses = [], phase } } = pod
  if (isTerminal(phase)) {
    const isOver = initContainerStatuses.length > 0 || containerStatuses.every(({ state }) => state.terminated)
    return !isOver || phase !== (wasFailedByKubelet(pod) || !haveSucceeded(pod) ? "Failed" : "Succeeded")
  }
  if (isBeforeAll && !isPrepared(pod)) return phase !== "Pending"
  const isSeen = containerStatuses.every((one) => one.state.running !== undefined || endOf(one) !== undefined)
  if (!isSeen) return phase !== "Pending"
  const isPreparing = initContainerStatuses.some(({ name, state }) => state.running !== undefined
    && initsOf(spec).some((one) => one.name === name && !isSidecar(one)))
  if (isPreparing) return phase !== "Pending"
  const doesGoOn = containerStatuses.some((one) =>
    one.state.running !== undefined || (initContainerStatuses.length === 0 && startsAgain(pod, one)))
  return doesGoOn && phase !== "Running"
}

/** True if ContainersReady has a new lastTransitionTime although it can never have been True. */
const hasSpuriousTransition = ({ now }: History, pod: Pod, hasStarted: (name: string) => boolean): boolean => {
  if (pod.spec.containers.every(({ name }) => hasStarted(name))) return false
  const said = now.pods.versions(pod.metadata.uid)
    .flatMap(({ object }) => object === undefined ? [] : conditionOf(object, "ContainersReady") ?? [])
  return said[0]?.lastTransitionTime !== conditionOf(pod, "ContainersReady")?.lastTransitionTime
}

/**
 * True if the pod finished without being deleted or evicted, and no init container failed or can have been interrupted
 * by a fault. Every regular container must then have been created.
 */
const endsByItself = ({ metadata, spec, status }: Pod, isUntouched: boolean): boolean => isTerminal(status.phase)
  && status.reason === undefined && metadata.deletionTimestamp === undefined && (initsOf(spec).length === 0
    || (isUntouched && !status.initContainerStatuses!.some((one) => (endOf(one)?.exitCode ?? 0) !== 0)))

const follows = (history: History) => {
  const started = new Set<string>()
  const created = new Set<string>()
  const sandboxes = new Sandboxes()
  const startedAt = new Map<string, string>()
  return (line: Line): string | number | undefined => {
    const { entity, event } = line
    if (event.type === "container.started") started.add(`${event.podUid}/${event.name}`)
    else if (event.type === "container.created") created.add(`${event.podUid}/${event.name}`)
    sandboxes.hear(line, history)
    const pod = postedPod(history, line)
    if (pod === undefined || event.type !== "podStatus.posted" || pod.status.containerStatuses === undefined) {
      return undefined
    }
    const { name, resourceVersion, uid } = pod.metadata
    const versions = (): ReadonlyArray<Pod> =>
      history.now.pods.versions(uid).flatMap(({ object }) => object === undefined ? [] : [object])
    const { startTime = "" } = pod.status
    const hasNewStartTime = (startedAt.get(uid) ?? startTime) !== startTime
    startedAt.set(uid, startTime)
    // A restarted kubelet may observe a stale version of the pod, and a static pod may start over.
    const isConstant = history.calm.isUntouched && event.mirror === undefined
    // Another component that set the terminal phase may have had different information.
    const isEndless = event.shown === undefined && event.mirror === undefined
      && endsByItself(pod, history.calm.isUntouched)
      && !pod.spec.containers.every((one) => created.has(`${entity}/${one.name}`))
    const wrong = (isEndless ? "phase (terminal, but a container was never created)" : undefined)
      ?? wrongCondition(pod, versions, sandboxes.has(entity))
      ?? (event.shown === undefined && isWrongPhase(pod, sandboxes.isBeforeAll(entity, pod)) ? "phase" : undefined)
      ?? (startTime === "" || (isConstant && hasNewStartTime) ? "startTime" : undefined)
      ?? (isConstant && hasSpuriousTransition(history, pod, (one) => started.has(`${entity}/${one}`))
        ? "lastTransitionTime" : undefined)
    return wrong === undefined ? kept
      : `pod ${name} at resourceVersion ${resourceVersion} has a wrong ${wrong}: ${JSON.stringify(pod.status)}`
  }
}

export const conditions: ReadonlyArray<Property> = [
  always("kubelet.pod-status-follows-containers",
    "the phase and conditions that a kubelet reports for a pod follow from its container statuses", [],
    follows, ["podStatus.posted", "container.started", ...Sandboxes.hears])
]
