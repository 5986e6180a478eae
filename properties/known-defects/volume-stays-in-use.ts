/**
 * The kubelet keeps a finished pod's volume among the desired ones until it has seen that volume mounted, or the pod is
 * deleted. So a volume that it never mounted stays in the Node's volumesInUse, which holds its detachment up.
 */
import { claimsOf } from "#model/objects/volume-constants.ts"
import { isOver } from "#model/pod/phase.ts"
import type { History } from "#properties/framework/history.ts"
import { isRealKubelet } from "#properties/kubernetes/kubelet/facts.ts"
import { Runs } from "#properties/kubernetes/kubelet/runs.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"

const cause = ({ objects }: Finding, history: History): boolean => {
  const node = objects[0]?.name ?? ""
  const started = history.processes.get(`kubelet/${node}`)?.started ?? 0
  const hasRun = (uid: string): boolean =>
    history
      .part(Runs)
      .ofPod(uid)
      .some(({ created }) => created.seq > started)
  const pods = history.now.pods.by("node", node)
  return (
    isRealKubelet(history) && pods.some((pod) => isOver(pod) && claimsOf(pod).length > 0 && !hasRun(pod.metadata.uid))
  )
}

export const volumeStaysInUse: KnownDefect = {
  name: "volume-stays-in-use",
  says: "a Node keeps reporting the volume of a pod that finished before its mount, until the pod is deleted",
  requires: "The node has a finished pod with a claim, for which this process of the kubelet created no container",
  source: "pkg/kubelet/volumemanager/populator findAndRemoveDeletedPods",
  scenario: "examples/known-defects/volume-stays-in-use.input.json",
  isSimulated: false,
  components: ["kubelet"],
  breaks: ["kubelet.volumes-in-use-converges"],
  uses: [Runs],
  cause
}
