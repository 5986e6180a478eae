/**
 * A pod's phase and conditions, with their reasons and messages, follow from its container
 * statuses. The kubelet writes them together, so one version of the pod is enough for the check.
 * Source: pkg/kubelet/status/generate.go, getPhase in kubelet_pods.go, v1.36.
 */
import type { ContainerStatus, Pod, PodCondition } from "#model/objects/pod.ts"
import { initsOf, isSidecar, lastingOf } from "#model/objects/pod/roles.ts"
import { isTerminal } from "#model/pod/phase.ts"
import type { History } from "#properties/history.ts"
import { endOf, haveSucceeded, ofPostedPods, statusesOf, using } from "#properties/kubelet/facts.ts"
import { NodeFaults } from "#properties/kubelet/node-faults.ts"
import { Runs } from "#properties/kubelet/runs.ts"
import { type Property, withTraits } from "#properties/property.ts"

type Verdict = Pick<PodCondition, "status" | "reason" | "message">
const isTrue: Verdict = { status: "True" }
const falseWith = (reason: string, message?: string): Verdict =>
  ({ status: "False", reason, ...(message === undefined ? {} : { message }) })
const matchesVerdict = (condition: PodCondition | undefined, verdict: Verdict): boolean =>
  condition?.status === verdict.status
  && condition.reason === verdict.reason && condition.message === verdict.message

const conditionOf = ({ status }: Pod, type: string): PodCondition | undefined =>
  status.conditions?.find((one) => one.type === type)
const namesOf = (all: ReadonlyArray<{ readonly name: string }>): string => `[${all.map(({ name }) => name).join(" ")}]`

/** True if the kubelet failed the pod for a reason such as eviction. Its containers may still have exited with 0. */
const wasFailedByKubelet = ({ status }: Pod): boolean => status.phase === "Failed" && status.reason !== undefined

/** An evicted pod whose containers succeeded may have either reason, depending on whether they would restart. */
const containersReady = (pod: Pod): Verdict => {
  const { spec, status: { phase } } = pod
  if (phase === "Succeeded") return falseWith("PodCompleted")
  if (phase === "Failed") {
    const reported = conditionOf(pod, "ContainersReady")?.reason
    return falseWith(wasFailedByKubelet(pod) && haveSucceeded(pod) && reported === "PodCompleted" ? reported
      : "PodFailed")
  }
  const pending = lastingOf(spec).filter(({ name }) => !statusesOf(pod).some((one) => one.name === name && one.ready))
  return pending.length === 0 ? isTrue
    : falseWith("ContainersNotReady", `containers with unready status: ${namesOf(pending)}`)
}

/** The valid values of Initialized. It stays True once set; initialisation.ts checks that it is justified. */
const initialized = (pod: Pod): ReadonlyArray<Verdict> => {
  const { containerStatuses = [], phase } = pod.status
  const completed: Verdict = { status: "True", reason: "PodCompleted" }
  if (phase === "Succeeded") return [completed]
  const pending = initsOf(pod.spec).filter((init) => {
    const status = statusesOf(pod).find(({ name }) => name === init.name)
    return isSidecar(init) ? status?.started !== true : status?.ready !== true
  })
  const hasBegun = containerStatuses.some(({ state }) => state.waiting === undefined)
  if (pending.length === 0 || hasBegun) return wasFailedByKubelet(pod) ? [isTrue, completed] : [isTrue]
  return [isTrue, falseWith("ContainersNotInitialized", `containers with incomplete status: ${namesOf(pending)}`)]
}

/** The Ready condition that the readiness gates yield, given the conditions in `version`. */
const gated = ({ spec: { readinessGates = [] } }: Pod, version: Pod): Verdict => {
  const complaints = readinessGates.flatMap(({ conditionType }) => {
    const condition = conditionOf(version, conditionType)
    if (condition?.status === "True") return []
    return condition === undefined ? `corresponding condition of pod readiness gate "${conditionType}" does not exist.`
      : `the status of pod readiness gate "${conditionType}" is not "True", but ${condition.status}`
  })
  return complaints.length === 0 ? isTrue : falseWith("ReadinessGatesNotReady", complaints.join(", "))
}

const firstWrongCondition = (
  pod: Pod, versions: () => ReadonlyArray<Pod>, hadSandbox: boolean
): string | undefined => {
  const expected = containersReady(pod)
  if (!matchesVerdict(conditionOf(pod, "ContainersReady"), expected)) return "ContainersReady"
  if (!initialized(pod).some((verdict) =>
    matchesVerdict(conditionOf(pod, "Initialized"), verdict))) return "Initialized"
  const ready = conditionOf(pod, "Ready")
  // The kubelet may have evaluated the gates on an older version of the pod.
  const isReadyRight = expected.status === "False" ? matchesVerdict(ready, expected)
    : matchesVerdict(ready, gated(pod, pod)) || versions().some((version) => matchesVerdict(ready, gated(pod, version)))
  if (!isReadyRight) return "Ready"
  const hasNetwork = conditionOf(pod, "PodReadyToStartContainers")
  const doesRun = statusesOf(pod).some(({ state }) => state.running !== undefined)
  const isNetworkRight = hasNetwork?.status === "True" ? hadSandbox : hasNetwork?.status === "False" && !doesRun
  return isNetworkRight ? undefined : "PodReadyToStartContainers"
}

const startsAgain = ({ spec: { restartPolicy } }: Pod, one: ContainerStatus): boolean =>
  restartPolicy === "Always" || (restartPolicy === "OnFailure" && endOf(one)?.exitCode !== 0)

/** True if the status describes the pod's newest sandbox and no regular container has been created in it. */
const isBeforeRegulars = (runs: Runs, uid: string, { spec, status: { podIP } }: Pod): boolean => {
  const [newest, older] = runs.sandboxes(uid).toReversed()
  // If the IP is reused, the status no longer distinguishes the two sandboxes.
  return newest !== undefined && newest.created.event.ip === podIP && older?.created.event.ip !== podIP
    && !spec.containers.some(({ name }) => runs.ofPod(uid, name).some((run) => run.created.event.sandbox === newest.id))
}

/** True if each init container has exited or is a started sidecar. One that exited and waits to restart counts. */
const isPrepared = ({ spec, status: { initContainerStatuses = [] } }: Pod): boolean =>
  initContainerStatuses.every((one) => one.state.running === undefined ? endOf(one) !== undefined
    : one.started === true && initsOf(spec).some((init) => init.name === one.name && isSidecar(init)))

/** The kubelet reports a terminal phase only when no container runs. */
const isWrongPhase = (pod: Pod, isInitializing: boolean): boolean => {
  const { spec, status: { containerStatuses = [], initContainerStatuses = [], phase } } = pod
  if (isTerminal(phase)) {
    const isOver = initContainerStatuses.length > 0 || containerStatuses.every(({ state }) => state.terminated)
    return !isOver || phase !== (wasFailedByKubelet(pod) || !haveSucceeded(pod) ? "Failed" : "Succeeded")
  }
  if (isInitializing && !isPrepared(pod)) return phase !== "Pending"
  const isSeen = containerStatuses.every((one) => one.state.running !== undefined || endOf(one) !== undefined)
  if (!isSeen) return phase !== "Pending"
  const isPreparing = initContainerStatuses.some(({ name, state }) => state.running !== undefined
    && initsOf(spec).some((one) => one.name === name && !isSidecar(one)))
  if (isPreparing) return phase !== "Pending"
  const doesContinue = containerStatuses.some((one) =>
    one.state.running !== undefined || (initContainerStatuses.length === 0 && startsAgain(pod, one)))
  return doesContinue && phase !== "Running"
}

/** True if ContainersReady has a new lastTransitionTime although it can never have been True. */
const hasSpuriousTransition = ({ now }: History, pod: Pod, hasStarted: (name: string) => boolean): boolean => {
  if (pod.spec.containers.every(({ name }) => hasStarted(name))) return false
  const reported = now.pods.versions(pod.metadata.uid)
    .flatMap(({ object }) => object === undefined ? [] : conditionOf(object, "ContainersReady") ?? [])
  return reported[0]?.lastTransitionTime !== conditionOf(pod, "ContainersReady")?.lastTransitionTime
}

/**
 * True if the pod finished without being deleted or evicted, and no init container failed or can have been interrupted
 * by a fault. Every regular container must then have been created.
 */
const endsByItself = ({ metadata, spec, status }: Pod, isSinceStart: boolean): boolean => isTerminal(status.phase)
  && status.reason === undefined && metadata.deletionTimestamp === undefined && (initsOf(spec).length === 0
    || (isSinceStart && !status.initContainerStatuses!.some((one) => (endOf(one)?.exitCode ?? 0) !== 0)))

const followsContainers = withTraits(ofPostedPods({
  id: "kubelet.pod-status-follows-containers", ...using(Runs, NodeFaults),
  says: "the phase and conditions that a kubelet reports for a pod follow from its container statuses",
  while: ({ status }) => status.containerStatuses !== undefined,
  check: (pod, { entity, event: { mirror, shown }, history }) => {
    const runs = history.part(Runs)
    const versions = (): ReadonlyArray<Pod> =>
      history.now.pods.versions(pod.metadata.uid).flatMap(({ object }) => object ?? [])
    const { startTime } = pod.status
    // A restarted kubelet may observe a stale version of the pod, and a static pod may start over.
    const isConstant = history.faultFree.isSinceStart && mirror === undefined
    // Another component that set the terminal phase may have had different information.
    const endsEarly = shown === undefined && mirror === undefined && endsByItself(pod, history.faultFree.isSinceStart)
      && pod.spec.containers.some(({ name }) => runs.ofPod(entity, name).length === 0)
    const wrong = (endsEarly ? "phase (terminal, but a container was never created)" : undefined)
      ?? firstWrongCondition(pod, versions, runs.sandboxes(entity).length > 0)
      ?? (shown === undefined && isWrongPhase(pod, isBeforeRegulars(runs, entity, pod)) ? "phase" : undefined)
      ?? (!startTime || (isConstant && versions().some(({ status }) => (status.startTime ?? startTime) !== startTime))
        ? "startTime" : undefined)
      ?? (isConstant && hasSpuriousTransition(history, pod, (name) => runs.started(entity, name).length > 0)
        ? "lastTransitionTime" : undefined)
    return wrong === undefined || `with a wrong ${wrong}: ${JSON.stringify(pod.status)}`
  }
}), {
  trust: { taken: "that it posted a status: it must report every successful write; that the phase was terminal "
    + "before its status write: the committed pod must have had that phase" }
})

export const conditions: ReadonlyArray<Property> = [followsContainers]
