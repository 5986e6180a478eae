/**
 * InterPodAffinity: required and preferred affinity and anti-affinity between pods. A topology domain is the set of
 * nodes with the same value of a label.
 * Source: plugins/interpodaffinity, kube-scheduler/framework/types.go AffinityTerm, v1.36.
 */
import { type ClusterEvent, type Plugin, rejection, type Snapshot } from "#impl/scheduler/framework.ts"
import type { Labels, NodeInfo, PodInfo } from "#impl/scheduler/node-info.ts"
import * as limits from "#model/limits/scheduler.ts"
import { equal } from "#model/objects/equality.ts"
import { selects } from "#model/objects/label-selector.ts"
import { ownValue } from "#model/objects/own.ts"
import type { GivenPodSpec, Pod } from "#model/objects/pod.ts"

const affinityMismatch = rejection("node(s) didn't match pod affinity rules", true)
const antiAffinityMismatch = rejection("node(s) didn't match pod anti-affinity rules", false)
const existingAntiAffinityMismatch = rejection("node(s) didn't satisfy existing pods anti-affinity rules", false)

type Affinity = NonNullable<GivenPodSpec["affinity"]>
type Side = NonNullable<Affinity["podAffinity"]>
type Term = NonNullable<Side["requiredDuringSchedulingIgnoredDuringExecution"]>[number]
type Namespaces = Snapshot["namespaces"]

const none: ReadonlyArray<never> = []
const required = (side: Side | undefined): ReadonlyArray<Term> =>
  side?.requiredDuringSchedulingIgnoredDuringExecution ?? none
const preferred = (side: Side | undefined) => side?.preferredDuringSchedulingIgnoredDuringExecution ?? none
const requiredAffinity = ({ spec }: Pod): ReadonlyArray<Term> => required(spec.affinity?.podAffinity)
const requiredAntiAffinity = ({ spec }: Pod): ReadonlyArray<Term> => required(spec.affinity?.podAntiAffinity)

const noLabels: Labels = {}

/** Whether `owner`'s term matches `other`. The default namespace is the owner's; a missing selector matches no pod. */
const termMatches = (
  { labelSelector, namespaces = none, namespaceSelector }: Term, owner: Pod, other: Pod, namespaceLabels: Namespaces
): boolean => {
  const { labels = noLabels, namespace } = other.metadata
  const isNamespaceSelected = namespaces.length === 0 && namespaceSelector === undefined
    ? namespace === owner.metadata.namespace
    : namespaces.includes(namespace) ||
      namespaceSelector !== undefined && selects(namespaceSelector, namespaceLabels?.get(namespace) ?? noLabels)
  return isNamespaceSelected && labelSelector !== undefined && selects(labelSelector, labels)
}
/** A single pod must match all the terms. */
const allTermsMatch = (terms: ReadonlyArray<Term>, owner: Pod, other: Pod, namespaceLabels: Namespaces): boolean =>
  terms.length > 0 && terms.every((term) => termMatches(term, owner, other, namespaceLabels))

/** Counts by topology key and domain. */
class Domains {
  readonly #counts = new Map<string, Map<string, number>>()

  get isEmpty(): boolean {
    return this.#counts.size === 0
  }

  add(key: string, labels: Labels, amount: number): void {
    const value = ownValue(labels, key)
    if (value === undefined) return
    let countByDomain = this.#counts.get(key)
    if (countByDomain === undefined) this.#counts.set(key, countByDomain = new Map())
    countByDomain.set(value, (countByDomain.get(value) ?? 0) + amount)
  }
  has(key: string, labels: Labels): boolean {
    return this.#counts.get(key)?.has(labels[key]!) === true
  }
  /** The sum over all topology keys for a node with these labels. */
  sum(labels: Labels): number {
    let sum = 0
    for (const [key, counts] of this.#counts) sum += counts.get(labels[key]!) ?? 0
    return sum
  }
  hasAny(labels: Labels): boolean {
    for (const key of this.#counts.keys()) if (this.has(key, labels)) return true
    return false
  }
}

/** If no pod has affinity terms, the plugin can skip scanning the pods. */
const hasNoTerms = ({ hasPodAffinity }: PodInfo, nodes: ReadonlyArray<NodeInfo>): boolean =>
  !hasPodAffinity && nodes.every(({ podsWithAffinity }) => podsWithAffinity === 0)

const filter: Plugin["filter"] = (info, { namespaces, nodes }) => {
  if (hasNoTerms(info, nodes)) return undefined
  const { pod } = info
  const affinityTerms = requiredAffinity(pod)
  const antiAffinityTerms = requiredAntiAffinity(pod)
  const hasRequiredTerms = affinityTerms.length + antiAffinityTerms.length > 0
  const affinityCounts = new Domains()
  const antiAffinityCounts = new Domains()
  const existingAntiAffinityCounts = new Domains()
  for (const node of nodes) {
    if (!hasRequiredTerms && node.podsWithAffinity === 0) continue
    for (const { hasPodAffinity: isOtherAffine, pod: other } of node.pods.values()) {
      if (isOtherAffine) {
        for (const term of requiredAntiAffinity(other)) {
          if (termMatches(term, other, pod, namespaces)) {
            existingAntiAffinityCounts.add(term.topologyKey, node.labels, 1)
          }
        }
      }
      if (allTermsMatch(affinityTerms, pod, other, namespaces)) {
        for (const { topologyKey } of affinityTerms) affinityCounts.add(topologyKey, node.labels, 1)
      }
      for (const term of antiAffinityTerms) {
        if (termMatches(term, pod, other, namespaces)) antiAffinityCounts.add(term.topologyKey, node.labels, 1)
      }
    }
  }
  if (!hasRequiredTerms && existingAntiAffinityCounts.isEmpty) return undefined
  // The first pod of a group with affinity to itself has no matching pod yet, and is allowed.
  const isFirst = affinityCounts.isEmpty && allTermsMatch(affinityTerms, pod, pod, namespaces)
  return ({ labels }) => {
    for (const { topologyKey } of affinityTerms) {
      if (ownValue(labels, topologyKey) === undefined || !isFirst && !affinityCounts.has(topologyKey, labels)) {
        return affinityMismatch
      }
    }
    for (const { topologyKey } of antiAffinityTerms) if (antiAffinityCounts.has(topologyKey,
      labels)) return antiAffinityMismatch
    return existingAntiAffinityCounts.hasAny(labels) ? existingAntiAffinityMismatch : undefined
  }
}

/** Adds the weights of both pods' terms that match the other pod: positive for affinity, negative for anti-affinity. */
const weigh = (domains: Domains, pod: Pod, other: Pod, { labels }: NodeInfo, namespaceLabels: Namespaces): void => {
  for (const [owner, target] of [[pod, other], [other, pod]] as const) {
    const { podAffinity, podAntiAffinity } = owner.spec.affinity ?? {}
    for (const { podAffinityTerm: term, weight } of preferred(podAffinity)) {
      if (termMatches(term, owner, target, namespaceLabels)) domains.add(term.topologyKey, labels, weight)
    }
    for (const { podAffinityTerm: term, weight } of preferred(podAntiAffinity)) {
      if (termMatches(term, owner, target, namespaceLabels)) domains.add(term.topologyKey, labels, -weight)
    }
  }
  // An existing pod's required affinity for the incoming pod also attracts it.
  for (const term of requiredAffinity(other)) {
    if (termMatches(term, other, pod, namespaceLabels)) domains.add(term.topologyKey, labels,
      limits.requiredAffinityWeight)
  }
}

const score: Plugin["score"] = (info, feasible, { namespaces, nodes }) => {
  if (hasNoTerms(info, nodes)) return undefined
  const { pod } = info
  const { podAffinity, podAntiAffinity } = pod.spec.affinity ?? {}
  const hasPreferredTerms = preferred(podAffinity).length + preferred(podAntiAffinity).length > 0
  const domains = new Domains()
  for (const node of nodes) {
    if (!hasPreferredTerms && node.podsWithAffinity === 0) continue
    for (const other of node.pods.values()) {
      if (hasPreferredTerms || other.hasPodAffinity) weigh(domains, pod, other.pod, node, namespaces)
    }
  }
  if (domains.isEmpty) return undefined
  const sums = feasible.map(({ labels }) => domains.sum(labels))
  const lowest = Math.min(...sums)
  const range = Math.max(...sums) - lowest
  return sums.map((sum) => range === 0 ? 0 : Math.floor(limits.nodeScore_max * ((sum - lowest) / range)))
}

/**
 * Deviates: The queueing hint of pod affinity assumes that a namespaceSelector matches. Kubernetes matches it against
 * no labels, so the pod waits for up to five minutes (`isSchedulableAfterPodChange`). No verdict rests on this, because
 * every property is checked on the real run no-wake-up-for-selected-namespace.
 */
const withAnyNamespace = (term: Term): Term => term.namespaceSelector ? { ...term, namespaceSelector: {} } : term

/**
 * Deviates: A pod that is blocked only by other pods' anti-affinity is requeued when a node is added or its topology
 * changes. Kubernetes checks only the pod's own terms, so the pod waits for up to five minutes
 * (`isSchedulableAfterNodeChange`). (row scheduler-wake-ups)
 */
const queueingHint = (event: ClusterEvent, { pod, uid }: PodInfo): boolean => {
  const affinityTerms = requiredAffinity(pod).map(withAnyNamespace)
  const antiAffinityTerms = requiredAntiAffinity(pod)
  switch (event.kind) {
    case "nodeAdded":
      return antiAffinityTerms.length > 0 || affinityTerms.length === 0
        || affinityTerms.some(({ topologyKey }) => event.node.labels[topologyKey] !== undefined)
    case "nodeUpdated": {
      const { labels } = event.node
      const { labels: before = noLabels } = event.before.metadata
      return affinityTerms.some(({ topologyKey: key }) =>
        ownValue(labels, key) !== undefined && ownValue(labels, key) !== before[key]) ||
        antiAffinityTerms.some(({ topologyKey: key }) =>
          before[key] !== undefined && ownValue(labels, key) !== before[key]) ||
        (affinityTerms.length === 0 && !equal(labels, before))
    }
    case "assignedPodAdded": return allTermsMatch(affinityTerms, pod, event.pod.pod, undefined)
    case "assignedPodUpdated": return allTermsMatch(affinityTerms, pod, event.pod.pod, undefined)
      || anyTermMatches(antiAffinityTerms, pod, event.before)
    case "assignedPodDeleted": return anyTermMatches(antiAffinityTerms, pod, event.pod.pod)
      || anyTermMatches(requiredAntiAffinity(event.pod.pod), event.pod.pod, pod)
    // Other pods' anti-affinity may match the old labels, or affinity may match only the new ones.
    case "podUpdated": return event.pod.uid === uid && event.hasLabelChange
    default: return false
  }
}
/**
 * Deviates: A pod is requeued when a deleted pod matches any of its anti-affinity terms. Kubernetes requires all terms
 * to match, so a pod with two terms waits for up to five minutes (`isSchedulableAfterPodChange`). No verdict rests on
 * this, because every property is checked on the real run no-wake-up-for-one-of-several-terms.
 */
const anyTermMatches = (terms: ReadonlyArray<Term>, owner: Pod, other: Pod): boolean =>
  terms.some((term) => termMatches(withAnyNamespace(term), owner, other, undefined))

export const interPodAffinity: Plugin = {
  name: "InterPodAffinity", filter, dependsOnOtherNodes: true, score, weight: limits.interPodAffinityWeight,
  queueingHint
}
