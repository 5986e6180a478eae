/** The metav1.Status of every failure, with code, reason and details. Spec: model/api-server.ts. */
import { Schema } from "effect"
import type { Status, StatusReason } from "#model/objects/status.ts"
import { notReadyRetry_s, shutdownRetry_s, tooLargeRetry_s } from "#model/limits/api-server.ts"
import { json } from "#model/events/json.ts"
import { builtInKind } from "#model/kinds/catalogue.ts"
import type { Cause, Causes } from "#model/objects/causes.ts"

export type { Cause }

/** A request failed with this Status. */
export class ApiFailed extends Schema.TaggedError<ApiFailed>()("ApiFailed", { status: json<Status>() }) {}

type Details = NonNullable<Status["details"]>

export const failure = (
  code: number, reason: StatusReason | undefined, message: string, details?: Details
): Status => ({
  kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", code, message,
  ...(reason === undefined ? {} : { reason }), ...(details === undefined ? {} : { details })
})

/** Also accepts a subresource such as "deployments/scale". */
const groupOf = (subject: string): string => {
  const [resource = ""] = subject.split("/")
  return builtInKind(resource)?.group ?? ""
}
const withGroup = (text: string, group: string): string => group === "" ? text : `${text}.${group}`
/** "leases.coordination.k8s.io" */
const qualified = (resource: string): string => withGroup(resource, groupOf(resource))
const detailsOf = (kind: string, group: string, name: string): Details =>
  ({ ...(name === "" ? {} : { name }), ...(group === "" ? {} : { group }), kind })
/** A custom resource is named PLURAL.GROUP. */
const ofResource = (resource: string, name: string): Details => {
  const [plural = "", ...group] = resource.split(".")
  return detailsOf(plural, group.length === 0 ? groupOf(resource) : group.join(".").split("/")[0]!, name)
}

export const success = (code: number, details?: Details): Status => ({
  kind: "Status", apiVersion: "v1", metadata: {}, status: "Success", code, message: "",
  ...(details === undefined ? {} : { details })
})
/** The response to a deletion, for kinds that do not return the object. */
export const deleted = (resource: string, name: string, uid: string): Status =>
  success(200, { ...ofResource(resource, name), uid })
export const badRequest = (message: string): Status => failure(400, "BadRequest", message)
export const forbiddenTo = (resource: string, name: string, detail: string, causes?: Causes): Status =>
  failure(403, "Forbidden", `${qualified(resource)} "${name}" is forbidden: ${detail}`,
    { ...ofResource(resource, name), ...(causes === undefined ? {} : { causes }) })
export const notFound = (resource: string, name: string): Status =>
  failure(404, "NotFound", `${qualified(resource)} "${name}" not found`, ofResource(resource, name))
/** Nothing is served under the path. */
export const noSuchPath: Status = failure(404, "NotFound", "the server could not find the requested resource", {})
export const methodNotAllowed: Status =
  failure(405, "MethodNotAllowed", "the server does not allow this method on the requested resource", {})
/** A custom resource has no patch strategies. */
export const noStrategicMerge: Status = failure(415, "UnsupportedMediaType", "the body of the request was in an "
  + "unknown format - accepted media types include: application/json-patch+json, application/merge-patch+json, "
  + "application/apply-patch+yaml")
export const alreadyExists = (resource: string, name: string): Status =>
  failure(409, "AlreadyExists", `${qualified(resource)} "${name}" already exists`, ofResource(resource, name))
/** `subject` is a resource, a subresource, or a kind. */
export const conflict = (subject: string, name: string, message: string, group = groupOf(subject)): Status =>
  failure(409, "Conflict", `Operation cannot be fulfilled on ${withGroup(subject, group)} "${name}": ${message}`,
    detailsOf(subject, group, name))
export const modified = (resource: string, name: string): Status => conflict(resource, name,
  "the object has been modified; please apply your changes to the latest version and try again")
export const expired = (requested: number, oldest: number): Status =>
  failure(410, "Expired", `too old resource version: ${requested} (${oldest})`)

/** Several causes are deduplicated and put in brackets. */
const formatCauses = (causes: Causes): string => {
  const texts = [...new Set(causes.map(({ field, message }) => `${field}: ${message}`))]
  return texts.length === 1 ? texts[0]! : `[${texts.join(", ")}]`
}
export const invalidKind = (kind: string, group: string, name: string, causes: Causes): Status =>
  failure(422, "Invalid", `${withGroup(kind, group)} "${name}" is invalid: ${formatCauses(causes)}`,
    { ...detailsOf(kind, group, name), causes })
export const invalid = (resource: string, name: string, causes: Causes): Status =>
  invalidKind(builtInKind(resource)?.kind ?? resource, groupOf(resource), name, causes)
/** A well-formed patch that does not apply to this object. */
export const unprocessable = (message: string): Status => failure(422, "Invalid", message, {})
export const notReady = (resource: string): Status =>
  failure(429, "TooManyRequests", `storage is (re)initializing: ${resource}`,
    { kind: resource, retryAfterSeconds: notReadyRetry_s })
/** The pod's PodDisruptionBudget does not allow the eviction. */
export const budgetViolation = (detail: string, retryAfterSeconds?: number): Status => failure(429, "TooManyRequests",
  "Cannot evict pod as it would violate the pod's disruption budget.", {
    causes: [{ reason: "DisruptionBudget", message: detail }],
    ...(retryAfterSeconds === undefined ? {} : { retryAfterSeconds })
  })
export const shuttingDown: Status = failure(429, "TooManyRequests",
  "The apiserver is shutting down, please try again later.", { retryAfterSeconds: shutdownRetry_s })
/** A Go error without a Status, which becomes a 500 without a reason. */
export const plainError = (message: string): Status => failure(500, undefined, message)
/**
 * etcd rejected the request, which had no effect.
 * Deviates: An etcd timeout, whose outcome is unknown, is answered with 504. Kubernetes answers every etcd failure with
 * a 500 that has no reason. (row outage-timing)
 */
export const internalError = (message: string): Status => failure(500, "InternalError", `Internal error: ${message}`)
/** The request may have taken effect. */
export const outcomeUnknown = (message: string): Status => failure(504, "Timeout", message)
export const tooLargeVersion = (requested: number, current: number): Status =>
  failure(504, "Timeout", `Timeout: Too large resource version: ${requested}, current: ${current}`, {
    retryAfterSeconds: tooLargeRetry_s,
    causes: [{ reason: "ResourceVersionTooLarge", message: "Too large resource version", field: "" }]
  })
