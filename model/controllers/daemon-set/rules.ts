/**
 * Which pods one sync of a DaemonSet may and must create and delete.
 * Source: pkg/controller/daemon/daemon_controller.go podsShouldBeOnNode, getUnscheduledPodsWithoutNode, syncNodes;
 * update.go rollingUpdate; client-go util/flowcontrol/backoff.go, v1.36.
 */
import { type DaemonPod, type Placement, summaryOf } from "#model/controllers/daemon-set/summary.ts"
import { allows, type Condition, type Rule } from "#model/described.ts"
import type { DaemonSetView } from "#model/events/controllers/daemon-set.ts"
import {
  burstReplicas_max,
  failedPodBackoff_max_ms,
  failedPodBackoff_ms
} from "#model/limits/controllers/daemon-set.ts"
import { isTerminal } from "#model/pod/phase.ts"

export interface BackOff {
  readonly node: string
  readonly observedGeneration: number
  /** When the node's last failed pod was deleted, on the controller's clock. */
  readonly since_ms: number
  readonly delay_ms: number
}

export interface Decision {
  /** What the sync has observed. */
  readonly view: DaemonSetView
  /** The nodes for which the sync has chosen to create a pod. */
  readonly creations: ReadonlyArray<string>
  /** The pods that the sync has chosen to delete. */
  readonly deletions: ReadonlyArray<string>
  /** The back-off of each node on which a failed pod was deleted. It outlasts the sync. */
  readonly backOffs: ReadonlyArray<BackOff>
}
export interface Creation {
  readonly node: string
}
export interface Deletion {
  readonly pod: string
  readonly clock_ms: number
}

export const terms = {
  "the DaemonSet": `context.view has the DaemonSet's status.observedGeneration, updateStrategy (its type), maxSurge and
    maxUnavailable (0 if absent). A percentage is of the eligible nodes, rounded up. If both are 0, maxUnavailable is 1.
    It lists all nodes, and the pods that the DaemonSet controls and selects. A pod's node is the one that it is bound
    to, or that its node affinity names. A pod that is both finished and terminating does not count.`,
  eligible: `The node's fit is "eligible": it matches the nodeName, nodeSelector and required node affinity of the
    DaemonSet, and the pod tolerates its NoSchedule and NoExecute taints. Every such pod tolerates not-ready and
    unreachable (NoExecute); and disk-pressure, memory-pressure, pid-pressure, unschedulable, and with hostNetwork
    network-unavailable (NoSchedule).`,
  "keeps its pod": `The node is eligible, or its fit is "tolerated": only a NoSchedule taint is in the way. Any other
    node is "excluded".`,
  live: "The pod is not terminating.",
  active: "The pod is live, and has neither Succeeded nor Failed.",
  available: "The pod has been Ready for minReadySeconds.",
  outdated: "Neither the pod's controller-revision-hash nor its template generation is current, so isUpdated is false.",
  "has the hash": "The pod's controller-revision-hash is current, so isUpdated is true and lacksHash is absent.",
  precedes: "A bound pod precedes an unbound one, then an older one a younger one, then the lower name the higher.",
  "the node": "The node of the DaemonSet that event.node names.",
  "the pod": "The pod of the DaemonSet that event.pod names."
}

const noNode: Placement = { fit: "deleted", pods: [], live: [], active: [] }
const nodeNamed = (view: DaemonSetView, name: string): Placement => summaryOf(view).nodes.get(name) ?? noNode
const podNamed = (view: DaemonSetView, name: string): DaemonPod | undefined => summaryOf(view).pods.get(name)
const keepsPods = ({ fit }: Placement): boolean => fit === "eligible" || fit === "tolerated"
const hasHash = (pod: DaemonPod): boolean => pod.isUpdated && pod.lacksHash !== true
const hasOnlyOutdatedPod = ({ live }: Placement): boolean => live.length === 1 && !live[0]!.isUpdated
const isServedByOutdatedPod = (node: Placement): boolean => hasOnlyOutdatedPod(node) && node.live[0]!.isAvailable

const anyCreation: Rule<Decision, Creation> = {
  isEligible: {
    requires: "the node is eligible",
    holds: ({ view }, { node }) => nodeNamed(view, node).fit === "eligible"
  },
  isChosenOnce: {
    requires: "context.creations has fewer than burstReplicas_max nodes, and not event.node",
    holds: ({ creations }, { node }) => creations.length < burstReplicas_max && !creations.includes(node)
  }
}

export const firstCreation: Rule<Decision, Creation> = {
  applies: {
    requires: "the node has no active pod",
    holds: ({ view }, { node }) => nodeNamed(view, node).active.length === 0
  },
  isVacant: {
    requires: "without maxSurge, the node has no finished or terminating pod either",
    holds: ({ view }, { node }) => summaryOf(view).allowsSurge || nodeNamed(view, node).pods.length === 0
  },
  ...anyCreation
}

export const surgeCreation: Rule<Decision, Creation> = {
  applies: {
    requires: "the node has an active pod",
    holds: ({ view }, { node }) => nodeNamed(view, node).active.length > 0
  },
  replacesOutdatedPod: {
    requires: "the update is rolling with a positive maxSurge, and the node has one live pod, which is outdated",
    holds: ({ view }, { node }) => summaryOf(view).isSurging && hasOnlyOutdatedPod(nodeNamed(view, node))
  },
  ...anyCreation,
  isWithinMaxSurge: {
    requires: `the outdated pod is not available, or fewer than maxSurge nodes are surging. These nodes are:
      - Each node with a second live pod that is a duplicate, or is not available yet.
      - Each node in context.creations whose outdated pod is available`,
    holds: ({ creations, view }, { node }) =>
      !isServedByOutdatedPod(nodeNamed(view, node)) ||
      creations.filter((other) => isServedByOutdatedPod(nodeNamed(view, other))).length < summaryOf(view).surgeBudget
  }
}

/** A condition on an existing pod and its node. */
const ofPod = (
  requires: string,
  holds: (pod: DaemonPod, node: Placement, decision: Decision, event: Deletion) => boolean
): Condition<Decision, Deletion> => ({
  requires,
  holds: (decision, event) => {
    const pod = podNamed(decision.view, event.pod)
    return pod !== undefined && holds(pod, nodeNamed(decision.view, pod.node), decision, event)
  }
})

const isChosenOnce: Condition<Decision, Deletion> = {
  requires: "context.deletions has fewer than burstReplicas_max pods, and not event.pod",
  holds: ({ deletions }, { pod }) => deletions.length < burstReplicas_max && !deletions.includes(pod)
}

export const misplacedDeletion: Rule<Decision, Deletion> = {
  applies: ofPod(
    "the pod is live on an excluded node, or is unbound and its node does not exist",
    (pod, { fit }) => (fit === "excluded" && !pod.isTerminating) || (fit === "deleted" && !pod.isBound)
  ),
  isChosenOnce
}

const backOffOf = ({ backOffs, view }: Decision, node: string): BackOff | undefined =>
  backOffs.find((one) => one.node === node && one.observedGeneration === view.observedGeneration)

export const finishedDeletion: Rule<Decision, Deletion> = {
  applies: ofPod(
    "the pod is live and has Succeeded or Failed, on a node that keeps its pod",
    (pod, node) => !pod.isTerminating && isTerminal(pod.phase) && keepsPods(node)
  ),
  followsBackOff: ofPod(
    "for a Failed pod, event.clock_ms is at least the delay after the time that context.backOffs " +
      "has for its node and the observedGeneration",
    (pod, _, decision, { clock_ms }) => {
      const backOff = backOffOf(decision, pod.node)
      return pod.phase !== "Failed" || backOff === undefined || clock_ms >= backOff.since_ms + backOff.delay_ms
    }
  ),
  isChosenOnce
}

export type Delay = Pick<BackOff, "since_ms" | "delay_ms">

/** A node's back-off after the deletion of a failed pod at that time. */
export const backOffAfter = (last: Delay | undefined, clock_ms: number): Delay => {
  const hasExpired = last === undefined || clock_ms - last.since_ms > 2 * failedPodBackoff_max_ms
  return {
    since_ms: clock_ms,
    delay_ms: hasExpired ? failedPodBackoff_ms : Math.min(2 * last.delay_ms, failedPodBackoff_max_ms)
  }
}

/** The back-offs after a deletion that `finishedDeletion` allows. */
export const backOffsAfter = (decision: Decision, { clock_ms, pod }: Deletion): ReadonlyArray<BackOff> => {
  const { node, phase } = podNamed(decision.view, pod)!
  if (phase !== "Failed") return decision.backOffs
  const next = {
    node,
    observedGeneration: decision.view.observedGeneration,
    ...backOffAfter(backOffOf(decision, node), clock_ms)
  }
  return [...decision.backOffs.filter((other) => other.node !== node), next]
}

export const duplicateDeletion: Rule<Decision, Deletion> = {
  applies: ofPod(
    "the pod is active on a node that keeps its pod, and another active pod precedes it there; with maxSurge, " +
      "each has the hash or neither does",
    (pod, node, { view }) =>
      keepsPods(node) &&
      node.active.includes(pod) &&
      node.active.find((other) => !summaryOf(view).allowsSurge || hasHash(other) === hasHash(pod)) !== pod
  ),
  isChosenOnce
}

export const supersededDeletion: Rule<Decision, Deletion> = {
  applies: ofPod(
    "maxSurge is positive, and the pod is active without the hash on a node that keeps its pod, beside an active pod " +
      "that has the hash",
    (pod, node, { view }) =>
      summaryOf(view).allowsSurge &&
      keepsPods(node) &&
      !hasHash(pod) &&
      node.active.includes(pod) &&
      node.active.some(hasHash)
  ),
  hasAvailableSuccessor: ofPod(
    "the first such pod is available, or the pod is not Ready",
    (pod, { active }) => active.find(hasHash)?.isAvailable === true || !pod.isReady
  ),
  isChosenOnce
}

const isLimited = (view: DaemonSetView, name: string): boolean => {
  const pod = podNamed(view, name)
  if (pod === undefined) return false
  const node = nodeNamed(view, pod.node)
  return !pod.isTerminating && node.fit !== "excluded" && isServedByOutdatedPod(node)
}

const hasSuccessor = ({ live }: Placement): boolean =>
  live.length === 2 && live.some((pod) => pod.isUpdated && pod.isAvailable)

export const outdatedDeletion: Rule<Decision, Deletion> = {
  applies: ofPod("the pod is live and outdated", (pod) => !pod.isTerminating && !pod.isUpdated),
  isRolledOut: {
    requires: "the updateStrategy is RollingUpdate",
    holds: ({ view }) => view.updateStrategy === "RollingUpdate"
  },
  isReplaceable: ofPod(
    `the pod may be replaced:
      - Without maxSurge, it is the only live pod of its node.
      - With maxSurge, its node has one other live pod, which is available and not outdated. Or it is the only live pod
        of a node that is not eligible`,
    (_, node, { view }) =>
      summaryOf(view).isSurging
        ? hasSuccessor(node) || (node.live.length === 1 && node.fit !== "eligible")
        : node.live.length === 1
  ),
  isChosenOnce,
  isWithinMaxUnavailable: ofPod(
    `the deletion leaves enough nodes served. This applies only to a pod that is available and alone on its node.
      Count this deletion and those in context.deletions, and the nodes that are eligible or have a pod.
      - Without maxSurge, at most maxUnavailable nodes are left without exactly one live and available pod.
      - With a positive maxSurge, as many nodes keep an available pod as are eligible`,
    (_, node, { deletions, view }) =>
      !isServedByOutdatedPod(node) ||
      deletions.filter((other) => isLimited(view, other)).length < summaryOf(view).deletionBudget
  )
}

/** The rules of one phase of a sync. */
export interface Phase {
  readonly creations: ReadonlyArray<Rule<Decision, Creation>>
  readonly deletions: ReadonlyArray<Rule<Decision, Deletion>>
}
export const managing: Phase = {
  creations: [firstCreation],
  deletions: [misplacedDeletion, finishedDeletion, duplicateDeletion, supersededDeletion]
}
export const rolling: Phase = { creations: [surgeCreation], deletions: [outdatedDeletion] }

/** The nodes whose creation the phase allows and the sync has not chosen yet. */
export const openCreations = (phase: Phase, decision: Decision): ReadonlyArray<string> =>
  decision.view.nodes
    .map(({ name }) => name)
    .filter((node) => phase.creations.some((rule) => allows(rule, decision, { node })))

/** The live pods whose deletion the phase allows and the sync has not chosen yet. */
export const openDeletions = (phase: Phase, decision: Decision, clock_ms: number): ReadonlyArray<string> =>
  decision.view.pods
    .filter((pod) => !pod.isTerminating)
    .map(({ name }) => name)
    .filter((pod) => phase.deletions.some((rule) => allows(rule, decision, { pod, clock_ms })))

export const hasOpenStep = (phase: Phase, decision: Decision, clock_ms: number): boolean =>
  openCreations(phase, decision).length + openDeletions(phase, decision, clock_ms).length > 0

/** A surging update fails when it looks up the node of an outdated pod and does not find it. */
export const isUpdateBlocked = (view: DaemonSetView): boolean =>
  summaryOf(view).isSurging &&
  [...summaryOf(view).nodes.values()].some((node) => node.fit === "deleted" && hasOnlyOutdatedPod(node))
