/**
 * Another component's change of only a pod's status starts no sync in the kubelet. Every 10 s its status manager then
 * finds that the pod differs from the status that it has kept, and writes that again, whatever the phase has become.
 */
import { isOver } from "#model/objects/pod/phase.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { Marked } from "#properties/kubernetes/controllers/pod-gc/collectable.ts"
import { isRealKubelet } from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"

const cause = ({ line }: Finding, history: History): boolean => {
  const change = line && committed(line, "pods")
  if (change?.type !== "object.updated" || !isRealKubelet(history)) return false
  const { object, previous } = change
  const { uid } = object.metadata
  const isUnaware = history.part(Kubelets).worker(`kubelet/${object.spec.nodeName}`, uid)?.state === "syncing"
  return isOver(previous) && !isOver(object) && isUnaware && history.part(Marked).has(uid)
}

export const terminalPhaseReverted: KnownDefect = {
  name: "terminal-phase-reverted",
  says: "a pod that the pod garbage collector has marked as Failed, but not yet deleted, becomes Running again",
  requires: "The pod garbage collector has marked the pod, and its kubelet has not begun to terminate it",
  source: "pkg/kubelet/status syncBatch, mergePodStatus",
  scenario: "examples/known-defects/terminal-phase-reverted.input.json",
  isSimulated: false,
  components: ["kubelet"],
  breaks: ["pod.phase-monotonic", "kubelet.pod-status-follows-containers"],
  uses: [Kubelets, Marked],
  cause
}
