/**
 * Checks that a controller's report of a write matches its client's events for the request: the same verb, resource,
 * name and outcome.
 */
import { Iterable } from "effect"
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { Event } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { isLongPast } from "#properties/kubernetes/controller/expiry.ts"
import { lag_ms } from "#properties/framework/specification/recent.ts"
import type { History } from "#properties/framework/history.ts"
import { resourcesIn } from "#properties/framework/history/store.ts"
import { backTo } from "#properties/framework/history/versioned.ts"

export type Sent = Extract<Event, { readonly type: "request.sent" }>
export type Ending = Extract<Event,
  { readonly type: "request.answered" | "request.outcomeUnknown" | "request.unreached" }>
type Report = Extract<Event, { readonly type: "sync.wrote" | "sync.failed" }>

/** The failure reason as controllers report it; undefined if the request succeeded. */
export const failureOf = (ending: Ending): string | undefined =>
  ending.type === "request.outcomeUnknown" ? "unknown" : ending.type === "request.unreached" ? "unreachable"
    : ending.reason ?? (ending.code >= 300 ? `${ending.code}` : undefined)

const nameIn = (key: string): string => key.slice(key.indexOf("/") + 1)

/** True if the object has the request's key; undefined if the history lacks it. Most requests carry no uid. */
const isNamed = ({ now }: History, uid: string, { key, resource }: Sent): boolean | undefined => {
  const kept = resourcesIn(now).find((one) => one === resource)
  const meant = kept === undefined ? undefined : now[kept].known(uid)
  if (meant === undefined) return undefined
  const isNamespaced = "namespace" in meant.metadata
  return isNamespaced ? keyOf(meant) === key : meant.metadata.name === nameIn(key)
}

/**
 * Events show only Forbidden, not its cause. The server decides from its cached namespace, which may be of any age from
 * the first fault until the cluster has long been fault-free.
 */
const wasTerminating = (history: History, { key }: Sent, at_ms: number): boolean =>
  Iterable.some(backTo(history.now.namespaces.history(key.slice(0, key.indexOf("/"))), (version) =>
    history.faultFree.isSinceStart ? at_ms - version.at_ms > lag_ms : isLongPast(history, version.at_ms, at_ms)),
  ({ object }) => object !== undefined && hasDeletionTimestamp(object))

/** `sent` is undefined for a request that was never sent, whose details no event records. */
export const reportMatches = (
  history: History, sent: Sent | undefined, ending: Ending, report: Report, at_ms: number
): boolean => {
  if (sent === undefined) return report.type === "sync.failed" && report.reason === failureOf(ending)
  if (report.verb !== sent.verb || report.resource !== sent.resource
    || report.subresource !== sent.subresource) return false
  // For a deletecollection, the reported uid is that of the object being synced.
  const isMeant = (): boolean | undefined =>
    report.uid === undefined || report.verb === "deletecollection" || isNamed(history, report.uid, sent)
  if (report.type === "sync.failed") {
    const failure = failureOf(ending)
    return isMeant() !== false && (report.reason === "NamespaceTerminating"
      ? failure === "Forbidden" && wasTerminating(history, sent, at_ms) : report.reason === failure)
  }
  if (ending.type !== "request.answered") return false
  if (!report.verb.startsWith("delete")) return ending.uid === report.uid && ending.revision === report.revision
  // A deletion may return no object, or hit a later object with the same name. Its revision is not compared.
  return ending.uid === report.uid || (isMeant() ?? ending.uid === undefined)
}
