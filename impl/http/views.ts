/**
 * The APIs that are another form of a stored kind: events.k8s.io/v1, autoscaling/v1, the approval of a certificate
 * signing request, and the bindings resource. The simulated API server sees only requests for the stored form.
 *
 * Source: kubernetes pkg/apis/{events,autoscaling}/v1/conversion.go, v1.36.
 * Deviates: For a resource that is served as a view of another, errors and managedFields name the fields of the stored
 * form, and events.k8s.io/v1 has no validation of its own. autoscaling/v1 keeps other metrics and the behavior in one
 * annotation of Plimsoll's, and omits other current metrics and the conditions. An approval is a write to the status.
 * (row client-requests)
 */
import type { ApiResource, View } from "#impl/http/api-resources.ts"
import type { Target } from "#impl/http/paths.ts"
import { invalidRequest, notSimulated } from "#impl/http/refusals.ts"
import type { Request } from "#impl/ports/api.ts"
import type { HorizontalPodAutoscaler } from "#model/objects/horizontal-pod-autoscaler.ts"
import { isRecord } from "#model/objects/record.ts"

type Fields = Readonly<Record<string, unknown>>

/** From events.k8s.io/v1 to the core group. */
const eventFields: ReadonlyMap<string, string> = new Map(Object.entries({
  regarding: "involvedObject", note: "message", reportingController: "reportingComponent", deprecatedSource: "source",
  deprecatedFirstTimestamp: "firstTimestamp", deprecatedLastTimestamp: "lastTimestamp", deprecatedCount: "count"
}))
const renaming = (names: ReadonlyMap<string, string>) => (object: Fields): Fields =>
  Object.fromEntries(Object.entries(object).map(([key, value]) => [names.get(key) ?? key, value]))
const storedEventField = (name: string): string => eventFields.get(name) ?? name

const events: View = {
  storedVersion: "v1", toStored: renaming(eventFields),
  fromStored: renaming(new Map([...eventFields].map(([served, stored]) => [stored, served]))),
  pointer: (given) => given.replace(/(?<=^\/)\w+/, storedEventField),
  fieldSelector: (given) => given.replace(/(?<=^|,)\w+/g, storedEventField)
}

/** Lets a client of autoscaling/v1 write an object back without losing what that version cannot express. */
const carried = "plimsoll/autoscaling-v2"

const autoscalerFromStored = (object: Fields): Fields => {
  const { metadata, spec: { behavior, metrics = [], ...spec }, status } = object as unknown as HorizontalPodAutoscaler
  const { conditions: _conditions, currentMetrics, ...counts } = status
  const cpu = metrics.find(({ resource }) => resource?.name === "cpu" && resource.target.averageUtilization)
  const current = currentMetrics?.find(({ resource }) => resource?.name === "cpu")?.resource?.current
  const others = metrics.filter((one) => one !== cpu)
  return {
    ...object,
    metadata: others.length === 0 && behavior === undefined ? metadata
      : { ...metadata, annotations: { ...metadata.annotations, [carried]: JSON.stringify({ behavior, others }) } },
    spec: { ...spec, targetCPUUtilizationPercentage: cpu?.resource!.target.averageUtilization },
    status: { currentReplicas: 0, ...counts, currentCPUUtilizationPercentage: current?.averageUtilization }
  }
}

const carriedIn = (text: unknown): Fields => {
  try {
    return { ...JSON.parse(String(text ?? "{}")) as Fields }
  } catch {
    throw invalidRequest(`the annotation ${carried} is not JSON`)
  }
}

const autoscalerToStored = (given: Fields): Fields => {
  const { metadata, spec, status } = given
  const stored = { ...given }
  const { [carried]: text, ...annotations } =
    isRecord(metadata) && isRecord(metadata["annotations"]) ? metadata["annotations"] : {} as Fields
  if (text !== undefined) stored["metadata"] = { ...metadata as Fields, annotations }
  const cpu = (averageUtilization: unknown, as: "target" | "current"): ReadonlyArray<object> =>
    averageUtilization === undefined || averageUtilization === null ? [] : [{ type: "Resource",
      resource: { name: "cpu", [as]: { ...as === "target" ? { type: "Utilization" } : {}, averageUtilization } } }]
  if (isRecord(spec)) {
    const { behavior, others } = carriedIn(text)
    const { targetCPUUtilizationPercentage: target, ...rest } = spec
    const metrics = [...Array.isArray(others) ? others as ReadonlyArray<unknown> : [], ...cpu(target, "target")]
    stored["spec"] = { ...rest, behavior, metrics: metrics.length > 0 ? metrics : target }
  }
  if (isRecord(status)) {
    const { currentCPUUtilizationPercentage: current, ...rest } = status
    stored["status"] = { ...rest, currentMetrics: current === undefined ? undefined : cpu(current, "current") }
  }
  return stored
}

const autoscalers: View = {
  storedVersion: "autoscaling/v2", fromStored: autoscalerFromStored, toStored: autoscalerToStored,
  fieldSelector: (given) => given,
  pointer: (given) => {
    if (/^\/(spec|status)(\/\w+CPUUtilizationPercentage)?$/.test(given)) {
      throw notSimulated(`a JSON patch of ${given} in autoscaling/v1; use a merge patch or autoscaling/v2`)
    }
    return given
  }
}

const formsOf = (stored: ApiResource): ReadonlyArray<ApiResource> => {
  switch (stored.resource as string) {
    case "events":
      return [stored, { ...stored, group: "events.k8s.io", schema: "io.k8s.api.events.v1.Event", view: events }]
    case "horizontalpodautoscalers":
      return [stored,
        { ...stored, version: "v1", schema: "io.k8s.api.autoscaling.v1.HorizontalPodAutoscaler", view: autoscalers }]
    case "certificatesigningrequests":
      return [{ ...stored, subresources: ["approval", ...stored.subresources] }]
    default:
      return [stored]
  }
}

const known = new WeakMap<object, ReadonlyArray<ApiResource>>()

/** The stored resources and their views. Returns the same array for the same array. */
export const withViews = (stored: ReadonlyArray<ApiResource>): ReadonlyArray<ApiResource> => {
  if (!known.has(stored)) known.set(stored, stored.flatMap(formsOf))
  return known.get(stored)!
}

const inStoredVersion = (view: View, servedVersion: string, given: Fields): Fields => {
  const { apiVersion = servedVersion } = given
  if (apiVersion === servedVersion) return { ...view.toStored(given), apiVersion: view.storedVersion }
  throw invalidRequest(`the API version in the data (${JSON.stringify(apiVersion)}) does not match the expected API `
    + `version (${servedVersion})`)
}

const storedOperation = (view: View, operation: unknown): unknown => !isRecord(operation) ? operation
  : Object.fromEntries(Object.entries(operation).map(([key, value]) =>
    [key, (key === "path" || key === "from") && typeof value === "string" ? view.pointer(value) : value]))

/** An update of the approval changes the conditions only. */
const approval = (request: Request): object => {
  if (request.verb !== "update") return request.verb === "patch" ? { ...request, subresource: "status" } : request
  const { object, ...rest } = request
  const { metadata: { resourceVersion, uid }, status } = object as { metadata: Fields; status?: Fields | null }
  return { ...rest, verb: "patch", subresource: "status", type: "merge", patch: {
    metadata: { resourceVersion: resourceVersion || undefined, uid: uid || undefined },
    status: { conditions: status?.["conditions"] ?? null }
  } }
}

/** The request for the stored form. Throws Refusal. */
export const storedRequest = ({ resource: { group, version, view }, subresource }: Target, given: Request): Request => {
  if (subresource === "approval") return approval(given) as Request
  if (view === undefined) return given
  const { fieldSelector, object, patch } = given as { fieldSelector?: string; object?: Fields; patch?: Fields }
  const converted = (body: Fields): Fields => inStoredVersion(view, `${group}/${version}`, body)
  return {
    ...given, ...fieldSelector && { fieldSelector: view.fieldSelector(fieldSelector) },
    ...object && { object: converted(object) },
    ...patch && { patch: Array.isArray(patch) ? patch.map((one) => storedOperation(view, one)) : converted(patch) }
  } as Request
}

/** For a POST to the bindings of a namespace, the path of the binding of the pod that the body names. */
export const podBindingPath = (path: string, body: () => object): string | undefined => {
  const namespace = /^(\/api\/v1\/namespaces\/[^/]+)\/bindings$/.exec(path)?.[1]
  if (namespace === undefined) return undefined
  const { name } = (body() as { readonly metadata?: Fields | null }).metadata ?? {}
  if (typeof name !== "string" || !/^[\w.-]+$/.test(name)) throw invalidRequest("metadata.name: expected a pod's name")
  return `${namespace}/pods/${name}/binding`
}
