/**
 * The DaemonSet and StatefulSet controllers retry a rejected status write on whichever object has the name by then.
 * They write no status only to lower its observedGeneration.
 */
import { keyOf } from "#model/kinds.ts"
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const cause = (finding: Finding, history: History): boolean => {
  const resource = finding.objects[0]?.kind === "DaemonSet" ? "daemonsets" : "statefulsets"
  const set = objectOf(finding, history, resource)
  if (set === undefined) return false
  const { observedGeneration = 0 } = set.status
  if (observedGeneration <= set.metadata.generation) return false
  return [...history.now[resource].history(keyOf(set))].some(
    ({ object }) => object?.metadata.uid !== set.metadata.uid && object?.metadata.generation === observedGeneration
  )
}

export const generationInherited: KnownDefect = {
  name: "generation-inherited",
  says: "a re-created DaemonSet or StatefulSet keeps the higher observedGeneration of the one that had its name",
  requires: "An earlier DaemonSet or StatefulSet of that name had this generation",
  source: "pkg/controller/daemon/daemon_controller.go storeDaemonSetStatus",
  scenario: "examples/known-defects/generation-inherited.scenario.yaml",
  isSimulated: false,
  components: ["daemonset-controller", "statefulset-controller"],
  breaks: [
    "daemon-set.generation-observed",
    "daemon-set.converges",
    "stateful-set.generation-observed",
    "stateful-set.converges"
  ],
  cause
}
