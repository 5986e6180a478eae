/**
 * PodTopologySpread: spreads matching pods evenly over topology domains, the sets of nodes with the same value of a
 * label.
 *
 * Source: plugins/podtopologyspread, v1.36.
 * Deviates: The default topology spread constraints apply only if the topology has `programs`. They count the pods of
 * the same ReplicaSet or StatefulSet by owner instead of by selector, and ignore Services. (row scores-of-nodes)
 */
import { type ClusterEvent, type Plugin, rejection } from "#impl/scheduler/framework.ts"
import { type Labels, type NodeInfo, type PodInfo, toleratesAll } from "#impl/scheduler/node-info.ts"
import { selectsNode } from "#impl/scheduler/plugins/node-affinity.ts"
import * as limits from "#model/limits/scheduler.ts"
import { equal } from "#model/objects/equality.ts"
import { isEmptySelector, selects } from "#model/objects/label-selector.ts"
import type { LabelSelector } from "#model/objects/metadata.ts"
import { ownValue } from "#model/objects/own.ts"
import type { GivenPodSpec, Pod } from "#model/objects/pod.ts"

const skewExceeded = rejection("node(s) didn't match pod topology spread constraints", false)
const missingTopologyLabel =
  rejection("node(s) didn't match pod topology spread constraints (missing required label)", true)

type Constraint = NonNullable<GivenPodSpec["topologySpreadConstraints"]>[number]
const hostname = "kubernetes.io/hostname"
const noLabels: Labels = {}

const labelsOf = ({ metadata }: Pod): Labels => metadata.labels ?? noLabels

/** The constraint's selector, extended with the pod's own values for matchLabelKeys. */
const selectorOf = ({ labelSelector, matchLabelKeys = [] }: Constraint, pod: Pod): LabelSelector | undefined => {
  if (labelSelector === undefined || matchLabelKeys.length === 0) return labelSelector
  const podLabels = matchLabelKeys.flatMap((key) => ownValue(labelsOf(pod), key) === undefined
    ? [] : [[key, labelsOf(pod)[key]!]])
  return { ...labelSelector, matchLabels: { ...Object.fromEntries(podLabels), ...labelSelector.matchLabels } }
}
const isSelected = (selector: LabelSelector | undefined, pod: Pod): boolean =>
  selector !== undefined && selects(selector, labelsOf(pod))

/** The pod's constraints with this whenUnsatisfiable value, or undefined if there are none. */
const constraintsOf = (pod: Pod, kind: Constraint["whenUnsatisfiable"]): ReadonlyArray<Constraint> | undefined => {
  const constraints = pod.spec.topologySpreadConstraints?.filter(({ whenUnsatisfiable }) => whenUnsatisfiable === kind)
  return constraints === undefined || constraints.length === 0 ? undefined : constraints
}

/** A node counts for the constraints only if it has all their topology keys. */
const hasKeys = (labels: Labels, constraints: ReadonlyArray<Constraint>): boolean =>
  constraints.every(({ topologyKey }) => ownValue(labels, topologyKey) !== undefined)
const isIncluded = ({ nodeAffinityPolicy, nodeTaintsPolicy }: Constraint, pod: Pod, node: NodeInfo): boolean =>
  (nodeAffinityPolicy === "Ignore" || selectsNode(pod, node.labels, node.name)) &&
  (nodeTaintsPolicy !== "Honor" || toleratesAll(pod, node.hardTaints))

/** Counts the node's matching pods, excluding terminating ones. An empty selector matches no pod. */
const countMatchingPods = (selector: LabelSelector | undefined, { metadata }: Pod, { pods }: NodeInfo): number => {
  if (selector === undefined || isEmptySelector(selector)) return 0
  let count = 0
  for (const { pod } of pods.values()) {
    const { deletionTimestamp, namespace: podNamespace } = pod.metadata
    if (deletionTimestamp === undefined && podNamespace === metadata.namespace
      && selects(selector, labelsOf(pod))) count++
  }
  return count
}

const filter: Plugin["filter"] = ({ pod }, { nodes }) => {
  const constraints = constraintsOf(pod, "DoNotSchedule")
  if (constraints === undefined) return undefined
  const candidates = nodes.filter(({ labels }) => hasKeys(labels, constraints))
  const skewLimits = constraints.map((constraint) => {
    const { maxSkew, minDomains = 1, topologyKey: key } = constraint
    const selector = selectorOf(constraint, pod)
    const counts = new Map<string, number>()
    for (const node of candidates) {
      if (!isIncluded(constraint, pod, node)) continue
      const domain = node.labels[key]!
      counts.set(domain, (counts.get(domain) ?? 0) + countMatchingPods(selector, pod, node))
    }
    const lowest = counts.size < minDomains ? 0 : Math.min(...counts.values())
    return { key, counts, count_max: maxSkew + lowest - (isSelected(selector, pod) ? 1 : 0) }
  })
  return ({ labels }) => {
    for (const { counts, key, count_max } of skewLimits) {
      const domain = ownValue(labels, key)
      if (domain === undefined) return missingTopologyLabel
      if ((counts.get(domain) ?? 0) > count_max) return skewExceeded
    }
    return undefined
  }
}

/** Source: systemDefaultConstraints in plugin.go. */
const systemDefaults: ReadonlyArray<Constraint> = [
  { topologyKey: hostname, maxSkew: 3, whenUnsatisfiable: "ScheduleAnyway" },
  { topologyKey: "topology.kubernetes.io/zone", maxSkew: 5, whenUnsatisfiable: "ScheduleAnyway" }
]
/** The uid of the pod's ReplicaSet, ReplicationController or StatefulSet. */
const setOf = ({ metadata }: Pod): string | undefined => metadata.ownerReferences
  ?.find(({ controller, kind }) => controller === true
    && (kind === "ReplicaSet" || kind === "ReplicationController" || kind === "StatefulSet"))?.uid
/** This loop does not allocate, because it runs over all pods for each pod that is scheduled. */
const countPodsOfSet = (set: string, { pods }: NodeInfo): number => {
  let count = 0
  for (const { pod } of pods.values()) {
    const { deletionTimestamp, ownerReferences } = pod.metadata
    const mayBelong = ownerReferences?.length !== 1 || ownerReferences[0]!.uid === set
    if (mayBelong && deletionTimestamp === undefined && setOf(pod) === set) count++
  }
  return count
}

const score: Plugin["score"] = ({ pod }, feasible, { nodes, spreadsByDefault }) => {
  const set = spreadsByDefault === true && !pod.spec.topologySpreadConstraints?.length ? setOf(pod) : undefined
  const constraints = set === undefined ? constraintsOf(pod, "ScheduleAnyway") : systemDefaults
  if (constraints === undefined) return undefined
  // The system defaults also score a node that lacks some of their keys.
  const required = set === undefined ? constraints : []
  const scored = feasible.filter(({ labels }) => hasKeys(labels, required))
  const sums = new Map(scored.map((node) => [node, 0]))
  for (const constraint of constraints) {
    const { maxSkew, topologyKey: key } = constraint
    const selector = selectorOf(constraint, pod)
    const countOn = (node: NodeInfo): number =>
      set === undefined ? countMatchingPods(selector, pod, node) : countPodsOfSet(set, node)
    const counts = new Map(key === hostname ? [] : scored.map(({ labels }) => [labels[key]!, 0]))
    for (const node of counts.size === 0 ? [] : nodes) {
      const before = hasKeys(node.labels, required) ? counts.get(node.labels[key]!) : undefined
      if (before === undefined || !isIncluded(constraint, pod, node)) continue
      counts.set(node.labels[key]!, before + countOn(node))
    }
    // The weight makes many small domains count as much as a few large ones.
    const weight = Math.log((key === hostname ? scored.length : counts.size) + 2)
    for (const node of scored) {
      if (!hasKeys(node.labels, [constraint])) continue
      const count = key === hostname ? countOn(node) : counts.get(node.labels[key]!)!
      sums.set(node, sums.get(node)! + (count * weight + (maxSkew - 1)))
    }
  }
  const rounded = [...sums.values()].map(Math.round)
  const highest = Math.max(0, ...rounded)
  const lowest = Math.min(...rounded)
  return feasible.map((node) => {
    const sum = sums.get(node)
    return sum === undefined ? 0 : highest === 0 ? limits.nodeScore_max
      : Math.floor(limits.nodeScore_max * (highest + lowest - Math.round(sum)) / highest)
  })
}

const queueingHint = (event: ClusterEvent, { pod, uid }: PodInfo): boolean => {
  const constraints = constraintsOf(pod, "DoNotSchedule") ?? []
  const isCounted = (other: Pod, by: Constraint): boolean =>
    other.metadata.namespace === pod.metadata.namespace && isSelected(selectorOf(by, pod), other)
  switch (event.kind) {
    case "nodeAdded": return hasKeys(event.node.labels, constraints)
    case "nodeDeleted": return hasKeys(event.before.metadata.labels ?? noLabels, constraints)
    case "nodeUpdated": {
      const { labels } = event.node
      const { metadata: { labels: before = noLabels }, spec } = event.before
      const hasAllKeys = hasKeys(labels, constraints)
      const hasSameTaints = equal(spec.taints ?? [], event.node.node?.spec.taints ?? [])
      return hasAllKeys !== hasKeys(before, constraints) || hasAllKeys && (!hasSameTaints ||
        constraints.some(({ topologyKey: key }) => ownValue(labels, key) !== before[key]))
    }
    case "assignedPodAdded":
    case "assignedPodDeleted": return constraints.some((one) => isCounted(event.pod.pod, one))
    case "assignedPodUpdated":
      return constraints.some((one) => isCounted(event.before, one) !== isCounted(event.pod.pod, one))
    case "podUpdated": return event.pod.uid === uid && constraints.some((one) =>
      isCounted(event.before, one) !== isCounted(pod, one) ||
      one.nodeTaintsPolicy === "Honor" && event.hasNewTolerations)
    default: return false
  }
}

export const podTopologySpread: Plugin = {
  name: "PodTopologySpread", filter, dependsOnOtherNodes: true, score, weight: limits.podTopologySpreadWeight,
  hintsAtTaints: true,
  queueingHint
}
