/**
 * The changes that can make an unschedulable pod feasible, and for which kube-scheduler does not requeue it. Only after
 * one of these may the pod wait for the periodic flush. One that upstream calls a bug has a known defect of its name.
 */
import { equal } from "#model/objects/equality.ts"
import type { Namespace } from "#model/objects/namespace.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { hasAffinity, mustSpread } from "#model/scheduler/binding-rules.ts"
import { isAllowedOn, type Labelled, matchesSelector, nodeOf, selectsNode } from "#model/scheduler/fit.ts"
import {
  avoidEachOther,
  countsFor,
  domainOf,
  isAvoidedBy,
  isFirstOfKind,
  keysOf,
  matchesAffinity,
  requiredTerms,
  termSelects
} from "#model/scheduler/inter-pod-constraints.ts"
import { allTermsOf, type NamespaceTest, withoutLabels } from "#model/scheduler/namespaces.ts"
import { type Cluster, hasAntiAffinity } from "#model/scheduler/view.ts"

/**
 * A change of a node, of a pod that counts on one, or of a namespace's labels. Undefined stands for one that is absent
 * or does not count.
 */
export type ClusterChange =
  | { readonly kind: "Pod"; readonly before: Pod | undefined; readonly after: Pod | undefined }
  | { readonly kind: "Node"; readonly before: Node | undefined; readonly after: Node | undefined }
  | { readonly kind: "Namespace"; readonly before: Namespace | undefined; readonly after: Namespace | undefined }

export interface OmittedWakeUp {
  readonly name: string
  /** The function in pkg/scheduler/framework, v1.36, that omits it. */
  readonly source: string
  /** `cluster` is the state before the change. */
  readonly applies: (pod: Pod, change: ClusterChange, cluster: Cluster) => boolean
}

const isAvoided = (pod: Pod, cluster: Cluster): boolean =>
  cluster.avoiding.some((other) => isAvoidedBy(pod, other.pod, cluster.namespaces))

/** For each anti-affinity term of `by`, whether it selects the other pod. */
const avoidances = (by: Pod, other: Pod | undefined): ReadonlyArray<boolean> =>
  requiredTerms(by.spec.affinity?.podAntiAffinity).map((term) => other !== undefined && termSelects(term, by, other))

const isUnanimous = (matches: ReadonlyArray<boolean>): boolean => matches.length > 0 && matches.every(Boolean)

/** The hint compares whether all terms match, although any one term keeps a pod out. */
const endsSomeAvoidance = (pod: Pod, before: Pod, after: Pod | undefined): boolean => {
  const was = avoidances(pod, before)
  const is = avoidances(pod, after)
  const theirs = after === undefined ? avoidances(before, pod) : []
  if ((isUnanimous(was) && !isUnanimous(is)) || isUnanimous(theirs)) return false
  return was.some((matched, index) => matched && !is[index]) || theirs.includes(true)
}

/** True if a required term that decides on the pod gives different results for the two pods under the two tests. */
const dependsOnTest = (pod: Pod, other: Pod, first: NamespaceTest, second: NamespaceTest): boolean =>
  matchesAffinity(pod, other, first) !== matchesAffinity(pod, other, second) ||
  isAnyTermChanged(pod, other, first, second) ||
  isAnyTermChanged(other, pod, first, second)

const isAnyTermChanged = (by: Pod, other: Pod, first: NamespaceTest, second: NamespaceTest): boolean =>
  requiredTerms(by.spec.affinity?.podAntiAffinity).some(
    (term) => termSelects(term, by, other, first) !== termSelects(term, by, other, second)
  )

export const omittedWakeUps: ReadonlyArray<OmittedWakeUp> = [
  {
    name: "no-wake-up-for-namespace-labels",
    source: "plugins/interpodaffinity EventsToRegister",
    applies: (pod, change, cluster) => {
      if (change.kind !== "Namespace") return false
      const terms = [pod, ...cluster.avoiding.map((other) => other.pod)].flatMap(allTermsOf)
      return terms.some(({ namespaceSelector }) => {
        const matches = (namespace: Labelled = { metadata: {} }): boolean =>
          matchesSelector(namespaceSelector, namespace)
        return matches(change.before) !== matches(change.after)
      })
    }
  },
  {
    // The hint matches each namespaceSelector against no labels.
    name: "no-wake-up-for-selected-namespace",
    source: "plugins/interpodaffinity isSchedulableAfterPodChange",
    applies: (pod, change, { namespaces }) =>
      change.kind === "Pod" &&
      [change.before, change.after].some((other) => other && dependsOnTest(pod, other, namespaces, withoutLabels))
  },
  {
    // A terminating pod stops counting for topology spread, but only its removal is an event.
    name: "no-wake-up-for-terminating-pod",
    source: "plugins/podtopologyspread countPodsMatchSelector, EventsToRegister",
    applies: (pod, change) =>
      change.kind === "Pod" &&
      change.before !== undefined &&
      change.before.metadata.deletionTimestamp === undefined &&
      change.after?.metadata.deletionTimestamp !== undefined &&
      mustSpread(pod) &&
      countsFor(pod, change.before)
  },
  {
    // A label other than a topology key decides whether the node counts for topology spread.
    name: "no-wake-up-for-node-selection",
    source: "plugins/podtopologyspread isSchedulableAfterNodeChange",
    applies: (pod, change) => {
      if (change.kind !== "Node" || !mustSpread(pod)) return false
      const { after, before } = change
      if (before === undefined || after === undefined || selectsNode(pod, before) === selectsNode(pod, after))
        return false
      const hasSameDomains = [...keysOf(pod)].every((key) => domainOf(before, key) === domainOf(after, key))
      return hasSameDomains && equal(before.spec.taints, after.spec.taints)
    }
  },
  {
    // A pod with affinity to itself may go anywhere once no other pod matches.
    name: "no-wake-up-for-last-affinity-match",
    source: "plugins/interpodaffinity isSchedulableAfterPodChange, isSchedulableAfterNodeChange",
    applies: (pod, change, cluster) => {
      if (!hasAffinity(pod) || change.before === undefined || change.kind === "Namespace") return false
      const { namespaces } = cluster
      const matches = (other: Pod | undefined): boolean =>
        other !== undefined && matchesAffinity(pod, other, namespaces)
      if (change.kind === "Pod" && (!matches(change.before) || matches(change.after))) return false
      const { uid } = change.before.metadata
      const placed = cluster.placed.filter(
        (other) => ![other.pod, other.node].some(({ metadata }) => metadata.uid === uid)
      )
      return !isFirstOfKind(pod, cluster) && isFirstOfKind(pod, { namespaces, nodes: [], placed })
    }
  },
  {
    name: "no-wake-up-for-one-of-several-terms",
    source: "plugins/interpodaffinity isSchedulableAfterPodChange",
    applies: (pod, change) =>
      change.kind === "Pod" && change.before !== undefined && endsSomeAvoidance(pod, change.before, change.after)
  },
  {
    // The pods of a deleted node stop counting, but the plugin has not registered for that event.
    name: "no-wake-up-for-deleted-node",
    source: "plugins/interpodaffinity EventsToRegister",
    applies: (pod, change, cluster) =>
      change.kind === "Node" &&
      change.after === undefined &&
      cluster.podsOn(change.before!.metadata.name).some((other) => avoidEachOther(pod, other, cluster.namespaces))
  },
  {
    // For a new or relabelled node the hint reads the terms of the pod, and not those of the pods that avoid it.
    name: "no-wake-up-for-node-outside-own-terms",
    source: "plugins/interpodaffinity isSchedulableAfterNodeChange",
    applies: (pod, change, cluster) => {
      if (change.kind !== "Node" || change.after === undefined) return false
      if (change.before !== undefined && equal(change.before.metadata.labels, change.after.metadata.labels))
        return false
      return !(change.before === undefined && hasAntiAffinity(pod)) && isAvoided(pod, cluster)
    }
  }
]

/**
 * True if the pod may fit beside the bound version of another pod, but not beside the version that the scheduler had
 * assumed. The scheduler treats the bound version as a new pod, so no hint compares it with the assumed one.
 * Source: pkg/scheduler/eventhandlers.go updatePod, addAssignedPodToCache, v1.36.
 */
export const isFreedByBinding = (pod: Pod, assumed: Pod, bound: Pod, cluster: Cluster): boolean => {
  const { namespaces } = cluster
  if (avoidEachOther(pod, assumed, namespaces) && !avoidEachOther(pod, bound, namespaces)) return true
  if (mustSpread(pod) && countsFor(pod, assumed) && !countsFor(pod, bound)) return true
  if (hasAffinity(pod) && matchesAffinity(pod, assumed, namespaces) && !matchesAffinity(pod, bound, namespaces)) {
    return matchesAffinity(pod, pod, namespaces)
  }
  const node = cluster.node(nodeOf(bound))
  if (node !== undefined && !isAllowedOn(pod, node)) return false
  const [was, is] = [requestsOf(assumed.spec), requestsOf(bound.spec)]
  const hasShrunk = (resource: string): boolean => (is[resource] ?? 0) < (was[resource] ?? 0)
  return Object.entries(requestsOf(pod.spec)).some(([resource, amount]) => amount > 0 && hasShrunk(resource))
}
