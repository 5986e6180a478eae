/**
 * Validates resource names in containers, LimitRanges and ResourceQuotas. Each function returns error messages. Source:
 * kubernetes apis/core/helper/helpers.go; apis/core/validation validateResourceName, validateContainerResourceName,
 * ValidateResourceQuotaResourceName, v1.36.
 */
import { qualifiedName } from "#model/objects/names.ts"

type Complaints = ReadonlyArray<string>

/** The resources that count objects. */
const counted = ["pods", "resourcequotas", "services", "replicationcontrollers", "secrets", "configmaps",
  "persistentvolumeclaims", "services.nodeports", "services.loadbalancers"]
const ofContainers = ["cpu", "memory", "ephemeral-storage"]
const ofQuotas: ReadonlySet<string> = new Set([...counted, ...ofContainers, "requests.storage",
  ...ofContainers.flatMap((name) => [`requests.${name}`, `limits.${name}`])])

const hugePages = "hugepages-"
export const isHugePages = (name: string): boolean => name.startsWith(hugePages)
const isOfContainers = (name: string): boolean => ofContainers.includes(name) || isHugePages(name)
const isOfQuotas = (name: string): boolean =>
  ofQuotas.has(name) || isHugePages(name) || name.startsWith(`requests.${hugePages}`)

/** True of a name in Kubernetes' own domain or without a domain. */
const isNative = (name: string): boolean => !name.includes("/") || name.includes("kubernetes.io/")
export const isExtended = (name: string): boolean => !isNative(name) && !name.startsWith("requests.")
/** Whether the resource's request may be below its limit. */
export const mayOvercommit = (name: string): boolean => isNative(name) && !isHugePages(name)
/** Whether the resource's quantities must be integers. */
export const isWhole = (name: string): boolean => counted.includes(name) || isExtended(name)

/** Validates any resource name. */
export const anyResource = (name: string): Complaints => {
  const messages = qualifiedName(name)
  return messages.length > 0 || name.includes("/") || isOfQuotas(name) || name === "storage" ? messages
    : ["must be a standard resource type or fully qualified"]
}

/** Validates a resource name in a container. */
export const containerResource = (name: string): Complaints => {
  const isFit = name.includes("/") ? isNative(name) || isExtended(name) : isOfContainers(name)
  return isFit ? anyResource(name) : [...anyResource(name), name.includes("/")
    ? "doesn't follow extended resource name standard" : "must be a standard resource for containers"]
}

/** Validates a resource name in a quota. */
export const quotaResource = (name: string): Complaints => [
  ...anyResource(name), ...(name.includes("/") || isOfQuotas(name) ? [] : ["must be a standard resource for quota"])
]
