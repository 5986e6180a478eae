/**
 * A nominated pod will fit on its node, and the scheduler keeps that capacity free. Invariant 67.
 * Source: RunFilterPluginsWithNominatedPods in framework/runtime/framework.go, Preempt in framework/preemption, v1.36.
 */
import { hasClaims } from "#model/controllers/volume-protection.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { add, fits, nodeOf, priorityOf, type Sums } from "#model/scheduler/fit.ts"
import { committed, type History } from "#properties/history.ts"
import { retried_ms, slow } from "#properties/history/bounds.ts"
import type { Commit } from "#properties/history/possible-views.ts"
import { leadsTo, type LeadsTo, needing, type Obligation, type Property } from "#properties/property.ts"
import { namespaceSelector, selectsNamespaces } from "#properties/scheduler/outside/affinity.ts"
import { clusterChanges, ClusterView } from "#properties/scheduler/outside/cluster-view.ts"
import {
  bindingAt,
  type Decision,
  hadNamesake,
  inSomeVersion,
  isPlaced,
  isWaiting,
  nodeChanges,
  recreatedPod
} from "#properties/scheduler/outside/decisions.ts"
import { decisionRule, type Hindsight, type Judgement } from "#properties/scheduler/outside/hindsight.ts"
import { checkCapacity, checkPorts } from "#properties/scheduler/outside/node-filters.ts"
import { SchedulerRequests } from "#properties/scheduler/outside/requests.ts"
import { flush_ms } from "#properties/scheduler/queue.ts"

const nominationOf = ({ status }: Pod): string => status.nominatedNodeName ?? ""

/** The waiting pods that are nominated to a node, by uid. A pod with claims is also nominated while they are bound. */
class Nominees extends Map<string, Pod> {
  onEvent(line: Line): void {
    const change = committed(line, "pods")
    if (change === undefined) return
    const pod = change.object
    const isNominated = nominationOf(pod) !== "" && isWaiting(pod) && !hasClaims(pod)
    if (isNominated && change.type !== "object.deleted") this.set(line.entity, pod)
    else this.delete(line.entity)
  }
}

const checkNomination = (history: History, nomination: Decision, hindsight: Hindsight | undefined): Judgement => {
  const { views } = nomination
  const name = nominationOf(nomination.pod)
  const result = inSomeVersion(nomination, (pod) =>
    views.allow(clusterChanges(history, nomination, pod), (view) => {
      const cluster = new ClusterView({ history, views, pod, unconfirmed: hindsight?.assumed ?? [] }, view)
      const node = cluster.node(name)
      return node !== undefined && cluster.mayFit(node, (other) => priorityOf(other) < priorityOf(pod))
    })
  )
  if (result !== false) return result
  if (hadNamesake(nomination)) return recreatedPod
  if (selectsNamespaces(nomination.pod)) return namespaceSelector
  // The write may repeat an old nomination.
  if (hindsight?.isIncomplete === true || hindsight?.hasLostStatus(nomination.pod) === true)
    return { name: "lost-write" }
  return `was nominated to ${name}, where it does not fit even without the pods of lower priority`
}

const nominatesFeasibleNode = decisionRule({
  id: "scheduler.nominated-node-feasible",
  says: "the scheduler nominates a pod only to a node on which it fits once the pods of lower priority have left",
  invariants: [67],
  needs: ["faults"],
  make: (history) => ({
    decisionAt: (line) => {
      const change = committed(line, "pods")
      if (change?.type !== "object.updated" || !history.views.isBy(line, "scheduler")) return undefined
      if (["", nominationOf(change.previous)].includes(nominationOf(change.object))) return undefined
      return { line, pod: change.object, views: history.views.of(line, { subresource: "status" }) }
    },
    judge: (nomination, hindsight) => checkNomination(history, nomination, hindsight)
  })
})

/** False if the scheduler may have dropped the nomination in memory, which it does before it writes that. */
const wasKept = (history: History, hindsight: Hindsight, nominee: Pod): boolean => {
  const node = nominationOf(nominee)
  const versions = hindsight.versionsSince(nominee)
  const nominated = versions.findIndex((version) => version !== undefined && nominationOf(version) === node)
  const stays = (version: Pod | undefined): boolean =>
    version !== undefined && (isWaiting(version) ? nominationOf(version) : nodeOf(version)) === node
  if (hindsight.isIncomplete || hindsight.hasLostStatus(nominee) || !versions.slice(nominated).every(stays))
    return false
  return !history.part(SchedulerRequests).hasFailedSince(-Infinity, keyOf(nominee), "binding")
}

const checkRoom = (history: History, binding: Decision, nominees: ReadonlyArray<Pod>): Judgement => {
  const { views } = binding
  const name = nodeOf(binding.pod)
  const uids = new Set(nominees.map(({ metadata }) => metadata.uid))
  const created = history.now.pods.first(binding.pod.metadata.uid)!.seq
  // A scheduler knows a nomination from the moment that it makes it, and attempts no pod before the pod exists.
  const knows = (commit: Commit<Pod>): boolean =>
    uids.has(commit.uid) && commit.seq < created && views.ownRequests(commit).length > 0
  const only = (other: Pod): boolean => nodeOf(other) === name || uids.has(other.metadata.uid)
  return inSomeVersion(binding, (pod) =>
    views.allow({ nodes: nodeChanges, pods: { only, knows } }, ({ nodes, pods }) => {
      const node = nodes.named(name)
      const coming = [...uids].flatMap((uid) => pods.get(uid) ?? []).filter((other) => nominationOf(other) === name)
      if (node === undefined || coming.length === 0) return true
      const others = [...pods.by("node", name).filter(isPlaced), ...coming]
      const fitsBeside = checkCapacity(pod, node, others) === true && checkPorts(pod, coming) === true
      return (
        fitsBeside || `was bound to ${name}, where it leaves no room for the nominated pod ${coming[0]!.metadata.name}`
      )
    })
  )
}

const nominationIsRespected = decisionRule({
  id: "scheduler.nomination-respected",
  says: "the scheduler binds a pod only where it also fits beside the nominated pods of equal or higher priority",
  invariants: [67],
  needs: ["faults"],
  make: (history) => {
    const nominees = new Nominees()
    /** The nominated pods that are ahead of each binding's pod, on any node. */
    const ahead = new WeakMap<Decision, ReadonlyArray<Pod>>()
    return {
      decisionAt: (line) => {
        nominees.onEvent(line)
        const binding = nominees.size === 0 ? undefined : bindingAt(history, line)
        if (binding === undefined) return undefined
        const pods = [...nominees.values()].filter((other) => priorityOf(other) >= priorityOf(binding.pod))
        ahead.set(binding, pods)
        return pods.length === 0 ? undefined : binding
      },
      judge: (binding, hindsight) => {
        const onNode = ahead.get(binding)!.filter((other) => nominationOf(other) === nodeOf(binding.pod))
        const kept = onNode.filter((other) => hindsight === undefined || wasKept(history, hindsight, other))
        return checkRoom(history, binding, kept)
      }
    }
  }
})

/** True if a pod of lower priority is leaving the node, or preempting such pods would make room there. */
const canStillHelp = ({ now }: History, pod: Pod): boolean => {
  const node = now.nodes.named(nominationOf(pod))
  if (node === undefined) return false
  const others = now.pods.by("node", nominationOf(pod)).filter(isPlaced)
  const lower = others.filter((other) => priorityOf(other) < priorityOf(pod))
  if (lower.some(({ metadata }) => metadata.deletionTimestamp !== undefined)) return true
  const used: Sums = new Map()
  for (const other of others) if (!lower.includes(other)) add(used, requestsOf(other.spec), 1)
  return lower.length > 0 && fits(pod, node, used)
}

/** Every attempt nominates anew, except for a pod that may not preempt. A lost write waits for the next attempt. */
const uselessNominationsEnd: LeadsTo["make"] = (history) => {
  const nominees = new Nominees()
  const open = new Map<string, Obligation>()
  return {
    line: (line) => {
      nominees.onEvent(line)
      const before = open.size
      open.delete(line.entity)
      for (const [uid, pod] of nominees) {
        if (pod.spec.preemptionPolicy === "Never" || canStillHelp(history, pod)) open.delete(uid)
        else if (!open.has(uid)) {
          open.set(uid, {
            objects: [pod],
            entity: `Pod ${keyOf(pod)}`,
            detail: `it is still nominated to ${nominationOf(pod)}, where preemption cannot help it`,
            since_ms: line.at_ms,
            seq: line.seq,
            within_ms: slow(flush_ms) + retried_ms,
            by: "scheduler",
            reads: ["pods", "nodes"]
          })
        }
      }
      return Math.max(0, open.size - before)
    },
    open: () => open.values()
  }
}

export const nominations: ReadonlyArray<Property> = [
  nominatesFeasibleNode,
  nominationIsRespected,
  needing(
    ["pods", "nodes", "faults"],
    leadsTo(
      "scheduler.useless-nomination-cleared",
      "a pod that is nominated to a node where preemption cannot help it is eventually bound or loses the nomination",
      [67],
      uselessNominationsEnd,
      ["pods.", "nodes."]
    )
  )
]
