/** Whether a pod fits on a node, computed from the objects independently of the scheduler's filters. */
import type { LabelSelector } from "#model/objects/metadata.ts"
import type { Node, Taint } from "#model/objects/node.ts"
import { ownValue } from "#model/objects/own.ts"
import type { NodeSelectorTerm, Pod } from "#model/objects/pod.ts"
import { type Amounts, amountsOf, requestsOf } from "#model/objects/requests.ts"
import { toleratesTaint } from "#model/objects/taints.ts"

export const priorityOf = ({ spec }: Pod): number => spec.priority ?? 0
export const nodeOf = (pod: Pod): string => pod.spec.nodeName ?? ""
/** True if kube-scheduler is responsible for the pod. It leaves the pods of other schedulers pending. */
export const hasDefaultScheduler = ({ spec: { schedulerName = "default-scheduler" } }: Pod): boolean =>
  schedulerName === "default-scheduler"

/** Sums of requests, by resource. */
export type Sums = Map<string, number>

export const add = (sums: Sums, requests: Amounts, sign: 1 | -1): void => {
  for (const resource in requests) {
    const amount = requests[resource]!
    if (amount > 0) sums.set(resource, (sums.get(resource) ?? 0) + sign * amount)
  }
}

/** The first resource that is insufficient, or undefined. */
export const lacks = (requests: Amounts, used: Sums, allocatable: Amounts): string | undefined => {
  for (const resource in requests) if (isLacking(resource, requests, used, allocatable)) return resource
  return undefined
}
export const isLacking = (resource: string, requests: Amounts, used: Sums, allocatable: Amounts): boolean => {
  const amount = requests[resource]!
  return amount > 0 && amount + (used.get(resource) ?? 0) > (allocatable[resource] ?? 0)
}

export const allocatableOf = (node: Node): Amounts =>
  node.status.allocatable === undefined ? {} : amountsOf(node.status.allocatable)

const cordonTaint = { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" } as const

type Labels = Readonly<Record<string, string>>
export interface Labelled {
  readonly metadata: { readonly labels?: Labels }
}
type Expression = NonNullable<NodeSelectorTerm["matchExpressions"]>[number]
const parseInteger = (text: string | undefined): number => /^[+-]?\d+$/.test(text ?? "") ? Number(text) : Number.NaN

/** Evaluates one operator on a label value, as documented for NodeSelectorRequirement. */
const operators: Readonly<Record<string, (values: ReadonlyArray<string>, value: string | undefined) => boolean>> = {
  In: (values, value) => value !== undefined && values.includes(value),
  NotIn: (values, value) => value === undefined || !values.includes(value),
  Exists: (_, value) => value !== undefined,
  DoesNotExist: (_, value) => value === undefined,
  Gt: ([than], value) => parseInteger(value) > parseInteger(than),
  Lt: ([than], value) => parseInteger(value) < parseInteger(than)
}
const satisfies = (name: string, labels: Labels,
  { matchExpressions = [], matchFields = [] }: NodeSelectorTerm): boolean => {
  const on = (value: string | undefined, { operator, values = [] }: Expression) =>
    ownValue(operators, operator)?.(values, value) === true
  return matchExpressions.length + matchFields.length > 0 &&
    matchExpressions.every((one) => on(ownValue(labels, one.key), one)) && matchFields.every((one) => on(name, one))
}

/** True if the selector matches the object's labels. An absent selector matches nothing. */
export const matchesSelector = (
  selector: LabelSelector | undefined, { metadata: { labels = {} } }: Labelled
): boolean =>
  selector !== undefined &&
  Object.entries(selector.matchLabels ?? {}).every(([key, value]) => ownValue(labels, key) === value) &&
  (selector.matchExpressions ?? []).every(({ key, operator, values = [] }) =>
    operators[operator]!(values, ownValue(labels, key)))

/** The sum of the weights of the pod's preferred node affinity terms that the node matches. */
export const preferenceFor = ({ spec: { affinity } }: Pod, { metadata: { labels = {}, name } }: Node): number =>
  (affinity?.nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [])
    .reduce((sum, { preference, weight }) => sum + (satisfies(name, labels, preference) ? weight : 0), 0)

/** True if the node matches the pod's node selector and required node affinity. */
export const selectsNode = ({ spec: { affinity, nodeSelector } }: Pod, { metadata }: Node): boolean => {
  const labels = metadata.labels ?? {}
  const isSelected = nodeSelector === undefined ||
    Object.keys(nodeSelector).every((key) => ownValue(labels, key) === nodeSelector[key])
  if (!isSelected) return false
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms
  return terms === undefined || isSelectedBy(terms, { metadata })
}
/** True if any term matches. */
export const isSelectedBy = (terms: ReadonlyArray<NodeSelectorTerm>, { metadata }: Pick<Node, "metadata">): boolean =>
  terms.some((term) => satisfies(metadata.name, metadata.labels ?? {}, term))

const toleratesEach = ({ spec: { tolerations = [] } }: Pod, taints: ReadonlyArray<Taint>): boolean =>
  taints.every((taint) => tolerations.some((toleration) => toleratesTaint(toleration, taint)))

export const toleratesCordon = (pod: Pod): boolean => toleratesEach(pod, [cordonTaint])
/** True if the pod tolerates all of the node's taints other than PreferNoSchedule. */
export const isTolerated = (pod: Pod, { spec: { taints = [] } }: Node): boolean =>
  toleratesEach(pod, taints.filter(({ effect }) => effect !== "PreferNoSchedule"))

/** True if the node's labels, cordon and taints allow the pod, regardless of capacity. */
export const isAllowedOn = (pod: Pod, node: Node): boolean => selectsNode(pod, node) && isTolerated(pod, node) &&
  (node.spec.unschedulable !== true || toleratesCordon(pod))

export const fits = (pod: Pod, node: Node, used: Sums): boolean =>
  lacks(requestsOf(pod.spec), used, allocatableOf(node)) === undefined && isAllowedOn(pod, node)

export const isReady = (node: Node): boolean =>
  node.status.conditions?.find(({ type }) => type === "Ready")?.status === "True"
