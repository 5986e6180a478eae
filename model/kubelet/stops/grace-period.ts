/**
 * How long a kubelet lets a container run after it has decided to stop it.
 * Source: calculateEffectiveGracePeriod in pkg/kubelet/pod_workers.go; setTerminationGracePeriod and killContainer in
 * pkg/kubelet/kuberuntime/kuberuntime_container.go; synchronize in pkg/kubelet/eviction/eviction_manager.go, v1.36.
 */
import { terminationGracePeriod_s } from "#model/limits.ts"
import { podGrace_min_s, softEvictionPodGrace_max_s, stopGrace_min_s, killWait_min_s } from "#model/limits/kubelet.ts"
import type { Container, Pod } from "#model/objects/pod.ts"

/** The grace period of a pod's termination. An eviction or a node shutdown gives an override, which can shorten it. */
export const gracePeriod_s = ({ metadata, spec }: Pod, override_s?: number): number => {
  const own_s = metadata.deletionGracePeriodSeconds ?? spec.terminationGracePeriodSeconds ?? terminationGracePeriod_s
  return Math.max(podGrace_min_s, Math.min(own_s, override_s ?? own_s))
}

/** The override of an eviction, by the kind of its threshold. The sizeLimit of a volume counts as a hard one. */
export const evictionOverride_s = { hard: podGrace_min_s, soft: softEvictionPodGrace_max_s } as const

/** The grace periods with which one container of a running pod may be stopped: the pod's, and those of its probes. */
export const containerGracePeriods_s = (pod: Pod, container: Container | undefined): ReadonlyArray<number> => {
  const probes = [container?.livenessProbe, container?.startupProbe]
  return [gracePeriod_s(pod), ...probes.flatMap((probe) => probe?.terminationGracePeriodSeconds ?? [])]
}

/** The time from SIGTERM to SIGKILL, if that much of a grace period is left. */
export const stopTimeout_ms = (left_ms: number): number => Math.max(stopGrace_min_s * 1_000, left_ms)

/** How long a kubelet waits for a pod that it evicts or preempts with this grace period (killPodNow). */
export const killTimeout_ms = (grace_s: number): number =>
  1_000 * Math.max(killWait_min_s, grace_s + Math.floor(grace_s / 2))
