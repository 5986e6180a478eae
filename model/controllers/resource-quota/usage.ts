/**
 * The usage of a ResourceQuota, computed independently of model/objects/resource-quota/, which the implementation uses.
 * Source: kubernetes.io, "Resource Quotas"; pkg/quota/v1/evaluator/core/pods.go QuotaV1Pod, v1.36.
 * Deviates: The specification has no usage for extended resources, devices, node ports and load balancers. No property
 * sees this, because these rules only check the simulator, and do not decide what it does.
 */
import { withinScopes } from "#model/controllers/resource-quota/scopes.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import { builtInKind, isCustom, isNamespaced, isOpenResource } from "#model/kinds/catalogue.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { Pod, PodSpec } from "#model/objects/pod.ts"
import { heldRequestsOf, heldSpecOf } from "#model/objects/pod/resize.ts"
import { containerTotals } from "#model/objects/pod/resources.ts"
import { amount } from "#model/objects/quantity.ts"
import { podLevelOf } from "#model/objects/requests.ts"
import type { ResourceQuota } from "#model/objects/resource-quota.ts"
import { millisOf } from "#model/objects/time.ts"
import { classNameOf } from "#model/objects/volume-constants.ts"
import { isOver } from "#model/pod/phase.ts"

const computeName = /^(?:(?:requests\.|limits\.)?(cpu|memory|ephemeral-storage)|(?:requests\.)?(hugepages-.+))$/

/** The resource of pods that this quota name adds up, such as "cpu" for "limits.cpu". */
const computeResourceOf = (name: string): string | undefined => {
  const [, ordinary, hugePages] = computeName.exec(name) ?? []
  return ordinary ?? hugePages
}

/** Converts a quantity to a number in the unit of `usageOf`. */
export const unitsOf = (name: string, text: string): number => amount(computeResourceOf(name) ?? name, text)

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
  if (computeResourceOf(name) !== undefined) return "pods"
  return ofClaims.test(name) ? "persistentvolumeclaims" : countedBy(name)
}

const claimUsage = (claims: ReadonlyArray<PersistentVolumeClaim>, name: string): number => {
  const [, className, counted] = ofClaims.exec(name)!
  let total = 0
  for (const claim of claims) {
    const { spec, status } = claim
    if (className !== undefined && className !== classNameOf(claim)) continue
    const sizes = [spec.resources.requests, status.allocatedResources].map((amounts) => amounts?.["storage"] ?? 0)
    total += counted === "requests.storage" ? Math.max(...sizes.map((size) => amount("storage", String(size)))) : 1
  }
  return total
}

/** The Unix time after which a terminating pod no longer counts. */
export const chargedUntil_ms = ({ metadata: { deletionGracePeriodSeconds = 0, deletionTimestamp } }: Pod): number =>
  deletionTimestamp === undefined ? Infinity : millisOf(deletionTimestamp) + deletionGracePeriodSeconds * 1_000

/** A limit of the whole pod replaces those of its containers. The overhead adds only to a limit that exists. */
const limitOf = (spec: PodSpec, resource: string): number => {
  const text = podLevelOf(spec, "limits")[resource] ?? containerTotals(spec, "limits")[resource]
  const limit = amount(resource, text ?? "0")
  return limit === 0 ? 0 : limit + amount(resource, spec.overhead?.[resource] ?? "0")
}

const podUsage = (pod: Pod, name: string): number => {
  const resource = computeResourceOf(name)
  if (resource === undefined) return 1
  return name.startsWith("limits.") ? limitOf(heldSpecOf(pod), resource) : (heldRequestsOf(pod)[resource] ?? 0)
}

/** What the objects of its counted resource use of one quota name. */
export const usageOf = (
  quota: ResourceQuota,
  name: string,
  objects: ReadonlyArray<ApiObject>,
  now_ms: number
): number => {
  const within = withinScopes(quota, objects)
  if (ofClaims.test(name)) return claimUsage(within as ReadonlyArray<PersistentVolumeClaim>, name)
  if (countedResource(name) !== "pods" || name === "count/pods") return within.length
  return (within as ReadonlyArray<Pod>)
    .filter((pod) => !isOver(pod) && now_ms <= chargedUntil_ms(pod))
    .reduce((total, pod) => total + podUsage(pod, name), 0)
}
