/**
 * The values that Kubernetes means by an absent boolean or count of a built-in kind.
 * Source: the descriptions of the fields in k8s.io/api, v1.36.
 */
import { builtInKinds, type FieldSchema, resolved } from "#properties/framework/expectations/kinds.ts"

const trueIfAbsent: ReadonlySet<string> = new Set([
  "CSIDriverSpec.attachRequired",
  "EndpointConditions.ready",
  "EndpointConditions.serving",
  "PodSpec.enableServiceLinks",
  "PodSpec.hostUsers",
  "SecurityContext.allowPrivilegeEscalation",
  "ServiceAccount.automountServiceAccountToken"
])

/** Another field or object decides these, or they are measurements that may be missing. */
const unknownIfAbsent: ReadonlySet<string> = new Set([
  "DeviceAttribute.bool",
  "HorizontalPodAutoscalerStatus.currentCPUUtilizationPercentage",
  "MetricValueStatus.averageUtilization",
  "NodeSwapStatus.capacity",
  "PodSpec.automountServiceAccountToken",
  "SecurityContext.runAsNonRoot",
  "ServiceSpec.allocateLoadBalancerNodePorts",
  "WindowsSecurityContextOptions.hostProcess"
])

/** The integers outside a status that Kubernetes omits when they are 0. */
const otherCounts: ReadonlySet<string> = new Set([
  "hostPort",
  "initialDelaySeconds",
  "leaseTransitions",
  "minReadySeconds",
  "observedGeneration"
])

const impliedValue = (typeName: string, field: string, { type }: FieldSchema): boolean | number | undefined => {
  if (unknownIfAbsent.has(`${typeName}.${field}`)) return undefined
  if (type === "boolean") return trueIfAbsent.has(`${typeName}.${field}`)
  return type === "integer" && (typeName.endsWith("Status") || otherCounts.has(field)) ? 0 : undefined
}

const typeNameOf = ({ $ref, allOf }: FieldSchema): string => ($ref ?? allOf?.[0]?.$ref)?.split(".").at(-1) ?? ""

/** Objects are immutable, and their versions share most of their parts. */
const copies = new WeakMap<object, object>()

const completed = (value: unknown, given: FieldSchema, typeName = typeNameOf(given)): unknown => {
  const { items, properties } = resolved(given)
  if (Array.isArray(value)) return items === undefined ? value : value.map((item) => completed(item, items))
  if (typeof value !== "object" || value === null || properties === undefined) return value
  return copies.getOrInsertComputed(value, () => {
    // Descriptors keep the getters of the fields that Plimsoll does not write.
    const fields: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(value)
    for (const [name, schema] of Object.entries(properties)) {
      const present = fields[name]
      const implied = impliedValue(typeName, name, schema)
      if (present?.value !== undefined) fields[name] = { ...present, value: completed(present.value, schema) }
      else if (implied !== undefined && present?.get === undefined) fields[name] = { value: implied }
    }
    return Object.defineProperties({}, fields)
  })
}

/** A copy with those values. They are not enumerable, so `has()` stays false for them. */
export const withImpliedValues = (object: object): object => {
  const { apiVersion = "", kind } = object as { readonly apiVersion?: string; readonly kind?: string }
  const group = apiVersion.includes("/") ? apiVersion.split("/")[0] : ""
  const known = builtInKinds.find((one) => one.kind === kind && one.group === group)
  return known === undefined ? object : (completed(object, known.schemas[0]!, known.kind) as object)
}
