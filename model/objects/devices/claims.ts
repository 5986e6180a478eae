/**
 * The defaults and validation of ResourceClaims and their templates.
 *
 * Source: pkg/apis/resource/v1/defaults.go, pkg/apis/resource/validation/validation.go, v1.36.
 * Deviates: Of a ResourceClaim, the API server does not validate `tolerations`, `capacity` and `status.devices`.
 * (row lenient-validation)
 */
import { claimItems_max, consumers_max, subRequests_max } from "#model/limits/devices.ts"
import { type Causes, forbidden, oneOf } from "#model/objects/causes.ts"
import {
  consumersOf,
  type DeviceRequest,
  type ResourceClaim,
  type ResourceClaimTemplate
} from "#model/objects/devices.ts"
import { atMost, validateConfigurations, validateQualifiedName } from "#model/objects/devices/configuration.ts"
import { validateSelectors } from "#model/objects/devices/selectors.ts"
import {
  duplicateIf,
  eachItem,
  forbiddenIf,
  ifPresent,
  invalidIf,
  isRepeated,
  requiredFields,
  requiredIf,
  requiredText,
  unchanged
} from "#model/objects/field-rules.ts"
import { validateAnnotations, validateLabels } from "#model/objects/metadata-rules.ts"
import { dnsLabel, dnsSubdomain } from "#model/objects/names.ts"
import { validateNodeSelector } from "#model/objects/pod/placement.ts"

type Spec = ResourceClaim["spec"]
type Exact = NonNullable<DeviceRequest["exactly"]>

const withCount = <Request extends Exact>(request: Request): Request => {
  const allocationMode = request.allocationMode || "ExactCount"
  return { ...request, allocationMode, ...(allocationMode === "ExactCount" && { count: request.count || 1 }) }
}

const defaultRequest = (request: DeviceRequest): DeviceRequest => ({
  ...request,
  ...(request.exactly && { exactly: withCount(request.exactly) }),
  ...(request.firstAvailable && { firstAvailable: request.firstAvailable.map(withCount) })
})

const defaultSpec = ({ devices = {} }: Spec): Spec => ({
  devices: { ...devices, ...(devices.requests && { requests: devices.requests.map(defaultRequest) }) }
})

export const defaultClaim = (claim: ResourceClaim): ResourceClaim => ({ ...claim, spec: defaultSpec(claim.spec) })

export const defaultClaimTemplate = (template: ResourceClaimTemplate): ResourceClaimTemplate => ({
  ...template,
  spec: { ...template.spec, spec: defaultSpec(template.spec.spec) }
})

const validateExact = ({ allocationMode, count = 0, deviceClassName, selectors }: Exact, field: string): Causes => [
  ...requiredText(`${field}.deviceClassName`, deviceClassName, dnsSubdomain),
  ...validateSelectors(selectors, `${field}.selectors`),
  ...oneOf(`${field}.allocationMode`, allocationMode, ["All", "ExactCount"]),
  ...invalidIf(allocationMode === "ExactCount" && count <= 0, `${field}.count`, count, "must be greater than zero"),
  ...invalidIf(
    allocationMode === "All" && count !== 0,
    `${field}.count`,
    count,
    "must not be specified when allocationMode is 'All'"
  )
]

const validateRequest = ({ exactly, firstAvailable = [], name }: DeviceRequest, field: string): Causes => {
  const forms = Number(exactly !== undefined) + Number(firstAvailable.length > 0)
  const oneForm = "exactly one of `exactly` or `firstAvailable` is required"
  return [
    ...requiredText(`${field}.name`, name, dnsLabel),
    ...requiredIf(forms === 0, field, oneForm),
    ...invalidIf(forms > 1, field, null, `${oneForm}, but multiple fields are set`),
    ...ifPresent(exactly, `${field}.exactly`, validateExact),
    ...atMost(subRequests_max, firstAvailable, `${field}.firstAvailable`),
    ...eachItem(firstAvailable, `${field}.firstAvailable`, (alternative, at, index) => [
      ...requiredText(`${at}.name`, alternative.name, dnsLabel),
      ...validateExact(alternative, at),
      ...duplicateIf(isRepeated(firstAvailable, index, "name"), at, alternative.name)
    ])
  ]
}

const validateRequestName = ({ devices }: Spec, given: string, field: string): Causes => {
  const isNamed = ({ firstAvailable = [], name }: DeviceRequest): boolean =>
    name === given || firstAvailable.some((alternative) => `${name}/${alternative.name}` === given)
  const detail = "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'"
  return invalidIf(devices?.requests?.some(isNamed) !== true, field, given, detail)
}

const validateRequestNames = (spec: Spec, names: ReadonlyArray<string> | undefined, field: string): Causes => [
  ...atMost(claimItems_max, names ?? [], field),
  ...eachItem(names, field, (name, at, index) => [
    ...validateRequestName(spec, name, at),
    ...duplicateIf(names!.indexOf(name) < index, at, name)
  ])
]

const validateAttributeName = (name: string, field: string): Causes => {
  const detail = "a fully qualified name must be a domain and a name separated by a slash"
  return [...validateQualifiedName(name, field), ...invalidIf(!name.includes("/"), field, name, detail)]
}

const validateSpec = (spec: Spec, field: string): Causes => {
  const requests = spec.devices?.requests ?? []
  const constraints = spec.devices?.constraints ?? []
  return [
    ...atMost(claimItems_max, requests, `${field}.devices.requests`),
    ...eachItem(requests, `${field}.devices.requests`, (request, at, index) => [
      ...validateRequest(request, at),
      ...duplicateIf(isRepeated(requests, index, "name"), at, request.name)
    ]),
    ...atMost(claimItems_max, constraints, `${field}.devices.constraints`),
    ...eachItem(constraints, `${field}.devices.constraints`, (constraint, at) => [
      ...validateRequestNames(spec, constraint.requests, `${at}.requests`),
      ...ifPresent(constraint.matchAttribute, `${at}.matchAttribute`, validateAttributeName),
      ...ifPresent(constraint.distinctAttribute, `${at}.distinctAttribute`, validateAttributeName),
      ...requiredIf(
        (constraint.matchAttribute ?? constraint.distinctAttribute) === undefined,
        at,
        'exactly one of "matchAttribute" or "distinctAttribute" is required'
      )
    ]),
    ...validateConfigurations(spec.devices?.config, `${field}.devices.config`),
    ...eachItem(spec.devices?.config, `${field}.devices.config`, (configuration, at) =>
      validateRequestNames(spec, configuration.requests, `${at}.requests`)
    )
  ]
}

const validateConsumers = (claim: ResourceClaim, existing: ResourceClaim): Causes => {
  const field = "status.reservedFor"
  const consumers = consumersOf(claim)
  const hasNew = consumers.some(({ uid }) => consumersOf(existing).every((earlier) => earlier.uid !== uid))
  return [
    ...atMost(consumers_max, consumers, field),
    ...eachItem(consumers, field, (consumer, at, index) => [
      ...requiredFields(consumer, at, "resource", "name", "uid"),
      ...duplicateIf(isRepeated(consumers, index, "uid"), at, consumer.uid)
    ]),
    ...forbiddenIf(
      consumers.length > 0 && claim.status.allocation === undefined,
      field,
      "may not be specified when `allocated` is not set"
    ),
    ...forbiddenIf(
      hasNew && existing.metadata.deletionTimestamp !== undefined,
      field,
      "new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set"
    )
  ]
}

const validateAllocation = ({ spec, status: { allocation } }: ResourceClaim, existing: ResourceClaim): Causes => {
  const field = "status.allocation"
  if (allocation === undefined) return []
  if (existing.status.allocation !== undefined) return unchanged(field, allocation, existing.status.allocation)
  return [
    ...eachItem(allocation.devices?.results, `${field}.devices.results`, (result, at) => [
      ...validateRequestName(spec, result.request, `${at}.request`),
      ...requiredFields(result, at, "driver", "pool", "device")
    ]),
    ...ifPresent(allocation.nodeSelector, `${field}.nodeSelector`, validateNodeSelector)
  ]
}

export const validateClaim = (claim: ResourceClaim, existing?: ResourceClaim): Causes => {
  if (existing === undefined) return validateSpec(claim.spec, "spec")
  return [
    ...unchanged("spec", claim.spec, existing.spec),
    ...validateConsumers(claim, existing),
    ...validateAllocation(claim, existing)
  ]
}

export const validateClaimTemplate = ({ spec }: ResourceClaimTemplate, existing?: ResourceClaimTemplate): Causes => {
  if (existing !== undefined) return unchanged("spec", spec, existing.spec)
  const { annotations = {}, labels = {}, ...others } = spec.metadata ?? {}
  return [
    ...validateLabels(labels, "spec.metadata.labels"),
    ...validateAnnotations(annotations, "spec.metadata.annotations"),
    ...Object.keys(others).map((key) => forbidden(`spec.metadata.${key}`, "cannot be set")),
    ...validateSpec(spec.spec, "spec.spec")
  ]
}

export const adminAccessLabel = "resource.kubernetes.io/admin-access"

/** The causes for which a namespace without `adminAccessLabel` refuses a new claim or template. */
export const adminAccessCauses = (object: Pick<ResourceClaim | ResourceClaimTemplate, "spec">): Causes => {
  const { devices } = "spec" in object.spec ? object.spec.spec : object.spec
  const index = devices?.requests?.findIndex(({ exactly }) => exactly?.adminAccess) ?? -1
  const detail = `admin access to devices requires the \`${adminAccessLabel}: true\` label on the containing namespace`
  return forbiddenIf(index >= 0, `spec.devices.requests[${index}].adminAccess`, detail)
}
