/** What faults on single requests need to know of the protocols of the API server and of etcd. */
import type * as api from "#impl/ports/api.ts"
import type * as etcd from "#impl/ports/etcd.ts"
import type { FaultOf } from "#model/events/faults.ts"
import type { Status } from "#model/objects/status.ts"

type RequestFault = FaultOf<"request.fail">

/** A request on a connection, with the frames that a fault may put in the place of its response. */
export interface SentRequest {
  readonly id: number
  readonly verb: NonNullable<RequestFault["verb"]>
  /** With its subresource, as in "pods/status". */
  readonly resource: string
  readonly namespace?: string | undefined
  /** The response for each outcome that has one of its own. An outcome without one does not occur in the protocol. */
  readonly response: (outcome: "error" | "throttled" | "timeout") => object | undefined
  /** A request of another client that changes the object, if this request is conditional on its resourceVersion. */
  readonly rival?: (id: number) => object
  readonly isToEtcd: boolean
}

const failure = (code: number, reason: NonNullable<Status["reason"]>, message: string): Status =>
  ({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", code, reason, message })
/** Source: apiserver pkg/server/filters/priority-and-fairness.go tooManyRequests and timeout.go, v1.36. */
const statuses = {
  error: failure(500, "InternalError", "Internal error occurred: the request was not processed"),
  throttled: { ...failure(429, "TooManyRequests", "Too many requests, please try again later."),
    details: { retryAfterSeconds: 1 } },
  timeout: failure(504, "Timeout", "Timeout: request did not complete within the allotted timeout")
} as const

const versionOf = (request: api.Request): string | undefined =>
  request.verb === "update" ? request.object.metadata?.resourceVersion
  : request.verb === "delete" ? request.preconditions?.resourceVersion
  : request.verb === "patch" ? (request.patch as { readonly metadata?: api.Preconditions }).metadata?.resourceVersion
  : undefined

const rivalOf = (request: api.Request): Pick<SentRequest, "rival"> => {
  const version = versionOf(request) ?? ""
  if (version === "" || !("name" in request)) return {}
  const { name, namespace, resource } = request
  const patch = { metadata: { annotations: { "example.com/touched": version } } }
  return { rival: (id): api.ClientFrame =>
    ({ type: "request", id, userAgent: "kubectl", request: { verb: "patch", resource, namespace, name, patch } }) }
}

const toApiServer = (frame: api.ClientFrame): SentRequest | undefined => {
  if (frame.type !== "request") return undefined
  const { id, request } = frame
  const subresource = "subresource" in request && request.subresource !== undefined ? `/${request.subresource}` : ""
  return {
    id, verb: request.verb, resource: request.resource + subresource, isToEtcd: false, ...rivalOf(request),
    namespace: request.namespace,
    response: (outcome): api.ServerFrame => ({ type: "status", id, status: statuses[outcome] })
  }
}

const verbOf = (request: Exclude<etcd.Request, { readonly type: "compact" }>): SentRequest["verb"] =>
  request.type === "range" ? request.key.endsWith("/") ? "list" : "get"
  : request.success[0]?.type === "delete" ? "delete"
  : request.compare[0]?.equals === 0 ? "create" : "update"

/** Leaves out compactions and health checks, whose keys hold no object. */
const toEtcd = (frame: etcd.ClientFrame): SentRequest | undefined => {
  const { id } = frame
  const described = (key: string, verb: SentRequest["verb"], response: SentRequest["response"]) => {
    const resource = /^\/registry\/([^/]+)\//.exec(key)?.[1]
    return resource === undefined ? undefined : { id, verb, resource, response, isToEtcd: true }
  }
  if (frame.type === "watch") {
    return described(frame.prefix, "watch", (outcome): etcd.ServerFrame | undefined =>
      outcome === "error" ? { type: "watchCanceled", id, reason: "noLeader", compactRevision: 0 } : undefined)
  }
  if (frame.type !== "request" || frame.request.type === "compact") return undefined
  const { request } = frame
  return described(request.type === "range" ? request.key : request.success[0]?.key ?? "", verbOf(request),
    (outcome): etcd.ServerFrame | undefined => outcome === "throttled" ? undefined
      : { type: "response", id, response: { type: "error", code: outcome === "error" ? "noLeader" : "timeout" } })
}

/** Describes a frame that is sent to the process `peer`; undefined if it is no request to an API server or to etcd. */
export const requestIn = (frame: object, peer: string): SentRequest | undefined =>
  peer.startsWith("api-server/") ? toApiServer(frame as api.ClientFrame)
  : peer.startsWith("etcd/") ? toEtcd(frame as etcd.ClientFrame) : undefined

/** The id of the request that a client's frame cancels. */
export const cancelledBy = (frame: object): number | undefined => {
  const { id, type } = frame as api.ClientFrame | etcd.ClientFrame
  return type === "cancel" || type === "watchCancel" ? id : undefined
}
