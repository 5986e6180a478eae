/**
 * Invariants 95 and 96 from the outside: the collector removes its finalizer only if some view has no dependent that
 * still blocks the owner.
 * Source: pkg/controller/garbagecollector/garbagecollector.go processDeletingDependentsItem, attemptToOrphanWorker,
 * v1.36.
 */
import { isDeletedWith } from "#model/controllers/garbage-collector/decision.ts"
import type { Line } from "#model/events.ts"
import { type ApiObject, keyOf } from "#model/kinds.ts"
import { isCustom } from "#model/kinds/catalogue.ts"
import { foregroundFinalizer, orphanFinalizer } from "#model/objects/metadata-rules.ts"
import { isManagersWrite, writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import { OwnerGraph, ownersOf } from "#properties/kubernetes/controllers/garbage-collector/graph.ts"
import { type History, isChange } from "#properties/framework/history.ts"
import { sync_ms } from "#properties/framework/history/bounds.ts"
import { about, always, type MonitorResult, needing, type Property, satisfied } from "#properties/framework/property.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"

/** The finalizer that this commit removes from a terminating object, unless the other one takes its place. */
const removedFinalizer = ({ event }: Line): string | undefined => {
  if (event.type !== "object.updated" && event.type !== "object.deleted") return undefined
  const before = (event.type === "object.updated" ? event.previous : event.object) as ApiObject
  const finalizers = [foregroundFinalizer, orphanFinalizer]
  if (event.type === "object.updated" && finalizers.some((one) => isDeletedWith(event.object, one))) return undefined
  return finalizers.find((one) => isDeletedWith(before, one))
}

const waitsForDependents = (history: History) => {
  const graph = history.part(OwnerGraph)
  return (line: Line): MonitorResult => {
    const { at_ms, entity, event } = line
    const finalizer = removedFinalizer(line)
    if (finalizer === undefined || !isChange(event) || !isManagersWrite(history, line)) return undefined
    // A deletion with another policy removes the finalizer too.
    if (history.requests.of(line).some((request) => request.event.verb.startsWith("delete"))) return undefined
    // The collector reads the owner again, and retries on a conflict, after it has looked at the dependents.
    const views = history.views.of(line, { decidedSince_ms: at_ms - sync_ms })
    const blocks = (dependent: ApiObject | undefined): boolean =>
      dependent !== undefined &&
      ownersOf(dependent).some(
        ({ blockOwnerDeletion, uid }) =>
          uid === entity && (finalizer === orphanFinalizer || blockOwnerDeletion === true)
      )
    // The collector may not have discovered a custom resource yet.
    const blockers = graph
      .dependentsIn(history.now, entity)
      .filter(
        ({ object, resource }) =>
          object.metadata.uid !== entity &&
          !isCustom(resource) &&
          views.versions(resource, keyOf(object)).every((state) => blocks(state as ApiObject | undefined))
      )
    const [blocker] = blockers
    if (blocker === undefined) return satisfied
    return about(
      [event.object, ...blockers.map(({ object }) => object)],
      `${nameOf(event.object)} lost the finalizer ${finalizer}, although ${blocker.resource} ` +
        `${keyOf(blocker.object)} still depends on it`
    )
  }
}

export const finalization: Property = needing(
  ["objects", writersAndFaults],
  always(
    "garbage-collector.finalizes-after-dependents",
    "the garbage collector finalizes an owner only after its blocking dependents are " +
      "removed, or with Orphan after all are released",
    [95, 96],
    waitsForDependents,
    ["object.updated", "object.deleted"],
    { renewals: "none" }
  )
)
