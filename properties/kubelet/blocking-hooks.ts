/** Recognizes a pod whose sync waits for a postStart hook. Source: kuberuntime_container.go startContainer, v1.36. */
import type { Pod } from "#model/objects/pod.ts"
import { containersOf } from "#model/objects/pod/roles.ts"
import type { History } from "#properties/history.ts"
import { statusesOf } from "#properties/kubelet/facts.ts"
import { mayNeverAnswerHook } from "#properties/kubelet/programs.ts"
import { Runs } from "#properties/kubelet/runs.ts"
import { blockedByHook } from "#properties/known-defects.ts"
import type { Unless } from "#properties/property.ts"

/**
 * True if a container has started, its program may never respond to the hook, and the kubelet has not reported that
 * container. The kubelet then handles no other container of the pod. List `Runs` in the property's `uses`.
 */
export const isBlockedByHook = (history: History, pod: Pod): boolean => containersOf(pod.spec).some((container) => {
  if (container.lifecycle?.postStart === undefined) return false
  const run = history.part(Runs).started(pod.metadata.uid, container.name).at(-1)
  return run !== undefined && mayNeverAnswerHook(run.program, container)
    && !statusesOf(pod).some(({ containerID }) => containerID === run.id)
})

export const hookBlocks: Unless<Pod> = { ...blockedByHook, when: (pod, { history }) => isBlockedByHook(history, pod) }
