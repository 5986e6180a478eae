/**
 * A kubelet never admits more than its node can hold. Pods removed from the API do not count, even while they terminate
 * (GetActivePods, kubelet_pods.go v1.36).
 */
import { maxPods } from "#model/limits/kubelet.ts"
import type { Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import { amountsOf, requestsOf } from "#model/objects/requests.ts"
import type { History } from "#properties/history.ts"
import type { Stored } from "#properties/history/store.ts"
import { machineOf } from "#properties/kubelet/facts.ts"
import { always, type Property } from "#properties/property.ts"
import { isExtended } from "#model/objects/resource-names.ts"

/**
 * Describes the first resource for which the pods request more than is allocatable. Nothing is checked before the Node
 * first reports its resources: until then the kubelet uses its own values (getNodeAnyWay, kubelet_getters.go v1.36),
 * and pods created with that nodeName may already run.
 */
const exceeded = ({ now }: History, node: string, pods: Iterable<Pod>): string | undefined => {
  const reported = lastAllocatable(now, node)
  if (reported === undefined) return undefined
  const allocatable = amountsOf(reported)
  const used: Record<string, number> = {}
  for (const pod of pods) {
    const requests = requestsOf(pod.spec)
    for (const resource in requests) used[resource] = (used[resource] ?? 0) + requests[resource]!
  }
  for (const resource in used) {
    // The kubelet ignores an extended resource that its node lacks (removeMissingExtendedResources).
    const has = allocatable[resource] ?? (isExtended(resource) ? Infinity : 0)
    if (used[resource]! > has) {
      return `${node} can allocate ${has} of ${resource}, but its pods request ${used[resource]}`
    }
  }
  return undefined
}
/** The last reported allocatable resources. A Node that a user recreated has none, but the machine is unchanged. */
const lastAllocatable = ({ nodes }: Stored, node: string): Readonly<Record<string, string>> | undefined => {
  for (const { object } of nodes.history(node)) {
    if (object?.status.allocatable !== undefined) return object.status.allocatable
  }
  return undefined
}

/** The pods that each kubelet has admitted and that have not terminated yet. */
class Admitted {
  readonly #byKubelet = new Map<string, Set<string>>()
  hear({ actor, entity, event }: Line): void {
    switch (event.type) {
      case "podWorker.started":
        this.of(actor).add(entity)
        break
      case "podWorker.terminated":
      case "podWorker.forgotten":
        this.of(actor).delete(entity)
        break
      case "process.started": this.#byKubelet.delete(event.process)
    }
  }
  of(kubelet: string): Set<string> {
    let admitted = this.#byKubelet.get(kubelet)
    if (admitted === undefined) this.#byKubelet.set(kubelet, admitted = new Set())
    return admitted
  }
}
const admissionEvents: ReadonlyArray<string> = ["podWorker.", "process.started"]

const admittedPodsFit = always(
  "kubelet.admitted-pods-fit",
  "the pods that a kubelet has admitted request no more than its node's allocatable resources", [53], (history) => {
    const admitted = new Admitted()
    return (line) => {
      admitted.hear(line)
      if (line.event.type !== "podWorker.started") return undefined
      const there = [...admitted.of(line.actor)].flatMap((uid) => history.now.pods.get(uid) ?? [])
      return exceeded(history, machineOf(line.actor), there)
    }
  }, admissionEvents)

const runningPodsFit = always("kubelet.running-pods-fit",
  "the pods that run on a node request no more than its allocatable resources", [53], (history) => {
    const rejected = new Set<string>()
    return ({ actor, entity, event }) => {
      if (event.type === "podWorker.rejected") rejected.add(entity)
      // A restarted kubelet may admit the pod if the rejection never reached the API.
      else if (event.type === "podWorker.started") rejected.delete(entity)
      if (event.type !== "container.started") return undefined
      const node = machineOf(actor)
      const running = new Set<Pod>()
      for (const { uid } of history.containers.onNode(node)) {
        // A running pod that was rejected after a restart does not count while it waits for housekeeping to kill it
        // (HandlePodCleanups, kubelet_pods.go).
        const pod = history.now.pods.get(uid)
        if (pod !== undefined && !rejected.has(uid)) running.add(pod)
      }
      return exceeded(history, node, running)
    }
  }, ["container.started", "podWorker.rejected", "podWorker.started"])

const respectsMaxPods = always("kubelet.max-pods-respected", "a kubelet admits no more pods than maxPods",
  [54], ({ now }) => {
    const admitted = new Admitted()
    return (line) => {
      admitted.hear(line)
      if (line.event.type !== "podWorker.started") return undefined
      const all = admitted.of(line.actor)
      const count = all.size <= maxPods ? all.size : [...all].filter((uid) => now.pods.get(uid) !== undefined).length
      return count <= maxPods ? undefined : `${line.actor} has admitted ${count} pods; maxPods is ${maxPods}`
    }
  }, admissionEvents)

export const room: ReadonlyArray<Property> = [admittedPodsFit, runningPodsFit, respectsMaxPods]
