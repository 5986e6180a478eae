/**
 * The usage of a ResourceQuota, computed independently of model/objects/resource-quota/, which the implementation uses.
 * Source: kubernetes.io, "Resource Quotas", quota scopes; pkg/quota/v1/evaluator/core/pods.go QuotaV1Pod, v1.36.
 * Deviates: The specification has no usage for limits, devices, Service ports, and scopes other than Terminating,
 * BestEffort and their negations.
 */
import type { ApiObject, Resource } from "#model/kinds.ts"
import { builtInKind, isCustom, isNamespaced, isOpenResource } from "#model/kinds/catalogue.ts"
import { ownValue } from "#model/objects/own.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { Pod } from "#model/objects/pod.ts"
import { amount } from "#model/objects/quantity.ts"
import { requestsOf } from "#model/objects/requests.ts"
import type { ResourceQuota } from "#model/objects/resource-quota.ts"
import { millisOf } from "#model/objects/time.ts"
import { isOver } from "#model/pod/phase.ts"

const requested: Readonly<Record<string, string>> = {
  cpu: "cpu",
  "requests.cpu": "cpu",
  memory: "memory",
  "requests.memory": "memory"
}
/** Converts a quantity to a number in the unit of `usageOf`. */
export const unitsOf = (name: string, text: string): number => amount(ownValue(requested, name) ?? name, text)

/** The resource whose objects this name counts, as in "count/jobs.batch" or "services". */
const countedBy = (name: string): Resource | undefined => {
  const counted = name.replace(/^count\//, "")
  const [plural = "", ...group] = counted.split(".")
  const isBuiltIn = isNamespaced(plural) && builtInKind(plural)!.group === group.join(".")
  if (isBuiltIn) return plural as Resource
  return counted !== name && isCustom(counted) && isOpenResource(counted) ? (counted as Resource) : undefined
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
  return scope === "Terminating"
    ? hasDeadline
    : scope === "NotTerminating"
      ? !hasDeadline
      : scope === "BestEffort"
        ? isBestEffort
        : !isBestEffort
}
const supported: ReadonlyArray<string> = ["Terminating", "NotTerminating", "BestEffort", "NotBestEffort"]
const hasSupportedScopes = ({ scopeSelector, scopes = [] }: ResourceQuota["spec"]): boolean =>
  scopeSelector === undefined && scopes.every((scope) => supported.includes(scope))

/** The Unix time after which a terminating pod no longer counts. */
export const chargedUntil_ms = ({ metadata: { deletionGracePeriodSeconds = 0, deletionTimestamp } }: Pod): number =>
  deletionTimestamp === undefined ? Infinity : millisOf(deletionTimestamp) + deletionGracePeriodSeconds * 1_000

/** A request of the whole pod replaces those of its containers. */
const requestOf = ({ spec }: Pod, resource: string): number => {
  const ofPod = spec.resources?.requests?.[resource]
  if (ofPod === undefined) return requestsOf(spec)[resource] ?? 0
  return amount(resource, String(ofPod)) + amount(resource, spec.overhead?.[resource] ?? "0")
}

/** What the objects of its counted resource use of one quota name; undefined if that is not specified. */
export const usageOf = (
  { spec }: ResourceQuota,
  name: string,
  objects: ReadonlyArray<ApiObject>,
  now_ms: number
): number | undefined => {
  const { scopes = [] } = spec
  if (!hasSupportedScopes(spec)) return undefined
  if (countedResource(name) !== "pods" || name === "count/pods") {
    if (scopes.length > 0) return name === "count/pods" ? undefined : 0
    return ofClaims.test(name) ? claimUsage(objects as ReadonlyArray<PersistentVolumeClaim>, name) : objects.length
  }
  return (objects as ReadonlyArray<Pod>)
    .filter((pod) => !isOver(pod) && now_ms <= chargedUntil_ms(pod) && scopes.every((scope) => isWithin(pod, scope)))
    .reduce((total, pod) => total + (name === "pods" ? 1 : requestOf(pod, requested[name]!)), 0)
}
