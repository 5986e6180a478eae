/**
 * Properties of pods that hold for every writer, checked on the committed history and on API requests.
 * Invariants 36, 37, 40, 41, 42, 45 and 111 of model/invariants.ts.
 */
import { keyOf } from "#model/kinds.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import type { Quantities } from "#model/objects/metadata.ts"
import type { Pod, PodPhase } from "#model/objects/pod.ts"
import { quantity } from "#model/objects/quantity.ts"
import { initsOf } from "#model/objects/pod/roles.ts"
import { isMirror } from "#model/objects/pod/static.ts"
import { isOver, isReady, isTerminal, isUnknown } from "#model/pod/phase.ts"
import { at } from "#properties/kubernetes/api-server/history.ts"
import { wasRecently } from "#properties/framework/specification/recent.ts"
import { mayCollect } from "#properties/kubernetes/controllers/pod-gc/collectable.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { keptMirror } from "#properties/kubernetes/kubelet/exemptions.ts"
import { failedByPodGc } from "#properties/kubernetes/kubelet/facts.ts"
import { Forced } from "#properties/kubernetes/kubelet/forced.ts"
import { Manifests } from "#properties/kubernetes/kubelet/manifests.ts"
import { hasBeenOutdated } from "#properties/kubernetes/kubelet/outdated-mirrors.ts"
import { Renewed, staticPodRenewed } from "#properties/kubernetes/kubelet/renewed.ts"
import {
  always, needing, type Property, satisfied, sharing, sometimes, type Traits
} from "#properties/framework/property.ts"

/** A pod whose sandbox was lost runs its init containers again, and is Pending meanwhile. */
const reinitializingCase = { name: "reinitializing" }

const nodeOf = (pod: Pod): string => pod.spec.nodeName ?? ""

/** The pod's Ready and ContainersReady conditions that are not False. */
const readyOf = ({ status: { conditions = [] } }: Pod): ReadonlyArray<string> =>
  conditions.filter(({ status, type }) => (type === "Ready" || type === "ContainersReady") && status !== "False")
    .map(({ status, type }) => `${type} ${status}`)

const order: Readonly<Record<PodPhase, number>> = { Pending: 0, Running: 1, Succeeded: 2, Failed: 2 }

/** True if the pod has init containers and no regular container is running. */
const isReinitializing = ({ spec, status: { containerStatuses = [] } }: Pod): boolean =>
  initsOf(spec).length > 0 && containerStatuses.every(({ state }) => state.running === undefined)

const boundOnce = always({
  id: "pod.bound-once", invariants: [36], says: "a pod is bound at most once",
  each: "pods.updated", while: (_, { previous }) => nodeOf(previous) !== "",
  check: (pod, { previous }) =>
    nodeOf(pod) === nodeOf(previous) || `changed its nodeName from ${nodeOf(previous)} to "${nodeOf(pod)}"`
})

const isPositive = (quantities: Quantities | undefined): boolean =>
  ["cpu", "memory"].some((name) => quantity(quantities?.[name] ?? "0") > 0)

/** Source: ComputePodQOS in pkg/apis/core/helper/qos/qos.go, v1.37. */
const bestEffortWithoutRequests = always({
  id: "pod.best-effort-only-without-requests",
  says: "a new pod without resources of its own is not BestEffort if a container requests CPU or memory",
  each: "pods.created",
  while: ({ spec }) =>
    Object.keys({ ...spec.resources?.requests, ...spec.resources?.limits }).length === 0
    && [...spec.containers, ...spec.initContainers ?? []].some(({ resources }) => isPositive(resources?.requests)),
  check: ({ status }) => status.qosClass !== "BestEffort" || "is BestEffort, although a container has a request"
})

const bindsOnlyLivePods = always({
  id: "pod.no-binding-if-terminating-or-gated", invariants: [37],
  says: "a terminating pod or a pod with scheduling gates is not bound",
  each: "pods.updated", while: (pod, { previous }) => nodeOf(previous) === "" && nodeOf(pod) !== "",
  check: (pod, { previous: { metadata, spec: { schedulingGates = [] } } }) =>
    (metadata.deletionTimestamp === undefined && schedulingGates.length === 0)
    || `was bound to ${nodeOf(pod)} while it was ${schedulingGates.length > 0 ? "gated" : "terminating"}`
})

/** The phase of this version, or the last one before it became Unknown. */
const knownPhase = ({ now }: History, pod: Pod): PodPhase | undefined => {
  if (!isUnknown(pod.status.phase)) return pod.status.phase
  const phases = now.pods.versions(pod.metadata.uid).flatMap(({ object }) => object?.status.phase ?? [])
  return phases.slice(0, phases.findLastIndex(isUnknown)).findLast((phase) => !isUnknown(phase))
}

/** After a reboot the init containers run again in a new sandbox (getPhase; kubernetes#126650). */
const phaseIsMonotonic = needing(["pods"], always("pod.phase-monotonic",
  "a pod's phase never goes backwards, and a terminal phase is final", [42], (history) => {
    history.part(Manifests)
    const renewed = new Renewed()
    return (line) => {
      renewed.onEvent(line)
      const change = committed(line, "pods")
      if (change?.type !== "object.updated") return undefined
      const [was, is] = [knownPhase(history, change.previous), change.object.status.phase]
      if (was === undefined || (isUnknown(is) && !isTerminal(was))) return undefined
      const mayStartAgain = isTerminal(was) || hasBeenOutdated(history, change.object)
      if (was !== is && isMirror(change.object) && mayStartAgain) return keptMirror
      if (was === "Running" && is === "Pending") {
        if (isReinitializing(change.object)) return reinitializingCase
        if (renewed.take(change.object)) return staticPodRenewed
      }
      return was === is ? isTerminal(was) ? satisfied : undefined : order[is] > order[was] && !isTerminal(was)
        ? satisfied
        : `${at(change)}: the phase changed from ${was} to ${is}`
    }
  }, ["pods.updated", ...Renewed.hears], {
    trust: { taken: "that a static pod ended and restarted, which gives one exemption: its reason for terminating "
      + "must be true" }
  }))

/**
 * Pod GC writes only the phase, since no kubelet is left. The remaining conditions may stay, or turn False one at a
 * time: the node lifecycle controller sets only Ready to False.
 */
const terminalIsNotReady = needing(["pods", "nodes", "times"], always("pod.terminal-not-ready",
  "a pod in a terminal phase is not Ready", [45], (history) => {
    return (line) => {
      const change = committed(line, "pods")
      if (change?.type !== "object.updated" || !isOver(change.object)) return undefined
      const { object: pod, previous } = change
      const ready = readyOf(pod)
      if (ready.length === 0) return satisfied
      const isByPodGc = ready.every((one) => readyOf(previous).includes(one))
        && (isOver(previous)
          || (pod.status.phase === "Failed" && mayCollect(history, keyOf(pod))))
      return isByPodGc ? failedByPodGc
        : `${at(change)} is ${pod.status.phase} but has ${ready.join(", ")}; expected False`
    }
  }, ["pods.updated"]))

/** A gate's condition may be withdrawn while the kubelet's status is in flight, or before the kubelet observes that. */
const readyNeedsGates = always({
  id: "pod.ready-needs-readiness-gates", needs: ["times"],
  says: "a pod becomes Ready only after the conditions of its readiness gates were True",
  trust: { taken: "its informer's revision: the cache must match the committed state at that revision, and must "
    + "catch up" },
  each: "pods.updated",
  while: (pod, { previous }) => (pod.spec.readinessGates ?? []).length > 0 && isReady(pod) && !isReady(previous),
  check: ({ metadata: { uid }, spec: { nodeName, readinessGates } }, { at_ms, history, now }) => {
    const versions = now.pods.versions(uid)
    // The kubelet that wrote the status may have exited since the previous version.
    const observed = Math.min(...[versions.at(-2)?.seq, undefined].map((seq) =>
      history.informers.last(`kubelet/${nodeName}`, "pods", seq)?.revision ?? Infinity))
    const cached = versions.slice(Math.max(0, versions.findLastIndex(({ revision }) => revision <= observed)))
    const unmet = readinessGates!.find(({ conditionType }) => {
      const isMet = (pod: Pod | undefined): boolean => pod !== undefined && hasCondition(pod.status, conditionType)
      return !wasRecently(now.pods, uid, at_ms, isMet) && !cached.some(({ object }) => isMet(object))
    })
    return unmet === undefined || `became Ready, but its readiness gate ${unmet.conditionType} is not True`
  }
})

const orphanedMirror = {
  name: "orphaned-mirror",
  reason: "Kubernetes' kubelet deletes the mirror pod of a removed manifest by its name (HandlePodCleanups)."
}

/** The chart kubelet.podWorker checks that the precondition is the pod's own UID. */
const kubeletDeletesByUid = always({
  id: "pod.kubelet-deletes-by-uid", aliases: ["kubelet.deletes-by-uid"], invariants: [41],
  says: "the kubelet's pod deletions carry a UID precondition",
  each: "write.requested",
  while: ({ agent, resource, verb }) => verb === "delete" && resource === "pods" && agent === "kubelet",
  check: ({ key, uid }, { history }) => {
    if (uid !== "") return true
    const [, , , namespace, name] = key.split("/")
    const versions = [...history.now.pods.history(`${namespace}/${name}`)]
    const wasMirror = versions.some(({ object }) => object && isMirror(object))
    return wasMirror ? orphanedMirror
      : `received a kubelet's deletion of ${key} without a UID precondition`
  }
})

/** A terminationGracePeriodSeconds of 0 counts as a force deletion. Unbound pods have no kubelet. */
const removalIsJustified = always({
  id: "pod.immediate-removal-justified", invariants: [40], uses: [Forced], needs: ["requests"],
  says: "a bound pod is removed only if it is terminal, was force-deleted or has a terminationGracePeriodSeconds of 0",
  each: "pods.deleted", while: (pod) => nodeOf(pod) !== "" && !isMirror(pod),
  check: (pod, { history }) =>
    isOver(pod) || history.part(Forced).has(pod.metadata.uid) || pod.spec.terminationGracePeriodSeconds === 0
    || `was removed from ${nodeOf(pod)} while it was ${pod.status.phase}`
})

const reached = (id: string, says: string, holds: (pod: Pod, previous: Pod) => boolean): Property =>
  sometimes({ id, says, each: "pods.updated", while: (pod, { previous }) => holds(pod, previous) })

const traits: Traits = { releasedBy: ["pods/status"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  boundOnce, bindsOnlyLivePods, phaseIsMonotonic, terminalIsNotReady, readyNeedsGates, kubeletDeletesByUid,
  removalIsJustified, bestEffortWithoutRequests,
  reached("pod.bound", "a pod is bound", (pod, before) => nodeOf(pod) !== "" && nodeOf(before) === ""),
  reached("pod.running", "a pod runs", (pod) => pod.status.phase === "Running"),
  reached("pod.succeeded", "a pod succeeds", (pod) => pod.status.phase === "Succeeded"),
  reached("pod.waiting-for-readiness-gate", "a pod is unready only because of a readiness gate",
    ({ status: { conditions = [] } }) =>
      conditions.some(({ reason, type }) => type === "Ready" && reason === "ReadinessGatesNotReady")),
  reached("pod.failed", "a pod fails", (pod) => pod.status.phase === "Failed"),
  reached("pod.terminated-gracefully", "a pod is terminating with a grace period above 0",
    (pod) => (pod.metadata.deletionGracePeriodSeconds ?? 0) > 0),
  reached("pod.grace-period-shortened", "the grace period of a terminating pod is shortened",
    ({ metadata: current }, { metadata: before }) =>
      before.deletionTimestamp !== undefined && current.deletionTimestamp! < before.deletionTimestamp)
])
