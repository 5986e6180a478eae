/** kube-scheduler keeps the ports of a node in a plain set, so the removal of one of two pods with a port frees it. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { Pod } from "#model/objects/pod.ts"
import { priorityOf } from "#model/scheduler/fit.ts"
import { collide } from "#model/scheduler/inter-pod-constraints.ts"
import { isPlaced } from "#model/scheduler/view.ts"
import { committed, type History } from "#properties/framework/history.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"

interface Stay {
  readonly pod: Pod
  readonly from_ms: number
  readonly to_ms: number
}

interface Attempt {
  readonly pod: Pod
  readonly node: string
  /** A preemption takes the pods of lower priority off the node. */
  readonly isPreemption: boolean
}

const isOnNode = (pod: Pod | undefined): boolean => pod !== undefined && isPlaced(pod)

/** When each other pod that has a host port of this one was on the node. */
const staysOf = ({ now }: History, { node, pod }: Attempt): ReadonlyArray<Stay> =>
  [...now.pods.changedBy("node", node, -Infinity)].flatMap((uid) => {
    const versions = now.pods.versions(uid)
    const first = versions.find(({ object }) => isOnNode(object))
    if (first === undefined || uid === pod.metadata.uid || !collide(pod, first.object!)) return []
    const end = versions.find(({ object, seq }) => seq > first.seq && !isOnNode(object))
    return { pod: first.object!, from_ms: first.at_ms, to_ms: end?.at_ms ?? Infinity }
  })

/** True if a holder of the pod's port since that time shared it with another pod, which has left or may be a victim. */
const hasForgottenPort = (history: History, attempt: Attempt, since_ms: number): boolean => {
  const stays = staysOf(history, attempt)
  const overlap = (a: Stay, b: Stay): boolean => a !== b && a.from_ms <= b.to_ms && b.from_ms <= a.to_ms
  const mayLeave = (other: Stay): boolean => attempt.isPreemption && priorityOf(other.pod) < priorityOf(attempt.pod)
  return stays
    .filter((holder) => holder.to_ms >= since_ms)
    .some((holder) => stays.some((other) => overlap(holder, other) && (other.to_ms < holder.to_ms || mayLeave(other))))
}

/** The pods that may preempt the victim, and that had no node at some moment between the two times. */
const preemptorsOf = ({ now }: History, victim: Pod, from_ms: number, to_ms: number): ReadonlyArray<Pod> => {
  const changed = now.namespaces
    .all()
    .flatMap(({ metadata }) => [...now.pods.changedBy("namespace", metadata.name, from_ms)])
  const uids = new Set([...now.pods.all().map(({ metadata }) => metadata.uid), ...changed])
  return [...uids]
    .flatMap((uid) => {
      const versions = now.pods.versions(uid).filter(({ at_ms }) => at_ms <= to_ms)
      const first = versions.findLastIndex(({ at_ms }) => at_ms <= from_ms)
      return versions[Math.max(0, first)]?.object ?? []
    })
    .filter((pod) => !pod.spec.nodeName && !hasDeletionTimestamp(pod) && pod.spec.preemptionPolicy !== "Never")
    .filter((pod) => priorityOf(pod) > priorityOf(victim))
}

const cause = ({ decision, id, line }: Finding, history: History): boolean => {
  const written = decision?.line ?? line
  const pod = written && committed(written, "pods")?.object
  if (written === undefined || pod === undefined) return false
  const node = pod.spec.nodeName ?? ""
  if (id === "scheduler.host-ports-respected") {
    return hasForgottenPort(history, { pod, node, isPreemption: false }, written.at_ms)
  }
  const since_ms = decision?.observedUntil_ms ?? written.at_ms
  if (id === "scheduler.nominated-node-feasible") {
    return hasForgottenPort(history, { pod, node: pod.status.nominatedNodeName ?? "", isPreemption: true }, since_ms)
  }
  return preemptorsOf(history, pod, since_ms, written.at_ms).some((preemptor) =>
    hasForgottenPort(history, { pod: preemptor, node, isPreemption: true }, since_ms)
  )
}

export const hostPortForgotten: KnownDefect = {
  name: "host-port-forgotten",
  says: "the scheduler takes a host port for free once one of two pods with that port has left the node",
  requires:
    "Two pods with that port were on the node at once, as after one bypassed the scheduler, and one has left or " +
    "is a victim",
  source: "pkg/scheduler/framework/types.go updateUsedPorts",
  scenario: "examples/known-defects/host-port-forgotten.scenario.yaml",
  isSimulated: false,
  components: ["scheduler"],
  breaks: [
    "scheduler.host-ports-respected",
    "scheduler.nominated-node-feasible",
    "scheduler.victim-needed",
    "scheduler.cheapest-victims-chosen"
  ],
  cause
}
