/**
 * The type and validation of a stored ResourceQuota. Spec: model/controllers/resource-quota.ts. resource-quota/usage.ts
 * computes usage.
 *
 * Source: kubernetes apis/core/validation ValidateResourceQuota and related; registry/core/resourcequota/strategy.go,
 * v1.36.
 * Deviates: The API server gives no warning when a quota's requests exceed its limits. No property sees this, because a
 * trace has no warnings.
 */
import { type Causes, each, immutable, invalidValue, required } from "#model/objects/causes.ts"
import type { NamespacedMeta, Quantities, Replace, Schemas } from "#model/objects/metadata.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"
import { ownValue } from "#model/objects/own.ts"
import { quantity } from "#model/objects/quantity.ts"
import { isWhole, quotaResource } from "#model/objects/resource-names.ts"

export type GivenResourceQuota = Schemas["io.k8s.api.core.v1.ResourceQuota"]
export type ResourceQuotaSpec = Replace<Schemas["io.k8s.api.core.v1.ResourceQuotaSpec"],
  { readonly hard?: Quantities }>
export type ScopeRequirement = Schemas["io.k8s.api.core.v1.ScopedResourceSelectorRequirement"]
export interface ResourceQuota {
  readonly apiVersion: "v1"
  readonly kind: "ResourceQuota"
  readonly metadata: NamespacedMeta
  readonly spec: ResourceQuotaSpec
  /** `hard` is what is enforced and `used` what is charged. Both are absent until the controller's first sync. */
  readonly status: { readonly hard?: Quantities; readonly used?: Quantities }
}

export const guaranteedResourceQuota: ReadonlyArray<string> = ["metadata.namespace", "spec", "status"]

/** The requirements of `scopes` and `scopeSelector`. An object must satisfy all of them. */
export const scopesOf = ({ scopeSelector, scopes = [] }: ResourceQuotaSpec): ReadonlyArray<ScopeRequirement> =>
  [...scopes.map((scopeName) => ({ scopeName, operator: "Exists" as const })), ...scopeSelector?.matchExpressions ?? []]

const validateAmounts = (amounts: Quantities, field: string): Causes => Object.entries(amounts).flatMap(
  ([name, text]) => {
    const at = `${field}[${name}]`
    return [
      ...each(at, name, quotaResource(name)),
      ...(quantity(text) < 0 ? [invalidValue(at, text, "must be greater than or equal to 0")] : []),
      ...(isWhole(name) && !Number.isInteger(quantity(text)) ? [invalidValue(at, text, "must be an integer")] : [])
    ]
  })

type Scope = ScopeRequirement["scopeName"]
const ofPods = ["pods", "cpu", "memory", "requests.cpu", "requests.memory", "limits.cpu", "limits.memory"]
/** The standard resources to which each scope applies. */
const scoped: Readonly<Record<Scope, ReadonlyArray<string>>> = {
  Terminating: ofPods, NotTerminating: ofPods, NotBestEffort: ofPods, PriorityClass: ofPods,
  CrossNamespacePodAffinity: ofPods, BestEffort: ["pods"],
  VolumeAttributesClass: ["persistentvolumeclaims", "requests.storage"]
}
const opposites: ReadonlyArray<ReadonlyArray<Scope>> = [["BestEffort", "NotBestEffort"],
  ["Terminating", "NotTerminating"]]

const conflicts = (scopes: ReadonlyArray<Scope>, all: unknown): Causes =>
  opposites.filter((pair) => pair.every((one) => scopes.includes(one)))
    .map(() => invalidValue("spec.scopes", all, "conflicting scopes"))

/** One error for each resource of the quota to which the scope does not apply. */
const unsupportedResources = (scope: Scope, hard: Quantities): ReadonlyArray<string> => {
  const allowedNames = ownValue(scoped, scope) as ReadonlyArray<string> | undefined
  return allowedNames === undefined ? []
    : Object.keys(hard).filter((name) =>
      !name.includes("/") && quotaResource(name).length === 0 && !allowedNames.includes(name))
}

const validateScopes = ({ hard = {}, scopes = [] }: ResourceQuotaSpec): Causes => [
  ...scopes.flatMap((scope) => [
    ...(Object.hasOwn(scoped, scope) ? [] : [invalidValue("spec.scopes", scopes, "unsupported scope")]),
    ...unsupportedResources(scope, hard).map(() =>
      invalidValue("spec.scopes", scopes, "unsupported scope applied to resource"))
  ]),
  ...conflicts(scopes, scopes)
]

const field = "spec.scopeSelector.matchExpressions"
const validateOperator = ({ operator, scopeName, values = [] }: ScopeRequirement): Causes => {
  const onlyExists = scopeName !== "PriorityClass" && scopeName !== "VolumeAttributesClass"
    && Object.hasOwn(scoped, scopeName)
  const others = operator === "In" || operator === "NotIn" ? values.length > 0 ? []
    : [required(`${field}.values`, "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector")]
    : operator === "Exists" || operator === "DoesNotExist" ? values.length === 0 ? []
      : [invalidValue(`${field}.values`, values,
        "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector")]
      : [invalidValue(`${field}.operator`, operator, "not a valid selector operator")]
  return !onlyExists || operator === "Exists" ? others : [invalidValue(`${field}.operator`, operator,
    "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, ResourceQuotaScopeNotTerminating, "
    + "ResourceQuotaScopeBestEffort, ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity"),
  ...others]
}

const validateSelector = ({ hard = {}, scopes, scopeSelector }: ResourceQuotaSpec): Causes => {
  const { matchExpressions = [] } = scopeSelector ?? {}
  return [
    ...matchExpressions.flatMap((one) => [
      ...(Object.hasOwn(scoped, one.scopeName)
        ? [] : [invalidValue(`${field}.scopeName`, one.scopeName, "unsupported scope")]),
      ...unsupportedResources(one.scopeName, hard)
        .map(() => invalidValue(field, scopeSelector, "unsupported scope applied to resource")),
      ...validateOperator(one)
    ]),
    ...conflicts(matchExpressions.map(({ scopeName }) => scopeName), scopes)
  ]
}

const validateSpec = (spec: ResourceQuotaSpec): Causes =>
  [...validateAmounts(spec.hard ?? {}, "spec.hard"), ...validateScopes(spec), ...validateSelector(spec)]

export const validateResourceQuota = ({ metadata, spec }: ResourceQuota): Causes =>
  [...validateMeta(metadata, true, dnsSubdomain, true), ...validateSpec(spec)]

export const validateResourceQuotaUpdate = ({ metadata, spec }: ResourceQuota, existing: ResourceQuota): Causes => {
  const [now, before] = [spec, existing.spec].map(({ scopes }) => [...new Set(scopes)].toSorted().join())
  return [
    ...validateMetaUpdate(metadata, existing.metadata), ...validateSpec(spec),
    ...(now === before ? [] : [invalidValue("spec.scopes", spec.scopes, immutable)])
  ]
}

export const validateResourceQuotaStatusUpdate = (
  { metadata, status: { hard = {}, used = {} } }: ResourceQuota, existing: ResourceQuota
): Causes => [
  ...validateMetaUpdate(metadata, existing.metadata),
  ...validateAmounts(hard, "status.hard"), ...validateAmounts(used, "status.used")
]
