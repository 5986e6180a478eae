/**
 * A static pod waits only for a namesake that the same process of the kubelet has started. If a manifest changes while
 * the kubelet is down, the new pod starts at once, and the old one is stopped later, as an orphan.
 */
import type { History } from "#properties/framework/history.ts"
import { isRealKubelet, machineOf, podKey } from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"

const cause = ({ line }: Finding, history: History): boolean => {
  if (line?.event.type !== "container.started" || !isRealKubelet(history)) return false
  const { namespace, pod, podUid } = line.event
  return history.containers
    .ofPod(podKey(namespace, pod))
    .filter(({ node, uid }) => uid !== podUid && node === machineOf(line.actor))
    .every(({ uid }) => history.part(Kubelets).worker(line.actor, uid)?.admitted === undefined)
}

export const orphanedPredecessor: KnownDefect = {
  name: "orphaned-predecessor",
  says: "a static pod whose manifest changed while the kubelet was down starts while its old version still runs",
  requires: "This process of the kubelet has never admitted the old version",
  source: "pkg/kubelet/pod_workers.go allowStaticPodStart",
  upstream: "kubernetes/kubernetes#112814",
  scenario: "examples/known-defects/orphaned-predecessor.input.json",
  isSimulated: false,
  components: ["kubelet"],
  breaks: ["kubelet.static-pod-waits-for-predecessor"],
  uses: [Kubelets],
  cause
}
