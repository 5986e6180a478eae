/** The hazards in objects that no run restores: Services, and the NodePools of Karpenter. */
import { belongsToNode } from "#model/events/snapshot.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { compareQuantities } from "#model/objects/quantity.ts"
import { volumesOf } from "#properties/application/forecast/placement.ts"
import { markOf, platformOf, platforms } from "#properties/application/forecast/platforms.ts"
import { workloadOf } from "#properties/application/forecast/workloads.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import type { Hazard, Risks, PlannedUpgrade } from "#harness/modes/manifests/forecast/hazards/hazard.ts"

const claim = "app.drain-finishes"

const nfsServersOf = (pod: Pod, { state }: PlannedUpgrade): ReadonlyArray<string> => [
  ...(pod.spec.volumes ?? []).flatMap(({ nfs }) => nfs?.server ?? []),
  ...volumesOf(pod, state).flatMap(([, { spec }]) => spec.nfs?.server ?? spec.csi?.volumeAttributes?.["server"] ?? [])
]

const isAddressOf = (service: ApiObject, address: string): boolean => {
  const { name, namespace } = service.metadata
  return address === fieldOf(service, "spec.clusterIP") || address.startsWith(`${name}.${namespace}.svc`)
}

/** A kubelet cannot unmount a volume whose server is gone, so the pod stays Terminating until the server returns. */
const ofStorageServers = (upgrade: PlannedUpgrade): Risks => {
  const { loaded, pods, state } = upgrade
  const services = loaded.unplayed.filter(({ kind }) => kind === "Service")
  return pods.flatMap((pod): Risks => {
    const addresses = belongsToNode(pod) ? [] : nfsServersOf(pod, upgrade)
    const service = services.find((candidate) => addresses.some((address) => isAddressOf(candidate, address)))
    const selector = service && (fieldOf(service, "spec.selector") as Record<string, string> | undefined)
    if (!selector) return []
    const [server, other] = state.labelled("pods", service.metadata.namespace ?? "", selector)
    if (server === undefined || other !== undefined || !pods.includes(server) || belongsToNode(server)) return []
    return [
      {
        subject: workloadOf(server, state),
        claim,
        reason: "storage-server",
        cause: `Its only pod serves NFS to ${workloadOf(pod, state)}. Without it, clients cannot unmount.`,
        dependsOn: {
          what: "whether the server returns before its clients must stop",
          check: "Drain the server's node in a test cluster."
        },
        remedy: "Move the clients off the server's node before the server."
      }
    ]
  })
}

/** Such a load balancer reaches a pod only through its node. EKS takes the old nodes out when it cordons them. */
const ofLoadBalancers = (upgrade: PlannedUpgrade): Risks => {
  const { loaded, pods, state } = upgrade
  const isCordoned = (pod: Pod): boolean =>
    state.get("nodes", "", pod.spec.nodeName ?? "")?.spec.unschedulable === true ||
    (pods.includes(pod) && upgrade.platformOf(pod).first === "cordon")
  const assumed = "load balancers keep using cordoned nodes, or else these Services, whose pods are all there, go down"
  return loaded.unplayed
    .filter((service) => fieldOf(service, "spec.externalTrafficPolicy") === "Local")
    .flatMap((service) => {
      const selector = fieldOf(service, "spec.selector") as Record<string, string> | undefined
      const backends = selector ? state.labelled("pods", service.metadata.namespace ?? "", selector) : []
      return backends.length > 0 && backends.every(isCordoned) ? [{ subject: nameOf(service), assumed }] : []
    })
}

/** True for a budget that allows no replacement of a drifted node at any time. */
const forbidsDrift = (budget: unknown): boolean => {
  const reasons = [fieldOf(budget, "reasons") ?? "Drifted"].flat()
  const isZero = ["0", "0%"].includes(String(fieldOf(budget, "nodes")))
  return isZero && fieldOf(budget, "schedule") === undefined && reasons.includes("Drifted")
}

const ofNodePool = (pool: ApiObject): Risks => {
  const about = { subject: nameOf(pool), claim } as const
  const check = "The Events of its Nodes show what Karpenter waits for."
  const hazards: Array<Hazard> = []
  if ([fieldOf(pool, "spec.disruption.budgets") ?? []].flat().some(forbidsDrift)) {
    const cause = "Its spec.disruption.budgets allow 0 nodes, so Karpenter replaces no drifted node."
    const dependsOn = { what: "whether the nodes expire or are deleted by hand", check }
    hazards.push({ ...about, reason: "pool-budget", cause, dependsOn, remedy: "Allow at least one node." })
  }
  const used = (fieldOf(pool, "status.resources") ?? {}) as Record<string, unknown>
  const [full] =
    Object.entries(fieldOf(pool, "spec.limits") ?? {}).find(
      ([name, limit]) => name in used && compareQuantities(String(used[name]), String(limit)) >= 0
    ) ?? []
  if (full !== undefined) {
    const cause = `It has reached its spec.limits.${full}, so Karpenter cannot add a node before it drains one.`
    const dependsOn = { what: "whether the pods fit on other nodes or pools", check }
    hazards.push({ ...about, reason: "pool-limit", cause, dependsOn, remedy: "Raise the limit by one node." })
  }
  return hazards
}

export const unplayedHazards = (upgrade: PlannedUpgrade): Risks => {
  const { loaded, nodes, step } = upgrade
  const { karpenter } = platforms
  const names = nodes
    .filter((node) => platformOf(node, step.platform) === karpenter)
    .map((node) => markOf(node, karpenter.poolKey))
  const pools = loaded.unplayed.filter(
    ({ kind, metadata }) => String(kind) === "NodePool" && names.includes(metadata.name)
  )
  return [...ofStorageServers(upgrade), ...ofLoadBalancers(upgrade), ...pools.flatMap(ofNodePool)]
}
