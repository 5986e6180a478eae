/**
 * An object's quota usage, for admission and for the quota controller.
 *
 * Source: apiserver pkg/quota/v1/{resources,generic/evaluator}.go; kubernetes pkg/quota/v1/evaluator/core
 * {pods,services,registry}.go, v1.36.
 * Deviates: The devices of a ResourceClaim do not count as extended resources in a quota. (row quota-charges)
 */
import { type ApiObject, type Resource, isKind } from "#model/kinds.ts"
import { builtInKind } from "#model/kinds/catalogue.ts"
import type { Quantities } from "#model/objects/metadata.ts"
import type { Pod, PodSpec } from "#model/objects/pod.ts"
import { qosClassOf } from "#model/objects/pod/defaults.ts"
import { heldSpecOf } from "#model/objects/pod/resize.ts"
import { addQuantities, compareQuantities } from "#model/objects/quantity.ts"
import { totalOf } from "#model/objects/requests.ts"
import { isExtended } from "#model/objects/resource-names.ts"
import { type ResourceQuota, scopesOf, type ScopeRequirement } from "#model/objects/resource-quota.ts"
import type { Service } from "#model/objects/service.ts"
import { millisOf } from "#model/objects/time.ts"
import {
  attributesClassesOf, deviceClaimUsage, devicesSuffix, isOfVolumeClaims, type ResourceClaim, volumeClaimUsage
} from "#model/objects/resource-quota/claims.ts"

type Names = ReadonlyArray<string>
const none: Quantities = {}

/** "count/deployments.apps". The name of a custom resource has its group already. */
const countName = (resource: Resource): string => {
  const group = builtInKind(resource)?.group ?? ""
  return group === "" ? `count/${resource}` : `count/${resource}.${group}`
}

export const sum = (a: Quantities, b: Quantities): Quantities => {
  const total: Record<string, string> = { ...a }
  for (const name in b) total[name] = Object.hasOwn(a, name) ? addQuantities(a[name], b[name]) : b[name]!
  return total
}
export const only = (amounts: Quantities, names: Names): Quantities =>
  Object.fromEntries(Object.entries(amounts).filter(([name]) => names.includes(name)))
export const isSame = (a: Quantities, b: Quantities): boolean => {
  const names = Object.keys(a)
  return names.length === Object.keys(b).length
    && names.every((name) => b[name] !== undefined && compareQuantities(a[name], b[name]) === 0)
}

const hugePages = "hugepages-"
const requested = "requests."
const computed = ["cpu", "memory", "ephemeral-storage"]
const ofPods: ReadonlySet<string> = new Set(["pods", "count/pods", ...computed,
  ...computed.flatMap((name) => [`requests.${name}`, `limits.${name}`])])
const isOfPods = (name: string): boolean => ofPods.has(name) || name.startsWith(hugePages)
  || (name.startsWith(requested) && (name.startsWith(hugePages, requested.length)
    || isExtended(name.slice(requested.length))))

/** Converts requests and limits to quota resource names. */
const asQuotaUsage = (requests: Quantities, limits: Quantities): Quantities => {
  const amounts: Record<string, string> = { pods: "1" }
  for (const [name, amount] of Object.entries(requests)) {
    if (computed.includes(name) || name.startsWith(hugePages)) amounts[name] = amount
    if (amounts[name] !== undefined || isExtended(name)) amounts[`${requested}${name}`] = amount
  }
  for (const name of computed) if (limits[name] !== undefined) amounts[`limits.${name}`] = limits[name]!
  return amounts
}
const maxQuantity = (a: string, b: string): string => compareQuantities(a, b) < 0 ? b : a

/** Cached by the containers, which the pods of one template share. */
const taken = new WeakMap<object, Quantities>()
const takenBy = (spec: PodSpec): Quantities => {
  const before = taken.get(spec)
  if (before !== undefined) return before
  const total = (which: "limits" | "requests"): Quantities => ({
    ...totalOf(spec, ({ resources }) => resources?.[which] ?? none, addQuantities, maxQuantity),
    ...spec.resources?.[which] as Quantities | undefined
  })
  const { overhead = none } = spec
  const limits = total("limits")
  const usage = asQuotaUsage(sum(total("requests"), overhead), sum(limits, only(overhead, Object.keys(limits))))
  taken.set(spec, usage)
  return usage
}

/** A pod is not charged in a terminal phase, nor after its deletion grace period, since its node may be lost. */
export const isCharged = ({ metadata, status: { phase } }: Pod, now_ms: number): boolean => {
  const { deletionGracePeriodSeconds: grace_s, deletionTimestamp } = metadata
  return phase !== "Failed" && phase !== "Succeeded" && (deletionTimestamp === undefined || grace_s === undefined
    || now_ms <= millisOf(deletionTimestamp) + grace_s * 1_000)
}

const ofService = ({ spec: { allocateLoadBalancerNodePorts, ports = [], type } }: Service): Quantities => {
  const isBalanced = type === "LoadBalancer"
  const nodePorts = type === "NodePort" || (isBalanced && allocateLoadBalancerNodePorts !== false) ? ports
    : isBalanced ? ports.filter(({ nodePort = 0 }) => nodePort !== 0) : []
  return { services: "1", "count/services": "1", "services.nodeports": `${nodePorts.length}`,
    "services.loadbalancers": isBalanced ? "1" : "0" }
}

/** The resources that a quota also counts without the prefix "count/". */
const countedByName: ReadonlySet<string> =
  new Set(["configmaps", "replicationcontrollers", "resourcequotas", "secrets"])
const deviceClaims: string = "resourceclaims"

/** An object's usage, by quota resource name. */
export const usageOf = (resource: Resource, object: ApiObject, now_ms: number): Quantities => {
  if (isKind(object, "Service")) return ofService(object)
  const count = { [countName(resource)]: "1" }
  if (isKind(object, "Pod")) return isCharged(object, now_ms) ? { ...count, ...takenBy(heldSpecOf(object)) } : count
  if (isKind(object, "PersistentVolumeClaim")) return { ...count, ...volumeClaimUsage(object) }
  if (resource === deviceClaims) return { ...count, ...deviceClaimUsage(object as ResourceClaim) }
  return countedByName.has(resource) ? { ...count, [resource]: "1" } : count
}

const ofServices = ["services", "count/services", "services.nodeports", "services.loadbalancers"]
/** The names among `names` that objects of the resource can be charged for. */
export const takenFrom = (resource: Resource, names: Names): Names => {
  if (resource === "pods") return names.filter(isOfPods)
  if (resource === "services") return names.filter((name) => ofServices.includes(name))
  const countResource = countName(resource)
  return names.filter((name) => name === countResource || (name === resource && countedByName.has(resource))
    || (resource === "persistentvolumeclaims" && isOfVolumeClaims(name))
    || (resource === deviceClaims && name.endsWith(devicesSuffix)))
}

const namesOthers = ({ namespaceSelector, namespaces = [] }:
  { readonly namespaceSelector?: unknown; readonly namespaces?: Names }): boolean =>
  namespaces.length > 0 || namespaceSelector !== undefined
const looksAbroad = ({ affinity }: PodSpec): boolean => [affinity?.podAffinity, affinity?.podAntiAffinity]
  .some((one) => one?.requiredDuringSchedulingIgnoredDuringExecution?.some(namesOthers) === true
    || one?.preferredDuringSchedulingIgnoredDuringExecution?.some((each) => namesOthers(each.podAffinityTerm)) === true)

export const isTerminating = ({ spec: { activeDeadlineSeconds } }: Pod): boolean => activeDeadlineSeconds !== undefined

/** `classes` are those that the object names. */
const isOfClass = (classes: Names, { operator, values = [] }: ScopeRequirement): boolean => {
  if (classes.length === 0) return operator === "DoesNotExist" || operator === "NotIn"
  if (operator === "Exists" || operator === "DoesNotExist") return operator === "Exists"
  return classes.some((name) => values.includes(name) === (operator === "In"))
}

const isWithin = (pod: Pod, requirement: ScopeRequirement): boolean => {
  const isBestEffort = (): boolean => (pod.status.qosClass ?? qosClassOf(pod.spec)) === "BestEffort"
  switch (requirement.scopeName) {
    case "Terminating": return isTerminating(pod)
    case "NotTerminating": return !isTerminating(pod)
    case "BestEffort": return isBestEffort()
    case "NotBestEffort": return !isBestEffort()
    case "PriorityClass": return isOfClass(pod.spec.priorityClassName ? [pod.spec.priorityClassName] : [], requirement)
    case "CrossNamespacePodAffinity": return looksAbroad(pod.spec)
    case "VolumeAttributesClass": return false
  }
}

/** Whether the quota's scopes match the object. Only pods and volume claims match a scope. */
export const isInScope = ({ spec }: Pick<ResourceQuota, "spec">, object: ApiObject): boolean => {
  const scopes = scopesOf(spec)
  if (isKind(object, "PersistentVolumeClaim")) {
    return scopes.every((scope) =>
      scope.scopeName === "VolumeAttributesClass" && isOfClass(attributesClassesOf(object), scope))
  }
  return scopes.length === 0
    || (isKind(object, "Pod") && scopes.every((requirement) => isWithin(object, requirement)))
}

/** The requests and limits that the quota requires and that containers omit. */
export const missingResources = (spec: PodSpec, names: Names): ReadonlyMap<string, Names> => {
  const { containers, initContainers = [], resources: ofPod } = spec
  if (Object.keys({ ...ofPod?.requests, ...ofPod?.limits }).length > 0) return new Map()
  const demanded = names.filter((name) => /^((requests|limits)\.)?(cpu|memory)$/.test(name)).toSorted()
  const lacking = new Map<string, Array<string>>()
  for (const { name: container, resources } of [...containers, ...initContainers]) {
    const specified = asQuotaUsage(resources?.requests ?? none, resources?.limits ?? none)
    for (const name of demanded) {
      if (specified[name] === undefined) lacking.set(name, [...lacking.get(name) ?? [], container])
    }
  }
  return lacking
}
