/** Admission may refuse a mirror pod. Its static pod runs anyway, and the kubelet tries again with each sync. */
import type { Pod } from "#model/objects/pod.ts"
import type { History } from "#properties/framework/history.ts"
import { toWrite } from "#properties/framework/obstacles/creation.ts"
import type { Exemption } from "#properties/framework/property.ts"
import { nextSync_ms } from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import { Waits } from "#properties/kubernetes/kubelet/waits.ts"

export const mirrorRefused: Exemption = {
  name: "mirror-pod-refused",
  reason: "Admission refuses a mirror pod as it does any other, such as one whose priority is not that of its class."
}

/** True if the manifest or its namespace gives admission a reason. Source: plugin/pkg/admission/priority, v1.36. */
const mayBeRefused = (history: History, { metadata, spec }: Pod): boolean =>
  spec.priority !== undefined ||
  spec.priorityClassName !== undefined ||
  toWrite.some(({ applies }) => applies({ metadata }, { history, now: history.now }))

/** True if admission can refuse the static pod's mirror, and has refused the kubelet since the pod's last sync. */
export const isMirrorRefused = (history: History, pod: Pod): boolean => {
  const { forbidden } = history.part(Kubelets).get(pod.spec.nodeName!)
  if (forbidden === undefined || !mayBeRefused(history, pod)) return false
  return history.at_ms <= Math.max(forbidden.at_ms, history.part(Waits).unblocked_ms(pod)) + nextSync_ms()
}
