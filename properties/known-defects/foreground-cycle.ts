/**
 * The garbage collector breaks a cycle of blocking owner references only when it begins a member's deletion itself, and
 * has observed that a dependent of that member is terminating.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { Line } from "#model/events.ts"
import { foregroundFinalizer } from "#model/objects/metadata-rules.ts"
import { type AnyObject, hasFinalizer, OwnerGraph, ownersOf } from "#properties/controllers/garbage-collector/graph.ts"
import { objectWithUid } from "#properties/event-objects.ts"
import type { History, Part } from "#properties/history.ts"
import type { Moment } from "#properties/history/versioned.ts"
import type { Finding, KnownDefect } from "#properties/property/known-defect.ts"

/** The graph as of the last event, which is when obligations are checked. */
class Ownership implements Part {
  readonly hears = ["run.started", "object.created", "object.seen", "object.updated", "object.deleted"] as const
  readonly graph: OwnerGraph

  constructor(_: Moment, history: History) {
    this.graph = new OwnerGraph(history)
  }

  onEvent(line: Line): void {
    this.graph.onEvent(line)
  }
}

const isWaiting = (object: AnyObject): boolean =>
  hasDeletionTimestamp(object) && hasFinalizer(object, foregroundFinalizer)

/** True if the collector completed the cycle with its own deletion, and no fault can have made its graph stale. */
const wasBreakable = ({ faultFree }: History, graph: OwnerGraph, cycle: ReadonlyArray<string>): boolean => {
  const { event } = cycle.map((uid) => graph.changed(uid)!).reduce((last, line) => (line.seq > last.seq ? line : last))
  if (!faultFree.isSinceStart || event.type !== "object.updated" || event.writer !== "kube-controller-manager")
    return false
  return event.previous.metadata.deletionTimestamp === undefined
}

/** True if the owner waits, through its blocking dependents, for a cycle that Kubernetes never breaks. */
const waitsForCycle = (
  history: History,
  graph: OwnerGraph,
  owner: AnyObject,
  path: ReadonlyArray<string> = []
): boolean => {
  const { uid } = owner.metadata
  if (path.includes(uid)) return !wasBreakable(history, graph, path.slice(path.indexOf(uid)))
  if (!isWaiting(owner)) return false
  return graph
    .of(uid)
    .filter(({ object }) =>
      ownersOf(object).some((reference) => reference.uid === uid && reference.blockOwnerDeletion === true)
    )
    .some(({ object }) => waitsForCycle(history, graph, object, [...path, uid]))
}

const cause = ({ objects: [subject] }: Finding, history: History): boolean => {
  const owner = subject?.uid === undefined ? undefined : objectWithUid(history.now, subject.uid)
  return owner !== undefined && waitsForCycle(history, history.part(Ownership).graph, owner as AnyObject)
}

export const foregroundCycle: KnownDefect = {
  name: "foreground-cycle",
  says: "objects that own each other stay forever once all of them are being deleted in the foreground",
  requires:
    "All are being deleted in the foreground, and a client or a fault kept the garbage collector from breaking " +
    "the cycle",
  source: "pkg/controller/garbagecollector/garbagecollector.go attemptToDeleteItem",
  scenario: "examples/known-defects/foreground-cycle.scenario.yaml",
  shownBy: { binaries: "Yes", controlPlane: "1.34.3" },
  isSimulated: true,
  breaks: ["garbage-collector.owner-finalized"],
  uses: [Ownership],
  cause
}
