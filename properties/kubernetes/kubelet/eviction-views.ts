/** The views of a kubelet's eviction manager. The pods' usage is computed from their programs' definitions. */
import type { Candidate, View } from "#model/kubelet/evictions/decision.ts"
import { evictionCleanup_ms_max } from "#model/limits/kubelet.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isCritical } from "#model/objects/pod/static.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { isActive } from "#model/pod/phase.ts"
import type { History } from "#properties/framework/history.ts"
import { request_ms } from "#properties/framework/history/bounds.ts"
import type { LineOf } from "#properties/framework/property.ts"
import { Directories } from "#properties/kubernetes/kubelet/directories.ts"
import { isRunning, machineOf } from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets, type Resource, resourceOf } from "#properties/kubernetes/kubelet/kubelets.ts"
import { NodeFaults } from "#properties/kubernetes/kubelet/node-faults.ts"
import { Runs, usedBytes } from "#properties/kubernetes/kubelet/runs.ts"
import { lastingOf } from "#model/objects/pod/roles.ts"
import { quantity } from "#model/objects/quantity.ts"

type Eviction = LineOf<"shortage.evicted">

/** How much memory two programs may allocate between the kubelet's reading and its eviction. */
const memoryTolerance_bytes = 2 ** 25 // ASSUMED

/** The pods that the kubelet may evict. Static pods, which are not in the API, and critical pods never are. */
export const evictable = (history: History, kubelet: string): ReadonlyArray<Pod> => {
  const pods = history
    .part(Kubelets)
    .syncing(kubelet)
    .flatMap((uid) => history.now.pods.known(uid) ?? [])
  return pods.filter((pod) => !isCritical(pod))
}

const usageOf = (history: History, pod: Pod, resource: Resource, clock_ms: number): number => {
  const { uid } = pod.metadata
  const requests = requestsOf(pod.spec)
  if (resource === "pid") return history.containers.ofUid(uid).length
  if (resource === "disk") return history.part(Directories).ofPod(pod) - (requests["ephemeral-storage"] ?? 0)
  const users = history
    .part(Runs)
    .memoryUsers()
    .filter(({ podUid }) => podUid === uid)
  return usedBytes(users, clock_ms) - (requests["memory"] ?? 0)
}

const candidateOf = (history: History, pod: Pod, resource: Resource, usage: number): Candidate => ({
  priority: pod.spec.priority ?? 0,
  isCritical: isCritical(pod),
  hasStatistics: history.containers.ofUid(pod.metadata.uid).length > 0,
  exceedsRequest: resource !== "pid" && usage > 0,
  usage
})

/** True if the kubelet has surely measured the pod's current usage. */
const isMeasured = (history: History, { metadata }: Pod): boolean =>
  history.part(NodeFaults).areOnly("machine.pressure") &&
  history.at_ms - history.part(Runs).changed_ms(metadata.uid) >= request_ms

/** A simulated program writes only to volumes, which count against the sum of the containers' limits. */
const exceedsStorageLimit = (history: History, pod: Pod): boolean => {
  const limits = lastingOf(pod.spec).flatMap(({ resources }) => resources?.limits?.["ephemeral-storage"] ?? [])
  const limit_bytes = limits.reduce((sum, limit) => sum + quantity(limit), 0)
  return limits.length > 0 && history.part(Directories).ofPod(pod) > limit_bytes
}

/** The view before the pass evicts a pod for a limit. It needs no other pod. */
export const limitView = (history: History, pod: Pod): View => ({
  pod: candidateOf(history, pod, "disk", 0),
  others: [],
  volumeOverLimit: history.part(Directories).overLimit(pod),
  exceedsStorageLimit: exceedsStorageLimit(history, pod),
  hasEvictedForLimit: false,
  isAwaitingCleanup: false
})

/** The same for the work that is due. A pod that ends anyway needs no eviction. */
export const dueView = (history: History, pod: Pod): View => {
  // The simulated kubelet enforces no ephemeral-storage limit, so a run demands no eviction for one.
  const view = { ...limitView(history, pod), exceedsStorageLimit: false }
  const worker = history.part(Kubelets).worker(`kubelet/${pod.spec.nodeName}`, pod.metadata.uid)
  const isLive = isActive(pod) && worker?.state === "syncing" && worker.evictions.length === 0
  return isLive ? view : { ...view, volumeOverLimit: undefined }
}

/** Of the usages that the kubelet can have measured, the view has those that favour its choice. */
export const pressureView = (history: History, victim: Pod, eviction: Eviction): View => {
  const { actor, at_ms, clock_ms, entity, seq } = eviction
  const resource = resourceOf(entity)
  const pod = candidateOf(history, victim, resource, usageOf(history, victim, resource, clock_ms))
  const tolerance = resource === "memory" ? memoryTolerance_bytes : 0
  // While the runtime is paused or down, a container may have exited and freed its memory without an event.
  const mayHaveFreed = resource === "memory" && !isRunning(history, `container-runtime/${machineOf(actor)}`)
  const rivalOf = (other: Pod): Candidate => {
    const rival = candidateOf(history, other, resource, usageOf(history, other, resource, clock_ms))
    const usage = isMeasured(history, victim) && isMeasured(history, other) ? rival.usage - tolerance : pod.usage
    return { ...rival, usage, exceedsRequest: rival.exceedsRequest && !mayHaveFreed }
  }

  const workers = history.part(Kubelets).workers(actor)
  const earlier = workers.flatMap(({ evictions, state }) =>
    evictions.flatMap((line) => (line.event.type === "shortage.evicted" && line.seq < seq ? { line, state } : []))
  )
  const isForLimit = ({ event }: { readonly event: object }): boolean => "volume" in event && event.volume !== undefined
  return {
    resource,
    pod,
    others: evictable(history, actor)
      .filter(({ metadata }) => metadata.uid !== victim.metadata.uid)
      .map(rivalOf),
    hasEvictedForLimit: earlier.some(({ line }) => isForLimit(line) && line.at_ms === at_ms),
    isAwaitingCleanup: earlier.some(
      ({ line, state }) =>
        !isForLimit(line) && state !== "finished" && clock_ms < line.clock_ms + evictionCleanup_ms_max
    )
  }
}
