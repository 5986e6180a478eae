/**
 * services: cluster IPs and their families.
 * Deviates: The cluster is single-stack IPv4. A Service that asks for IPv6 or dual stack gets the errors of a
 * single-stack cluster; only a headless Service without a selector may name both families. No verdict rests on this,
 * because the table of fields has that gap.
 * Source: initIPFamilyFields in registry/core/service/storage/alloc.go; ValidateServiceClusterIPsRelatedFields and
 * validateUpgradeDowngradeClusterIPs in apis/core/validation, v1.36.
 */
import { type Causes, duplicate, invalidValue, notSupported, required } from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import { parseAddress, validateOldAddress } from "#model/objects/ip.ts"
import { headless, type ServiceSpec } from "#model/objects/service.ts"

const clusterIPs = "spec.clusterIPs"
const ipFamilies = "spec.ipFamilies"
const policyField = "spec.ipFamilyPolicy"
const families = ["IPv4", "IPv6"]
const policies = ["PreferDualStack", "RequireDualStack", "SingleStack"]

export const isHeadless = ({ clusterIP, type }: ServiceSpec): boolean => type === "ClusterIP" && clusterIP === headless
/** Whether the Service has an allocated cluster IP. */
export const hasClusterIP = ({ clusterIP = "", type }: ServiceSpec): boolean =>
  type !== "ExternalName" && clusterIP !== "" && clusterIP !== headless

const validateFamilies = ({ ipFamilies: given = [], ipFamilyPolicy }: ServiceSpec): Causes => [
  ...given.flatMap((one, i) => [
    ...(families.includes(one) ? [] : [notSupported(`${ipFamilies}[${i}]`, one, families)]),
    ...(given.indexOf(one) < i ? [duplicate(`${ipFamilies}[${i}]`, one)] : [])
  ]),
  ...(ipFamilyPolicy === undefined || policies.includes(ipFamilyPolicy) ? []
    : [notSupported(policyField, ipFamilyPolicy, policies)])
]

/** Validates that clusterIP and clusterIPs agree. */
const validateBoth = ({ clusterIP = "", clusterIPs: all = [] }: ServiceSpec): Causes => clusterIP === ""
  ? all.length === 0 ? [] : [invalidValue(clusterIPs, all, "must be empty when `clusterIP` is not specified")]
  : all.length === 0 ? [required(clusterIPs)]
  : all[0] === clusterIP ? [] : [invalidValue(clusterIPs, all, "first value must match `clusterIP`")]

export const validateClusterIPs = (spec: ServiceSpec, existing: ServiceSpec | undefined): Causes => {
  if (spec.type === "ExternalName") return []
  const { clusterIPs: all = [], ipFamilies: given = [] } = spec
  const existingIPs = existing?.clusterIPs ?? []
  const addressCauses = all.flatMap((one, i) => i === 0 && one === headless
    ? all.length === 1 ? [] : [invalidValue(clusterIPs, all, "'None' must be the first and only value")]
    : existingIPs.includes(one) ? [] : validateOldAddress(one, `${clusterIPs}[${i}]`))
  const causes = [
    ...validateBoth(spec), ...validateFamilies(spec), ...addressCauses,
    ...(all.length > 2 ? [invalidValue(clusterIPs, all, "may only hold up to 2 values")] : [])
  ]
  if (addressCauses.length > 0) return causes
  const own = all.map((one) => parseAddress(one)?.family)
  return [
    ...causes,
    ...(new Set(own).size === own.length ? []
      : [invalidValue(clusterIPs, all, "may specify no more than one IP for each IP family")]),
    ...(all[0] === headless ? [] : own.flatMap((family, i) =>
      !families.includes(given[i] ?? "") || given[i] === family ? []
      : [invalidValue(`${clusterIPs}[${i}]`, all[i], `expected an ${given[i]} value as indicated by `
        + `\`ipFamilies[${i}]\``)]))
  ]
}

/** A cluster IP is immutable as long as the Service needs one. */
export const validateClusterIPsUpdate = (spec: ServiceSpec, existing: ServiceSpec): Causes => {
  if (spec.type === "ExternalName" || existing.type === "ExternalName") return []
  if (isHeadless(spec) && isHeadless(existing)) return []
  const { clusterIPs: all = [] } = spec
  const { clusterIPs: before = [] } = existing
  const first = `${clusterIPs}[0]`
  const changed = before.flatMap((one, i) => all[i] === undefined || all[i] === one ? []
    : [invalidValue(`${clusterIPs}[${i}]`, all, "may not change once set")])
  const familiesChanged = isHeadless(spec) !== isHeadless(existing) || equal(spec.ipFamilies, existing.ipFamilies) ? []
    : [invalidValue(`${ipFamilies}[0]`, spec.ipFamilies, "may not change once set")]
  return [
    ...(all.length === 0 && before.length > 0 ? [invalidValue(first, all, "primary clusterIP can not be unset")] : []),
    ...changed, ...familiesChanged
  ]
}

type Rejection = { readonly causes: Causes }
const reject = (...causes: Causes): Rejection => ({ causes })

const defaultPolicy = (spec: ServiceSpec, existing: ServiceSpec | undefined): ServiceSpec["ipFamilyPolicy"] =>
  spec.ipFamilyPolicy ?? existing?.ipFamilyPolicy
    ?? (spec.clusterIP === headless && isUnselective(spec) ? "RequireDualStack" : "SingleStack")
const isUnselective = ({ selector = {} }: ServiceSpec): boolean => Object.keys(selector).length === 0

/** Sets ipFamilies and ipFamilyPolicy, before addresses are allocated. */
export const withFamilies = (given: ServiceSpec, existing: ServiceSpec | undefined): ServiceSpec | Rejection => {
  if (given.type === "ExternalName") return given
  const policy = defaultPolicy(given, existing)
  const isSingle = policy === "SingleStack"
  const same = existing !== undefined && equal(given.ipFamilies, existing.ipFamilies)
  const requestedFamilies = isSingle && same ? given.ipFamilies?.slice(0, 1) : given.ipFamilies
  const spec: ServiceSpec = { ...given, ipFamilyPolicy: policy!,
    ...(requestedFamilies === undefined ? {} : { ipFamilies: requestedFamilies }) }
  const causes = validateClusterIPs(spec, existing)
  if (causes.length > 0) return reject(...causes)
  if (isSingle && (requestedFamilies ?? []).length === 2) {
    return reject(invalidValue(policyField, policy,
      "must be 'RequireDualStack' or 'PreferDualStack' when multiple IP families are specified"))
  }
  const strange = (spec.clusterIPs ?? []).findIndex((one) => parseAddress(one)?.family === "IPv6")
  if (strange >= 0) {
    return reject(invalidValue(`${clusterIPs}[${strange}]`, spec.clusterIPs, "IPv6 is not configured on this cluster"))
  }
  const own = requestedFamilies === undefined || requestedFamilies.length === 0 ? ["IPv4"] as const : requestedFamilies
  if (spec.clusterIP === headless && isUnselective(spec)) {
    const other = own[0] === "IPv4" ? "IPv6" : "IPv4"
    return { ...spec, ipFamilies: own.length < 2 && !isSingle ? [...own, other] : own }
  }
  if (policy === "RequireDualStack") {
    return reject(invalidValue(policyField, policy, "this cluster is not configured for dual-stack services"))
  }
  const missing = own.findIndex((one) => one !== "IPv4")
  return missing < 0 ? { ...spec, ipFamilies: own }
    : reject(invalidValue(`${ipFamilies}[${missing}]`, own[missing], "not configured on this cluster"))
}
