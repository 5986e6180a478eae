/** What a workload is meant to have, by its pods alone. The properties of the search compare a state with this. */
import type { Observed } from "#model/composition/mover.ts"
import { hashOf, replicaSetName } from "#model/composition/new-objects.ts"
import { controllerOf, isSelected } from "#model/controller.ts"
import { fitOf } from "#model/controllers/daemon-set/view.ts"
import { maxUnavailableOf } from "#model/controllers/deployment.ts"
import { hashLabel, isRolling } from "#model/controllers/deployment/sets.ts"
import { ordinalOf } from "#model/controllers/stateful-set/view.ts"
import { keyOf, type Objects, resourceOfKind } from "#model/kinds.ts"
import { scaled } from "#model/objects/int-or-string.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive, isReady } from "#model/pod/phase.ts"

type WorkloadResource = "deployments" | "statefulsets" | "daemonsets" | "jobs"
export type Workload = Objects[WorkloadResource]

/** The stored version of the workload. */
export const currentOf = (objects: Observed, workload: Workload): Workload =>
  objects[resourceOfKind(workload.apiVersion, workload.kind) as WorkloadResource].named(keyOf(workload))!

/** Like `currentOf`, but it names a workload that is missing. */
export const requiredIn = (objects: Observed, workload: Workload): Workload => {
  const current: Workload | undefined = currentOf(objects, workload)
  if (current !== undefined) return current
  throw new Error(`a property or a change is about the ${workload.kind} ${keyOf(workload)}, which does not exist`)
}

/** Selectors may overlap, as those of a Deployment and its canary do. A ReplicaSet's name shows its Deployment. */
const isOwnedByOther = (pod: Pod, { kind, metadata }: Workload): boolean => {
  const owner = controllerOf(pod)
  if (owner === undefined) return false
  if (kind !== "Deployment") return owner.kind !== kind || owner.name !== metadata.name
  return owner.name !== replicaSetName(metadata.name, pod.metadata.labels?.[hashLabel] ?? "")
}

export const activePodsOf = (objects: Observed, workload: Workload): ReadonlyArray<Pod> =>
  objects.pods
    .by("namespace", workload.metadata.namespace)
    .filter((pod) => isActive(pod) && isSelected(workload.spec.selector!, pod) && !isOwnedByOther(pod, workload))

export const readyCount = (objects: Observed, workload: Workload): number =>
  activePodsOf(objects, workload).filter(isReady).length

export const desiredCountOn = (nodes: ReadonlyArray<Node>, workload: Workload): number => {
  if (workload.kind === "Job") return 0
  if (workload.kind !== "DaemonSet") return workload.spec.replicas
  return nodes.filter((node) => fitOf(workload, node) === "eligible").length
}

/** True for a pod that the workload's strategy has to replace. */
export const isOutdated = (workload: Workload, pod: Pod): boolean => {
  const { labels = {} } = pod.metadata
  const hash = hashOf(workload.spec.template)
  if (workload.kind === "Job") return false
  if (workload.kind === "Deployment") return labels[hashLabel] !== hash
  if (workload.spec.updateStrategy.type === "OnDelete" || labels["controller-revision-hash"]!.endsWith(hash))
    return false
  if (workload.kind === "DaemonSet") return true
  const { ordinals, updateStrategy } = workload.spec
  return ordinalOf(pod, workload)! >= (ordinals?.start ?? 0) + (updateStrategy.rollingUpdate?.partition ?? 0)
}

/** How many ready pods a rollout may take away. */
export const unavailableAllowed = (nodes: ReadonlyArray<Node>, workload: Workload): number => {
  if (workload.kind === "Deployment") return isRolling(workload) ? maxUnavailableOf(workload) : workload.spec.replicas
  if (workload.kind !== "DaemonSet") return 1
  const { maxSurge, maxUnavailable } = workload.spec.updateStrategy.rollingUpdate ?? {}
  const desired = desiredCountOn(nodes, workload)
  return scaled(maxSurge, desired, "up") > 0 ? 0 : Math.max(1, scaled(maxUnavailable, desired, "up"))
}

/** Says what the workload lacks. Undefined if it has exactly its pods, and all are ready and up to date. */
export const shortfallOf = (objects: Observed, given: Workload): string | undefined => {
  const workload = requiredIn(objects, given)
  const pods = activePodsOf(objects, workload)
  const outdated = pods.filter((pod) => isOutdated(workload, pod)).length
  const ready = pods.filter(isReady).length
  const desired = desiredCountOn(objects.nodes.all(), workload)
  if (outdated === 0 && ready === desired && pods.length === desired) return undefined
  const found = `${pods.length} pods, ${ready} ready and ${outdated} outdated`
  return `it has ${found}; expected ${desired}, all ready and updated`
}
