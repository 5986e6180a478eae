/**
 * Computes a namespace's quota usage from committed objects alone, independently of the implementation.
 *
 * Not supported: limits, devices, Service ports, and scopes other than Terminating, BestEffort and their negations. A
 * terminating pod stops counting after twice its grace period, by the controller's clock; around that time both results
 * are accepted.
 * Source: kubernetes.io, "Resource Quotas", quota scopes; pkg/quota/v1/evaluator/core/pods.go QuotaV1Pod, v1.36.
 */
import type { Resource } from "#model/kinds.ts"
import { builtInKind, isCustom, isNamespaced, isOpenResource } from "#model/kinds/catalogue.ts"
import { ownValue } from "#model/objects/own.ts"
import type { Pod } from "#model/objects/pod.ts"
import { amount } from "#model/objects/quantity.ts"
import { requestsOf } from "#model/objects/requests.ts"
import type { ResourceQuota } from "#model/objects/resource-quota.ts"
import { millisOf } from "#model/objects/time.ts"
import type { Stored } from "#properties/history/store.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"

/** An inclusive range of accepted values. */
export interface Range {
  readonly least: number
  readonly most: number
}
/** When usage was calculated, how much earlier that may really have been, and whether clocks agree. */
export interface UsageTime {
  readonly wall_ms: number
  readonly late_ms: number
  readonly doClocksAgree: boolean
}

const requested: Readonly<Record<string, string>> =
  { cpu: "cpu", "requests.cpu": "cpu", memory: "memory", "requests.memory": "memory" }
/** Converts a quantity to a number for comparison with a range. */
export const unitsOf = (name: string, text: string): number => amount(ownValue(requested, name) ?? name, text)

/** The resource whose objects this name counts, as in "count/jobs.batch" or "services". */
const countedBy = (name: string): Resource | undefined => {
  const counted = name.replace(/^count\//, "")
  const [plural = "", ...group] = counted.split(".")
  const isBuiltIn = isNamespaced(plural) && builtInKind(plural)!.group === group.join(".")
  if (isBuiltIn) return plural as Resource
  return counted !== name && isCustom(counted) && isOpenResource(counted) ? counted as Resource : undefined
}
const ofClaims = /^(?:(.+)\.storageclass\.storage\.k8s\.io\/)?(persistentvolumeclaims|requests\.storage)$/
/** The resource whose objects consume this quota name; undefined if it is not supported. */
export const countedResource = (name: string): Resource | undefined => {
  if (ownValue(requested, name) !== undefined) return "pods"
  return ofClaims.test(name) ? "persistentvolumeclaims" : countedBy(name)
}

const claimUsage = (claims: ReadonlyArray<PersistentVolumeClaim>, name: string): number => {
  const [, className, counted] = ofClaims.exec(name)!
  let total = 0
  for (const { metadata, spec, status } of claims) {
    const ownClass = metadata.annotations?.["volume.beta.kubernetes.io/storage-class"] ?? spec.storageClassName
    if (className !== undefined && className !== ownClass) continue
    const sizes = [spec.resources.requests, status.allocatedResources].map((amounts) => amounts?.["storage"] ?? 0)
    total += counted === "requests.storage" ? Math.max(...sizes.map((size) => amount("storage", String(size)))) : 1
  }
  return total
}

type Scopes = NonNullable<ResourceQuota["spec"]["scopes"]>
const isWithin = ({ spec, status }: Pod, scope: Scopes[number]): boolean => {
  const hasDeadline = spec.activeDeadlineSeconds !== undefined
  const isBestEffort = status.qosClass === "BestEffort"
  return scope === "Terminating" ? hasDeadline : scope === "NotTerminating" ? !hasDeadline
    : scope === "BestEffort" ? isBestEffort : !isBestEffort
}
const supported: ReadonlyArray<string> = ["Terminating", "NotTerminating", "BestEffort", "NotBestEffort"]
export const hasSupportedScopes = ({ scopeSelector, scopes = [] }: ResourceQuota["spec"]): boolean =>
  scopeSelector === undefined && scopes.every((scope) => supported.includes(scope))

const clocksApart_ms = 2_000 // Timestamps are truncated by up to a second. ASSUMED
/** Returns undefined if both results are valid. */
const isCharged = ({ metadata, status: { phase } }: Pod, { doClocksAgree, late_ms, wall_ms }: UsageTime
): boolean | undefined => {
  const { deletionGracePeriodSeconds = 0, deletionTimestamp } = metadata
  if (phase === "Succeeded" || phase === "Failed") return false
  if (deletionTimestamp === undefined) return true
  const over_ms = millisOf(deletionTimestamp) + deletionGracePeriodSeconds * 1_000
  if (!doClocksAgree) return undefined
  return wall_ms < over_ms - clocksApart_ms ? true : wall_ms > over_ms + clocksApart_ms + late_ms ? false : undefined
}

/** A request of the whole pod replaces those of its containers. */
const requestOf = ({ spec }: Pod, resource: string): number => {
  const ofPod = spec.resources?.requests?.[resource]
  if (ofPod === undefined) return requestsOf(spec)[resource] ?? 0
  return amount(resource, String(ofPod)) + amount(resource, spec.overhead?.[resource] ?? "0")
}

/** The total usage for one quota name; undefined if it is not supported. */
export const usageIn = (
  store: Stored, { metadata: { namespace }, spec }: ResourceQuota, name: string, when: UsageTime
): Range | undefined => {
  const resource = countedResource(name)
  if (resource === undefined || !hasSupportedScopes(spec)) return undefined
  const { scopes = [] } = spec
  if (scopes.length === 0 && ofClaims.test(name)) {
    const total = claimUsage(store.persistentvolumeclaims.by("namespace", namespace), name)
    return { least: total, most: total }
  }
  if (resource !== "pods" || name === "count/pods") {
    // Scopes apply only to pods, and a scoped quota counts nothing else.
    const count = scopes.length === 0 ? store[resource].by("namespace", namespace).length : 0
    return scopes.length > 0 && resource === "pods" ? undefined : { least: count, most: count }
  }
  let [least, most] = [0, 0]
  for (const pod of store.pods.by("namespace", namespace)) {
    if (!scopes.every((scope) => isWithin(pod, scope))) continue
    const taken = name === "pods" ? 1 : requestOf(pod, requested[name]!)
    const charged = isCharged(pod, when)
    if (charged === true) least += taken
    if (charged !== false) most += taken
  }
  return { least, most }
}
