/**
 * A binding passes the filters that read one node and its pods, in some view of the scheduler. Invariants 53 and 65.
 * Source: plugins/{nodeunschedulable,tainttoleration,nodeaffinity,noderesources,nodeports}, v1.36.
 */
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { requestsOf } from "#model/objects/requests.ts"
import {
  add,
  allocatableOf,
  isAllowedOn,
  isTolerated,
  lacks,
  nodeOf,
  selectsNode,
  type Sums,
  toleratesCordon
} from "#model/scheduler/fit.ts"
import { collide, usesHostPorts } from "#model/scheduler/inter-pod-constraints.ts"
import type { History } from "#properties/history.ts"
import type { Checked, Property } from "#properties/property.ts"
import { bindingRule } from "#properties/scheduler/outside/binding-rule.ts"
import { Constraints } from "#properties/scheduler/outside/constraints.ts"
import {
  attemptedVersions,
  countedBindings,
  type Decision,
  inSomeVersion,
  isPlaced,
  nodeChanges,
  podChanges
} from "#properties/scheduler/outside/decisions.ts"

/** A node that is missing from every view passes. scheduler.bound-node-exists reports it. */
const passesOnNode = ({ pod, views }: Decision, passes: (pod: Pod, node: Node) => boolean): boolean => {
  const nodes = views.versions("nodes", nodeOf(pod)).filter((node) => node !== undefined)
  const versions = attemptedVersions(views, pod)
  return nodes.length === 0 || nodes.some((node) => versions.some((version) => passes(version, node)))
}

/** Checks the pod against its node and the other pods there. */
export const checkBeside = (
  binding: Decision,
  history: History,
  check: (pod: Pod, node: Node, others: ReadonlyArray<Pod>) => true | string
): Checked => {
  const name = nodeOf(binding.pod)
  const reads = {
    nodes: { ...nodeChanges, only: ({ metadata }: Node) => metadata.name === name },
    pods: {
      ...podChanges(history, binding, binding.pod),
      only: (other: Pod) => nodeOf(other) === name,
      knows: countedBindings(history, binding)
    }
  }
  if (binding.views.versions("nodes", name).every((node) => node === undefined)) return true
  return inSomeVersion(binding, (pod) =>
    binding.views.allow(reads, ({ nodes, pods }) => {
      const node = nodes.named(name)
      return node === undefined ? "which was deleted" : check(pod, node, pods.by("node", name).filter(isPlaced))
    })
  )
}

export const checkCapacity = (pod: Pod, node: Node, others: ReadonlyArray<Pod>): true | string => {
  const used: Sums = new Map()
  for (const { spec } of others) add(used, requestsOf(spec), 1)
  const requests = requestsOf(pod.spec)
  const allocatable = allocatableOf(node)
  const resource = lacks(requests, used, allocatable)
  if (resource === undefined) return true
  const sum = requests[resource]! + (used.get(resource) ?? 0)
  return `which raises its requests to ${sum} ${resource} of ${allocatable[resource] ?? 0} allocatable`
}

export const checkPorts = (pod: Pod, others: ReadonlyArray<Pod>): true | string => {
  const holder = others.find((other) => collide(pod, other))
  return holder === undefined || `where pod ${holder.metadata.name} uses one of its host ports`
}

export const nodeFilters: ReadonlyArray<Property> = [
  bindingRule({
    id: "scheduler.bound-node-exists",
    says: "the scheduler binds a pod only to a node that exists in its view",
    invariants: [65],
    check: ({ pod, views }) =>
      views.versions("nodes", nodeOf(pod)).some((node) => node !== undefined) || "which does not exist"
  }),
  bindingRule({
    id: "scheduler.cordon-respected",
    says: "the scheduler binds a pod to an unschedulable node only if the pod tolerates that",
    invariants: [65],
    appliesTo: (pod, history) => history.part(Constraints).hasCordonedNode && !toleratesCordon(pod),
    check: (binding) => passesOnNode(binding, (_, { spec }) => spec.unschedulable !== true) || "which is unschedulable"
  }),
  bindingRule({
    id: "scheduler.taints-respected",
    says: "the scheduler binds a pod only to a node whose NoSchedule and NoExecute taints it tolerates",
    invariants: [65],
    appliesTo: (_, history) => history.part(Constraints).hasTaintedNode,
    check: (binding) => passesOnNode(binding, isTolerated) || "whose taints it does not tolerate"
  }),
  bindingRule({
    id: "scheduler.node-affinity-respected",
    says: "the scheduler binds a pod only to a node that matches its nodeSelector and its required node affinity",
    invariants: [65],
    appliesTo: ({ spec }) =>
      spec.nodeSelector !== undefined ||
      spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution !== undefined,
    check: (binding) => passesOnNode(binding, selectsNode) || "which does not match its nodeSelector or node affinity"
  }),
  bindingRule({
    id: "scheduler.no-overcommit",
    says: "the scheduler binds a pod only to a node whose allocatable resources suffice for it and the pods there",
    invariants: [53],
    check: (binding, history) => checkBeside(binding, history, checkCapacity)
  }),
  bindingRule({
    id: "scheduler.host-ports-respected",
    says: "the scheduler binds a pod only to a node on which its host ports are free",
    invariants: [65],
    appliesTo: usesHostPorts,
    check: (binding, history) => checkBeside(binding, history, (pod, _, others) => checkPorts(pod, others))
  })
]

/** Simulated runs check this exactly, on the scheduler's snapshot. */
export const boundNodeIsFeasible: Property = bindingRule({
  id: "scheduler.bound-node-feasible",
  says: "in one view, the node of a binding exists, matches the pod and has capacity for it",
  invariants: [53, 65],
  check: (binding, history) => {
    if (binding.views.versions("nodes", nodeOf(binding.pod)).every((node) => node === undefined)) {
      return "which does not exist"
    }
    return checkBeside(binding, history, (pod, node, others) =>
      isAllowedOn(pod, node) ? checkCapacity(pod, node, others) : "whose labels, cordon or taints exclude it"
    )
  }
})
