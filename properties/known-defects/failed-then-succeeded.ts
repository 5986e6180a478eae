/**
 * A kubelet that ends a pod for a shutdown, an eviction or a preemption first gives it the phase Failed, and computes
 * the phase again from the exit codes once the containers have stopped. It withholds a terminal phase while containers
 * could be running, but asks that only when it sends the status. So if they have stopped by then, it writes both.
 */
import { committed, type History } from "#properties/framework/history.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"

const endingReasons: ReadonlyArray<string | undefined> = ["Terminated", "Evicted", "Preempting"]

const cause = ({ line }: Finding, history: History): boolean => {
  const change = line && committed(line, "pods")
  if (change?.type !== "object.updated") return false
  const { object, previous } = change
  if (previous.status.phase !== "Failed" || object.status.phase !== "Succeeded") return false
  const { shutdown, workers } = history.part(Kubelets).get(`kubelet/${object.spec.nodeName}`)
  // A shutdown also ends the pods that were terminating already.
  const isEnded = shutdown !== undefined || (workers.get(object.metadata.uid)?.evictions.length ?? 0) > 0
  return isEnded && endingReasons.includes(previous.status.reason)
}

export const failedThenSucceeded: KnownDefect = {
  name: "failed-then-succeeded",
  says: "a pod whose containers exit with 0 in a node's shutdown or an eviction may go from Failed to Succeeded",
  requires: "The kubelet has decided to end the pod, and the status with Failed has that reason",
  source: "pkg/kubelet SyncTerminatingPod, status mergePodStatus",
  scenario: "examples/known-defects/failed-then-succeeded.input.json",
  isSimulated: false,
  components: ["kubelet"],
  breaks: ["pod.phase-monotonic", "kubelet.pod-status-follows-containers"],
  uses: [Kubelets],
  cause
}
