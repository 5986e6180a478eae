/**
 * After a new list, an informer shows an owner and its namesake as an update of one object. The garbage collector then
 * keeps the deleted owner in its graph.
 */
import { objectWithUid } from "#properties/framework/event-objects.ts"
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, resourceWithUid } from "#properties/framework/property/known-defect.ts"

const cause = ({ objects: [subject] }: Finding, { now, views }: History): boolean => {
  if (subject?.uid === undefined || !views.isExternal("garbage-collector-controller")) return false
  const owners = objectWithUid(now, subject.uid)?.metadata.ownerReferences ?? []
  return owners.some(({ uid }) => {
    const resource = resourceWithUid(now, uid)
    return resource !== undefined && views.mayHaveMissedDeletion(resource, uid)
  })
}

export const recreatedOwnerMissed: KnownDefect = {
  name: "recreated-owner-missed",
  says: "the garbage collector keeps the dependents of an owner that was replaced by a namesake between two lists",
  requires: "A namesake replaced the owner while a fault delayed the controller, which then listed again",
  source: "pkg/controller/garbagecollector/graph_builder.go processGraphChanges",
  scenario: "examples/known-defects/recreated-owner-missed.scenario.yaml",
  isSimulated: false,
  components: ["garbage-collector-controller"],
  breaks: ["garbage-collector.ownerless-object-collected", "garbage-collector.converges"],
  cause
}
