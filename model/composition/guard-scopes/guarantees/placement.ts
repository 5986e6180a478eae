/** Where the pods of a scope's one workload may run. */
import type { Observed } from "#model/composition/mover.ts"
import type { StateProperty } from "#model/composition/scope.ts"
import { invariant } from "#model/composition/guard-scopes/guarantees/terms.ts"
import type { Node } from "#model/objects/node.ts"

/** The number of bound pods for each value of this label of the nodes. */
const countsBy = (label: string, { nodes, pods }: Observed): ReadonlyArray<number> => {
  const counts = new Map<string | undefined, number>()
  for (const { metadata } of nodes.all()) {
    const domain = metadata.labels?.[label]
    counts.set(domain, (counts.get(domain) ?? 0) + pods.by("node", metadata.name).length)
  }
  return [...counts.values()]
}

export const avoids = (description: string, isExcluded: (node: Node) => boolean): StateProperty =>
  invariant("placement.avoids-excluded-nodes", `no pod runs on ${description}`, ({ nodes, pods }) => {
    const used = nodes.all().find((node) => isExcluded(node) && pods.by("node", node.metadata.name).length > 0)
    return used && `a pod is bound to ${used.metadata.name}`
  })

export const onePodPerNode: StateProperty = invariant(
  "placement.one-pod-per-node",
  "no node has two pods",
  (objects) => {
    const most = Math.max(...countsBy("kubernetes.io/hostname", objects))
    return most <= 1 ? undefined : `a node has ${most} pods`
  }
)

export const staysTogether = (label: string): StateProperty =>
  invariant("placement.stays-together", `all pods run in one domain of ${label}`, (objects) => {
    const domains = countsBy(label, objects).filter((count) => count > 0).length
    return domains <= 1 ? undefined : `the pods run in ${domains} domains`
  })

/** It holds only while no pod is deleted. */
export const staysSpread = (label: string, maxSkew: number): StateProperty =>
  invariant("placement.stays-spread", `the domains of ${label} differ by at most maxSkew pods`, (objects) => {
    const counts = countsBy(label, objects)
    const skew = Math.max(...counts) - Math.min(...counts)
    return skew <= maxSkew ? undefined : `the domains have ${counts.join(", ")} pods, and maxSkew is ${maxSkew}`
  })
