/** Connects the specification of a kubelet's admission to the facts of a run. */
import type { Line } from "#model/events.ts"
import { specification, type View, type Write } from "#model/kubelet/admission/decision.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isMirror } from "#model/objects/pod/static.ts"
import { isOver } from "#model/pod/phase.ts"
import type { History } from "#properties/framework/history.ts"
import { backTo } from "#properties/framework/history/versioned.ts"
import { kubeletComponent, uidsOn } from "#properties/kubernetes/kubelet/component.ts"
import { machineOf, postedPod, pressures, clockTolerance_ms } from "#properties/kubernetes/kubelet/facts.ts"
import { isHeld, Kubelets, type Worker } from "#properties/kubernetes/kubelet/kubelets.ts"
import { Manifests, podOrStatic } from "#properties/kubernetes/kubelet/manifests.ts"
import { NodeFaults } from "#properties/kubernetes/kubelet/node-faults.ts"
import type { Decision } from "#properties/framework/specification/component.ts"
import type { NodeObserver } from "#properties/framework/specification/node-component.ts"
import { atLeast, atMost, wasResized } from "#properties/kubernetes/kubelet/sizes.ts"
import { waitingStaticPods } from "#properties/kubernetes/kubelet/waiting-static-pods.ts"
import { killTimeout_ms } from "#model/kubelet/stops/grace-period.ts"
import { safeSysctlsIn } from "#model/objects/pod/sysctls.ts"
import { requestsOf } from "#model/objects/requests.ts"
import type { Exemption } from "#properties/framework/property.ts"
import { Waits } from "#properties/kubernetes/kubelet/waits.ts"
import { postponementsOf } from "#properties/kubernetes/kubelet/waits/wait.ts"

/**
 * The resources that the node last reported, which always include its pods. A Node that a user recreated has none, or
 * only those that a user has added, but the machine is unchanged.
 */
export const reportedAllocatable = ({ now }: History, machine: string): View["allocatable"] => {
  for (const { object } of now.nodes.history(machine)) {
    if (object?.status.allocatable?.["pods"] !== undefined) return object.status.allocatable
  }
  return undefined
}

/**
 * From the current version back to the last one that the kubelet's informer reported. After a deletion the kubelet
 * keeps the version that it read last, which can be any. Undefined stands for the Node that it would register.
 */
const nodesOf = (history: History, kubelet: string): ReadonlyArray<Node | undefined> => {
  const { informers, now } = history
  const name = machineOf(kubelet)
  const isDeleted = now.nodes.named(name) === undefined
  const observed = isDeleted ? 0 : informers.revision(kubelet, "nodes")
  const versions = backTo(
    now.nodes.history(name),
    ({ object, revision }) => object !== undefined && revision <= observed
  )
  const nodes = [...versions].flatMap(({ object }) => object ?? [])
  return isDeleted || history.view(kubelet, "nodes").named(name) === undefined ? [...nodes, undefined] : nodes
}

/** A held watch is the only fault that cannot make the kubelet's read of its Node fail. */
const rereadNodesOf = (history: History, kubelet: string, { metadata }: Pod): ReadonlyArray<Node | undefined> => {
  const { nodes, pods } = history.now
  const created = pods.first(metadata.uid)?.seq
  const cached = nodesOf(history, kubelet)
  if (created === undefined) return cached
  const versions = [...backTo(nodes.history(machineOf(kubelet)), ({ seq }) => seq < created)]
  if ((versions.at(-1)?.seq ?? Infinity) >= created) return cached
  // The read is no older than the pod. The cache may have passed it before the rejection is reported.
  const read = versions.map(({ object }) => object)
  return history.part(NodeFaults).areOnly("watch.hold") ? read : [...cached, ...read]
}

const heldBeside = (history: History, kubelet: string, uid: string): ReadonlyArray<Worker> =>
  history
    .part(Kubelets)
    .workers(kubelet)
    .filter((worker) => isHeld(worker) && worker.uid !== uid)

/** The rejected pods that are being deleted, or whose removal the kubelet has yet to observe. */
const leavingOf = (history: History, kubelet: string): ReadonlyArray<Worker> =>
  history
    .part(Kubelets)
    .workers(kubelet)
    .filter(({ rejected, uid }) => rejected && history.now.pods.known(uid)?.metadata.deletionTimestamp !== undefined)

/** The admitted pods that the API still has. A removed pod does not count, even while it terminates. */
const fewestOthers = (history: History, kubelet: string, uid: string): ReadonlyArray<Pod> =>
  heldBeside(history, kubelet, uid).flatMap((worker) => (worker.admitted && history.now.pods.get(worker.uid)) ?? [])

/**
 * The bound pods that are not terminal, the running pods, and those that the kubelet has workers for. A terminal pod
 * counts while it terminates (filterOutInactivePods, kubelet_pods.go v1.36). A static pod counts by its manifest.
 */
const mostOthers = (history: History, kubelet: string, uid: string): ReadonlyArray<Pod> => {
  const machine = machineOf(kubelet)
  // A kubelet also counts a pod that it has rejected, while that is being deleted.
  const counts = (pod: Pod): boolean => !isOver(pod) || pod.metadata.deletionTimestamp !== undefined
  const bound = history.now.pods.by("node", machine).filter((pod) => counts(pod) && !isMirror(pod))
  const all = [
    ...heldBeside(history, kubelet, uid),
    ...leavingOf(history, kubelet),
    ...bound.map(({ metadata }) => metadata),
    ...history.containers.onNode(machine),
    // A kubelet counts a static pod before its predecessor has ended.
    ...waitingStaticPods(history, kubelet).map(({ metadata }) => metadata),
    ...[...history.part(Manifests).current.values()]
      .filter(({ pod }) => pod.spec.nodeName === machine)
      .map(({ pod }) => pod.metadata)
  ]
  const uids = new Set(all.map((other) => other.uid).filter((other) => other !== uid))
  return [...uids].flatMap((other) => podOrStatic(history, other) ?? [])
}

const allowedSysctlsOf = (history: History): ReadonlyArray<string> => [
  ...safeSysctlsIn(history.releaseOf("kubelet")),
  ...(history.nodeLimits.allowedUnsafeSysctls ?? [])
]

const viewOf = (history: History, kubelet: string, pod: Pod): View => {
  const { shortages, shutdown } = history.part(Kubelets).get(kubelet)
  return {
    pod: atLeast(history, pod),
    node: history.now.nodes.named(machineOf(kubelet)),
    allocatable: reportedAllocatable(history, machineOf(kubelet)),
    others: fewestOthers(history, kubelet, pod.metadata.uid).map((other) => atLeast(history, other)),
    pressures: pressures.flatMap(([resource, type]) => (shortages[resource] ? type : [])),
    isShuttingDown: shutdown !== undefined,
    // The account of waits postpones the decision instead, for as long as the runtime shows a reason.
    isFreeingCapacity: false,
    allowedSysctls: pod.spec.securityContext?.sysctls && allowedSysctlsOf(history)
  }
}

/** The kubelet decides on the version that it observed first, which is finished only if its first list showed that. */
const asFirstObserved = ({ informers, now }: History, kubelet: string, pod: Pod): Pod => {
  if (!isOver(pod)) return pod
  const versions = now.pods.versions(pod.metadata.uid)
  const end = versions.findIndex(({ object }) => object !== undefined && isOver(object))
  const wasListed = end < 0 || informers.observed(kubelet, "pods", versions[end]!.revision)?.by === "initial"
  return wasListed ? pod : (versions[end - 1]?.object ?? pod)
}

const rejectionViews = (
  history: History,
  kubelet: string,
  pod: Pod,
  reason: string | undefined
): ReadonlyArray<View> => {
  const others = mostOthers(history, kubelet, pod.metadata.uid).map((other) => atMost(history, other))
  const observed = atMost(history, asFirstObserved(history, kubelet, pod))
  const view = { ...viewOf(history, kubelet, pod), pod: observed, others }
  const nodes = reason === "NodeAffinity" ? rereadNodesOf(history, kubelet, pod) : nodesOf(history, kubelet)
  return nodes.map((node) => ({
    ...view,
    node,
    allocatable: node ? (node.status.allocatable ?? {}) : view.allocatable
  }))
}

const usageUnknown: Exemption = {
  name: "usage-unknown",
  reason: "No event shows which pods, or which allocatable amount, the kubelet counted for the message of a rejection."
}

/** Source: HandlePodAdditions in pkg/kubelet/kubelet.go, HandlePodCleanups in kubelet_pods.go, v1.36. */
const restartedWithoutAdmission: Exemption = {
  name: "restarted-without-admission",
  reason:
    "A real kubelet does not admit a static pod again if its manifest has returned while its worker still existed."
}

const hasReturnedEarly = (history: History, { actor, entity }: Line): boolean => {
  const forgotten = history.part(Kubelets).get(actor).forgottenStatics?.get(entity)
  const manifest = history.part(Manifests).unchanged(entity)
  return forgotten !== undefined && manifest !== undefined && manifest.since.seq < forgotten.seq
}

const amounts_max = 2_000 // ASSUMED: eleven pods can give more only if no two sums of their requests are equal.

/** One subset of the pods for each amount of the resource that some of them request together. */
const subsetsByAmount = (pods: ReadonlyArray<Pod>, resource: string): ReadonlyArray<ReadonlyArray<Pod>> | undefined => {
  const byAmount = new Map<number, ReadonlyArray<Pod>>([[0, []]])
  for (const pod of pods) {
    const requested = requestsOf(pod.spec)[resource] ?? 0
    for (const [amount, subset] of Array.from(byAmount)) {
      if (!byAmount.has(amount + requested)) byAmount.set(amount + requested, [...subset, pod])
    }
    if (byAmount.size > amounts_max) return undefined
  }
  return [...byAmount.values()]
}

/** A pod counts from its admission, but the first event about it is the start of its worker. */
const mayBeAdmitted = (history: History, kubelet: string): ReadonlyArray<Pod> => {
  const hasWorker = ({ metadata }: Pod): boolean => history.part(Kubelets).worker(kubelet, metadata.uid) !== undefined
  const bound = history.now.pods.by("node", machineOf(kubelet))
  return [
    ...waitingStaticPods(history, kubelet),
    ...bound.filter((pod) => !isOver(pod) && !isMirror(pod) && !hasWorker(pod))
  ]
}

/** The views in which the numbers of the rejection's message are checked. */
const messageViews = (
  history: History,
  kubelet: string,
  views: ReadonlyArray<View>,
  reason: string
): ReadonlyArray<View> | Exemption => {
  if (!reason.startsWith("OutOf")) return views
  const { pod } = views[0]!
  if (views[0]!.others.some(({ metadata }) => wasResized(history, metadata.uid))) return usageUnknown
  const others = heldBeside(history, kubelet, pod.metadata.uid).map(({ uid }) => history.now.pods.get(uid))
  const isKnown =
    history.part(NodeFaults).areOnly() && views.every(({ node }) => node?.status.allocatable !== undefined)
  // No event shows when a rejected pod that is being deleted stops counting.
  const hasLeaving = leavingOf(history, kubelet).length > 0
  if (!isKnown || hasLeaving || !others.every((other) => other !== undefined)) return usageUnknown
  const subsets = subsetsByAmount(mayBeAdmitted(history, kubelet), reason.slice("OutOf".length))
  if (subsets === undefined) return usageUnknown
  return views.flatMap((view) => subsets.map((subset) => ({ ...view, others: [...others, ...subset] })))
}

/** True if the kubelet has preempted the pod for the one that it admits now, and has waited for it in vain. */
const isGivenUp = (history: History, victim: Pod, admission: Line): boolean => {
  const { evictions = [] } = history.part(Kubelets).worker(admission.actor, victim.metadata.uid) ?? {}
  const preempted = evictions.find(({ entity }) => entity === admission.entity)
  if (preempted === undefined) return false
  const timeout_ms = killTimeout_ms(victim.spec.terminationGracePeriodSeconds)
  return admission.clock_ms - preempted.clock_ms >= timeout_ms - clockTolerance_ms
}

const observer = (history: History): NodeObserver<View, Write> => {
  const kubelets = history.part(Kubelets)
  history.part(Manifests)
  history.part(NodeFaults)
  /** By the event of a rejection. */
  const rejections = new WeakMap<Line, ReadonlyArray<View> | Exemption>()
  const inAny = (write: Write, views: ReadonlyArray<View>): Decision<View, Write> => ({
    write,
    subject: views[0]!.pod,
    isExact: views.length === 1,
    someView: (allows) => views.some(allows)
  })
  return {
    decisionAt: (line) => {
      const { actor, entity, event } = line
      const pod = "object" in event || !actor.startsWith("kubelet/") ? undefined : podOrStatic(history, entity)
      const worker = pod && kubelets.worker(actor, entity)
      if (pod === undefined || worker === undefined) return undefined
      if (event.type === "podWorker.started") {
        const current = viewOf(history, actor, pod)
        const view = { ...current, others: current.others.filter((other) => !isGivenUp(history, other, line)) }
        const views = nodesOf(history, actor).map((node) => ({ ...view, node }))
        const decision = inAny({ type: "pod.admitted" }, views)
        if (!history.views.isReal("kubelet") || !hasReturnedEarly(history, line)) return decision
        return { ...decision, isExact: false, someView: (allows) => views.some(allows) || restartedWithoutAdmission }
      }
      if (event.type === "podWorker.rejected") {
        const views = rejectionViews(history, actor, pod, event.reason)
        rejections.set(line, messageViews(history, actor, views, event.reason))
        return inAny({ type: "pod.rejected", reason: event.reason }, views)
      }
      if (event.type === "podWorker.terminating") {
        const isFirst = worker.admitted === undefined && worker.terminations.length === 1
        const isRejection = isFirst && event.reason === "finished" && !isOver(pod)
        return isRejection ? inAny({ type: "pod.rejected" }, rejectionViews(history, actor, pod, undefined)) : undefined
      }
      const views = rejections.get(worker.rejected ?? line)
      const posted = views && postedPod(history, line)?.status
      if (views === undefined || posted === undefined) return undefined
      // Once its activeDeadlineSeconds has passed, a rejected pod gets that reason instead (getPodsToSync, kubelet.go).
      if (posted.reason === "DeadlineExceeded" && pod.spec.activeDeadlineSeconds !== undefined) return undefined
      const write: Write = { type: "pod.rejected", reason: posted.reason, message: posted.message ?? "" }
      return "name" in views ? { write, subject: pod, isExact: false, someView: () => views } : inAny(write, views)
    },
    subjectsAt: ({ actor, entity, event }) => {
      if (event.type === "podStatus.posted") return []
      if (event.type === "podWorker.started" || event.type === "podWorker.rejected") return [entity]
      return uidsOn(history, machineOf(actor)).filter(
        (uid) => uid === entity || kubelets.worker(actor, uid) === undefined
      )
    },
    subjectOf: ({ pods }, uid) => {
      const pod = pods.get(uid)!
      return kubelets.worker(`kubelet/${pod.spec.nodeName}`, uid) === undefined ? pod : undefined
    },
    waits: (pod) => postponementsOf(history.part(Waits).ofAdmission((pod as Pod).spec.nodeName!)),
    viewOf: (_, pod) => viewOf(history, `kubelet/${(pod as Pod).spec.nodeName}`, pod as Pod)
  }
}

export const admitter = kubeletComponent<View, Write>(
  {
    decides: "admission",
    specification,
    events: [
      "podWorker.started",
      "podWorker.rejected",
      "podWorker.preempted",
      "podWorker.terminating",
      "podWorker.terminated",
      "podWorker.finished",
      "shortage.evicted",
      "podStatus.posted"
    ],
    outputs: ["podWorker.started", "podWorker.rejected", "podWorker.terminating", "podStatus.posted"],
    needs: [...Kubelets.needs, ...Manifests.needs, ...NodeFaults.needs, "informers"]
  },
  observer
)
