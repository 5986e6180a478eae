/**
 * A kubelet rejects a pod only for a reason that is true at that time: a Node version that it may
 * have does not match the pod, or lacks capacity beside the pods that may be there. The same applies when it
 * terminates, as finished, a pod that its predecessor ran: it gives no reason then, but one must apply.
 * Source: pkg/kubelet/lifecycle/predicate.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isCritical, isMirror } from "#model/objects/pod/static.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { memoryPressureKey, toleratesTaint } from "#model/objects/taints.ts"
import { isOver } from "#model/pod/phase.ts"
import { committed, type History } from "#properties/history.ts"
import { machineOf, postedPod, using } from "#properties/kubelet/facts.ts"
import { isHeld, Kubelets, type Resource } from "#properties/kubelet/kubelets.ts"
import { Manifests, podOrStatic } from "#properties/kubelet/manifests.ts"
import { NodeFaults } from "#properties/kubelet/node-faults.ts"
import { mayUseInitialNode, nodeVersionsOf } from "#properties/kubelet/node-versions.ts"
import { always, satisfied, needing, type Property, sometimes } from "#properties/property.ts"
import { add, allocatableOf, selectsNode, type Sums } from "#model/scheduler/fit.ts"

/**
 * An upper bound on the node's usage: the bound pods that are not terminal, the running pods, and the bound pods that
 * the kubelet has workers for. A terminal pod counts while it terminates (filterOutInactivePods, kubelet_pods.go
 * v1.36). A static pod counts by its manifest, and its mirror pod does not count.
 */
const mostUsed = (history: History, kubelet: string, except: string): Sums => {
  const node = machineOf(kubelet)
  const uids = new Set(history.part(Kubelets).workers(kubelet).filter(isHeld).map(({ uid }) => uid))
  for (const pod of history.now.pods.by("node", node)) if (!isOver(pod) && !isMirror(pod)) uids.add(pod.metadata.uid)
  for (const { uid } of history.containers.onNode(node)) uids.add(uid)
  uids.delete(except)
  const used: Sums = new Map()
  for (const uid of uids) {
    const pod = podOrStatic(history, uid)
    if (pod !== undefined) add(used, requestsOf(pod.spec), 1)
  }
  return used
}

const selectsNodes = ({ spec }: Pod): boolean =>
  spec.nodeSelector !== undefined || spec.affinity?.nodeAffinity !== undefined
const isTrueOf = (reason: string, pod: Pod, node: Node, used: Sums): boolean => {
  if (reason === "NodeAffinity") return !selectsNode(pod, node)
  const resource = reason.slice("OutOf".length)
  const requested = requestsOf(pod.spec)[resource] ?? 0
  return requested > 0 && requested + (used.get(resource) ?? 0) > (allocatableOf(node)[resource] ?? 0)
}

const pressureConditions = { memory: "MemoryPressure", disk: "DiskPressure", pid: "PIDPressure" } as const
export const pressures = Object.entries(pressureConditions) as ReadonlyArray<[resource: Resource, condition: string]>
/** The pressure conditions that the kubelet reports, including the transition period after the pressure. */
const conditionsOf = (history: History, kubelet: string): ReadonlyArray<string> =>
  pressures.flatMap(([resource, type]) => history.part(Kubelets).get(kubelet).shortages[resource] ? type : [])

/**
 * True if admission must reject the pod. Critical pods are always admitted. Under memory pressure alone, so are pods
 * that are not BestEffort or that tolerate the taint.
 */
const isBarredByPressure = (history: History, kubelet: string, pod: Pod): boolean => !isCritical(pod)
  && conditionsOf(history, kubelet).some((type) => type !== "MemoryPressure" || (pod.status.qosClass === "BestEffort"
    && pod.spec.tolerations?.some((toleration) => toleratesTaint(toleration, memoryPressure)) !== true))
const memoryPressure = { key: memoryPressureKey, effect: "NoSchedule" } as const

/** Undefined if the reason is true. `hasReread`: the kubelet has read its Node again, or tried to. */
const checkRejectionReason = (history: History, reason: string, pod: Pod, kubelet: string, hasReread: boolean
): string | undefined => {
  if (reason === "NodeShutdown") return history.part(Kubelets).get(kubelet).shutdown ? undefined : "without a shutdown"
  if (reason === "Evicted") return isBarredByPressure(history, kubelet, pod) ? undefined : "without pressure"
  // Without a Node the kubelet uses the one that it would register, which lacks the labels that others added.
  const hasNone = history.now.nodes.named(machineOf(kubelet)) === undefined
    || (!hasReread && mayUseInitialNode(history, kubelet))
  if (reason === "NodeAffinity" && hasNone && selectsNodes(pod)) return undefined
  const used = mostUsed(history, kubelet, pod.metadata.uid)
  const versions = nodeVersionsOf(history, kubelet)
  if (versions.length === 0 && reason !== "NodeAffinity") return undefined
  return versions.some((node) => isTrueOf(reason, pod, node, used)) ? undefined
    : `although that holds for none of the ${versions.length} versions of its Node that it may have observed`
}

/** True if the kubelet's first action for this pod is to terminate it as finished. */
const isSilentRejection = (history: History, kubelet: string, uid: string): boolean => {
  const { admitted, terminations } = history.part(Kubelets).worker(kubelet, uid)!
  return admitted === undefined && terminations.length === 1 && terminations[0]!.event.reason === "finished"
}

const rejectsWithReason = always({
  id: "kubelet.rejection-justified", invariants: [53], ...using(Kubelets, Manifests),
  says: "a kubelet rejects a pod only for a reason that is true at that time",
  trust: { unchecked: "that a pod which has finished in the API is still terminating, and that pressure has not "
    + "ended: no event shows when it observed either, and faults make that delay unbounded; that it is under "
    + "resource pressure: it may begin to report that only while its machine is; that it is shutting down: it must "
    + "do so exactly when its machine does; its informer's revision: the cache must match the committed state at "
    + "that revision, and must catch up" },
  each: ["podWorker.rejected", "podWorker.terminating"],
  while: ({ type }, { actor, entity, history }) =>
    type === "podWorker.rejected" || isSilentRejection(history, actor, entity),
  check: (event, { actor, entity, history, now }) => {
    const pod = podOrStatic(history, entity)
    if (pod === undefined) return `rejected pod ${entity}, which is neither in the API nor in a manifest`
    const rejected = `rejected pod ${pod.metadata.name} (${entity})`
    if (event.type === "podWorker.rejected") {
      // A static pod does not wait for the API.
      const objection = checkRejectionReason(history, event.reason, pod, actor, now.pods.known(entity) !== undefined)
      return objection === undefined || `${rejected} as ${event.reason} ${objection}`
    }
    const shortfalls = Object.keys(requestsOf(pod.spec)).map((resource) => `OutOf${resource}`)
    return isOver(pod) || ["NodeShutdown", "Evicted", "NodeAffinity", ...shortfalls]
      .some((reason) => checkRejectionReason(history, reason, pod, actor, false) === undefined)
      || `${rejected}, which ran before the kubelet started, but no rejection reason applies`
  }
})

/** True if the pod failed to match its node at some time since the event `seq`, or the Node was missing. */
const mismatchedSince = ({ now }: History, pod: Pod, seq: number): boolean => {
  for (const { object, seq: changed } of now.nodes.history(pod.spec.nodeName ?? "")) {
    if (object === undefined || !selectsNode(pod, object)) return true
    if (changed < seq) return false
  }
  return true
}

/** The cached Node may be stale, so the kubelet reads it again before such a rejection (generalFilter). */
const rereadsNode = always({
  id: "kubelet.node-affinity-rechecked", invariants: [53], ...using(NodeFaults),
  says: "a kubelet that can reach the API rejects a pod for node affinity only if labels mismatched in its lifetime",
  releasedBy: ["nodes/status"],
  trust: "stated",
  each: "podWorker.rejected",
  // A held watch is the only fault that cannot make the read fail.
  while: ({ reason }, { entity, history, now }) =>
    reason === "NodeAffinity" && now.pods.get(entity) !== undefined && history.part(NodeFaults).areOnly("watch.hold"),
  check: ({ pod }, { entity, history, now }) =>
    mismatchedSince(history, now.pods.get(entity)!, now.pods.first(entity)!.seq)
    || `rejected pod ${pod} with NodeAffinity, but its node's labels have matched since its creation`
})

/**
 * Also covers a running pod that a restarted kubelet rejects, and reports once it has stopped the pod. A kubelet that
 * can reach the API reads its Node again before such a rejection, so versions superseded before the pod arrived do not
 * count. A paused API server may commit the status after the next kubelet has started.
 */
const failsForItsNode = always("kubelet.node-affinity-failure-justified",
  "a pod fails with reason NodeAffinity only if its node's labels do not match", [53], (history) => {
    const { faultFree, now, processes } = history
    /** By pod: the start of the kubelet that last rejected or terminated it. */
    const endedBy = new Map<string, number>()
    return (line) => {
      const change = committed(line, "pods")
      if (change?.type !== "object.updated") {
        return void endedBy.set(line.entity, processes.get(line.actor)?.started ?? 0)
      }
      const { object: pod, previous } = change
      // A static pod may be admitted long before an API server is available.
      if (pod.status.reason !== "NodeAffinity" || previous.status.reason === "NodeAffinity" || isMirror(pod)) {
        return undefined
      }
      const { metadata: { name, uid }, spec: { nodeName } } = pod
      const bound = now.pods.versions(uid).find(({ object }) => object?.spec.nodeName === nodeName)!
      const hasReread = faultFree.wasSettled(bound.at_ms)
      const started = endedBy.get(uid) ?? processes.get(`kubelet/${nodeName}`)?.started ?? 0
      return mismatchedSince(history, pod, Math.max(started, hasReread ? bound.seq : 0)) ? satisfied
        : `pod ${name} failed with reason NodeAffinity, but the labels of ${nodeName} have matched since ${
          hasReread ? "the pod was bound" : "its kubelet started"}`
    }
  }, ["podWorker.rejected", "podWorker.terminated", "pods.updated"], {
    releasedBy: ["nodes/status"],
    trust: { taken: "which kubelet process rejected or stopped it, from whose start the labels count: a rejection "
      + "must be true when it is made" }
  })

const rejectsUnderPressure = always("kubelet.pressure-admission-correct",
  "a kubelet admits no pod that its pressure conditions bar, and its rejection message names the conditions", [57],
  (history) => {
    const kubelets = history.part(Kubelets)
    /** By rejection: the end of its message. */
    const messages = new WeakMap<Line, string>()
    return (line) => {
      const { actor, entity, event } = line
      if (event.type === "podWorker.rejected" && event.reason === "Evicted") {
        messages.set(line, `The node had condition: [${conditionsOf(history, actor).join(" ")}]. `)
      } else if (event.type === "podWorker.started") {
        const pod = history.now.pods.known(entity)
        if (pod === undefined || conditionsOf(history, actor).length === 0) return undefined
        return isBarredByPressure(history, actor, pod) ? `${actor} admitted pod ${event.pod} despite node pressure`
          : satisfied
      }
      const expected = messages.get(kubelets.worker(actor, entity)?.rejected ?? line)
      const pod = postedPod(history, line)
      if (expected === undefined || pod === undefined) return undefined
      return pod.status.message?.endsWith(expected) === true ? satisfied
        : `pod ${entity} was rejected with the message "${pod.status.message}"; expected it to end with "${expected}"`
    }
  }, ["podWorker.started", "podWorker.rejected", "podStatus.posted"], {
    trust: { taken: "which resource is under pressure: in fault-free runs that is compared with its machine" }
  })

export const rejections: ReadonlyArray<Property> = [
  rejectsWithReason, rereadsNode, needing(["pods", "nodes", "faults", ...Kubelets.needs], failsForItsNode),
  needing(["pods", ...Kubelets.needs], rejectsUnderPressure),
  sometimes({ id: "kubelet.rejected-for-capacity", says: "a kubelet rejects a pod for lack of resources",
    each: "podWorker.rejected", while: ({ reason }) => reason.startsWith("OutOf") }),
  sometimes({ id: "kubelet.rejected-under-pressure", says: "a kubelet rejects a pod because of node pressure",
    each: "podWorker.rejected", while: ({ reason }) => reason === "Evicted" }),
  sometimes({ id: "kubelet.rejected-for-node-mismatch", says: "a kubelet rejects a pod that does not match its node",
    each: "podWorker.rejected", while: ({ reason }) => reason === "NodeAffinity" })
]
