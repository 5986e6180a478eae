/**
 * A restarted kubelet unmounts the volumes that no listed pod needs as soon as it has its list of pods. It finds the
 * containers of a pod that was removed meanwhile only in its next housekeeping, so they lose their volumes first.
 */
import type { History } from "#properties/framework/history.ts"
import { isRealKubelet } from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"

const cause = ({ line }: Finding, history: History): boolean => {
  if (line?.event.type !== "volume.unmounted" || !isRealKubelet(history)) return false
  const { node, podUid } = line.event
  const isRemoved = history.now.pods.get(podUid) === undefined
  return isRemoved && history.part(Kubelets).worker(node, podUid)?.admitted === undefined
}

export const orphanUnmounted: KnownDefect = {
  name: "orphan-unmounted",
  says: "a restarted kubelet unmounts the volumes of a pod that was removed meanwhile, before it stops its containers",
  requires: "The pod is removed, and this process of the kubelet has never admitted it",
  source: "pkg/kubelet/volumemanager/reconciler unmountVolumes",
  scenario: "examples/known-defects/orphan-unmounted.input.json",
  isSimulated: false,
  components: ["kubelet"],
  breaks: ["kubelet.unmount-after-containers-stop"],
  uses: [Kubelets],
  cause
}
