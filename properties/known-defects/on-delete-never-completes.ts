/** Before 1.37, completeRollingUpdate returns at once for a StatefulSet whose strategy is not RollingUpdate. */
import type { StatefulSet } from "#properties/kubernetes/controllers/stateful-set/pods.ts"
import { hasLost } from "#properties/kubernetes/controllers/stateful-set/updates.ts"
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

/** True if the controller's cache may have lacked the revision at that time. It then takes the update as current. */
const mayHaveLacked = ({ able, now, views }: History, set: StatefulSet, name: string, at_ms: number): boolean => {
  const client = views.clientOf("statefulset-controller")
  const created_ms = [...now.controllerrevisions.history(`${set.metadata.namespace}/${name}`)].at(-1)?.at_ms
  const observed_ms = able.observedUntil_ms(client, "controllerrevisions", at_ms)
  return hasLost(now, set, name) || (created_ms ?? -Infinity) > observed_ms
}

/** The defect leaves the field as it is. A controller that has completed an update under OnDelete does not have it. */
const cause = (finding: Finding, history: History): boolean => {
  const set = objectOf(finding, history, "statefulsets")
  if (set === undefined) return false
  const versions = history.now.statefulsets.versions(set.metadata.uid)
  const last = versions.findLastIndex(({ object }) => object?.status.currentRevision !== set.status.currentRevision)
  const replaced = versions[last]?.object?.status.currentRevision
  if (replaced === undefined || mayHaveLacked(history, set, replaced, versions[last + 1]!.at_ms)) return true
  // The sync that changed it may have read any of the earlier specs.
  return versions.slice(0, last + 1).some(({ object }) => object?.spec.updateStrategy.type !== "OnDelete")
}

export const onDeleteNeverCompletes: KnownDefect = {
  name: "on-delete-never-completes",
  says: "with OnDelete, a StatefulSet keeps its currentRevision after all pods were replaced",
  requires: "Under OnDelete, the controller has never replaced a currentRevision that it could find",
  source: "fixed by kubernetes/kubernetes#136833",
  fixedIn: "1.37",
  scenario: "examples/known-defects/on-delete-never-completes.scenario.yaml",
  isSimulated: true,
  components: ["statefulset-controller"],
  breaks: ["stateful-set.on-delete-update-completes"],
  cause
}
