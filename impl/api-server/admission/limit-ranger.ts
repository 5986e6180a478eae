/**
 * The LimitRanger plugin: defaults a container's resources from the namespace's LimitRanges, and rejects a pod or a
 * claim that violates them. Spec: model/pod.ts.
 *
 * Source: kubernetes plugin/pkg/admission/limitranger/admission.go, v1.36.
 * Deviates: A LimitRange applies only once the API server's cache has it; Kubernetes also falls back to a live list
 * every 30 s. (row admission-caches)
 */
import type { Cachers } from "#impl/api-server/base.ts"
import type { LimitRange, LimitRangeItem } from "#model/objects/limit-range.ts"
import type { Quantities } from "#model/objects/metadata.ts"
import type { Container, Pod, PodSpec } from "#model/objects/pod.ts"
import { addQuantities, compareQuantities, quantity } from "#model/objects/quantity.ts"
import { podLevelOf, totalOf } from "#model/objects/requests.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import { only } from "#model/objects/resource-quota/usage.ts"

const annotation = "kubernetes.io/limit-ranger"
const none: Quantities = {}

export const rangesOf = ({ limitranges: { cache } }: Cachers, namespace: string): ReadonlyArray<LimitRange> =>
  cache.size === 0 ? []
    : cache.list({ index: undefined, matches: ({ metadata }) => metadata.namespace === namespace }) as
      ReadonlyArray<LimitRange>

interface DefaultedSpec {
  readonly spec: Pod["spec"]
  /** The annotation's text on what was defaulted; "" if nothing was. */
  readonly messages: string
}
/** Cached, so that the pods of one template keep sharing their spec. */
const defaultsCache = new WeakMap<LimitRange, WeakMap<object, DefaultedSpec>>()

const applyDefaults = (range: LimitRange, spec: Pod["spec"]): DefaultedSpec => {
  const items = range.spec.limits.filter(({ type }) => type === "Container")
  const [limits, requests] = (["default", "defaultRequest"] as const).map((bound): Quantities =>
    Object.assign({}, ...items.map((item) => item[bound])))
  const messages: Array<string> = []
  const containerDefaulter = (what: string) => (container: Container): Container => {
    const { resources } = container
    const missing = (which: "limits" | "requests", defaults: Quantities): Quantities => {
      const names = Object.keys(defaults).filter((name) => resources?.[which]?.[name] === undefined).toSorted()
      if (names.length > 0) messages.push(`${names.join(", ")} ${which.slice(0, -1)} for ${what} ${container.name}`)
      return Object.fromEntries(names.map((name) => [name, defaults[name]!]))
    }
    const addedDefaults = { requests: missing("requests", requests!), limits: missing("limits", limits!) }
    const mergedField = (which: "limits" | "requests"): object => {
      const amounts = { ...resources?.[which], ...addedDefaults[which] }
      return Object.keys(amounts).length === 0 ? {} : { [which]: amounts }
    }
    return { ...container, resources: { ...resources, ...mergedField("requests"), ...mergedField("limits") } }
  }
  const containers = spec.containers.map(containerDefaulter("container"))
  const initContainers = spec.initContainers?.map(containerDefaulter("init container"))
  return messages.length === 0 ? { spec, messages: "" } : { messages: messages.join("; "),
    spec: { ...spec, containers, ...(initContainers === undefined ? {} : { initContainers }) } }
}

/** Adds the default requests and limits that the pod's containers omit. */
export const withDefaultLimits = (pod: Pod, ranges: ReadonlyArray<LimitRange>): Pod =>
  ranges.reduce((before: Pod, range): Pod => {
    let bySpec = defaultsCache.get(range)
    if (bySpec === undefined) defaultsCache.set(range, bySpec = new WeakMap())
    let result = bySpec.get(before.spec)
    if (result === undefined) bySpec.set(before.spec, result = applyDefaults(range, before.spec))
    const { messages, spec } = result
    if (messages === "") return before
    const annotations = { ...before.metadata.annotations, [annotation]: `LimitRanger plugin set: ${messages}` }
    return { ...before, spec, metadata: { ...before.metadata, annotations } }
  }, pod)

/** The requests and limits of a container or a pod. */
interface Resources {
  readonly requests: Quantities
  readonly limits: Quantities
}

const violationsOf = ({ max = none, maxLimitRequestRatio = none, min = none, type }: LimitRangeItem,
  { limits, requests }: Resources
): ReadonlyArray<string> => {
  const messages: Array<string> = []
  for (const [name, minimum] of Object.entries(min)) {
    const [request, limit] = [requests[name], limits[name]]
    const rule = `minimum ${name} usage per ${type} is ${minimum}`
    if (request === undefined) messages.push(`${rule}.  No request is specified`)
    else if (compareQuantities(request, minimum) < 0) messages.push(`${rule}, but request is ${request}`)
    else if (limit !== undefined
      && compareQuantities(limit, minimum) < 0) messages.push(`${rule}, but limit is ${limit}`)
  }
  for (const [name, maximum] of Object.entries(max)) {
    const [request, limit] = [requests[name], limits[name]]
    const rule = `maximum ${name} usage per ${type} is ${maximum}`
    if (limit === undefined) messages.push(`${rule}.  No limit is specified`)
    else if (compareQuantities(limit, maximum) > 0) messages.push(`${rule}, but limit is ${limit}`)
    else if (compareQuantities(request, maximum) > 0) messages.push(`${rule}, but request is ${request}`)
  }
  for (const [name, ratio_max] of Object.entries(maxLimitRequestRatio)) {
    const [request = "0", limit = "0"] = [requests[name], limits[name]]
    const rule = `${name} max limit to request ratio per ${type} is ${ratio_max}`
    const ratio = quantity(limit) / quantity(request)
    if (quantity(request) === 0) messages.push(`${rule}, but no request is specified or request is 0`)
    else if (quantity(limit) === 0) messages.push(`${rule}, but no limit is specified or limit is 0`)
    else if (ratio > quantity(ratio_max)) messages.push(`${rule}, but provided ratio is ${ratio.toFixed(6)}`)
  }
  return messages
}

const maxQuantity = (a: string, b: string): string => compareQuantities(a, b) < 0 ? b : a
const podTotal = (spec: PodSpec, which: "limits" | "requests"): Quantities => ({
  ...totalOf(spec, ({ resources }) => resources?.[which] ?? none, addQuantities, maxQuantity),
  ...only(podLevelOf(spec, which), ["cpu", "memory"])
})

/** The reason for rejecting the claim, or undefined if its request is within all limits. */
export const checkClaimLimits = (
  claim: PersistentVolumeClaim, ranges: ReadonlyArray<LimitRange>
): string | undefined => {
  const request = String(claim.spec.resources.requests?.["storage"] ?? 0)
  for (const { max, min, type } of ranges.flatMap(({ spec }) => spec.limits)) {
    if (type !== "PersistentVolumeClaim") continue
    const detail = (bound: string): string => `storage usage per ${type} is ${bound}, but request is ${request}`
    const { storage: least = request } = min ?? none
    if (compareQuantities(request, least) < 0) return `minimum ${detail(least)}`
    const { storage: most = request } = max ?? none
    if (compareQuantities(request, most) > 0) return `maximum ${detail(most)}`
  }
  return undefined
}

/** The reason for rejecting the pod, or undefined if it is within all limits. */
export const checkLimits = ({ spec }: Pod, ranges: ReadonlyArray<LimitRange>): string | undefined => {
  for (const range of ranges) {
    const messages = range.spec.limits.flatMap((item) => item.type === "Pod"
      ? violationsOf(item, { requests: podTotal(spec, "requests"), limits: podTotal(spec, "limits") })
      : item.type !== "Container" ? []
      : [...spec.containers, ...spec.initContainers ?? []].flatMap(({ resources }) =>
        violationsOf(item, { requests: resources?.requests ?? none, limits: resources?.limits ?? none })))
    const distinct = [...new Set(messages)]
    if (distinct.length > 0) return distinct.length === 1 ? distinct[0] : `[${distinct.join(", ")}]`
  }
  return undefined
}
