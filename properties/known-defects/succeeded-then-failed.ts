/**
 * The kubelet computes one more status when it cleans up after a terminated pod, from a copy of the pod that may not
 * have its final phase yet. If activeDeadlineSeconds has passed by then, it fails a pod that has already succeeded.
 */
import { committed } from "#properties/framework/history.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"

const cause = ({ line }: Finding): boolean => {
  const change = line && committed(line, "pods")
  if (change?.type !== "object.updated" || change.previous.status.phase !== "Succeeded") return false
  const { spec, status } = change.object
  const isPastDeadline = status.reason === "DeadlineExceeded" && spec.activeDeadlineSeconds !== undefined
  return status.phase === "Failed" && isPastDeadline
}

export const succeededThenFailed: KnownDefect = {
  name: "succeeded-then-failed",
  says: "a pod whose containers exit with 0 just before its deadline goes from Succeeded to Failed",
  requires: "The kubelet gives DeadlineExceeded as the reason",
  source: "pkg/kubelet SyncTerminatedPod, generateAPIPodStatus",
  upstream: "discussed in kubernetes/kubernetes#115688",
  scenario: "examples/known-defects/succeeded-then-failed.input.json",
  isSimulated: false,
  components: ["kubelet"],
  breaks: ["pod.phase-monotonic", "kubelet.pod-status-follows-containers"],
  cause
}
