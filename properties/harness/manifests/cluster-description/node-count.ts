/** The number of nodes that workloads need because their pods cannot share one. The manifests are not yet validated. */
import { selects } from "#model/objects/label-selector.ts"
import type { PodSpec } from "#model/objects/pod.ts"
import { type Demand, fieldOf, podSpecOf, zonesFor } from "#harness/objects/demand.ts"

const specOf = ({ object }: Demand): PodSpec => podSpecOf(object) as PodSpec

const hostPortsOf = (demand: Demand): ReadonlyArray<number> => {
  const { containers, hostNetwork } = specOf(demand)
  return containers
    .flatMap(({ ports }) => ports ?? [])
    .flatMap((port) => (hostNetwork ? port.containerPort : port.hostPort) || [])
}

const avoids = (demand: Demand, { object }: Demand): boolean => {
  const labels = fieldOf(object, object.kind === "Pod" ? "metadata.labels" : "spec.template.metadata.labels") ?? {}
  const terms = specOf(demand).affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []
  return terms.some(
    ({ labelSelector, namespaces, namespaceSelector, topologyKey }) =>
      topologyKey === "kubernetes.io/hostname" &&
      (namespaceSelector ||
        (namespaces ?? [demand.object.metadata.namespace]).some((name) => name === object.metadata.namespace)) &&
      labelSelector &&
      selects(labelSelector, labels as Record<string, string>)
  )
}

const conflict = (a: Demand, b: Demand): boolean => {
  try {
    return avoids(a, b) || avoids(b, a) || hostPortsOf(a).some((port) => hostPortsOf(b).includes(port))
  } catch {
    // An object is malformed, which the API server reports in its own words.
    return false
  }
}

export interface Exclusive {
  readonly demand: Demand
  /** Its own pods, and those that cannot share a node with them. */
  readonly pods: number
  /** With a spare node for a rollout or a drain. */
  readonly nodesPerZone: number
}

/**
 * The workloads that run at most one pod on a node. More nodes do not resolve a conflict with a DaemonSet, and they
 * would hide a rule that excludes the pods of other workloads by mistake, so neither counts.
 */
export const exclusiveWorkloads = (demands: ReadonlyArray<Demand>, zones: number): ReadonlyArray<Exclusive> => {
  const versions = demands.filter((demand) => !demand.isDaemon && demand.replicas > 0 && conflict(demand, demand))
  // Of several versions of a workload, the largest counts.
  const exclusive = [
    ...Map.groupBy(
      versions,
      ({ object: { kind, metadata } }) => `${kind} ${metadata.namespace}/${metadata.name}`
    ).values()
  ].map((same) => same.reduce((a, b) => (b.replicas > a.replicas ? b : a)))
  return exclusive.map((demand) => {
    const pods = exclusive.filter((other) => conflict(demand, other)).reduce((sum, { replicas }) => sum + replicas, 0)
    return { demand, pods, nodesPerZone: Math.ceil((pods + 1) / (zonesFor([demand]).length || zones)) }
  })
}
