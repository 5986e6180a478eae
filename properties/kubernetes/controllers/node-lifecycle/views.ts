/** Which commits are the node controller's, and which versions of an object it can have acted on. */
import type { Line } from "#model/events.ts"
import { externalWriter } from "#model/events/api-server.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import type { AnyObjects } from "#model/observed.ts"
import { inFlight_ms } from "#properties/kubernetes/controllers/node-lifecycle/committed-nodes.ts"
import type { History } from "#properties/framework/history.ts"
import { sync_ms } from "#properties/framework/history/bounds.ts"
import { type ClientKind, writerOf } from "#properties/framework/history/clients.ts"
import { backTo, type Version } from "#properties/framework/history/versioned.ts"

type Watched = "nodes" | "pods" | "leases"

export const clientOf = ({ views }: History): ClientKind => views.clientOf("node-lifecycle")

/** True if the process that runs the controller made the commit. Any commit of a recording may be its own. */
export const isByManager = ({ views }: History, line: Line): boolean =>
  views.isBy(line, "controller-manager") &&
  views.isExternal("node-lifecycle") === (writerOf(line)?.startsWith(externalWriter) === true)

/** A recording does not show what delays a write, and a paused former leader may write after any time. */
const decidedSince_ms = ({ holders, limits, requests }: History, line: Line): number => {
  const passes_ms = 2 * limits.nodeMonitorPeriod_ms
  const sync = requests.at(line)?.sync
  if (sync !== undefined) return sync.at_ms - passes_ms
  if (requests.hasFaults) return line.at_ms - sync_ms - passes_ms
  const holder = holders.of("kube-controller-manager", line.at_ms)
  const hasTakenOver = holder?.isSuccessor === true && line.at_ms - holder.since_ms < requestTimeout_ms
  return hasTakenOver ? -Infinity : line.at_ms - inFlight_ms
}

/** The last pass before this write had the resource's commits up to this time. */
export const passObserved_ms = (history: History, line: Line, resource: Watched): number =>
  history.views.of(line, { decidedSince_ms: decidedSince_ms(history, line) }).observedUntil_ms(resource)

/** Returns a test for the commits of the resource that the writer of this commit had observed. */
export const observedAt = (
  history: History,
  line: Line,
  resource: Watched
): ((commit: Pick<Version<unknown>, "at_ms" | "revision">) => boolean) => {
  const cached = history.requests.at(line)?.sync?.caches[resource]
  if (cached !== undefined) return ({ revision }) => revision <= cached
  const until_ms = passObserved_ms(history, line, resource)
  return ({ at_ms }) => at_ms <= until_ms
}

/** The versions of a name before this commit, newest first, back to the one in the writer's cache. */
export const versionsInView = <R extends "nodes" | "pods">(
  history: History,
  line: Line,
  resource: R,
  key: string
): ReadonlyArray<Version<AnyObjects[R]>> => {
  const isObserved = observedAt(history, line, resource)
  const versions = history.now[resource].history(key) as Iterable<Version<AnyObjects[R]>>
  return [...backTo(versions, (version) => version.seq < line.seq && isObserved(version))].filter(
    ({ seq }) => seq < line.seq
  )
}
