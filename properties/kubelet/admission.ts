/**
 * Kubelet admission. A kubelet never admits more than its node can hold; pods removed from the API do not count, even
 * while they terminate. Before any fault it decides promptly, rejects a pod for lack of resources only if preemption
 * cannot help, and reports the usage and capacity at that time.
 * Source: HandlePodAdditions in pkg/kubelet/kubelet.go; GetActivePods in kubelet_pods.go; lifecycle/predicate.go,
 * v1.36.
 */
import type { Line } from "#model/events.ts"
import { maxPods } from "#model/limits/kubelet.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isCritical, isMirror } from "#model/objects/pod/static.ts"
import { amountsOf, requestsOf } from "#model/objects/requests.ts"
import { isExtended } from "#model/objects/resource-names.ts"
import { isOver } from "#model/pod/phase.ts"
import { committed, type History } from "#properties/history.ts"
import { beforeAnyFault, type Deadlines, isServing } from "#properties/kubelet/deadlines.ts"
import { machineOf, postedPod, using } from "#properties/kubelet/facts.ts"
import { isHeld, Kubelets } from "#properties/kubelet/kubelets.ts"
import { mayUseInitialNode, nodeVersionsOf } from "#properties/kubelet/node-versions.ts"
import { WatchedPods } from "#properties/kubelet/watched-pods.ts"
import {
  always, type Checked, type Exemption, type MonitorResult, type Property, satisfied, withTraits
} from "#properties/property.ts"
import { selectsNode } from "#model/scheduler/fit.ts"

const sumOf = (pods: ReadonlyArray<Pod>, resource: string): number =>
  pods.reduce((sum, { spec }) => sum + (requestsOf(spec)[resource] ?? 0), 0)

/** Until a Node reports its resources the kubelet uses its own values (getNodeAnyWay), which no event shows. */
const unknownCapacity: Exemption = { name: "capacity-not-reported" }

const checkFit = ({ now }: History, node: string, uids: Iterable<string>): Checked => {
  // A Node that a user recreated has no resources, but the machine is unchanged.
  let reported: Node["status"]["allocatable"]
  for (const { object } of now.nodes.history(node)) if ((reported = object?.status.allocatable) !== undefined) break
  if (reported === undefined) return unknownCapacity
  const sums = new Map<string, number>()
  for (const uid of uids) {
    const pod = now.pods.get(uid)
    const requests = pod === undefined ? {} : requestsOf(pod.spec)
    for (const resource in requests) sums.set(resource, (sums.get(resource) ?? 0) + requests[resource]!)
  }
  for (const [resource, used] of sums) {
    // The kubelet ignores an extended resource that its node lacks (removeMissingExtendedResources).
    const allocatable = amountsOf(reported)[resource] ?? (isExtended(resource) ? Infinity : 0)
    if (used > allocatable) return `has pods that request ${used} of ${resource}; expected at most ${allocatable}`
  }
  return true
}
const admittedBy = (history: History, kubelet: string): ReadonlyArray<string> => history.part(Kubelets).workers(kubelet)
  .filter((worker) => worker.admitted !== undefined && isHeld(worker)).map(({ uid }) => uid)

const admittedPodsFit = always({
  id: "kubelet.admitted-pods-fit", invariants: [53], ...using(Kubelets),
  says: "the pods that a kubelet has admitted request no more than its node's allocatable resources",
  trust: { taken: "that a pod has stopped: none of its sandboxes may be running then; the pods that really run must "
    + "fit too" },
  each: "podWorker.started",
  check: (_, { actor, history }) => checkFit(history, machineOf(actor), admittedBy(history, actor))
})

const respectsMaxPods = always({
  id: "kubelet.max-pods-respected", invariants: [54], ...using(Kubelets),
  says: "a kubelet admits no more pods than maxPods",
  trust: { taken: "that a pod has stopped: none of its sandboxes may be running then" },
  each: "podWorker.started",
  check: (_, { actor, history, now }) => {
    const { length } = admittedBy(history, actor).filter((uid) => now.pods.get(uid) !== undefined)
    return length <= maxPods || `has admitted ${length} pods; maxPods is ${maxPods}`
  }
})

/** A running pod that was rejected after a restart does not count until housekeeping kills it (HandlePodCleanups). */
const runningPodsFit = always("kubelet.running-pods-fit",
  "the pods that run on a node request no more than its allocatable resources", [53], (history) => {
    const rejected = new Set<string>()
    return ({ actor, entity, event }) => {
      if (event.type === "podWorker.rejected") return void rejected.add(entity)
      // A restarted kubelet may admit the pod if the rejection never reached the API.
      if (event.type === "podWorker.started") return void rejected.delete(entity)
      const node = machineOf(actor)
      const running = history.containers.onNode(node).map(({ uid }) => uid).filter((uid) => !rejected.has(uid))
      const checked = checkFit(history, node, new Set(running))
      return typeof checked === "string" ? `${node} ${checked}` : typeof checked === "object" ? checked : satisfied
    }
  }, ["container.started", "podWorker.rejected", "podWorker.started"], {
    trust: { taken: "that it rejected a pod, which does not count until admitted: the reason must be true, and its "
      + "chart admits no rejected pod" }
  })

/** Finds pods that are wrongly admitted or rejected. */
const checksDecisions = (history: History) => {
  /** By pod: the valid endings of its rejection message, which give usage and capacity. */
  const messageSuffixes = new Map<string, ReadonlyArray<string>>()
  const outOf = (pod: Pod, kubelet: string, resource: string): string | undefined => {
    const held = history.part(Kubelets).workers(kubelet).filter(isHeld).map(({ uid }) => history.now.pods.get(uid))
    // Static pods are not in the API, and a removed pod counts until the kubelet observes the removal.
    if (!held.every((one) => one !== undefined) || mayUseInitialNode(history, kubelet)) return undefined
    // A recreated Node has no resources until its first status.
    const capacities = (resourceName: string): ReadonlyArray<number> =>
      nodeVersionsOf(history, kubelet).map(({ status }) => amountsOf(status.allocatable ?? {})[resourceName] ?? 0)
    if (!capacities(resource).includes(0)) {
      messageSuffixes.set(pod.metadata.uid,
        capacities(resource).map((one) => `used: ${sumOf(held, resource)}, capacity: ${one}`))
    }
    const cannotFit = Object.entries(requestsOf(pod.spec)).some(([what, requested]) =>
      requested > 0 && requested + sumOf(held.filter(isCritical), what) > Math.min(...capacities(what)))
    return !isCritical(pod) || cannotFit ? undefined
      : `${kubelet} rejected critical pod ${pod.metadata.name} for ${resource}; expected it to preempt other pods`
  }
  return (line: Line): string | undefined => {
    const { actor, entity, event } = line
    const pod = postedPod(history, line) ?? history.now.pods.get(entity)
    if (pod === undefined) return undefined
    if (event.type === "podWorker.started") {
      const matches = mayUseInitialNode(history, actor)
        || nodeVersionsOf(history, actor).some((node) => selectsNode(pod, node))
      return matches ? undefined
        : `${actor} admitted pod ${event.pod} although its node selector or node affinity does not match the node`
    }
    if (event.type === "podWorker.rejected" && event.reason.startsWith("OutOf")) {
      return outOf(pod, actor, event.reason.slice("OutOf".length))
    }
    const { message = "" } = pod.status
    const expected = event.type === "podStatus.posted" ? messageSuffixes.get(entity) : undefined
    return expected === undefined || expected.some((one) => message.endsWith(`, ${one}`)) ? undefined
      : `pod ${pod.metadata.name} was rejected with "${message}"; expected it to end with "${expected[0]}"`
  }
}

/** True while a pod of this kubelet is being terminated, for which a critical pod may be waiting. */
export const isFreeingCapacity = (history: History, kubelet: string): boolean => history.part(Kubelets).workers(kubelet)
  .some(({ evictions, state }) => state === "terminating" || (state === "syncing" && evictions.length > 0))

const decidesPromptly = (history: History, deadlines: Deadlines) => {
  const check = checksDecisions(history)
  const undecided = new WatchedPods()
  return (line: Line): MonitorResult => {
    const changed = committed(line, "pods")?.object
    if (changed?.spec.nodeName !== undefined && !isMirror(changed)) undecided.add(line.entity, changed.spec.nodeName)
    for (const uid of undecided.at(line)) {
      const pod = history.now.pods.get(uid)
      const kubelet = `kubelet/${pod?.spec.nodeName}`
      if (pod === undefined || isOver(pod) || history.part(Kubelets).worker(kubelet, uid) !== undefined) {
        undecided.delete(uid)
        deadlines.close(uid, "decide")
      } else if (isServing(history, pod.spec.nodeName) && !isFreeingCapacity(history, kubelet)) {
        deadlines.open(pod, "decide", "is neither admitted nor rejected")
      } else deadlines.close(uid, "decide")
    }
    return check(line) ?? (line.event.type === "podWorker.started" ? satisfied : undefined)
  }
}

export const admission: ReadonlyArray<Property> = [
  admittedPodsFit, runningPodsFit, respectsMaxPods,
  withTraits(beforeAnyFault("kubelet.admission-prompt",
    "before any fault, a kubelet admits or rejects a pod promptly and reports any shortfall correctly", [53],
    decidesPromptly, ["kubelet.synced", "pods.", "podWorker.", "podStatus.posted"]), {
      trust: { unchecked: "that a request or watch failed, which delays all its obligations by a backoff: the "
        + "failure is compared with the server's events, but nothing shows which requests were needed, so it could "
        + "provoke two minutes of failures; that it has its pod list: its informer must have listed them, and it "
        + "must have reported that by quiescence; which pods it works on: no other pod gets a sandbox, and its "
        + "reason for terminating one must be true" }
    })
]
