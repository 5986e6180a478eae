/**
 * A kubelet removes the containers of a deleted or evicted pod one by one, the newest first. If it lists the runtime
 * between two removals, it takes the earlier instance for the latest one. The pod's last status then has the exit of
 * that instance as its state, and the later exit as its lastState.
 */
import { statusesIn } from "#model/kubelet/runs.ts"
import type { ContainerStatus } from "#model/objects/pod.ts"
import { isOver } from "#model/objects/pod/phase.ts"
import { committed, type History } from "#properties/framework/history.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"
import { isRealKubelet } from "#properties/kubernetes/kubelet/facts.ts"
import { Runs } from "#properties/kubernetes/kubelet/runs.ts"

const outlivedSuccessor = (runs: Runs, { containerID, lastState, state }: ContainerStatus): boolean => {
  const reported = runs.get(containerID ?? "")
  const successor = runs.get(lastState.terminated?.containerID ?? "")
  if (state.terminated === undefined || reported === undefined || successor?.gone === undefined) return false
  return reported.created.seq < successor.created.seq && successor.gone.seq < (reported.gone?.seq ?? Infinity)
}

const cause = ({ line }: Finding, history: History): boolean => {
  const change = line && committed(line, "pods")
  if (change?.type !== "object.updated" || !isRealKubelet(history) || !isOver(change.object)) return false
  return statusesIn(change.object.status).some((status) => outlivedSuccessor(history.part(Runs), status))
}

export const earlierInstanceReported: KnownDefect = {
  name: "earlier-instance-reported",
  says: "the last status of a deleted pod may give the exit of a container's earlier instance as its state",
  requires: "The pod has finished, and the kubelet has removed the later instance before the earlier one",
  source: "pkg/kubelet deleteContainersInPod, convertToAPIContainerStatuses",
  scenario: "examples/known-defects/earlier-instance-reported.input.json",
  isSimulated: false,
  components: ["kubelet"],
  breaks: ["kubelet.pod-status-follows-containers"],
  uses: [Runs],
  cause
}
