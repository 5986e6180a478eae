/**
 * Without `rollingUpdate`, a missing pod gets the current revision if its ordinal is below status.currentReplicas. With
 * the policy Parallel the same sync deletes that pod for its update, and decrements a count that never included it. If
 * no other pod has that revision, the API server refuses the count of -1, so the next sync does the same. The
 * cycle ends only if a sync still finds the terminating pod, which it rarely does if no node takes the pod.
 */
import { keyOf } from "#model/kinds.ts"
import { RefusedStatuses } from "#properties/kubernetes/controllers/stateful-set/refused-statuses.ts"
import type { History } from "#properties/framework/history.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"

const cause = ({ line }: Finding, history: History): boolean => {
  if (line?.event.type !== "request.sent") return false
  const { key, resource } = line.event
  if (resource !== "pods" && resource !== "statefulsets") return false
  const setKey = resource === "pods" ? key.replace(/-\d+$/, "") : key
  return history
    .part(RefusedStatuses)
    .at(line.seq)
    .some((set) => keyOf(set) === setKey)
}

export const oldPodRecreated: KnownDefect = {
  name: "old-pod-recreated",
  says: "a Parallel StatefulSet without `rollingUpdate` keeps creating and deleting its last outdated pod",
  requires: "The API server has refused its status as invalid, and the stored status counts a current pod",
  source: "pkg/controller/statefulset newVersionedStatefulSetPod, updateStatefulSet",
  scenario: "examples/known-defects/old-pod-recreated.scenario.yaml",
  isSimulated: true,
  breaks: ["cluster.no-hot-loop"],
  uses: [RefusedStatuses],
  cause
}
