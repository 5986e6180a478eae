/**
 * The StatefulSet controller does not watch ControllerRevisions, so the deletion of one triggers no sync. The DaemonSet
 * controller ignores a new revision that it controls, so it does not notice that a stale sync has reused its number. It
 * also uses the equal revision of a deleted namesake, whose deletion then triggers no sync (snapshot, deleteHistory).
 * Both keep an unused revision that their last sync has not observed, even beyond revisionHistoryLimit.
 */
import { controllerOf } from "#model/controller.ts"
import { keyOf } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import { newestFirst, unusedRevisions } from "#properties/kubernetes/controller/revisions.ts"
import type { History } from "#properties/framework/history.ts"
import { viewsSinceLastSync } from "#properties/known-defects/causes/last-sync.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const missesDeletion = (finding: Finding, history: History): boolean => {
  const set = objectOf(finding, history, "statefulsets")
  if (set === undefined) return false
  const key = `${set.metadata.namespace}/${set.status.updateRevision}`
  if (history.now.controllerrevisions.named(key) !== undefined) return false
  return viewsSinceLastSync(history, "statefulsets", set)
    .versions("controllerrevisions", key)
    .some((revision) => revision !== undefined)
}

const missesAddition = (finding: Finding, history: History): boolean => {
  const set = objectOf(finding, history, "daemonsets")
  const revisions = set === undefined ? [] : history.now.controllerrevisions.by("owner", set.metadata.uid)
  const [newest] = revisions.toSorted(newestFirst)
  if (set === undefined || newest === undefined) return false
  return viewsSinceLastSync(history, "daemonsets", set)
    .versions("controllerrevisions", keyOf(newest))
    .includes(undefined)
}

const missesNamesakesDeletion = (finding: Finding, history: History): boolean => {
  const set = objectOf(finding, history, "daemonsets")
  if (set === undefined) return false
  const { name, namespace = "", uid } = set.metadata
  const { controllerrevisions } = history.now
  const views = viewsSinceLastSync(history, "daemonsets", set)
  return Array.from(controllerrevisions.changedBy("namespace", namespace, 0)).some((revisionUid) => {
    const revision = controllerrevisions.known(revisionUid)
    if (revision === undefined || controllerrevisions.get(revisionUid) !== undefined) return false
    const owner = controllerOf(revision)
    if (owner?.kind !== "DaemonSet" || owner.name !== name || owner.uid === uid) return false
    const { spec } = revision.data as { readonly spec?: { readonly template?: { readonly spec?: unknown } } }
    if (!equal(spec?.template?.spec, set.spec.template.spec)) return false
    return views.versions("controllerrevisions", keyOf(revision)).some((seen) => seen?.metadata.uid === revisionUid)
  })
}

/** True if the history is within its limit without the revisions that the last sync can have missed. */
const missesUnusedRevision = (finding: Finding, history: History): boolean =>
  (["statefulsets", "daemonsets"] as const).some((of) => {
    const set = objectOf(finding, history, of as "statefulsets")
    if (set === undefined) return false
    const views = viewsSinceLastSync(history, of, set)
    const observed = unusedRevisions(history.now, set).filter((revision) =>
      views.versions("controllerrevisions", keyOf(revision)).every((seen) => seen !== undefined)
    )
    return observed.length <= set.spec.revisionHistoryLimit
  })

const ofHistory: ReadonlyArray<string> = ["stateful-set.history-limited", "daemon-set.history-limited"]

const cause = (finding: Finding, history: History): boolean =>
  ofHistory.includes(finding.id)
    ? missesUnusedRevision(finding, history)
    : [missesDeletion, missesAddition, missesNamesakesDeletion].some((misses) => misses(finding, history))

export const revisionNotSynced: KnownDefect = {
  name: "revision-not-synced",
  says: "a StatefulSet misses a deleted or a new revision, and a DaemonSet a new one, until it or a pod changes",
  requires: "The last sync can have missed that change of the revision",
  source: "pkg/controller/statefulset NewStatefulSetController",
  scenario: "examples/known-defects/revision-not-synced.scenario.yaml",
  isSimulated: true,
  breaks: [
    "stateful-set.newest-revision-matches-template",
    "daemon-set.newest-revision-matches-template",
    ...ofHistory
  ],
  cause
}
