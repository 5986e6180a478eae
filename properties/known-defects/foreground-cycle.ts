/**
 * The garbage collector breaks a cycle of blocking owner references only when it begins a member's deletion itself, and
 * has observed that a dependent of that member is terminating.
 */
import { isDeletedWith } from "#model/controllers/garbage-collector/decision.ts"
import type { ApiObject } from "#model/kinds.ts"
import { foregroundFinalizer } from "#model/objects/metadata-rules.ts"
import { objectsOf } from "#properties/kubernetes/controller/description.ts"
import { blocks, OwnerGraph } from "#properties/kubernetes/controllers/garbage-collector/graph.ts"
import { objectWithUid } from "#properties/framework/event-objects.ts"
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, resourceWithUid } from "#properties/framework/property/known-defect.ts"

/** True if the collector completed the cycle with its own deletion, and no fault can have made its graph stale. */
const wasBreakable = ({ faultFree, now, views }: History, cycle: ReadonlyArray<string>): boolean => {
  const changes = cycle.map((uid) => {
    const resource = resourceWithUid(now, uid)!
    return { resource, revision: objectsOf(now, resource).versions(uid).at(-1)!.revision }
  })
  const last = changes.reduce((a, b) => (a.revision > b.revision ? a : b))
  const commit = views.commitAt(last.resource, last.revision)
  const previous = commit?.previous as ApiObject | undefined
  if (!faultFree.isSinceStart || commit?.writer !== "kube-controller-manager") return false
  return previous !== undefined && previous.metadata.deletionTimestamp === undefined
}

/** True if the owner waits, through its blocking dependents, for a cycle that Kubernetes never breaks. */
const waitsForCycle = (history: History, owner: ApiObject, path: ReadonlyArray<string> = []): boolean => {
  const { uid } = owner.metadata
  if (path.includes(uid)) return !wasBreakable(history, path.slice(path.indexOf(uid)))
  if (!isDeletedWith(owner, foregroundFinalizer)) return false
  const dependents = history.part(OwnerGraph).dependentsIn(history.now, uid)
  return dependents.some(({ object }) => blocks(object, uid) && waitsForCycle(history, object, [...path, uid]))
}

const cause = ({ objects: [subject] }: Finding, history: History): boolean => {
  const owner = subject?.uid === undefined ? undefined : objectWithUid(history.now, subject.uid)
  return owner !== undefined && waitsForCycle(history, owner as ApiObject)
}

export const foregroundCycle: KnownDefect = {
  name: "foreground-cycle",
  says: "objects that own each other stay forever once all of them are being deleted in the foreground",
  requires:
    "All are being deleted in the foreground, and a client or a fault kept the garbage collector from breaking " +
    "the cycle",
  source: "pkg/controller/garbagecollector/garbagecollector.go attemptToDeleteItem",
  scenario: "examples/known-defects/foreground-cycle.scenario.yaml",
  isSimulated: true,
  breaks: ["garbage-collector.owner-finalized", "garbage-collector.converges"],
  uses: [OwnerGraph],
  cause
}
