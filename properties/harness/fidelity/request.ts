/** Translates a recorded HTTP request to the simulator's wire format, or gives the reason why it cannot. */
import type { FieldValidation, PatchType, PropagationPolicy, Request } from "#impl/ports/api.ts"
import type { Json, Recorded } from "#properties/harness/fidelity/recorded-requests.ts"
import { kinds, isResource, type Resource } from "#model/kinds.ts"

export interface RequestTarget {
  readonly resource: string
  readonly namespace: string
  readonly name: string
  readonly subresource: string
}
/** Parses a URL path into resource, namespace, name and subresource. */
export const targetOf = (path: string): RequestTarget => {
  const parts = path.split("?")[0]!.split("/").filter((part) => part !== "")
  const segments = parts.slice(parts[0] === "api" ? 2 : 3)
  const isNamespaced = segments[0] === "namespaces" && segments.length > 2
    && !["status", "finalize", "scale"].includes(segments[2]!)
  const [resource = "", name = "", subresource = ""] = isNamespaced ? segments.slice(2) : segments
  return { resource, name, subresource, namespace: isNamespaced ? segments[1]! : "" }
}

export type Translation =
  | { readonly type: "now"; readonly resource: Resource; readonly request: Request }
  /** The request needs a feature that is not simulated. */
  | { readonly type: "later"; readonly resource: string; readonly feature: string }

const patchTypes: Readonly<Record<string, PatchType>> = {
  "application/merge-patch+json": "merge", "application/json-patch+json": "json",
  "application/strategic-merge-patch+json": "strategic"
}

/** The missing feature that the request needs, if any. */
const missingFeature = (
  { accept, body, path, type }: Recorded, { resource, subresource }: RequestTarget, optional: ReadonlyArray<string>
): string | undefined => {
  const query = new URLSearchParams(path.split("?")[1] ?? "")
  if (!isResource(resource) || (kinds[resource].isOptional === true && !optional.includes(resource))) return "kind"
  if (accept.includes("as=")) return "table or metadata only"
  if (type === "application/apply-patch+yaml" || query.has("force")) return "apply"
  if (type !== "" && patchTypes[type] === undefined && type !== "application/json") return "wire: media type"
  if (query.has("continue")) return "pages"
  if (subresource === "nonsense") return "wire: path"
  if (subresource !== "" && !["status", "binding", "eviction", "finalize", "scale"].includes(subresource)) {
    return `subresource ${subresource}`
  }
  if (subresource === "status" && !kinds[resource].subresources.includes("status")) return "wire: path"
  if (typeof body === "string" && parseBody(body) === undefined) return "wire: body"
  return undefined
}

/** Parses a body that was sent verbatim. Returns undefined if it is not JSON. */
const parseBody = (text: string): unknown => {
  try {
    return JSON.parse(text) as unknown
  } catch {
    return undefined
  }
}

const withoutUndefined = <T extends object>(object: T): T =>
  Object.fromEntries(Object.entries(object).filter(([, value]) => value !== undefined)) as T

/** The simulated server serves no request, not even its own, before the system namespaces exist. */
const isTooEarly = ({ answer, by, code }: Recorded): boolean => by === "system:apiserver" && code === 404
  && (answer as { readonly details?: Json }).details?.["kind"] === "namespaces"

/** `optional`: the optional resources that the cluster serves. */
export const translate = (recorded: Recorded, optional: ReadonlyArray<string> = []): Translation => {
  const target = targetOf(recorded.path)
  const feature = isTooEarly(recorded) ? "before the system's namespaces"
    : missingFeature(recorded, target, optional)
  const { name, namespace, resource, subresource } = target
  if (feature !== undefined) return { type: "later", resource, feature }
  const query = new URLSearchParams(recorded.path.split("?")[1] ?? "")
  const body = (typeof recorded.body === "string" ? parseBody(recorded.body) : recorded.body) as Json | undefined
  const options = {
    dryRun: query.has("dryRun") || undefined,
    fieldValidation: (query.get("fieldValidation") ?? undefined) as FieldValidation | undefined
  }
  const selection = {
    namespace: namespace === "" ? undefined : namespace,
    fieldSelector: query.get("fieldSelector") ?? undefined, labelSelector: query.get("labelSelector") ?? undefined
  }
  const { gracePeriodSeconds, preconditions, propagationPolicy } = (body ?? {}) as {
    readonly gracePeriodSeconds?: number
    readonly preconditions?: object
    readonly propagationPolicy?: PropagationPolicy
  }
  const deletion = { dryRun: options.dryRun, gracePeriodSeconds, preconditions,
    propagationPolicy: propagationPolicy ?? query.get("propagationPolicy") ?? undefined }
  const buildRequest = (): object => {
    switch (recorded.method) {
      case "GET":
        return name === "" ? { verb: "list", resource, ...selection, resourceVersion: query.get("resourceVersion")
          ?? undefined, resourceVersionMatch: query.get("resourceVersionMatch") ?? undefined }
          : { verb: "get", resource, namespace, name, subresource: subresource === "scale" ? subresource : undefined }
      case "POST":
        return subresource === "binding" || subresource === "eviction"
          ? { verb: "create", resource, namespace, name, subresource, object: body, dryRun: options.dryRun }
          : { verb: "create", resource, namespace, object: body, ...options }
      case "PUT":
        return { verb: "update", resource, namespace, name, object: body, ...options,
          subresource: subresource === "" ? undefined : subresource }
      case "PATCH":
        return { verb: "patch", resource, namespace, name, patch: body, type: patchTypes[recorded.type], ...options,
          subresource: subresource === "" ? undefined : subresource }
      default:
        return name === "" ? { verb: "deletecollection", resource, ...selection, ...deletion }
          : { verb: "delete", resource, namespace, name, ...deletion }
    }
  }
  return { type: "now", resource: resource as Resource, request: withoutUndefined(buildRequest()) as Request }
}
