/**
 * A pod's constraints that depend on other pods, computed from the objects alone: host ports, topology spread and
 * inter-pod affinity. Invariant 66.
 *
 * Source: kubernetes.io/docs/concepts/scheduling-eviction/{topology-spread-constraints,assign-pod-node}; where they are
 * silent, plugins/{nodeports,podtopologyspread,interpodaffinity}, v1.36.
 */
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import { ownValue } from "#model/objects/own.ts"
import type { GivenPodSpec, Pod } from "#model/objects/pod.ts"
import type { Claims } from "#model/scheduler/claims.ts"
import { isTolerated, matchesSelector, selectsNode } from "#model/scheduler/fit.ts"
import { anyNamespace, type NamespaceTest, withoutLabels } from "#model/scheduler/namespaces.ts"

/** A pod that counts on a node. */
export interface Placed {
  readonly pod: Pod
  readonly node: Node
}
export interface Around {
  readonly nodes: ReadonlyArray<Node>
  readonly placed: ReadonlyArray<Placed>
  /** If absent, no namespace has labels. */
  readonly namespaces?: NamespaceTest | undefined
  /** The pod's claims. Absent if it has none. */
  readonly claims?: Claims
  /** If the default topology spread constraints apply, the uid of the pod's controller. */
  readonly spreadSet?: string | undefined
}
export const noNeighbours: Around = { nodes: [], placed: [] }

type Spread = NonNullable<GivenPodSpec["topologySpreadConstraints"]>[number]
type Term = NonNullable<NonNullable<NonNullable<GivenPodSpec["affinity"]>["podAffinity"]>[
  "requiredDuringSchedulingIgnoredDuringExecution"]>[number]

export const domainOf = ({ metadata }: Node, key: string): string | undefined => ownValue(metadata.labels, key)

/** True if the pod's placement depends on other pods. */
export const hasInterPodConstraints = ({ spec }: Pod): boolean => spec.topologySpreadConstraints !== undefined ||
  spec.affinity?.podAffinity !== undefined || spec.affinity?.podAntiAffinity !== undefined || hostPorts(spec).length > 0

/** Pairs such as ["TCP 80", "0.0.0.0"]. */
const hostPorts = ({ containers, initContainers = [] }: Pod["spec"]): ReadonlyArray<readonly [string, string]> =>
  // Of the init containers, only sidecars keep their ports.
  [...containers, ...initContainers.filter(({ restartPolicy }) => restartPolicy === "Always")]
    .flatMap(({ ports = [] }) => ports.filter(({ hostPort = 0 }) => hostPort > 0)
    .map(({ hostIP = "", hostPort, protocol = "TCP" }) => [`${protocol} ${hostPort}`, hostIP] as const))
export const usesHostPorts = ({ spec }: Pod): boolean => hostPorts(spec).length > 0
const isEverywhere = (ip: string): boolean => ip === "" || ip === "0.0.0.0"

/** True if two pods use the same host port on the same address. */
export const collide = (pod: Pod, other: Pod): boolean => hostPorts(pod.spec).some(([port, ip]) =>
  hostPorts(other.spec).some(([taken, on]) => port === taken && (ip === on || [ip, on].some(isEverywhere))))

/** True if the affinity term of `by` selects `other`. */
export const termSelects = (
  { labelSelector, namespaces = [], namespaceSelector }: Term, by: Pod, other: Pod, test = withoutLabels
): boolean => {
  const isSelected = namespaceSelector !== undefined && test(namespaceSelector, other.metadata.namespace)
  const where = namespaces.length === 0 && namespaceSelector === undefined ? [by.metadata.namespace] : namespaces
  return (isSelected || where.includes(other.metadata.namespace)) && matchesSelector(labelSelector, other)
}
type Side = { readonly requiredDuringSchedulingIgnoredDuringExecution?: ReadonlyArray<Term> } | undefined
export const requiredTerms = (side: Side): ReadonlyArray<Term> =>
  side?.requiredDuringSchedulingIgnoredDuringExecution ?? []

/** The nodes over which a constraint spreads: they have all topology keys and pass its node inclusion policies. */
const spreadOver = (pod: Pod, all: ReadonlyArray<Spread>, one: Spread, nodes: ReadonlyArray<Node>) =>
  nodes.filter((node) => all.every(({ topologyKey }) => domainOf(node, topologyKey) !== undefined) &&
    (one.nodeAffinityPolicy === "Ignore" || selectsNode(pod, node)) &&
    (one.nodeTaintsPolicy !== "Honor" || isTolerated(pod, node)))

/** True if the constraint counts `other`: it matches the selector and has the pod's values for matchLabelKeys. */
const counts = (pod: Pod, { labelSelector, matchLabelKeys = [] }: Spread, other: Pod): boolean => {
  const [own, its] = [pod, other].map(({ metadata }) => metadata.labels ?? {})
  return matchesSelector(labelSelector, other)
    && matchLabelKeys.every((key) => ownValue(own, key) === undefined || ownValue(its, key) === ownValue(own, key))
}
/** The number of matching pods in each domain of the constraint. */
export const spreadOf = (
  pod: Pod, all: ReadonlyArray<Spread>, one: Spread, { nodes, placed }: Around
): ReadonlyMap<string, number> => {
  const over = new Set(spreadOver(pod, all, one, nodes))
  const found = new Map([...over].map((node) => [domainOf(node, one.topologyKey)!, 0]))
  // An empty selector counts no pods.
  const isEmpty = Object.values(one.labelSelector ?? {}).every((part) => Object.keys(part).length === 0)
    && !(one.matchLabelKeys ?? []).some((key) => ownValue(pod.metadata.labels, key) !== undefined)
  for (const { node, pod: other } of isEmpty ? [] : placed) {
    const { deletionTimestamp, namespace } = other.metadata
    if (!over.has(node) || deletionTimestamp !== undefined || namespace !== pod.metadata.namespace) continue
    if (!counts(pod, one, other)) continue
    const domain = domainOf(node, one.topologyKey)!
    found.set(domain, found.get(domain)! + 1)
  }
  return found
}

export type Demand = (node: Node) => string | undefined
export const topologySpread = (pod: Pod, around: Around): Demand => {
  const all = (pod.spec.topologySpreadConstraints ?? [])
    .filter(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule")
  const spreads = all.map((one) => ({ one, found: spreadOf(pod, all, one, around) }))
  const reason = "node(s) didn't match pod topology spread constraints"
  return (node) => {
    for (const { found, one } of spreads) {
      const domain = domainOf(node, one.topologyKey)
      if (domain === undefined) return `${reason} (missing required label)`
      const least = found.size < (one.minDomains ?? 1) ? 0 : Math.min(...found.values())
      const then = (found.get(domain) ?? 0) + (counts(pod, one, pod) ? 1 : 0)
      if (then - least > one.maxSkew) return reason
    }
    return undefined
  }
}

/** True if the other pod matches all of the pod's required affinity terms. */
export const matchesAffinity = (pod: Pod, other: Pod, namespaces?: NamespaceTest): boolean =>
  requiredTerms(pod.spec.affinity?.podAffinity).every((term) => termSelects(term, pod, other, namespaces))
const affinityMatches = (pod: Pod, { namespaces, placed }: Around): ReadonlyArray<Placed> =>
  placed.filter((other) => matchesAffinity(pod, other.pod, namespaces))

/** A pod with affinity to itself may be placed anywhere if no matching pod exists (satisfyPodAffinity, v1.36). */
export const isFirstOfKind = (pod: Pod, around: Around): boolean => {
  const near = requiredTerms(pod.spec.affinity?.podAffinity)
  return near.length > 0 && matchesAffinity(pod, pod, around.namespaces) && !affinityMatches(pod, around)
    .some(({ node }) => near.some(({ topologyKey }) => domainOf(node, topologyKey) !== undefined))
}

const isWith = (node: Node, { topologyKey }: Term, others: ReadonlyArray<Placed>): boolean => {
  const domain = domainOf(node, topologyKey)
  return domain !== undefined && others.some((other) => domainOf(other.node, topologyKey) === domain)
}

export const podAffinity = (pod: Pod, around: Around): Demand => {
  const near = requiredTerms(pod.spec.affinity?.podAffinity)
  if (near.length === 0) return () => undefined
  const matches = affinityMatches(pod, around)
  const isFirst = isFirstOfKind(pod, around)
  return (node) => {
    const isNear = near.every((term) => isFirst ? domainOf(node, term.topologyKey) !== undefined
      : isWith(node, term, matches))
    return isNear ? undefined : "node(s) didn't match pod affinity rules"
  }
}

export const podAntiAffinity = (pod: Pod, { namespaces, placed }: Around): Demand => {
  const avoided = requiredTerms(pod.spec.affinity?.podAntiAffinity)
    .map((term) => ({ term, of: placed.filter(({ pod: other }) => termSelects(term, pod, other, namespaces)) }))
  const avoiding = placed.flatMap((other) => requiredTerms(other.pod.spec.affinity?.podAntiAffinity)
    .filter((term) => termSelects(term, other.pod, pod, namespaces))
    .filter((term) => domainOf(other.node, term.topologyKey) !== undefined)
    .map((term) => ({ term, of: [other] })))
  return (node) => {
    if (avoided.some(({ of, term }) => isWith(node, term, of))) return "node(s) didn't match pod anti-affinity rules"
    return avoiding.some(({ of, term }) => isWith(node, term, of))
      ? "node(s) didn't satisfy existing pods anti-affinity rules" : undefined
  }
}

const interPodAffinity = (pod: Pod, around: Around): Demand => {
  const near = podAffinity(pod, around)
  const away = podAntiAffinity(pod, around)
  return (node) => near(node) ?? away(node)
}

/** By filter plugin: why it rejects a node, with Kubernetes' message. */
export const interPodFilters: Readonly<Record<string, (pod: Pod, around: Around) => Demand>> = {
  NodePorts: (pod, { placed }) => (node) =>
    placed.some((other) => other.node === node && collide(pod, other.pod))
      ? "node(s) didn't have free ports for the requested pod ports" : undefined,
  PodTopologySpread: topologySpread,
  InterPodAffinity: interPodAffinity
}

/**
 * Returns a test for whether other pods may keep the pod off a node. A terminating pod no longer counts for topology
 * spread, but no event requeues pods for that, so until it is removed both results are valid.
 */
export const isBlockedByPods = (pod: Pod, around: Around): (node: Node) => boolean => {
  const staying = around.placed.filter(({ pod: other }) => other.metadata.deletionTimestamp === undefined)
  const marked = around.placed.map(({ node, pod: other }) => {
    const { deletionTimestamp: _mark, ...metadata } = other.metadata
    return { node, pod: { ...other, metadata } }
  })
  const demands = [staying, marked].flatMap((placed) =>
    Object.values(interPodFilters).map((of) => of(pod, { ...around, placed })))
  return (node) => demands.some((demand) => demand(node) !== undefined)
}

export const countsFor = (pod: Pod, other: Pod): boolean => other.metadata.namespace === pod.metadata.namespace &&
  (pod.spec.topologySpreadConstraints ?? []).some((one) => counts(pod, one, other))
export const isAvoidedBy = (pod: Pod, by: Pod, namespaces?: NamespaceTest): boolean =>
  requiredTerms(by.spec.affinity?.podAntiAffinity).some((term) => termSelects(term, by, pod, namespaces))
/** True if either pod avoids the other. */
export const avoidEachOther = (pod: Pod, other: Pod, namespaces: NamespaceTest): boolean =>
  isAvoidedBy(pod, other, namespaces) || isAvoidedBy(other, pod, namespaces)

/** True if adding another pod to a node, or removing it, may change the plugin's result for the pod. */
export const mattersTo = (plugin: string, pod: Pod, other: Pod, came: boolean): boolean => {
  switch (plugin) {
    case "NodeResourcesFit": return !came
    case "NodePorts": return !came && collide(pod, other)
    case "PodTopologySpread": return countsFor(pod, other)
    case "InterPodAffinity": return came
      ? matchesAffinity(pod, other, anyNamespace)
      : avoidEachOther(pod, other, anyNamespace)
    default: return false
  }
}

/** The topology keys of the pod's constraints. */
export const keysOf = ({ spec: { affinity, topologySpreadConstraints = [] } }: Pod): ReadonlySet<string> => new Set([
  ...topologySpreadConstraints, ...requiredTerms(affinity?.podAffinity), ...requiredTerms(affinity?.podAntiAffinity)
].map(({ topologyKey }) => topologyKey))

/**
 * True if an added or updated node (`before` is its old version) may change the pod's inter-pod affinity result. For a
 * pod without required affinity any label may matter, through other pods' anti-affinity.
 * Source: isSchedulableAfterNodeChange, v1.36.
 */
export const changesAffinity = ({ spec: { affinity } }: Pod, before: Node | undefined, after: Node): boolean => {
  const near = requiredTerms(affinity?.podAffinity)
  const away = requiredTerms(affinity?.podAntiAffinity)
  const was = (key: string): string | undefined => before && domainOf(before, key)
  return near.some(({ topologyKey: key }) => domainOf(after, key) !== undefined && was(key) !== domainOf(after, key))
    || away.some(({ topologyKey: key }) => before === undefined
      || was(key) !== undefined && was(key) !== domainOf(after, key))
    || near.length === 0 && (before === undefined || !equal(before.metadata.labels, after.metadata.labels))
}
