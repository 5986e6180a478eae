/**
 * Validates the resources and resource claims of containers and pods.
 * Source: validateResourceRequirements, validatePodResources, validatePodResourceClaims in apis/core/validation, v1.36.
 */
import { type Causes, each, forbidden, notSupported, required } from "#model/objects/causes.ts"
import {
  duplicateIf,
  eachItem,
  forbiddenIf,
  type Format,
  invalidIf,
  isRepeated,
  notFound,
  optionalText,
  requiredIf,
  requiredText
} from "#model/objects/field-rules.ts"
import type { Quantities, Schemas } from "#model/objects/metadata.ts"
import { dnsLabel, dnsSubdomain } from "#model/objects/names.ts"
import { ownValue } from "#model/objects/own.ts"
import type { Container, PodSpec } from "#model/objects/pod.ts"
import { addQuantities, canonical, compareQuantities, quantity } from "#model/objects/quantity.ts"
import { totalOf } from "#model/objects/requests.ts"
import {
  anyResource,
  containerResource,
  isExtended,
  isHugePages,
  mayOvercommit
} from "#model/objects/resource-names.ts"

type Claims = ReadonlyArray<Schemas["io.k8s.api.core.v1.ResourceClaim"]>
type Resources = Container["resources"] & { readonly claims?: Claims }

const isWholePages = (name: string, text: string): boolean => {
  const size = canonical(name.slice("hugepages-".length))
  return size !== undefined && Math.ceil(quantity(text)) % quantity(size) === 0
}

const validateAmounts = (amounts: Quantities, field: string, nameFormat: Format): Causes =>
  Object.entries(amounts).flatMap(([name, text]) => {
    const at = `${field}[${name}]`
    return [
      ...each(at, name, nameFormat(name)),
      ...invalidIf(quantity(text) < 0, at, text, "must be greater than or equal to 0"),
      ...invalidIf(isExtended(name) && !Number.isInteger(quantity(text)), at, text, "must be an integer"),
      ...invalidIf(
        isHugePages(name) && !isWholePages(name, text),
        at,
        text,
        `${text} is not positive integer multiple of ${name}`
      )
    ]
  })

const validateRequest = (name: string, request: string, limit: string | undefined, field: string): Causes => {
  if (limit === undefined) {
    return requiredIf(!mayOvercommit(name), `${field}.limits`, "Limit must be set for non overcommitable resources")
  }
  const order = compareQuantities(request, limit)
  return mayOvercommit(name)
    ? invalidIf(order > 0, `${field}.requests`, request, `must be less than or equal to ${name} limit of ${limit}`)
    : invalidIf(order !== 0, `${field}.requests`, request, `must be equal to ${name} limit of ${limit}`)
}

const validateClaimNames = (claims: Claims, { resourceClaims = [] }: PodSpec, field: string): Causes =>
  eachItem(claims, field, ({ name, request }, at, i) => {
    if (name === "") return [required(at)]
    const names = resourceClaims.map((claim) => claim.name).toSorted()
    const listed = names.length === 0 ? " which is empty" : `: ${names.join(", ")}`
    const overlaps = claims
      .slice(0, i)
      .some((other) => other.name === name && (!request || !other.request || other.request === request))
    return [
      ...duplicateIf(overlaps, at, name),
      ...optionalText(`${at}.request`, request, dnsLabel),
      ...(names.includes(name)
        ? []
        : [notFound(at, name, `must be one of the names in pod.spec.resourceClaims${listed}`)])
    ]
  })

const isCompute = (name: string): boolean => name === "cpu" || name === "memory"

export const validateResources = (
  { claims = [], limits = {}, requests = {} }: Resources,
  spec: PodSpec,
  field: string,
  nameFormat: Format = containerResource
): Causes => {
  const names = [...Object.keys(limits), ...Object.keys(requests)]
  return [
    ...validateAmounts(limits, `${field}.limits`, nameFormat),
    ...validateAmounts(requests, `${field}.requests`, nameFormat),
    ...Object.entries(requests).flatMap(([name, text]) => validateRequest(name, text, ownValue(limits, name), field)),
    ...forbiddenIf(names.some(isHugePages) && !names.some(isCompute), field, "HugePages require cpu or memory"),
    ...validateClaimNames(claims, spec, `${field}.claims`)
  ]
}

export const isPodLevelResource = (name: string): boolean => isCompute(name) || isHugePages(name)

export const containerTotals = (spec: PodSpec, part: "limits" | "requests"): Quantities =>
  totalOf<string>(
    spec,
    ({ resources }) => resources[part] ?? {},
    addQuantities,
    (a, b) => (compareQuantities(a, b) < 0 ? b : a)
  )

const validatePodAmounts = (spec: PodSpec, part: "limits" | "requests", field: string): Causes =>
  Object.entries(spec.resources?.[part] ?? {}).flatMap(([name, amount]) => {
    const at = `${field}.${part}[${name}]`
    if (anyResource(name).length > 0) return []
    if (!isPodLevelResource(name)) return [notSupported(at, name, ["cpu", "hugepages-", "memory"])]
    const total = containerTotals(spec, part)[name]
    if (total === undefined || (part === "limits" && !isHugePages(name))) return []
    return invalidIf(
      compareQuantities(total, `${amount}`) > 0,
      at,
      amount,
      `must be greater than or equal to aggregate container ${part} of ${total}`
    )
  })

export const validatePodResources = (spec: PodSpec, field: string): Causes => {
  const resources = spec.resources as Resources | undefined
  if (resources === undefined) return []
  if (spec.os?.name === "windows") return [forbidden(field, "may not be set for a windows pod")]
  return [
    ...forbiddenIf(
      resources.claims !== undefined,
      `${field}.claims`,
      "claims may not be set for Resources at pod-level"
    ),
    ...validateResources(resources, spec, field, anyResource),
    ...validatePodAmounts(spec, "limits", field),
    ...validatePodAmounts(spec, "requests", field),
    ...eachItem(spec.containers, `${field}.containers`, (container, at) =>
      Object.entries(container.resources.limits ?? {}).flatMap(([name, limit]) => {
        const podLimit = ownValue(resources.limits, name) ?? limit
        return invalidIf(
          compareQuantities(limit, podLimit) > 0,
          `${at}[${name}].limits`,
          limit,
          `must be less than or equal to pod limits of ${podLimit}`
        )
      })
    )
  ]
}

export const validateResourceClaims = ({ resourceClaims = [] }: PodSpec, field: string): Causes =>
  eachItem(resourceClaims, field, (claim, at, i) => {
    const given = (["resourceClaimName", "resourceClaimTemplateName"] as const).filter(
      (key) => claim[key] !== undefined
    )
    return [
      ...requiredText(`${at}.name`, claim.name, dnsLabel),
      ...duplicateIf(isRepeated(resourceClaims, i, "name"), `${at}.name`, claim.name),
      ...invalidIf(
        given.length > 1,
        at,
        claim,
        "at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified"
      ),
      ...invalidIf(
        given.length === 0,
        at,
        claim,
        "must specify one of: `resourceClaimName`, `resourceClaimTemplateName`"
      ),
      ...given.flatMap((key) => optionalText(`${at}.${key}`, claim[key], dnsSubdomain))
    ]
  })
