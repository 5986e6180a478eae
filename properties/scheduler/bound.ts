/**
 * Checks bindings against committed objects alone, so that it works on external clusters: the node existed recently,
 * its labels, cordon and taints allowed the pod, and it had capacity beside its bound pods. Invariants 53 and 65.
 *
 * The scheduler's cache lags and a binding takes time, so any version of the node from the last seconds counts. Exempt
 * are other schedulers than the default one, a scheduler that has just become leader, pods that a user has placed, and
 * the capacity of nodes that have such pods.
 * Source: pkg/scheduler/framework/plugins/{nodeunschedulable,nodename,nodeaffinity,tainttoleration,noderesources},
 * schedule_one.go (assume before bind), v1.36.
 */
import type { Line } from "#model/events.ts"
import { externalWriter } from "#model/events/api-server.ts"
import { replaceable } from "#model/events/replaceable.ts"
import type { Lease } from "#model/objects/lease.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { isOver } from "#model/pod/phase.ts"
import { lag_ms, recentStatesByName } from "#properties/controller/recent.ts"
import { objectsAt } from "#properties/event-objects.ts"
import { committed, type History } from "#properties/history.ts"
import { request_ms } from "#properties/history/bounds.ts"
import { refOfKey } from "#properties/object-ref.ts"
import {
  about, always, eventually, type MonitorResult, needing, type Property, satisfied
} from "#properties/property.ts"
import {
  add, allocatableOf, hasDefaultScheduler, isAllowedOn, lacks, nodeOf, type Sums
} from "#properties/scheduler/fit.ts"

/** A new leader lists again, and the old leader's bindings may still arrive. */
const handover_ms = 60_000 // ASSUMED: the same as for controllers.

/** The requests of the node's other pods, as the scheduler must count them. */
const usedOn = ({ now }: History, node: string, pod: Pod): Sums => {
  const used: Sums = new Map()
  for (const other of now.pods.by("node", node)) {
    if (other.metadata.uid !== pod.metadata.uid && !isOver(other)) add(used, requestsOf(other.spec), 1)
  }
  return used
}

/** A user can bind a pod too. A recording does not say which client did. */
const isByUser = ({ event }: Line): boolean =>
  "writer" in event && event.writer?.replace(externalWriter, "").startsWith("kubectl") === true

const checkFeasible = (pod: Pod, node: Node | undefined, used: Sums): string | undefined => {
  if (node === undefined) return "the node does not exist"
  if (!isAllowedOn(pod, node)) return "its labels, cordon or taints exclude the pod"
  const lacking = lacks(requestsOf(pod.spec), used, allocatableOf(node))
  return lacking === undefined ? undefined : `it has insufficient ${lacking}`
}

const bindsToFeasibleNode = (history: History) => {
  /** After a leader change: until when the scheduler may not know all pods on a node. */
  let unclearUntil_ms = -Infinity
  /** Nodes with a pod that bypassed the scheduler. */
  const bypassed = new Set<string>()
  return (line: Line): MonitorResult => {
    const lease = committed(line, "leases")
    if (lease?.type === "object.updated" && lease.key.endsWith("/kube-scheduler")) {
      const [was, is] = [lease.previous, lease.object].map((one) => (one as Lease).spec.holderIdentity)
      if (was !== is) unclearUntil_ms = line.at_ms + handover_ms
    }
    const change = committed(line, "pods")
    if (change === undefined || change.type === "object.deleted") return undefined
    const pod = change.object
    const name = nodeOf(pod)
    if (change.type !== "object.updated") {
      if (change.type === "object.created" && name !== "") bypassed.add(name)
      return undefined
    }
    if (name === "" || nodeOf(change.previous) !== "") return undefined
    if (isByUser(line)) return void bypassed.add(name)
    if (!hasDefaultScheduler(pod)) return undefined
    // Without an election there is no Lease, and a restart is the change of leader.
    const holder = history.holders.of("kube-scheduler", line.at_ms)
    if (holder?.duration_ms === Infinity && holder.isSuccessor) unclearUntil_ms = holder.since_ms + handover_ms
    // A new leader may not know the old leader's bindings yet, but it knows the node.
    const exemption = line.at_ms < unclearUntil_ms ? { name: "leader-changed" }
      : bypassed.has(name) ? { name: "scheduler-bypassed" } : undefined
    const nodes = [...recentStatesByName(history.now.nodes, name, line.at_ms, lag_ms)]
    const fitsBeside = (used: Sums): boolean => nodes.some((node) => checkFeasible(pod, node, used) === undefined)
    const used = usedOn(history, name, pod)
    if (fitsBeside(used)) return satisfied
    return exemption !== undefined && fitsBeside(new Map()) ? exemption
      : `pod ${pod.metadata.name} was bound to ${name}: ${checkFeasible(pod, nodes.at(-1), used)}`
  }
}

const attemptsEveryPod = eventually({
  id: "scheduler.pending-pod-reported",
  says: "at quiescence every pod that waits for the scheduler is bound or reports why not",
  releasedBy: ["pods/status", "pods/binding"],
  invariants: [68], each: "pods", needs: ["leases", "times"],
  while: (pod) => nodeOf(pod) === "" && pod.metadata.deletionTimestamp === undefined && !isOver(pod)
    && hasDefaultScheduler(pod) && (pod.spec.schedulingGates ?? []).length === 0,
  // A renewal of the Lease shows that a scheduler has had the time for a cycle and its write.
  unless: [{ name: "not-yet-due", when: ({ metadata }, { history, now }) => {
    const changed_ms = now.pods.versions(metadata.uid).at(-1)!.at_ms
    return (history.holders.of("kube-scheduler", changed_ms)?.renewed_ms ?? -Infinity) - changed_ms < request_ms
  } }],
  check: ({ status: { conditions = [] } }) => conditions.some(({ reason, status, type }) =>
    type === "PodScheduled" && status === "False" && reason !== "SchedulingGated")
    || "is pending, but no scheduler has set PodScheduled=False with a reason"
})

/** How late a write that began under the Lease may arrive, since its requests are retried. */
const late_ms = 10_000 // ASSUMED

interface Renewal {
  readonly at_ms: number
  readonly lasts_ms: number
  /** The component's first write after the Lease had expired. */
  firstExpiredWrite_ms?: number
}

/**
 * A leader that cannot renew its Lease stops. One that was paused does not know that the Lease has expired: when it
 * resumes it works on until a renewal has failed, which takes less than the Lease's duration. A recording shows a pause
 * only as silence, so that time is counted from the first write after the expiry.
 * Source: client-go tools/leaderelection/leaderelection.go (renew; "does not guarantee fencing"), v0.36.
 */
const actsWhileItLeads = ({ now }: History) => {
  const leases = new Map<string, Renewal>()
  return (line: Line): MonitorResult => {
    const lease = committed(line, "leases")
    if (lease !== undefined) {
      const name = lease.key.slice(lease.key.lastIndexOf("/") + 1)
      const { leaseDurationSeconds = 15 } = (lease.object as Lease).spec
      leases.set(name, { at_ms: line.at_ms, lasts_ms: 1_000 * leaseDurationSeconds })
      return undefined
    }
    const pod = committed(line, "pods")
    const set = committed(line, "replicasets")
    const isMade = pod?.type === "object.created"
      && pod.object.metadata.ownerReferences?.some(({ kind }) => kind === "ReplicaSet") === true
    const isReported = set?.type === "object.updated" && set.object.status.replicas !== set.previous.status.replicas
    const isBound = pod?.type === "object.updated" && nodeOf(pod.object) !== "" && nodeOf(pod.previous) === ""
      && hasDefaultScheduler(pod.object) && !isByUser(line)
    const leader = isBound ? "kube-scheduler" : isMade || isReported ? "kube-controller-manager" : undefined
    const held = leases.get(leader ?? "")
    if (held === undefined) return undefined
    const ago_ms = line.at_ms - held.at_ms
    if (ago_ms <= held.lasts_ms) return satisfied
    const resumed_ms = held.firstExpiredWrite_ms ??= line.at_ms
    return line.at_ms - resumed_ms <= Math.max(held.lasts_ms, late_ms) ? satisfied
      : about([...objectsAt(now, line), refOfKey("Lease", `kube-system/${leader}`)],
        `${leader} is still writing ${Math.round(ago_ms / 1_000)} s after its Lease was last renewed`)
  }
}

export const boundProperties: ReadonlyArray<Property> = [
  needing(["pods", "nodes", "leases", "times"], always("scheduler.bound-node-feasible",
    "a pod is bound only to a node that recently existed, matched the pod and had capacity for it",
    [53, 65], bindsToFeasibleNode, ["pods.", "leases.updated"], { releasedBy: ["pods/status", "pods/binding"] })),
  attemptsEveryPod,
  needing(["pods", "replicasets", "leases", "times"], always("leader-election.writer-holds-lease",
    "the scheduler and the controller manager stop writing soon after their Lease expires",
    [], actsWhileItLeads, ["pods.", "replicasets.updated", "leases."], {
      releasedBy: ["leases/spec"],
      alsoAbout: replaceable
    }))
]
