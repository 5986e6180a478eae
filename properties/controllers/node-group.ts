/**
 * Properties of the node group controller (the cluster autoscaler): it adds machines for unschedulable pods, never
 * twice for the same need, and drains a machine before it removes it.
 *
 * Exemptions: its reads from the cloud may be a few seconds stale, and a scheduler that has not observed the taint may
 * still bind pods to a Node that is being removed.
 */
import { Iterable } from "effect"
import { provision_ms_max } from "#model/limits/controllers/node-group.ts"
import { isUninitialised } from "#model/controllers/cloud-node.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { isOver } from "#model/pod/phase.ts"
import { Account, heardByAccount } from "#properties/cloud-provider/account.ts"
import { ByActor } from "#properties/by-actor.ts"
import {
  closesNodesOnly, endsForAReason, evictsPatiently, heardByEnds, heardByEvictions, isClosed, waitsForNodes
} from "#properties/controllers/node-group/drain.ts"
import { heardByInTime, leavesNothingUndone } from "#properties/controllers/node-group/in-time.ts"
import { orderablePodIsBound } from "#properties/controllers/node-group/orderable.ts"
import { heardByOrders, ordersAsItSays } from "#properties/controllers/node-group/orders.ts"
import { heardBySight, isIdleAsSeen, ordersWhatIsNeeded, read_ms } from "#properties/controllers/node-group/sight.ts"
import type { History } from "#properties/history.ts"
import { always, kept, leadsTo, type Property, sometimes } from "#properties/property.ts"

/**
 * Each pending machine is assumed to take the pods that fit on an empty machine of its group. If a pod is left over,
 * each pending machine already has one, so requested plus pending machines never exceed the pending pods.
 */
const neverTwoForOne = (history: History) => {
  const account = new Account()
  const shown = new ByActor<number>()
  /** Each process's last pause. After resuming it acts on what it had read before, unless it exits. */
  const stood = new Map<string, { readonly from_ms: number; until_ms: number }>()
  return (line: Line): string | number | undefined => {
    const { actor, at_ms, entity, event } = line
    account.hear(line)
    if (event.type === "process.paused") stood.set(event.process, { from_ms: at_ms, until_ms: Infinity })
    else if (event.type === "process.resumed") {
      const last = stood.get(event.process)
      if (last !== undefined) last.until_ms = at_ms
    } else if (event.type === "process.crashed" || event.type === "process.stopped") stood.delete(event.process)
    const isShown = event.type === "reflector.reported" || event.type === "reflector.listed"
    if (isShown && (entity === "pods" || entity === "nodes")) shown.set(actor, entity, event.resourceVersion)
    if (event.type !== "nodeGroup.asked") return undefined
    const seen = history.at(shown.get(actor, "pods") ?? 0).pods.all()
    const waiting = seen.filter(({ metadata, spec }) => (spec.nodeName ?? "") === ""
      && metadata.deletionTimestamp === undefined).length
    const last = stood.get(actor)
    const readAt_ms = last !== undefined && at_ms - last.until_ms < read_ms ? last.from_ms - read_ms : at_ms - read_ms
    const coming = [...account.machines.values()].filter(({ group, name, since_ms, state }) => {
      // The autoscaler stops waiting for a machine whose Node has not registered in time.
      if (group !== entity || state === "leaving" || since_ms > readAt_ms
        || at_ms - since_ms > provision_ms_max) return false
      // The Node may have been deleted without the autoscaler having noticed yet.
      return [history.now, history.at(shown.get(actor, "nodes") ?? 0)].every(({ nodes }) => {
        const node = nodes.named(name)
        return node === undefined || isUninitialised(node)
      })
    }).length
    return event.by + coming <= waiting ? kept
      : `${actor} requested ${event.by} more machines in ${entity} with ${coming} pending, for only ${waiting} pods`
  }
}

/** The event at which the Node last got the to-be-deleted taint. `versions` are newest first. */
const markedSince = (versions: ReturnType<History["now"]["nodes"]["history"]>) => {
  let since: number | undefined
  for (const { object, seq } of versions) {
    if (object !== undefined && isClosed(object)) since = seq
    else if (since !== undefined) return since
  }
  return since
}

const drainsBeforeRemoval = ({ now }: History) => {
  const account = new Account()
  return (line: Line): string | number | undefined => {
    account.hear(line)
    if (line.event.type !== "instance.stopping") return undefined
    const { name } = account.machines.get(line.entity)!
    // A machine without a Node is not drained. The pod garbage collector removes its pods.
    const marked_seq = now.nodes.named(name) === undefined ? undefined : markedSince(now.nodes.history(name))
    if (marked_seq === undefined) return undefined
    const left = now.pods.by("node", name).find((pod) => !isOver(pod)
      && Iterable.some(now.pods.history(keyOf(pod)), ({ object, seq }) => seq < marked_seq
        && object?.spec.nodeName === name && object.metadata.uid === pod.metadata.uid))
    return left === undefined ? kept : `${name} was removed with ${keyOf(left)} still on it`
  }
}

const staysWithinQuota = () => {
  const account = new Account()
  return (line: Line): string | number | undefined => {
    account.hear(line)
    if (line.event.type !== "instance.started") return undefined
    const running = [...account.machines.values()].filter(({ state }) => state === "running").length
    return running <= account.cloud!.quota ? kept : `${running} machines run, and the quota is ${account.cloud!.quota}`
  }
}

const happens = (id: string, says: string, type: Line["event"]["type"]): Property =>
  sometimes(id, says, () => () => true, [type])

export const properties: ReadonlyArray<Property> = [
  leadsTo("node-group.pending-pod-gets-machine",
    "every pod that would fit on a machine that a node group can still add is eventually scheduled", [68],
    orderablePodIsBound, [...heardByAccount, "pods.", "nodes."], true),
  always("node-group.no-duplicate-scale-up",
    "a node group does not scale up for a pod that a pending machine will take", [], neverTwoForOne,
    [...heardByAccount, "reflector.listed", "reflector.reported", "nodeGroup.asked", "process.paused",
      "process.resumed", "process.crashed", "process.stopped"]),
  always("node-group.reported-size-matches-cloud",
    "the sizes and failures that the autoscaler reports for a node group match the cloud's", [],
    ordersAsItSays, heardByOrders),
  always("node-group.drained-before-removal", "a machine is removed only after its Node has been drained",
    [], drainsBeforeRemoval, heardByAccount),
  always("node-group.account-limit-respected", "the number of running machines never exceeds the account's quota",
    [], staysWithinQuota, heardByAccount),
  always("node-group.scale-up-size-correct",
    "a scale-up requests as many machines as the unschedulable pods need, from the group that helps most", [],
    ordersWhatIsNeeded, heardBySight),
  always("node-group.unneeded-node-justified",
    "a Node is considered unneeded only if it is underutilized and its pods fit elsewhere",
    [], isIdleAsSeen, heardBySight),
  always("node-group.no-pending-work",
    "while the cluster is unchanged, the autoscaler leaves no scale-up or scale-down undone",
    [], leavesNothingUndone, heardByInTime),
  always("node-group.only-taint-changed",
    "the autoscaler changes only its own taint on a Node, and keeps the taint while the Node is being removed",
    [], closesNodesOnly, [...heardByAccount, "idleNode.", "nodes.updated"]),
  always("node-group.drain-tainted-and-paced",
    "the autoscaler evicts pods only from a Node that it has tainted, and paces its retries",
    [], evictsPatiently, heardByEvictions),
  always("node-group.decisions-justified",
    "the autoscaler backs off a node group, and keeps or removes an unneeded machine, only for a true reason",
    [], endsForAReason, heardByEnds),
  always("node-group.unregistered-machine-timeout",
    "a machine without a Node is removed only after the registration timeout", [], waitsForNodes,
    [...heardByAccount, "idleNode."]),
  happens("node-group.scaled-up", "a node group scales up", "nodeGroup.accepted"),
  happens("node-group.backed-off", "a node group is backed off after a cloud failure", "nodeGroup.failed"),
  happens("node-group.scaled-down", "an unneeded machine is removed", "idleNode.returned"),
  sometimes("node-group.machines-added-for-pending-pods", "machines are added for unschedulable pods", () => {
    let isAsked = false
    return ({ event }) => {
      isAsked ||= event.type === "nodeGroup.accepted"
      return isAsked && event.type === "nodeGroup.completed"
    }
  }, ["nodeGroup."])
]
