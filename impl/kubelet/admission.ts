/**
 * Kubelet admission: checks a bound pod against the node's capacity, conditions and labels. Pure.
 * Deviates: Kubelet admission does not check AppArmor. (row security-of-nodes-and-images)
 * Source: pkg/kubelet/lifecycle/predicate.go; pkg/kubelet/sysctl/allowlist.go, v1.36.
 */
import { haveConflict, hostPortsOf } from "#impl/controller/host-ports.ts"
import type { RejectionReason } from "#model/kubelet/admission/reasons.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod, PodSpec } from "#model/objects/pod.ts"
import { heldRequestsOf } from "#model/objects/pod/resize.ts"
import { type Amounts, amountsOf, requestsOf } from "#model/objects/requests.ts"
import type { GivenMeta } from "#model/objects/metadata.ts"
import { matchesTerm } from "#model/objects/node-selector.ts"
import { isCritical, isStatic } from "#model/objects/pod/static.ts"
import { withDots } from "#model/objects/pod/sysctls.ts"
import { toleratesTaint } from "#model/objects/taints.ts"
import { isExtended } from "#model/objects/resource-names.ts"

export interface Rejection {
  readonly reason: string
  readonly message: string
  /** The message for the DisruptionTarget condition, if the pod was evicted, preempted or stopped by a shutdown. */
  readonly disrupts?: string
  /** Set for an eviction, which does not override the phase Succeeded. */
  readonly unlessSucceeded?: true
}
/** The Node's pressure conditions. */
export type Pressures = Readonly<Record<"memory" | "disk" | "pid", boolean>>
export interface NodeInfo {
  readonly name: string
  readonly labels: Readonly<Record<string, string>>
  readonly taints?: Node["spec"]["taints"]
  /** The operating system of the machine. The default is linux. */
  readonly system?: string | undefined
  readonly allocatable: Readonly<Record<string, string>>
  readonly pressures: Pressures
  readonly isShuttingDown: boolean
  /** The names of the sysctls that a pod may set, and prefixes that end in "*". */
  readonly sysctls: ReadonlyArray<string>
}
const systemLabel = "kubernetes.io/os"
export const nodeInfoOf = (
  node: Pick<Node, "spec" | "status"> & { readonly metadata: GivenMeta }, pressures: Pressures, isShuttingDown: boolean,
  sysctls: ReadonlyArray<string>, machine: Pick<NodeInfo, "labels">
): NodeInfo => ({
  name: node.metadata.name!, labels: node.metadata.labels ?? {}, allocatable: node.status.allocatable ?? {},
  taints: node.spec.taints, pressures, isShuttingDown, sysctls, system: machine.labels[systemLabel]
})

const memoryPressure = { key: "node.kubernetes.io/memory-pressure", effect: "NoSchedule" } as const
const conditionNames = { memory: "MemoryPressure", disk: "DiskPressure", pid: "PIDPressure" } as const

/** Under memory pressure alone, a pod is admitted if it is not BestEffort or tolerates the memory-pressure taint. */
const toleratesPressure = ({ spec: { tolerations = [] }, status: { qosClass } }: Pod, pressures: Pressures): boolean =>
  !pressures.disk && !pressures.pid && (!pressures.memory || qosClass !== "BestEffort"
    || tolerations.some((one) => toleratesTaint(one, memoryPressure)))

const namesOf = (pressures: Pressures): string => (["memory", "disk", "pid"] as const)
  .flatMap((resource) => pressures[resource] ? conditionNames[resource] : []).join(" ")

const matchesNode = (spec: PodSpec, { labels, name }: NodeInfo): boolean => {
  const selector = spec.nodeSelector
  if (selector !== undefined) for (const key in selector) if (labels[key] !== selector[key]) return false
  const required = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms
  if (required === undefined) return true
  return required.some((term) => matchesTerm(term, labels, name))
}

/** The amounts by which the pod's requests exceed what the active pods leave free. */
export const missingFor = (pod: Pod, active: Iterable<Pod>, node: NodeInfo): Amounts => {
  const others = Array.from(active, heldRequestsOf)
  const allocatable = amountsOf(node.allocatable)
  const requests = requestsOf(pod.spec)
  const missing: Record<string, number> = {}
  for (const resource in requests) {
    // An extended resource that the node lacks may be cluster-level (removeMissingExtendedResources).
    if (allocatable[resource] === undefined && isExtended(resource)) continue
    const requested = requests[resource]!
    let free = allocatable[resource] ?? 0
    for (const other of others) free -= other[resource] ?? 0
    if (requested > 0 && requested > free) missing[resource] = requested - free
  }
  return missing
}

export const rejectionPrefix = "Pod was rejected: "
const rejectionOf = (reason: RejectionReason, message: string): Rejection =>
  ({ reason, message: rejectionPrefix + message })

/** For a critical pod that would lack these amounts even after every possible preemption. */
export const unrecoverable = (missing: Amounts): Rejection => {
  const list = Object.entries(missing).map(([resource, amount]) => `(res: ${resource}, q: ${amount}), `)
  return rejectionOf("UnexpectedAdmissionError", "Unexpected error while attempting to recover from admission failure: "
    + "preemption: error finding a set of pods to preempt: no set of running pods found to reclaim resources: "
    + `[${list.join("")}]`)
}

/** `active`: the pods that were admitted earlier and may still use their requested resources. */
export type Admit = (pod: Pod, active: Iterable<Pod>, node: NodeInfo) => Rejection | undefined

/** The order in which shortfalls are reported (fitsRequest); any other resource comes after these. */
const reportedFirst = ["pods", "cpu", "memory", "ephemeral-storage"]

const checkResources = (pod: Pod, missing: Amounts, node: NodeInfo): Rejection | undefined => {
  const resource = reportedFirst.find((name) => name in missing) ?? Object.keys(missing)[0]
  if (resource === undefined) return undefined
  const requested = requestsOf(pod.spec)[resource]!
  const capacity = amountsOf(node.allocatable)[resource] ?? 0
  return rejectionOf(`OutOf${resource}`,
    `Node didn't have enough resource: ${resource}, requested: ${requested}, used: ${
      missing[resource]! + capacity - requested}, capacity: ${capacity}`)
}

const checkPredicates = (pod: Pod, active: ReadonlyArray<Pod>, node: NodeInfo): Rejection | undefined => {
  if (!matchesNode(pod.spec, node)) {
    return rejectionOf("NodeAffinity",
      "Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector")
  }
  const ports = hostPortsOf(pod)
  if (active.some((other) => haveConflict(ports, hostPortsOf(other)))) {
    return rejectionOf("NodePorts",
      "Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports")
  }
  const untolerated = node.taints?.find((taint) =>
    taint.effect === "NoExecute" && !(pod.spec.tolerations ?? []).some((one) => toleratesTaint(one, taint)))
  if (untolerated === undefined || isStatic(pod)) return undefined
  return rejectionOf("TaintToleration",
    "Predicate TaintToleration failed: node(s) had taints that the pod didn't tolerate")
}

const checkSystem = ({ metadata, spec }: Pod, { system = "linux" }: NodeInfo): Rejection | undefined => {
  if ((metadata.labels?.[systemLabel] ?? system) !== system) {
    return rejectionOf("PodOSSelectorNodeLabelDoesNotMatch",
      "Failed to admit pod as the `kubernetes.io/os` label doesn't match node label")
  }
  if ((spec.os?.name ?? system) === system) return undefined
  return rejectionOf("PodOSNotSupported", "Failed to admit pod as the OS field doesn't match node OS")
}

/** The API server has already refused a sysctl of a namespace that the pod shares with its node. */
const checkSysctls = ({ spec }: Pod, allowed: ReadonlyArray<string>): Rejection | undefined => {
  for (const sysctl of spec.securityContext?.sysctls ?? []) {
    const name = withDots(sysctl.name)
    const hasPrefix = allowed.some((pattern) => pattern.endsWith("*") && name.startsWith(pattern.slice(0, -1)))
    if (hasPrefix || allowed.includes(name)) continue
    return rejectionOf("SysctlForbidden", `forbidden sysctl: "${name}" not allowlisted`)
  }
  return undefined
}

/** The handlers run in upstream's order: eviction manager, sysctls, predicates, shutdown manager. */
export const admit: Admit = (pod, active, node) => {
  if (!isCritical(pod) && !toleratesPressure(pod, node.pressures)) {
    return rejectionOf("Evicted", `The node had condition: [${namesOf(node.pressures)}]. `)
  }
  const forbidden = checkSysctls(pod, node.sysctls) ?? checkSystem(pod, node)
  if (forbidden !== undefined) return forbidden
  const others = [...active]
  const shortfall = checkResources(pod, missingFor(pod, others, node), node)
  const mismatch = checkPredicates(pod, others, node)
  // Preemption cannot help a critical pod that does not match its node (HandleAdmissionFailure).
  return (isCritical(pod) ? mismatch ?? shortfall : shortfall ?? mismatch)
    ?? (node.isShuttingDown ? rejectionOf("NodeShutdown", "Pod was rejected as the node is shutting down.") : undefined)
}
