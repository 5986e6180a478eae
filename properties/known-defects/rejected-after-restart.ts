/**
 * A restarted kubelet admits every pod again, even one that is terminating. It gives a pod that it rejects no worker,
 * and so stops its containers as those of an orphan, with a grace period of one second. It reports the pod as Failed,
 * and then computes the phase again from a copy of the pod that does not have that status yet.
 */
import { committed, type History } from "#properties/framework/history.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import { endOfCase, type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const phaseProperties = ["pod.phase-monotonic", "kubelet.pod-status-follows-containers"]

/** A pod with containers that the kubelet ends as finished, without having admitted it, is one that it has rejected. */
const cause = (finding: Finding, history: History): boolean => {
  const { id, line } = finding
  // A pod that restarts its containers has succeeded only if the kubelet has ended it.
  const pod = id === endOfCase ? objectOf(finding, history, "pods") : undefined
  if (pod !== undefined) return pod.spec.restartPolicy === "Always" && pod.status.phase === "Succeeded"
  if (line === undefined) return false
  const isRejected = (actor: string, uid: string): boolean => {
    const worker = history.part(Kubelets).worker(actor, uid)
    return worker?.admitted === undefined && worker?.terminations[0]?.event.reason === "finished"
  }
  if (!phaseProperties.includes(id)) return "podUid" in line.event && isRejected(line.actor, line.event.podUid)
  const change = committed(line, "pods")
  if (change?.type !== "object.updated") return false
  const { object, previous } = change
  const isReversed = previous.status.phase === "Failed" && object.status.phase === "Succeeded"
  return isReversed && isRejected(`kubelet/${object.spec.nodeName}`, line.entity)
}

export const rejectedAfterRestart: KnownDefect = {
  name: "rejected-after-restart",
  says: "a terminating pod that a new kubelet rejects loses its grace period, and may go from Failed to Succeeded",
  requires: "The kubelet has rejected a pod that an earlier process started",
  source: "pkg/kubelet HandlePodAdditions, HandlePodCleanups",
  scenario: "examples/known-defects/rejected-after-restart.scenario.yaml",
  isSimulated: false,
  components: ["kubelet"],
  breaks: ["container-runtime.full-grace-period-given", "kubelet.pre-stop-before-sigterm", ...phaseProperties],
  uses: [Kubelets],
  cause
}
