/**
 * NodeAffinity: filters and scores nodes by the pod's nodeSelector and node affinity.
 * Source: plugins/nodeaffinity, component-helpers/scheduling/corev1/nodeaffinity, v1.36.
 * Deviates: All nodes are evaluated for a pod whose required affinity names its nodes in `matchFields`. Kubernetes
 * evaluates only those, and reports the others as "didn't satisfy plugin(s) [NodeAffinity]". (row scheduler-messages)
 */
import { normalizeScores, type Plugin, rejection } from "#impl/scheduler/framework.ts"
import type { Labels, NodeInfo, PodInfo } from "#impl/scheduler/node-info.ts"
import * as limits from "#model/limits/scheduler.ts"
import { matchesTerm } from "#model/objects/node-selector.ts"
import type { Pod } from "#model/objects/pod.ts"

const affinityMismatch = rejection("node(s) didn't match Pod's node affinity/selector", true)

const requiredOf = ({ spec: { affinity } }: Pod) =>
  affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution

/** Whether the node matches the pod's nodeSelector and required node affinity. PodTopologySpread uses it too. */
export const selectsNode = (pod: Pod, labels: Labels, name: string): boolean => {
  const { nodeSelector } = pod.spec
  for (const key in nodeSelector) if (labels[key] !== nodeSelector[key]) return false
  return requiredOf(pod)?.nodeSelectorTerms.some((term) => matchesTerm(term, labels, name)) !== false
}

const preferenceOf = ({ pod }: PodInfo, { labels, name }: NodeInfo): number => {
  let sum = 0
  const { preferredDuringSchedulingIgnoredDuringExecution: terms = [] } = pod.spec.affinity?.nodeAffinity ?? {}
  for (const { preference, weight } of terms) if (matchesTerm(preference, labels, name)) sum += weight
  return sum
}

export const nodeAffinity: Plugin = {
  name: "NodeAffinity",
  filter: ({ pod }) => pod.spec.nodeSelector === undefined && requiredOf(pod) === undefined ? undefined
    : ({ labels, name }) => selectsNode(pod, labels, name) ? undefined : affinityMismatch,
  score: (pod, feasible) =>
    pod.pod.spec.affinity?.nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution === undefined ? undefined
      : normalizeScores(feasible.map((node) => preferenceOf(pod, node)), false),
  weight: limits.nodeAffinityWeight,
  queueingHint: (event, { pod }) => {
    switch (event.kind) {
      case "nodeAdded": return selectsNode(pod, event.node.labels, event.node.name)
      case "nodeUpdated": return selectsNode(pod, event.node.labels, event.node.name) &&
        !selectsNode(pod, event.before.metadata.labels ?? {}, event.node.name)
      default: return false
    }
  }
}
