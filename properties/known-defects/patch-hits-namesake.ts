/** kube-scheduler's patch names no uid, and has only the fields that differ from its cached pod's condition. */
import { keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const isUnschedulable = ({ status: { conditions = [] } }: Pod): boolean =>
  conditions.some(({ status, type }) => type === "PodScheduled" && status === "False")

const cause = (finding: Finding, history: History): boolean => {
  const pod = objectOf(finding, history, "pods")
  if (pod === undefined) return false
  const invalid = pod.status.conditions?.filter(({ status }) => !["True", "False", "Unknown"].includes(status)) ?? []
  if (!invalid.every(({ status, type }) => type === "PodScheduled" && !status)) return false
  return [...history.now.pods.history(keyOf(pod))].some(
    ({ object }) => object !== undefined && object.metadata.uid !== pod.metadata.uid && isUnschedulable(object)
  )
}

export const patchHitsNamesake: KnownDefect = {
  name: "patch-hits-namesake",
  says: "a re-created pod gets a PodScheduled condition without a status, from a patch for the pod that had its name",
  requires: "An earlier pod of that name had `PodScheduled=False`",
  source: "pkg/scheduler/util/utils.go PatchPodStatus",
  scenario: "examples/known-defects/patch-hits-namesake.scenario.yaml",
  isSimulated: false,
  components: ["scheduler"],
  breaks: ["node-lifecycle.pod-condition-status-valid"],
  cause
}
