/** The StatefulSet controller does not watch ControllerRevisions, so the deletion of one triggers no sync. */
import type { History } from "#properties/framework/history.ts"
import { viewsSinceLastSync } from "#properties/known-defects/causes/last-sync.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const cause = (finding: Finding, history: History): boolean => {
  const set = objectOf(finding, history, "statefulsets")
  if (set === undefined || !history.views.isExternal("statefulset-controller")) return false
  const key = `${set.metadata.namespace}/${set.status.updateRevision}`
  if (history.now.controllerrevisions.named(key) !== undefined) return false
  return viewsSinceLastSync(history, "statefulsets", set)
    .versions("controllerrevisions", key)
    .some((revision) => revision !== undefined)
}

export const revisionNotSynced: KnownDefect = {
  name: "revision-not-synced",
  says: "a StatefulSet's deleted ControllerRevision is not replaced until the StatefulSet or a pod changes",
  requires: "The revision was deleted after the last sync",
  source: "pkg/controller/statefulset NewStatefulSetController",
  scenario: "examples/known-defects/revision-not-synced.scenario.yaml",
  isSimulated: false,
  components: ["statefulset-controller"],
  breaks: ["stateful-set.newest-revision-matches-template"],
  cause
}
