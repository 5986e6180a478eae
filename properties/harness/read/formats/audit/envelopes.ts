/**
 * Takes audit events out of the envelopes in which webhooks, log shippers and cloud providers deliver them.
 *
 * Source: kubernetes.io/docs/reference/config-api/apiserver-audit.v1 (Event, EventList); the AKSAudit table and the
 * query response format of Azure Monitor, learn.microsoft.com/azure/azure-monitor/reference/tables/aksaudit.
 */
import { parseJson } from "#properties/harness/read/files/json-value.ts"
import { isTooDeep } from "#properties/harness/read/files/limits.ts"
import { fromGke } from "#properties/harness/read/formats/audit/gke.ts"
import { type AuditEvent, truncated } from "#properties/harness/read/formats/audit/write.ts"

/** "unreadable": an audit event that is damaged. */
export type Unwrapped = AuditEvent | "other-log" | "unreadable" | "unrecognized"

/** EventList, CloudWatch Logs (query, subscription, Logs Insights), Azure Event Hubs and Cloud Logging. */
const batches = ["items", "events", "logEvents", "results", "records", "entries"]
/** CloudWatch Logs, Azure diagnostics, the AzureDiagnostics table, Cloud Logging and container log files. */
const wrappers = ["message", "@message", "properties", "log", "log_s", "jsonPayload", "textPayload"]

const parsed = (text: string): unknown => {
  const value = parseJson(text)
  return isTooDeep(value) ? undefined : value
}

/** A log service cuts long lines. An API server writes the bodies after the fields that identify the request. */
export const salvaged = (text: string): AuditEvent | undefined => {
  const bodies = text.search(/,\s*"(?:request|response)Object"\s*:/)
  const event = bodies < 0 ? undefined : parsed(`${text.slice(Math.max(0, text.indexOf("{\"")), bodies)}}`)
  return isEvent(event) ? { ...event, annotations: { [truncated]: "true" } } : undefined
}

const isEvent = (value: any): value is AuditEvent =>
  typeof value?.verb === "string" && (typeof value.stage === "string" || typeof value.auditID === "string")

/** A row of AKSAudit or AKSAuditAdmin. Queries return its dynamic columns as JSON in strings. */
const fromAks = (row: any): AuditEvent => {
  const column = (name: string): any => typeof row[name] === "string" ? parsed(row[name]) : row[name] ?? undefined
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

/** Calls `found` for each audit event in `value`, and for each entry that is not one. `entry` is the batch's item. */
export const unwrap = (value: any, found: (event: Unwrapped, entry: unknown) => void, entry: unknown = value): void => {
  if (typeof value === "string") {
    if (!/^\s*\{/.test(value)) return found("other-log", entry)
    const inner = parsed(value)
    return inner === undefined ? found(salvaged(value) ?? "unreadable", entry) : unwrap(inner, found, entry)
  }
  if (typeof value !== "object" || value === null) return found("unrecognized", entry)
  if (isEvent(value)) return found(value, entry)
  if (value.protoPayload !== undefined) return found(fromGke(value) ?? "other-log", entry)
  if (typeof value.AuditId === "string") return found(fromAks(value), entry)
  if (Array.isArray(value)) {
    const message = value.find((cell) => cell?.field === "@message")
    if (message !== undefined) return unwrap(message.value, found, entry)
  }
  const items = Array.isArray(value) ? value : Array.isArray(value.tables) ? value.tables.flatMap(rowsOf)
    : batches.map((key) => value[key]).find(Array.isArray)
  if (items !== undefined) {
    for (const item of items) unwrap(item, found)
    return
  }
  const wrapper = wrappers.find((key) => value[key] !== undefined)
  return wrapper === undefined ? found("unrecognized", entry) : unwrap(value[wrapper], found, entry)
}
