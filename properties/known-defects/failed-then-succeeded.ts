/**
 * A kubelet that ends a pod for a shutdown, an eviction or a preemption first gives it the phase Failed, and computes
 * the phase again from the exit codes once the containers have stopped. It withholds a terminal phase while containers
 * could be running, but asks that only when it sends the status. So if they stop sooner, it writes both phases.
 */
import { allStatusesIn } from "#model/kubelet/status/containers.ts"
import { committed, type History } from "#properties/history.ts"
import { Kubelets } from "#properties/kubelet/kubelets.ts"
import type { Finding, KnownDefect } from "#properties/property/known-defect.ts"

const cause = ({ line }: Finding, history: History): boolean => {
  const change = line && committed(line, "pods")
  if (change?.type !== "object.updated") return false
  const { object, previous } = change
  if (previous.status.phase !== "Failed" || object.status.phase !== "Succeeded") return false
  const worker = history.part(Kubelets).worker(`kubelet/${object.spec.nodeName}`, object.metadata.uid)
  const wasOutdated = allStatusesIn(previous.status).some(({ state }) => state.running !== undefined)
  return wasOutdated && worker !== undefined && worker.evictions.length > 0
}

export const failedThenSucceeded: KnownDefect = {
  name: "failed-then-succeeded",
  says: "a pod whose containers exit at once with 0 in a node's shutdown or an eviction goes from Failed to Succeeded",
  requires: "The kubelet has decided to end the pod, and the status with Failed still lists a running container",
  source: "pkg/kubelet SyncTerminatingPod, status mergePodStatus",
  scenario: "examples/known-defects/failed-then-succeeded.input.json",
  isSimulated: false,
  breaks: ["pod.phase-monotonic", "kubelet.pod-status-follows-containers"],
  uses: [Kubelets],
  cause
}
