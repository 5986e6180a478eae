/** Converts a Cloud Logging entry of GKE, whose `protoPayload` is a google.cloud.audit.AuditLog, to an audit event. */
import type { AuditEvent } from "#harness/recordings/read/formats/audit/write.ts"

/** The HTTP status of each google.rpc.Code. */
const httpCodes = [200, 499, 500, 400, 504, 404, 409, 403, 429, 400, 409, 400, 501, 500, 503, 500, 401]

const withoutType = (body: any): object | undefined => {
  if (typeof body !== "object" || body === null) return undefined
  const { "@type": _type, ...object } = body
  return Object.keys(object).length === 0 ? undefined : object
}

/** Parses "GROUP/VERSION[/namespaces/NAMESPACE]/RESOURCE[/NAME[/SUBRESOURCE]]". The core group is "core". */
const objectRefOf = (resourceName: string): AuditEvent["objectRef"] => {
  const [group, , ...path] = resourceName.split("/")
  const isNamespaced = path[0] === "namespaces" && path.length > 2 && path[2] !== "status" && path[2] !== "finalize"
  const [resource, name, subresource] = isNamespaced ? path.slice(2) : path
  return { apiGroup: group === "core" ? "" : group, namespace: isNamespaced ? path[1] : undefined, resource, name,
    subresource }
}

/** Returns undefined for an entry of a service other than Kubernetes. */
export const fromGke = (entry: any): AuditEvent | undefined => {
  const { methodName, request, requestMetadata, resourceName, response, serviceName, status } = entry.protoPayload ?? {}
  if (serviceName !== "k8s.io" || typeof methodName !== "string") return undefined
  const [requestObject, responseObject] = [withoutType(request), withoutType(response)]
  return {
    auditID: entry.operation?.id ?? entry.insertId, verb: methodName.slice(methodName.lastIndexOf(".") + 1),
    stage: entry.operation?.first === true && entry.operation.last !== true ? "RequestReceived" : "ResponseComplete",
    level: responseObject !== undefined ? "RequestResponse" : requestObject !== undefined ? "Request" : "Metadata",
    userAgent: requestMetadata?.callerSuppliedUserAgent, objectRef: objectRefOf(String(resourceName ?? "")),
    responseStatus: { code: httpCodes[status?.code ?? 0] ?? 500 }, requestObject, responseObject,
    stageTimestamp: entry.timestamp,
    annotations: entry.labels
  }
}
