/** A static pod that waits for its predecessor may be admitted already, which no event shows. */
import { manifestsCheck_ms } from "#model/limits/kubelet.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { History } from "#properties/framework/history.ts"
import { machineOf } from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import { Manifests, type Manifest } from "#properties/kubernetes/kubelet/manifests.ts"
import { NodeFaults } from "#properties/kubernetes/kubelet/node-faults.ts"
import { Runs } from "#properties/kubernetes/kubelet/runs.ts"
import { slow } from "#properties/framework/history/bounds.ts"

/** True if the kubelet may not have read a change of its manifests at `changed_ms` by `at_ms`. */
const mayBeUnread = (history: History, kubelet: string, changed_ms: number, at_ms: number): boolean => {
  const delays = [...history.processes.periods(kubelet, "paused"), ...history.part(NodeFaults).disk(machineOf(kubelet))]
  let read_ms = changed_ms + slow(manifestsCheck_ms)
  for (const { from_ms, to_ms } of delays.toSorted((first, second) => first.from_ms - second.from_ms)) {
    if (from_ms <= read_ms) read_ms = Math.max(read_ms, to_ms + slow(manifestsCheck_ms))
  }
  return at_ms <= read_ms
}

/** The static pods that have not started, and whose manifests the kubelet can have had at or after `since_ms`. */
export const waitingStaticPods = (history: History, kubelet: string, since_ms = history.at_ms): ReadonlyArray<Pod> => {
  const manifests = history.part(Manifests)
  const hasStarted = ({ pod, since }: Manifest): boolean => {
    const sandboxes = history.part(Runs).sandboxes(pod.metadata.uid)
    return sandboxes.some(({ created }) => created.seq > since.seq)
  }
  const former = manifests
    .formerOn(machineOf(kubelet))
    .filter((manifest) => !hasStarted(manifest) && mayBeUnread(history, kubelet, manifest.until.at_ms, since_ms))
  return [...manifests.current.values(), ...former]
    .map(({ pod }) => pod)
    .filter(({ spec }) => spec.nodeName === machineOf(kubelet))
    .filter(({ metadata }) => history.part(Kubelets).worker(kubelet, metadata.uid) === undefined)
}
