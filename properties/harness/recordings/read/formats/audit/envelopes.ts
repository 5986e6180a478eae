/**
 * Takes audit events out of the envelopes in which webhooks, log shippers and cloud providers deliver them.
 *
 * Source: kubernetes.io/docs/reference/config-api/apiserver-audit.v1 (Event, EventList); the AKSAudit table and the
 * query response format of Azure Monitor, learn.microsoft.com/azure/azure-monitor/reference/tables/aksaudit.
 */
import { parseJson } from "#harness/files/json-value.ts"
import { isTooDeep } from "#harness/files/limits.ts"
import { fromGke } from "#harness/recordings/read/formats/audit/gke.ts"
import { type AuditEvent, truncated } from "#harness/recordings/read/formats/audit/write.ts"

/** "unreadable": an audit event that is damaged. */
export type Unwrapped = AuditEvent | "other-log" | "unreadable" | "unrecognized"

/** EventList, CloudWatch Logs (query, subscription, Logs Insights), Azure Event Hubs and Cloud Logging. */
const batchKeys = ["items", "events", "logEvents", "results", "records", "entries"]
/** CloudWatch Logs, Azure diagnostics, the AzureDiagnostics table, Cloud Logging and container log files. */
const wrapperKeys = ["message", "@message", "properties", "log", "log_s", "jsonPayload", "textPayload"]

const parseWithinLimits = (text: string): unknown => {
  const value = parseJson(text)
  return isTooDeep(value) ? undefined : value
}

/**
 * Recovers an event without its bodies from a line that a log service has cut. An API server writes the bodies after
 * the fields that identify the request.
 */
export const salvageEvent = (text: string): AuditEvent | undefined => {
  const bodies = text.search(/,\s*"(?:request|response)Object"\s*:/)
  const event = bodies < 0 ? undefined : parseWithinLimits(`${text.slice(Math.max(0, text.indexOf("{\"")), bodies)}}`)
  return isEvent(event) ? { ...event, annotations: { [truncated]: "true" } } : undefined
}

const isEvent = (value: any): value is AuditEvent =>
  typeof value?.verb === "string" && (typeof value.stage === "string" || typeof value.auditID === "string")

/** A row of AKSAudit or AKSAuditAdmin. Queries return its dynamic columns as JSON in strings. */
const fromAks = (row: any): AuditEvent => {
  const column = (name: string): any =>
    typeof row[name] === "string" ? parseWithinLimits(row[name]) : row[name] ?? undefined
  const isTooBig = [row.RequestObject, row.ResponseObject].some((body) => /^"?skipped-too-big/.test(
    typeof body === "string" ? body : ""))
  const body = (name: string): unknown => isTooBig ? undefined : column(name)
  return {
    auditID: row.AuditId, level: row.Level, stage: row.Stage, verb: row.Verb, requestURI: row.RequestUri,
    userAgent: row.UserAgent, objectRef: column("ObjectRef"), responseStatus: column("ResponseStatus"),
    requestObject: body("RequestObject"), responseObject: body("ResponseObject"),
    requestReceivedTimestamp: row.RequestReceivedTime, stageTimestamp: row.StageReceivedTime ?? row.TimeGenerated,
    annotations: isTooBig ? { [truncated]: "true" } : column("Annotations")
  }
}

/** The rows of a Log Analytics response, as objects. */
const rowsOf = (table: any): ReadonlyArray<unknown> => !Array.isArray(table?.rows) || !Array.isArray(table.columns) ? []
  : table.rows.map((row: any) => Object.fromEntries(table.columns.map((one: any, i: number) => [one?.name, row?.[i]])))

/** Calls `onFound` for each audit event in `value`, and for each entry that is not one. `entry` is the batch's item. */
export const unwrap =
  (value: any, onFound: (event: Unwrapped, entry: unknown) => void, entry: unknown = value): void => {
  if (typeof value === "string") {
    if (!/^\s*\{/.test(value)) return onFound("other-log", entry)
    const inner = parseWithinLimits(value)
    return inner === undefined ? onFound(salvageEvent(value) ?? "unreadable", entry) : unwrap(inner, onFound, entry)
  }
  if (typeof value !== "object" || value === null) return onFound("unrecognized", entry)
  if (isEvent(value)) return onFound(value, entry)
  if (value.protoPayload !== undefined) return onFound(fromGke(value) ?? "other-log", entry)
  if (typeof value.AuditId === "string") return onFound(fromAks(value), entry)
  if (Array.isArray(value)) {
    const message = value.find((cell) => cell?.field === "@message")
    if (message !== undefined) return unwrap(message.value, onFound, entry)
  }
  const items = Array.isArray(value) ? value : Array.isArray(value.tables) ? value.tables.flatMap(rowsOf)
    : batchKeys.map((key) => value[key]).find(Array.isArray)
  if (items !== undefined) {
    for (const item of items) unwrap(item, onFound)
    return
  }
  const wrapper = wrapperKeys.find((key) => value[key] !== undefined)
  return wrapper === undefined ? onFound("unrecognized", entry) : unwrap(value[wrapper], onFound, entry)
}
