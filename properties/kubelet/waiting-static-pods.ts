/** A static pod that waits for its predecessor may be admitted already, which no event shows. */
import type { History } from "#properties/framework/history.ts"
import { isRealKubelet, machineOf } from "#properties/kubelet/facts.ts"
import { Kubelets } from "#properties/kubelet/kubelets.ts"
import { Manifests } from "#properties/kubelet/manifests.ts"

/** True if the kubelet has shown nothing yet of a manifest other than that of the pod `except`. */
export const hasWaitingStaticPod = (history: History, kubelet: string, except?: string): boolean =>
  [...history.part(Manifests).current.values()].some(
    ({ pod: { metadata, spec } }) =>
      spec.nodeName === machineOf(kubelet) &&
      metadata.uid !== except &&
      history.part(Kubelets).worker(kubelet, metadata.uid) === undefined
  )

/** True if a real kubelet may have had such a pod when its shutdown began, even if a manifest has changed since. */
export const hadWaitingStaticPod = (history: History, kubelet: string): boolean => {
  const began = history.part(Kubelets).get(kubelet).shutdown?.seq ?? Infinity
  const hasChanged = [...history.part(Manifests).current.values()].some(
    ({ pod, since }) => pod.spec.nodeName === machineOf(kubelet) && since.seq > began
  )
  return (isRealKubelet(history) && hasChanged) || hasWaitingStaticPod(history, kubelet)
}
