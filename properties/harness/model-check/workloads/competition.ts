/**
 * Decides whether other tenants can take room that a group of workloads needs. The answer holds in every placement,
 * and for every resource that a pod requests. A tenant is a source of equal pods, such as one version of a workload.
 * The group is the set of workloads that one search runs.
 *
 * A pod's hard constraints distinguish nodes only by some topology keys. The nodes that agree in those keys are a cell.
 * For example, the cells of a pod that is spread over zones are the zones.
 * The other tenants cannot keep the pod from a cell if one of these is true:
 * - Each node of the cell has as much room for the group with all other pods that may run there as without them.
 * - All pods together are too small to fill every node of the cell.
 */
import { hostnameLabel } from "#model/composition/samples.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { allocatableOf, fits, isAllowedOn } from "#model/scheduler/fit.ts"
import { collide, domainOf, requiredTerms, termSelects } from "#model/scheduler/inter-pod-constraints.ts"
import { sumOf } from "#harness/counts.ts"
import type { Tenant } from "#harness/model-check/workloads/tenants.ts"

export interface Setting {
  /** They have every label that a tenant reads, and their attach slots. */
  readonly nodes: ReadonlyArray<Node>
  /** The group's tenants, each with the most pods that it has during a change. */
  readonly own: ReadonlyArray<Tenant>
  readonly others: ReadonlyArray<Tenant>
}

const isDaemon = ({ workload }: Tenant): boolean => workload?.kind === "DaemonSet"
const requestOf = ({ sample }: Tenant, resource: string): number => requestsOf(sample.spec)[resource] ?? 0

const resourcesOf = (tenant: Tenant): ReadonlyArray<string> =>
  Object.keys(requestsOf(tenant.sample.spec)).filter((resource) => requestOf(tenant, resource) > 0)

/** True if the pod never shares a node with the other one. With label keys, a term concerns only some versions. */
const repels = (pod: Pod, other: Pod): boolean =>
  collide(pod, other) ||
  requiredTerms(pod.spec.affinity?.podAntiAffinity).some((term) => {
    const hasLabelKeys = term.matchLabelKeys !== undefined || term.mismatchLabelKeys !== undefined
    return term.topologyKey === hostnameLabel && !hasLabelKeys && termSelects(term, pod, other)
  })

const mayRepel = (pod: Pod, other: Pod): boolean =>
  collide(pod, other) || [pod, other].some(({ spec }) => requiredTerms(spec.affinity?.podAntiAffinity).length > 0)

/** The most pods that the tenant can have on the node. */
export const mostOn = (node: Node, tenant: Tenant, { own }: Setting): number => {
  const { count, sample, workload } = tenant
  if (count === 0 || !isAllowedOn(sample, node)) return 0
  if (repels(sample, sample)) return 1
  if (workload?.kind !== "DaemonSet") return count
  const { maxSurge = 0 } = workload.spec.updateStrategy.rollingUpdate ?? {}
  return own.includes(tenant) && Number.parseInt(`${maxSurge}`) > 0 ? 2 : 1
}

const mostUsedOn = (node: Node, tenants: ReadonlyArray<Tenant>, resource: string, setting: Setting): number =>
  sumOf(tenants, (tenant) => mostOn(node, tenant, setting) * requestOf(tenant, resource))

/** The resources of which the other tenants can leave too little on the node for a pod of this tenant. */
const scarceOn = (node: Node, tenant: Tenant, setting: Setting): ReadonlyArray<string> => {
  const { others, own } = setting
  const present = own.filter((other) => mostOn(node, other, setting) > 0)
  const allocatable = allocatableOf(node)
  const resources = resourcesOf(tenant)
  const leftOf = (resource: string): number => allocatable[resource]! - mostUsedOn(node, others, resource, setting)
  const areAlike = present.every((other) => resources.every((one) => requestOf(other, one) === requestOf(tenant, one)))
  const alone = Math.min(
    sumOf(present, (other) => mostOn(node, other, setting)),
    ...resources.map((resource) => Math.floor(allocatable[resource]! / requestOf(tenant, resource)))
  )
  return resources.filter((resource) => {
    const needed = areAlike ? alone * requestOf(tenant, resource) : mostUsedOn(node, present, resource, setting)
    return leftOf(resource) < Math.min(needed, allocatable[resource]!)
  })
}

/**
 * The share of one pod of `other`: the fraction of the node's slack that it takes, for the resource where that is
 * largest. A pod that may exclude the tenant's pod by anti-affinity or a host port has the share 1.
 */
const shareOf = (node: Node, tenant: Tenant, other: Tenant, setting: Setting): number => {
  if (mostOn(node, other, setting) === 0) return 0
  if (setting.own.includes(other) && mayRepel(tenant.sample, other.sample)) return 1
  const shares = resourcesOf(tenant)
    .filter((resource) => requestOf(other, resource) > 0)
    .map((resource) => requestOf(other, resource) / Math.max(0, slackOf(node, tenant, resource, setting)))
  return Math.min(1, Math.max(0, ...shares))
}

/** How much of the resource other pods can take on the node before a pod of the tenant no longer fits. */
const slackOf = (node: Node, tenant: Tenant, resource: string, setting: Setting): number => {
  const ofDaemons = mostUsedOn(node, setting.others.filter(isDaemon), resource, setting)
  return allocatableOf(node)[resource]! - ofDaemons - requestOf(tenant, resource)
}

/** An upper bound on the sum of the shares of all pods of `other` in the cell. */
const weightIn = (cell: ReadonlyArray<Node>, tenant: Tenant, other: Tenant, setting: Setting): number => {
  const count = other === tenant ? other.count - 1 : other.count
  const pods = Math.min(
    count,
    sumOf(cell, (node) => mostOn(node, other, setting))
  )
  const share = Math.max(0, ...cell.map((node) => shareOf(node, tenant, other, setting)))
  return isDaemon(other) ? share * sumOf(cell, (node) => mostOn(node, other, setting)) : share * pods
}

/**
 * True if some node of the cell has room for a pod of the tenant, wherever the other pods are placed.
 *
 * Other pods keep the pod from a node only if their shares there add up to at least 1. To keep it from all N nodes of
 * the cell, the shares must therefore add up to at least N. If the sum over all pods is less, one node has room.
 *
 * For example, the cell has two nodes with 4 CPUs, and the pod requests 1 CPU. Other pods can take 3 CPUs of a node, so
 * another pod with 1 CPU has a share of 1/3. Five such pods add up to 5/3, which is less than 2.
 */
const alwaysHasRoom = (cell: ReadonlyArray<Node>, tenant: Tenant, setting: Setting, lost: number): boolean => {
  const open = cell.filter((node) => resourcesOf(tenant).every((one) => slackOf(node, tenant, one, setting) >= 0))
  const moving = [...setting.own, ...setting.others.filter((other) => !isDaemon(other))]
  const weight = sumOf(moving, (other) => weightIn(open, tenant, other, setting))
  // A cell of one node is also gone in the search when that node is lost.
  return weight < open.length - (cell.length > 1 ? lost : 0)
}

/** Anti-affinity between nodes has no key here, because `shareOf` counts it. */
const cellKeysOf = (tenant: Tenant, { own }: Setting): ReadonlyArray<string> => {
  const ofGroup = own.flatMap(({ sample: { spec } }) => [
    ...(spec.topologySpreadConstraints ?? []).filter(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule"),
    ...requiredTerms(spec.affinity?.podAffinity),
    ...requiredTerms(spec.affinity?.podAntiAffinity).filter(({ topologyKey }) => topologyKey !== hostnameLabel)
  ])
  return [
    ...ofGroup.map(({ topologyKey }) => topologyKey),
    ...(isDaemon(tenant) ? [hostnameLabel] : []),
    ...(tenant.slots > 0 ? [zoneLabel] : [])
  ]
}

const usableBy = ({ sample }: Tenant, { nodes }: Setting): ReadonlyArray<Node> =>
  nodes.filter((node) => fits(sample, node, new Map()))

/** True if the other tenants can keep a pod of the group from some node, and so send it to any other one. */
export const canDisplace = (setting: Setting): boolean =>
  setting.own.some((tenant) => usableBy(tenant, setting).some((node) => scarceOn(node, tenant, setting).length > 0))

/** The tenants that can keep a pod of the group from a whole cell, the largest first. `lost` nodes may be missing. */
export const competitorsIn = (setting: Setting, lost: number): ReadonlyArray<Tenant> => {
  const weights = new Map<Tenant, number>()
  for (const tenant of setting.own.filter(({ count }) => count > 0)) {
    const keys = cellKeysOf(tenant, setting)
    const cells = Map.groupBy(usableBy(tenant, setting), (node) =>
      JSON.stringify(keys.map((key) => domainOf(node, key)))
    )
    for (const cell of cells.values()) {
      if (alwaysHasRoom(cell, tenant, setting, lost)) continue
      for (const node of cell) {
        for (const resource of scarceOn(node, tenant, setting)) {
          for (const other of setting.others) {
            const weight = mostUsedOn(node, [other], resource, setting) / allocatableOf(node)[resource]!
            if (weight > (weights.get(other) ?? 0)) weights.set(other, weight)
          }
        }
      }
    }
  }
  return [...weights.keys()].toSorted((a, b) => weights.get(b)! - weights.get(a)!)
}
