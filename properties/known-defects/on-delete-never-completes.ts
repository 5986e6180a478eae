/** Before 1.37, completeRollingUpdate returns at once for a StatefulSet whose strategy is not RollingUpdate. */
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

/** The defect leaves the field as it is. A controller that has changed it under OnDelete does not have the defect. */
const cause = (finding: Finding, history: History): boolean => {
  const set = objectOf(finding, history, "statefulsets")
  if (set === undefined) return false
  const versions = history.now.statefulsets.versions(set.metadata.uid).flatMap(({ object }) => object ?? [])
  const before = versions.findLast(({ status }) => status.currentRevision !== set.status.currentRevision)
  if (before?.status.currentRevision === undefined) return true
  // The sync that changed it may have read any of the earlier specs.
  return versions.slice(0, versions.indexOf(before) + 1).some(({ spec }) => spec.updateStrategy.type !== "OnDelete")
}

export const onDeleteNeverCompletes: KnownDefect = {
  name: "on-delete-never-completes",
  says: "with OnDelete, a StatefulSet keeps its currentRevision after all pods were replaced",
  requires: "The controller has never changed currentRevision under OnDelete",
  source: "fixed by kubernetes/kubernetes#136833",
  fixedIn: "1.37",
  scenario: "examples/known-defects/on-delete-never-completes.scenario.yaml",
  isSimulated: true,
  components: ["statefulset-controller"],
  breaks: ["stateful-set.on-delete-update-completes"],
  cause
}
