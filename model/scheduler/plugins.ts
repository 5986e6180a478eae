/** The default filter plugins' results for a pod and a node. Source: pkg/scheduler/framework/plugins, v1.36. */
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { type Amounts, requestsOf } from "#model/objects/requests.ts"
import { volumeFilters } from "#model/scheduler/claims.ts"
import { isLacking, isTolerated, selectsNode, type Sums, toleratesCordon } from "#model/scheduler/fit.ts"
import { type Around, interPodFilters } from "#model/scheduler/inter-pod-constraints.ts"

/** A node as a scheduler knows it. */
export interface KnownNode {
  readonly node: Node
  readonly allocatable: Amounts
  /** The revision that the scheduler reported for it. */
  readonly revision?: number
}
/** Why the plugin rejects a node, with Kubernetes' messages. Empty if the node passes. */
type Filter = (known: KnownNode, used: Sums) => ReadonlyArray<string>

const unless = (isFine: boolean, reason: string): ReadonlyArray<string> => isFine ? [] : [reason]
const interPodFilter = (plugin: string) => (pod: Pod, around: Around): Filter => {
  const demand = interPodFilters[plugin]!(pod, around)
  return ({ node }) => {
    const reason = demand(node)
    return reason === undefined ? [] : [reason]
  }
}
const volumeFilter = (plugin: string) => (_pod: Pod, { claims, placed }: Around): Filter => {
  const demand = claims === undefined ? undefined : volumeFilters[plugin]!(claims, placed)
  return ({ node }) => demand?.(node) ?? []
}

/** The filter plugins by name, in the order of default_plugins.go. */
export const plugins: ReadonlyMap<string, (pod: Pod, around: Around) => Filter> = new Map([
  ["NodeUnschedulable", (pod: Pod): Filter => ({ node }) =>
    unless(node.spec.unschedulable !== true || toleratesCordon(pod), "node(s) were unschedulable")],
  ["TaintToleration", (pod: Pod): Filter => ({ node }) =>
    unless(isTolerated(pod, node), "node(s) had untolerated taint(s)")],
  ["NodeAffinity", (pod: Pod): Filter => ({ node }) =>
    unless(selectsNode(pod, node), "node(s) didn't match Pod's node affinity/selector")],
  ["NodePorts", interPodFilter("NodePorts")],
  ["NodeResourcesFit", (pod: Pod): Filter => {
    const requests = requestsOf(pod.spec)
    return ({ allocatable }, used) => Object.keys(requests)
      .filter((resource) => isLacking(resource, requests, used, allocatable))
      .map((resource) => resource === "pods" ? "Too many pods" : `Insufficient ${resource}`)
  }],
  ...Object.keys(volumeFilters).map((plugin) => [plugin, volumeFilter(plugin)] as const),
  ["PodTopologySpread", interPodFilter("PodTopologySpread")],
  ["InterPodAffinity", interPodFilter("InterPodAffinity")]
])

export interface Rejection {
  readonly plugin: string
  readonly reasons: ReadonlyArray<string>
}
/** True if removing pods from the node cannot change the result, so preemption skips it. */
export const isUnresolvable = ({ plugin, reasons }: Rejection, { spec }: Pod, { allocatable }: KnownNode): boolean => {
  const requests = requestsOf(spec)
  return ["NodeUnschedulable", "TaintToleration", "NodeAffinity", "VolumeBinding", "VolumeZone"].includes(plugin)
    || plugin === "NodeResourcesFit" && Object.keys(requests).some((resource) =>
      resource !== "pods" && requests[resource]! > (allocatable[resource] ?? 0))
    || reasons.some((reason) => reason.endsWith("(missing required label)") || reason.endsWith("pod affinity rules"))
}
/** Returns the first plugin that rejects a node, or undefined if the node is feasible. */
export const rejectionByPlugins = (pod: Pod, around: Around): (known: KnownNode, used: Sums) =>
  Rejection | undefined => {
  const all = [...plugins].map(([plugin, demands]) => ({ plugin, filter: demands(pod, around) }))
  return (known, used) => {
    for (const { plugin, filter } of all) {
      const reasons = filter(known, used)
      if (reasons.length > 0) return { plugin, reasons }
    }
    return undefined
  }
}
