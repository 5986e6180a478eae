/**
 * The nodes of a coarse scope. They have only the labels that a filter reads. Nodes that are then equal become one,
 * with the sum of their capacities. That is valid while one of them surely has room for the next pod.
 */
import { patched } from "#model/composition/requests.ts"
import type { StateProperty } from "#model/composition/scope.ts"
import { desiredCountOn, type Workload } from "#model/composition/workloads.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { quantity } from "#model/objects/quantity.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { allocatableOf } from "#model/scheduler/fit.ts"
import { requiredTerms, usesHostPorts } from "#model/scheduler/inter-pod-constraints.ts"
import { sumOf } from "#harness/counts.ts"

/** The fields in which the workload's filters name a node or a label. */
const filtersOf = (workload: Workload): ReadonlyArray<unknown> => {
  const { affinity, nodeName, nodeSelector, topologySpreadConstraints = [] } = workload.spec.template.spec
  const hasVolumes = workload.kind === "StatefulSet" && (workload.spec.volumeClaimTemplates ?? []).length > 0
  return [
    nodeName,
    nodeSelector,
    affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution,
    requiredTerms(affinity?.podAntiAffinity),
    topologySpreadConstraints.filter(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule"),
    hasVolumes && zoneLabel
  ]
}

const needsDistinctNodes = ({ kind, spec }: Workload): boolean =>
  kind === "DaemonSet" || usesHostPorts(spec.template as Pod)

/** How many pods the equal nodes hold at least, in any mix of the workloads. */
const roomOn = (nodes: ReadonlyArray<Node>, workloads: ReadonlyArray<Workload>): number => {
  const allocatable = allocatableOf(nodes[0]!)
  const counts = workloads
    .flatMap(({ spec }) => Object.entries(requestsOf(spec.template.spec)))
    .filter(([, amount]) => amount > 0)
    .map(([resource, amount]) => Math.floor((allocatable[resource] ?? 0) / amount))
  return nodes.length * Math.min(...counts)
}

const merged = (nodes: ReadonlyArray<Node>): Node => {
  const sums = Object.entries(nodes[0]!.status.allocatable ?? {}).map(([resource, amount]) => [
    resource,
    `${Math.ceil(quantity(amount) * nodes.length)}`
  ])
  return patched(nodes[0]!, { status: { allocatable: Object.fromEntries(sums) } })
}

/** The merging is valid if the coarse scope has the property `hasRoom`. */
export const coarseNodes = (
  given: ReadonlyArray<Node>,
  workloads: ReadonlyArray<Workload>
): { readonly nodes: ReadonlyArray<Node>; readonly hasRoom: StateProperty } => {
  const filters = JSON.stringify(workloads.map(filtersOf))
  const isRead = (word: string): boolean => filters.includes(JSON.stringify(word))
  const relabelled = given.map((node) => {
    const labels = Object.entries(node.metadata.labels ?? {}).filter(([key]) => isRead(key))
    return patched(node, { metadata: { labels: Object.fromEntries(labels) } })
  })
  const classes = Map.groupBy(relabelled, ({ metadata: { labels, name }, spec, status }) =>
    isRead(name) || workloads.some(needsDistinctNodes) ? name : JSON.stringify([labels, spec, status])
  )
  const likelyPods = 2 * sumOf(workloads, (workload) => desiredCountOn(given, workload))
  const mergeable = [...classes.values()].filter((nodes) => nodes.length > 1 && roomOn(nodes, workloads) >= likelyPods)
  const room = Math.min(...mergeable.map((nodes) => roomOn(nodes, workloads)))
  return {
    nodes: [...classes.values()].flatMap((nodes) => (mergeable.includes(nodes) ? [merged(nodes)] : nodes)),
    hasRoom: {
      id: "coarse.has-room",
      says: "each set of merged nodes could hold all pods",
      kind: "always",
      problem: ({ objects }) => (objects.pods.all().length > room ? `there are more than ${room} pods` : undefined)
    }
  }
}
