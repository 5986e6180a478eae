/**
 * The type and validation of a stored PriorityClass.
 * Source: kubernetes apis/scheduling/validation ValidatePriorityClass and related, apis/scheduling/v1
 * {defaults,helpers}.go, v1.36.
 */
import { type Causes, forbidden, immutable, invalidValue, oneOf } from "#model/objects/causes.ts"
import type { ObjectMeta, Replace, Schemas, With } from "#model/objects/metadata.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"
import { ownValue } from "#model/objects/own.ts"

export type GivenPriorityClass = Schemas["io.k8s.api.scheduling.v1.PriorityClass"]
export type PriorityClass = Replace<With<GivenPriorityClass, "preemptionPolicy" | "value">, {
  readonly apiVersion: "scheduling.k8s.io/v1"
  readonly kind: "PriorityClass"
  readonly metadata: With<ObjectMeta, "generation">
}>

export const guaranteedPriorityClass: ReadonlyArray<string> = ["metadata.generation", "value", "preemptionPolicy"]

/** The built-in classes. Source: SystemPriorityClasses. */
export const systemPriorities: Readonly<Record<string, number>> =
  { "system-cluster-critical": 2_000_000_000, "system-node-critical": 2_000_001_000 }
/** Source: HighestUserDefinablePriority. */
const value_max = 1_000_000_000

export const defaultPriorityClass = (given: PriorityClass): PriorityClass =>
  ({ ...given, preemptionPolicy: given.preemptionPolicy ?? "PreemptLowerPriority" })

const validateValue = ({ globalDefault = false, metadata: { name }, value }: PriorityClass): Causes => {
  if (!name.startsWith("system-")) {
    return value <= value_max ? []
      : [forbidden("value", `maximum allowed value of a user defined priority is ${value_max}`)]
  }
  const systemValue = ownValue(systemPriorities, name)
  const problem = systemValue === undefined ? `${name} is not a known system priority class`
    : value !== systemValue ? `value of ${name} PriorityClass must be ${systemValue}`
    : globalDefault ? `globalDefault of ${name} PriorityClass must be false` : undefined
  return problem === undefined ? [] : [forbidden("metadata.name",
    `priority class names with 'system-' prefix are reserved for system use only. error: ${problem}`)]
}

export const validatePriorityClass = (priority: PriorityClass): Causes => [
  ...validateMeta(priority.metadata, false, dnsSubdomain, true), ...validateValue(priority),
  ...oneOf("preemptionPolicy", priority.preemptionPolicy, ["Never", "PreemptLowerPriority"])
]
export const validatePriorityClassUpdate = (priority: PriorityClass, existing: PriorityClass): Causes => [
  ...validateMetaUpdate(priority.metadata, existing.metadata),
  ...(priority.value === existing.value ? [] : [forbidden("value", "may not be changed in an update.")]),
  ...(priority.preemptionPolicy === existing.preemptionPolicy ? []
    : [invalidValue("preemptionPolicy", priority.preemptionPolicy, immutable)])
]
