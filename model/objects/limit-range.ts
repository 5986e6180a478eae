/**
 * The type and validation of a stored LimitRange. A LimitRange bounds and defaults the resources of pods and
 * containers.
 *
 * Source: kubernetes apis/core/v1/defaults.go (SetDefaults_LimitRangeItem); apis/core/validation ValidateLimitRange;
 * registry/core/limitrange/strategy.go, v1.36.
 */
import { type Causes, duplicate, each, forbidden, invalidValue, required } from "#model/objects/causes.ts"
import type { NamespacedMeta, Quantities, Schemas } from "#model/objects/metadata.ts"
import { validateMeta } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain, qualifiedName } from "#model/objects/names.ts"
import { ownValue } from "#model/objects/own.ts"
import { compareQuantities, quantity } from "#model/objects/quantity.ts"
import { anyResource, containerResource, mayOvercommit } from "#model/objects/resource-names.ts"

export type GivenLimitRange = Schemas["io.k8s.api.core.v1.LimitRange"]
type Bound = "default" | "defaultRequest" | "max" | "maxLimitRequestRatio" | "min"
export type LimitRangeItem = { readonly type: string } & { readonly [B in Bound]?: Quantities }
export interface LimitRange {
  readonly apiVersion: "v1"
  readonly kind: "LimitRange"
  readonly metadata: NamespacedMeta
  readonly spec: { readonly limits: ReadonlyArray<LimitRangeItem> }
}

export const guaranteedLimitRange: ReadonlyArray<string> = ["metadata.namespace", "spec"]

/** A container's default limit defaults to the maximum, and its default request to the default limit or the minimum. */
const defaultItem = (item: LimitRangeItem): LimitRangeItem => {
  if (item.type !== "Container") return item
  const limits = { ...item.max, ...item.default }
  const requests = { ...item.min, ...limits, ...item.defaultRequest }
  const { default: _limits, defaultRequest: _requests, ...rest } = item
  return { ...rest, ...(Object.keys(limits).length === 0 ? {} : { default: limits }),
    ...(Object.keys(requests).length === 0 ? {} : { defaultRequest: requests }) }
}
/** Every field is optional. */
export const defaultLimitRange = (range: LimitRange): LimitRange => {
  const { limits } = range.spec as Partial<LimitRange["spec"]>
  return { ...range, spec: { limits: (limits ?? []).map(defaultItem) } }
}

/**
 * Deviates: A LimitRange without a name is named after its UID; Kubernetes generates a separate UUID.
 * (row generated-names)
 */
export const namedLimitRange = (range: LimitRange): LimitRange => range.metadata.name !== "" ? range
  : { ...range, metadata: { ...range.metadata, name: range.metadata.uid } }

const validateType = (type: string, at: string): Causes => {
  const messages = qualifiedName(type)
  return messages.length > 0 ? each(at, type, messages)
    : type.includes("/") || ["Pod", "Container", "PersistentVolumeClaim"].includes(type) ? []
    : [invalidValue(at, type, "must be a standard limit type or fully qualified")]
}

interface Order {
  readonly less: Bound
  readonly more: Bound
  /** The names of both bounds in the error message. */
  readonly called: readonly [string, string]
  readonly field: Bound
  readonly shown: Bound
}
const order = (less: Bound, more: Bound, called: Order["called"], field: Bound, shown: Bound = field): Order =>
  ({ less, more, called, field, shown })
const orders: ReadonlyArray<Order> = [
  order("min", "max", ["min", "max"], "min"),
  order("min", "defaultRequest", ["min", "default request"], "defaultRequest"),
  order("defaultRequest", "max", ["default request", "max"], "defaultRequest"),
  order("defaultRequest", "default", ["default request", "default limit"], "defaultRequest"),
  order("min", "default", ["min", "default"], "default", "min"),
  order("default", "max", ["default", "max"], "default", "max")
]

const validateRatio = (item: LimitRangeItem, name: string, at: string): Causes => {
  const ratio = ownValue(item.maxLimitRequestRatio, name)
  if (ratio === undefined) return []
  const [least, most] = [ownValue(item.min, name), ownValue(item.max, name)]
  const widest = least === undefined || most === undefined ? Infinity : quantity(most) / quantity(least)
  const field = `${at}.maxLimitRequestRatio[${name}]`
  return [
    ...(quantity(ratio) < 1 ? [invalidValue(field, ratio, `ratio ${ratio} is less than 1`)] : []),
    ...(quantity(ratio) > widest
      ? [invalidValue(field, ratio, `ratio ${ratio} is greater than max/min = ${widest.toFixed(6)}`)] : [])
  ]
}

/** Validates the order of one resource's bounds. */
const validateOrder = (item: LimitRangeItem, name: string, at: string): Causes => {
  const [limit, request] = [ownValue(item.default, name), ownValue(item.defaultRequest, name)]
  return [
    ...orders.flatMap(({ called, field, less, more, shown }) => {
      const [a, b] = [ownValue(item[less], name), ownValue(item[more], name)]
      return a === undefined || b === undefined || compareQuantities(a, b) <= 0 ? []
        : [invalidValue(`${at}.${field}[${name}]`, ownValue(item[shown], name),
          `${called[0]} value ${a} is greater than ${called[1]} value ${b}`)]
    }),
    ...validateRatio(item, name, at),
    ...(mayOvercommit(name) || limit === undefined || request === undefined || compareQuantities(limit, request) === 0
      ? [] : [invalidValue(`${at}.defaultRequest[${name}]`, request,
        `default value ${limit} must equal to defaultRequest value ${request} in ${name}`)])
  ]
}

const validateItem = (item: LimitRangeItem, at: string): Causes => {
  const isOfPods = item.type === "Pod"
  const complain = isOfPods || item.type === "Container" ? containerResource : anyResource
  const bounds: ReadonlyArray<Bound> = isOfPods ? ["max", "min", "maxLimitRequestRatio"]
    : ["max", "min", "default", "defaultRequest", "maxLimitRequestRatio"]
  const namesOf = (amounts: Quantities = {}): ReadonlyArray<string> => Object.keys(amounts)
  const names = new Set(bounds.flatMap((bound) => namesOf(item[bound])))
  return [
    ...bounds.flatMap((bound) => namesOf(item[bound]).flatMap((name) => each(`${at}.${bound}[${name}]`, name,
      complain(name)))),
    ...(isOfPods ? (["default", "defaultRequest"] as const).filter((bound) => namesOf(item[bound]).length > 0)
      .map((bound) => forbidden(`${at}.${bound}`, "may not be specified when `type` is 'Pod'")) : []),
    ...(item.type === "PersistentVolumeClaim" && item.min?.["storage"] === undefined
      && item.max?.["storage"] === undefined
      ? [required(`${at}.limits`, "either minimum or maximum storage value is required, but neither was provided")]
      : []),
    ...[...names].flatMap((name) => validateOrder(item, name, at))
  ]
}

export const validateLimitRange = ({ metadata, spec }: LimitRange): Causes => {
  const limits = spec.limits ?? []
  return [
    ...validateMeta(metadata, true, dnsSubdomain, true),
    ...limits.flatMap((item, i) => [
      ...validateType(item.type, `spec.limits[${i}].type`),
      ...(limits.slice(0, i).some(({ type }) => type === item.type)
        ? [duplicate(`spec.limits[${i}].type`, item.type)] : []),
      ...validateItem(item, `spec.limits[${i}]`)
    ])
  ]
}
