/** The cause of the known defect `host-port-forgotten`: kube-scheduler keeps the ports of a node in a plain set. */
import type { Pod } from "#model/objects/pod.ts"
import type { History } from "#properties/history.ts"
import { priorityOf } from "#properties/scheduler/fit.ts"
import { collide } from "#properties/scheduler/inter-pod-constraints.ts"
import { isPlaced } from "#properties/scheduler/outside/decisions.ts"

interface Stay {
  readonly pod: Pod
  readonly from_ms: number
  readonly to_ms: number
}

/** When each other pod that has a host port of this one was on the node. */
const staysOf = ({ now }: History, pod: Pod, node: string): ReadonlyArray<Stay> =>
  [...now.pods.changedBy("node", node, -Infinity)].flatMap((uid) => {
    const versions = now.pods.versions(uid)
    const first = versions.find(({ object }) => object !== undefined && isPlaced(object))
    if (first === undefined || uid === pod.metadata.uid || !collide(pod, first.object!)) return []
    const end = versions.find(({ object, seq }) => seq > first.seq && (object === undefined || !isPlaced(object)))
    return { pod: first.object!, from_ms: first.at_ms, to_ms: end?.at_ms ?? Infinity }
  })

/**
 * True if a recent holder of the pod's port shared it with another pod, which has left. A preemption also takes the
 * pods of lower priority off the node. The simulated scheduler does not have the defect.
 */
export const hasForgottenPort = (
  history: History,
  pod: Pod,
  { isPreemption, node, since_ms }: { readonly isPreemption: boolean; readonly node: string; readonly since_ms: number }
): boolean => {
  if (history.requests.isSimulated) return false
  const stays = staysOf(history, pod, node)
  const overlap = (a: Stay, b: Stay): boolean => a !== b && a.from_ms <= b.to_ms && b.from_ms <= a.to_ms
  const mayLeave = (other: Stay): boolean => isPreemption && priorityOf(other.pod) < priorityOf(pod)
  return stays.some(
    (holder) =>
      holder.to_ms >= since_ms &&
      stays.some((other) => overlap(holder, other) && (other.to_ms < holder.to_ms || mayLeave(other)))
  )
}
