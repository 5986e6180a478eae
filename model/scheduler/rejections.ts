/** The values that show why a filter rejects a node. Each text completes "The pod was bound to the node, …". */
import { objectText, valueText } from "#model/difference.ts"
import type { Node } from "#model/objects/node.ts"
import { ownValue } from "#model/objects/own.ts"
import type { Pod } from "#model/objects/pod.ts"
import { toleratesTaint } from "#model/objects/taints.ts"
import {
  type Around,
  domainOf,
  type Placed,
  podAntiAffinity,
  requiredTerms,
  spreadOf
} from "#model/scheduler/inter-pod-constraints.ts"
import type { NamespaceTest } from "#model/scheduler/namespaces.ts"

const labelsText = (node: Node, keys: ReadonlyArray<string>): string =>
  [...new Set(keys)].map((key) => `${key} ${valueText(domainOf(node, key))}`).join(", ")

export const untoleratedTaint = ({ spec: { tolerations = [] } }: Pod, { spec: { taints = [] } }: Node): string => {
  const { effect, key, value } = taints.find(
    (taint) => taint.effect !== "PreferNoSchedule" && !tolerations.some((one) => toleratesTaint(one, taint))
  )!
  return `whose taint ${key}${value ? `=${value}` : ""}:${effect} it does not tolerate`
}

export const unmatchedLabels = ({ spec: { affinity, nodeSelector = {} } }: Pod, node: Node): string => {
  const key = Object.keys(nodeSelector).find((name) => ownValue(node.metadata.labels, name) !== nodeSelector[name])
  if (key !== undefined) {
    return `which has the label ${labelsText(node, [key])}, where its nodeSelector expects "${nodeSelector[key]}"`
  }
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? []
  const keys = terms.flatMap(({ matchExpressions = [] }) => matchExpressions.map((expression) => expression.key))
  const labels = keys.length === 0 ? "" : ` has ${labelsText(node, keys)}, and`
  return `which${labels} matches no term of its node affinity ${valueText(terms)}`
}

export const avoidedPod = (pod: Pod, node: Node, placed: ReadonlyArray<Placed>, namespaces?: NamespaceTest): string => {
  const other = placed.find(
    (one) => podAntiAffinity(pod, { namespaces, nodes: [], placed: [one] })(node) !== undefined
  )!
  return `${objectText(other.pod)} on ${other.node.metadata.name} is in the same domain`
}

export const missingNeighbour = ({ spec }: Pod, node: Node): string => {
  const keys = requiredTerms(spec.affinity?.podAffinity).map(({ topologyKey }) => topologyKey)
  return `a domain of the node (${labelsText(node, keys)}) has no pod that all its terms select`
}

export const spreadCounts = (pod: Pod, node: Node, around: Around): string => {
  const { topologySpreadConstraints = [] } = pod.spec
  const required = topologySpreadConstraints.filter(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule")
  const texts = required.map((constraint) => {
    const { maxSkew, minDomains, topologyKey } = constraint
    const counts = valueText(Object.fromEntries(spreadOf(pod, required, constraint, around)))
    const bounds = minDomains === undefined ? `maxSkew ${maxSkew}` : `maxSkew ${maxSkew} and minDomains ${minDomains}`
    return `the node has ${labelsText(node, [topologyKey])}, and the counts were ${counts} with ${bounds}`
  })
  return texts.join("; ")
}
