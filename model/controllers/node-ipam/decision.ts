/**
 * node-ipam: what one sync of a Node may write, and what it owes.
 *
 * States: idle, bare, settled (initial: idle).
 * Time:   none.
 * Errors: a write that fails is no event of this chart. The key is retried with a back-off, also if no range is free.
 * Source: pkg/controller/nodeipam/ipam/range_allocator.go syncNode, AllocateOrOccupyCIDR, v1.36.
 * Deviates: The specification has one IP family, and lets the controller choose any free range. No verdict rests on
 * this, because the table of fields lists a second podCIDR as not modelled.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { rangesOf } from "#model/controllers/node-ipam.ts"
import { decisionChart } from "#model/decision-chart.ts"
import { overlap, parseRange, sizeOf } from "#model/objects/ip.ts"
import type { Node } from "#model/objects/node.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface View {
  readonly node: Node
  readonly taken: ReadonlyArray<string>
  readonly clusterCidr: string
  readonly maskSize: number
}
export interface Write {
  readonly type: "cidr.assigned"
  readonly podCIDRs: ReadonlyArray<string>
}

export const isBare = (node: Node): boolean => rangesOf(node).length === 0 && !hasDeletionTimestamp(node)

/** Ranges of one size overlap only if they are the same, which saves parsing them. */
const overlaps = (a: string, b: string): boolean => {
  if (a.endsWith(b.slice(b.indexOf("/")))) return a === b
  const [first, second] = [parseRange(a), parseRange(b)]
  return first !== undefined && second !== undefined && overlap(first, second)
}

const hasFreeRange = ({ clusterCidr, maskSize, taken }: View): boolean => {
  const cluster = parseRange(clusterCidr)!
  const used = taken.map((range) => (range.endsWith(`/${maskSize}`) ? undefined : parseRange(range)))
  const size = sizeOf({ ...cluster, prefix: maskSize })
  const sizes = used.map((range) =>
    range && range.prefix < maskSize && overlap(range, cluster) ? sizeOf(range) : size
  )
  return sizes.reduce((total, other) => total + other, 0n) < sizeOf(cluster)
}

const due = (view: View): ReadonlyArray<Work<Write>> =>
  isBare(view.node) && hasFreeRange(view)
    ? [{ name: "assignment", write: "cidr.assigned", detail: "it has no podCIDR" }]
    : []

const chart = decisionChart<View, Write>({
  view: {
    node: "The cached Node.",
    taken: `The podCIDRs of the other cached Nodes. The controller also avoids those that it has listed from the API
      server at its start, and those that it has assigned, until it observes the deletion of their Node.`,
    clusterCidr: "The flag --cluster-cidr.",
    maskSize: "The flag --node-cidr-mask-size."
  },
  writes: { "cidr.assigned": "Patches spec.podCIDRs to event.podCIDRs, and spec.podCIDR to the first of them." },
  work: {
    assignment: "The state is bare, and taken has fewer addresses than clusterCidr, in whole ranges of maskSize."
  },
  states: {
    bare: {
      when: { requires: "the Node has neither podCIDRs nor a deletionTimestamp", holds: ({ node }) => isBare(node) },
      description: "The sync assigns a free range of pod addresses.",
      allows: {
        "cidr.assigned": {
          assignsFreeRange: {
            isInCluster: {
              requires: "event.podCIDRs is one range within clusterCidr, whose prefix length is maskSize",
              holds: ({ clusterCidr, maskSize }, { podCIDRs: [range = "", ...others] }) =>
                others.length === 0 && range.endsWith(`/${maskSize}`) && overlaps(clusterCidr, range)
            },
            isFree: {
              requires: "event.podCIDRs overlaps none of taken",
              holds: ({ taken }, { podCIDRs }) =>
                !podCIDRs.some((range) => taken.some((other) => overlaps(other, range)))
            }
          }
        }
      }
    },
    settled: { description: "The Node has its range, or is being deleted. The sync writes nothing." }
  }
})

export const specification: Specification<View, Write> = { chart, due }
