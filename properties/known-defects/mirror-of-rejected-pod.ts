/**
 * A kubelet removes a terminating or outdated mirror pod in a sync of the static pod with its name, or as an orphan if
 * no manifest has that name. A static pod that it has rejected or ended has a manifest, but no sync that gets as far.
 * An outdated mirror pod with another QoS class does not even get the status, because that class is immutable.
 */
import { isMirror } from "#model/objects/pod/static.ts"
import type { History } from "#properties/framework/history.ts"
import { isRealKubelet } from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import { Manifests } from "#properties/kubernetes/kubelet/manifests.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const cause = (finding: Finding, history: History): boolean => {
  const mirror = objectOf(finding, history, "pods")
  if (mirror === undefined || !isMirror(mirror) || !isRealKubelet(history)) return false
  const uid = history.part(Manifests).current.get(mirror.metadata.name)?.pod.metadata.uid ?? ""
  const worker = history.part(Kubelets).worker(`kubelet/${mirror.spec.nodeName}`, uid)
  return worker !== undefined && worker.state !== "syncing"
}

export const mirrorOfRejectedPod: KnownDefect = {
  name: "mirror-of-rejected-pod",
  says: "a deleted or outdated mirror pod stays while the kubelet rejects the static pod that has its name",
  requires: "The kubelet has rejected or ended the pod of the current manifest with that name",
  source: "pkg/kubelet SyncPod, tryReconcileMirrorPods",
  scenario: "examples/known-defects/mirror-of-rejected-pod.input.json",
  isSimulated: false,
  components: ["kubelet"],
  breaks: ["kubelet.terminating-pod-removed", "cluster.workloads-converge", "scheduler.scheduled-pod-runs"],
  uses: [Kubelets, Manifests],
  cause
}
