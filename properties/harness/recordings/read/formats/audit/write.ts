/**
 * Reduces an audit event to the write that it describes.
 *
 * Source: apiserver pkg/audit/request.go (which level logs which body), plugin/pkg/audit/truncate/truncate.go,
 * pkg/endpoints/filters/audit.go (the stage Panic), pkg/endpoints/handlers/delete.go (DeleteOptions are the body or,
 * without one, the query), v1.36.
 */
import { epoch_ms } from "#model/limits.ts"
import type { Account, SkipReason } from "#harness/recordings/read/account.ts"
import { groupOf, resourceIn } from "#harness/recordings/read/resource.ts"

type Maybe<T> = { readonly [K in keyof T]?: T[K] | undefined }
/** Any field may be absent, or of another type. */
export type AuditEvent = Maybe<{
  auditID: string; level: string; stage: string; verb: string; userAgent: string; requestURI: string
  objectRef: Maybe<Record<"apiGroup" | "resource" | "namespace" | "name" | "subresource", string>>
  responseStatus: Maybe<{ code: number; reason: string }>
  requestObject: any; responseObject: any; annotations: Readonly<Record<string, string>>
  requestReceivedTimestamp: string; stageTimestamp: string
}>

export const truncated = "audit.k8s.io/truncated"

export interface DeleteOptions {
  /** The preconditions: "" and 0 for none. */
  readonly uid: string
  readonly resourceVersion: number
  readonly grace_s: number | undefined
  /** The propagation policy adds a finalizer. */
  readonly addsFinalizer: boolean
}

export interface Write {
  /** When the server received the request, and when it responded. */
  readonly received_ms: number
  readonly at_ms: number
  readonly where: string
  readonly account: Account
  readonly id: string
  readonly agent: string
  readonly verb: string
  readonly resource: string
  readonly subresource: string
  /** "" for a cluster-scoped resource. */
  readonly namespace: string
  /** "namespace/name", or "name". */
  readonly name: string
  /** "unknown": the write may have been committed. */
  readonly outcome: "done" | "rejected" | "unknown"
  readonly code: number
  readonly reason: string
  readonly isTruncated: boolean
  /** The resourceVersion in the body of an update or patch; 0 for none. */
  readonly expected: number
  /** The target of a binding. */
  readonly node: string | undefined
  /** Undefined if the log does not show them, which is not the same as a request without options. */
  readonly options: DeleteOptions | undefined
  readonly response: any
}

const writeVerbs: ReadonlySet<unknown> = new Set(["create", "update", "patch", "delete", "deletecollection"])
/** These subresources and resources store nothing. */
const unstoredPattern = /^(?:token|exec|attach|portforward|proxy|log)$|reviews@auth\w+\.k8s\.io$/

const text = (value: unknown): string => typeof value === "string" ? value : ""
const timeOf = (timestamp: unknown): number => Date.parse(text(timestamp)) - epoch_ms
export const timeOfEvent = ({ stageTimestamp }: AuditEvent): number => timeOf(stageTimestamp)
const bodyOf = (value: any): any => typeof value === "object" && value !== null ? value : undefined

const optionsOf = (body: any): DeleteOptions => {
  const grace_s = Number(body.gracePeriodSeconds ?? NaN)
  return {
    uid: text(body.preconditions?.uid), resourceVersion: Number(body.preconditions?.resourceVersion) || 0,
    grace_s: Number.isNaN(grace_s) ? undefined : grace_s,
    addsFinalizer: ["Orphan", "Foreground"].includes(body.propagationPolicy) || `${body.orphanDependents}` === "true"
  }
}

const resourceOfEvent = ({ objectRef, requestURI, responseObject }: AuditEvent): string => {
  const uri = /^\/(?:api|apis\/([^/]+))\//.exec(text(requestURI))
  const group = objectRef!.apiGroup ?? (uri === null ? groupOf(responseObject?.apiVersion) : uri[1])
  return resourceIn(text(group), objectRef!.resource!)
}

const outcomeOf = (code: number, { responseObject, stage }: AuditEvent): Write["outcome"] =>
  stage === "Panic" ? "unknown" : code >= 400 && code < 499 ? "rejected"
    : (code >= 200 && code < 300) || (code === 0 && responseObject?.metadata?.uid !== undefined) ? "done" : "unknown"

/** The write, or why the event is skipped. `previous_ms` is the time for an event that has none. */
export const writeOf = (
  event: AuditEvent, where: string, account: Account, previous_ms: number
): Write | SkipReason => {
  const { level, objectRef, stage = "ResponseComplete", verb } = event
  if (!writeVerbs.has(verb)) return "read"
  if (stage !== "ResponseComplete" && stage !== "Panic") return "stage"
  if (typeof objectRef?.resource !== "string") return "not-stored"
  const [resource, subresource] = [resourceOfEvent(event), text(objectRef.subresource)]
  if (unstoredPattern.test(subresource) || unstoredPattern.test(resource)) return "not-stored"
  const [request, response] = [bodyOf(event.requestObject), bodyOf(event.responseObject)]
  const query = Object.fromEntries(new URLSearchParams(text(event.requestURI).split("?")[1]))
  const isDeletion = verb === "delete" || verb === "deletecollection"
  const deleteOptions = subresource === "eviction" ? request?.deleteOptions : isDeletion ? request : undefined
  if (query["dryRun"] === "All" || deleteOptions?.dryRun?.length > 0) return "dry-run"
  const isTruncated = event.annotations?.[truncated] === "true"
  const code = Number(event.responseStatus?.code) || 0
  const outcome = outcomeOf(code, event)
  // A request may be rejected before its body is read.
  const showsOptions = request !== undefined || (!isTruncated && level !== "Metadata" && outcome === "done" &&
    (level !== undefined || response !== undefined))
  const namespace = resource === "namespaces" ? "" : text(objectRef.namespace ?? response?.metadata?.namespace)
  const name = text(objectRef.name) || text(response?.metadata?.name ?? response?.details?.name)
  const [received_ms, responded_ms] = [timeOf(event.requestReceivedTimestamp), timeOfEvent(event)]
  const at_ms = [responded_ms, received_ms, previous_ms].find(Number.isFinite) ?? 0
  return {
    received_ms: received_ms < at_ms ? received_ms : at_ms, at_ms, where, account, id: text(event.auditID) || where,
    agent: text(event.userAgent).split("/")[0]!, verb: verb!, resource, subresource, namespace,
    name: namespace === "" ? name : `${namespace}/${name}`, outcome, code, isTruncated, response,
    reason: text(response?.reason ?? event.responseStatus?.reason),
    expected: isDeletion ? 0 : Number(request?.metadata?.resourceVersion) || 0,
    node: subresource === "binding" ? text(request?.target?.name) || undefined : undefined,
    options: showsOptions && (isDeletion || subresource === "eviction") ? optionsOf(deleteOptions ?? query) : undefined
  }
}
