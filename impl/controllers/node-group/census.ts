/** node-group/census: pure functions that summarize groups, machines, Nodes and pods for one autoscaler pass. */
import { controllerOf } from "#impl/controller/references.ts"
import type { Instance, InstanceGroup } from "#impl/ports/cloud.ts"
import { uninitializedTaint } from "#model/limits/controllers/cloud-node.ts"
import * as limits from "#model/limits/controllers/node-group.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { amountsOf, requestsOf } from "#model/objects/requests.ts"

export interface Census {
  /** A group's capacity excludes what DaemonSets will take of a new machine. */
  readonly groups: ReadonlyArray<InstanceGroup>
  /** The running instances by name, which gives each Node's group. */
  readonly instances: ReadonlyMap<string, Instance>
  /** The number of requested machines that have no initialized Node yet, by group. */
  readonly upcoming: ReadonlyMap<string, number>
  /** The instances that failed to provision. */
  readonly failed: ReadonlyArray<Instance>
  /** The instances that did not register a Node in time. They no longer count as upcoming. */
  readonly late: ReadonlyArray<Instance>
  readonly ready: ReadonlyArray<Node>
  /** All Nodes, including those that accept no pods: topology spread constraints count their zones. */
  readonly nodes: ReadonlyArray<Node>
  /** Excludes pods in a terminal phase. */
  readonly pods: ReadonlyArray<Pod>
}

export const hasTaint = ({ spec }: Node, key: string): boolean =>
  spec.taints?.some((taint) => taint.key === key) === true
const isReady = ({ status }: Node): boolean =>
  status.conditions?.some(({ status: is, type }) => type === "Ready" && is === "True") === true

/**
 * The scheduler's messages for a claim that is missing, terminating or unbound. No new node helps such a pod.
 * Deviates: The cluster autoscaler learns of a missing or unbound claim from the pod's condition, and ignores the zones
 * and limits of volumes. Upstream runs the scheduler's volume plugins in its simulation. (row scale-up-ignores-volumes)
 */
const claimProblem = /persistentvolumeclaim "|unbound immediate PersistentVolumeClaims/

export const isOver = ({ status: { phase } }: Pod): boolean => phase === "Succeeded" || phase === "Failed"
/** A DaemonSet's pod belongs to one node, so it neither needs a new machine nor has to move to another. */
export const isDaemon = (pod: Pod): boolean => controllerOf(pod)?.kind === "DaemonSet"
/** Whether the pod is unschedulable. Checks nodeName too: a late write can leave the condition on a bound pod. */
export const isUnschedulable = ({ metadata, spec, status }: Pod): boolean => metadata.deletionTimestamp === undefined
  && (spec.nodeName ?? "") === "" && (spec.priority ?? 0) >= limits.priority_min
  && status.conditions?.some(({ message = "", reason }) => reason === "Unschedulable" && !claimProblem.test(message))
    === true

const running = (instances: ReadonlyArray<Instance>): ReadonlyArray<Instance> =>
  instances.filter(({ state }) => state === "running")

/** The running machines that have no Node. */
export const unregisteredOf = (
  instances: ReadonlyArray<Instance>, nodes: ReadonlyArray<Node>
): ReadonlyArray<Instance> => {
  const names = new Set(nodes.map(({ metadata }) => metadata.name))
  return running(instances).filter(({ name }) => !names.has(name))
}

/**
 * Subtracts the requests of the DaemonSet pods on one Node of the group, as SanitizedTemplateNodeInfoFromNodeInfo does.
 * Deviates: The autoscaler reserves only the resources of DaemonSet pods on a new machine, not their host ports, and
 * nothing in a group without a ready Node. Upstream predicts the pods of such a group from the DaemonSets.
 * (row scale-up-ignores-daemons)
 */
const lessDaemons = (group: InstanceGroup, daemons: ReadonlyArray<Pod>): InstanceGroup => {
  if (daemons.length === 0) return group
  const free = Object.entries(amountsOf({ pods: "110", ...group.capacity })).map(([resource, total]) => {
    const left = daemons.reduce((rest, { spec }) => rest - (requestsOf(spec)[resource] ?? 0), total)
    return [resource, `${Math.max(0, left)}${resource === "cpu" ? "m" : ""}`] as const
  })
  return { ...group, capacity: { ...group.capacity, ...Object.fromEntries(free) } }
}

export const censusOf = (
  groups: ReadonlyArray<InstanceGroup>, instances: ReadonlyArray<Instance>, nodes: ReadonlyArray<Node>,
  pods: ReadonlyArray<Pod>, late: ReadonlyArray<Instance>
): Census => {
  const initializedNodes =
    new Set(nodes.flatMap((node) => hasTaint(node, uninitializedTaint) ? [] : [node.metadata.name]))
  const notUpcoming = running(instances).filter((one) => initializedNodes.has(one.name) || late.includes(one))
  const byName = new Map(running(instances).map((one) => [one.name, one]))
  const [ready, unfinished] = [nodes.filter(isReady), pods.filter((pod) => !isOver(pod))]
  const daemons = unfinished.filter((pod) => isDaemon(pod) && pod.metadata.deletionTimestamp === undefined)
  const daemonsOf = ({ name }: InstanceGroup): ReadonlyArray<Pod> => {
    const sample = ready.find(({ metadata }) => byName.get(metadata.name)?.group === name)
    return sample === undefined ? [] : daemons.filter(({ spec }) => spec.nodeName === sample.metadata.name)
  }
  return {
    groups: groups.map((group) => lessDaemons(group, daemonsOf(group))), instances: byName,
    upcoming: new Map(groups.map(({ name, size }) =>
      [name, Math.max(0, size - notUpcoming.filter(({ group }) => group === name).length)])),
    failed: instances.filter(({ state }) => state === "failed"),
    late, ready, nodes, pods: unfinished
  }
}
