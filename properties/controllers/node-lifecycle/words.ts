/**
 * The node controller's writes carry Kubernetes' own reasons and messages, and change nothing else.
 * Source: tryUpdateNodeHealth, node_lifecycle_controller.go; SwapNodeControllerTaint, controller/util/node;
 * addConditionAndDeletePod, taint_eviction.go; v1.36.
 */
import { Iterable } from "effect"
import type { Line } from "#model/events.ts"
import type { OperationOf } from "#model/events/operations.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node, NodeCondition, Taint } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { unexpired, sinceStart } from "#properties/controller/expiry.ts"
import { evictingKeys, mirroringTaints, readyOf } from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import { committed, type History } from "#properties/history.ts"
import { always, kept, needing, type Property, type Said } from "#properties/property.ts"

/** The conditions that the kubelet maintains. The control plane maintains NetworkUnavailable. */
const confirmed = ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"]

/** The conditions of a node that is marked Unknown at that time. */
const givenUp = ({ metadata, status: { conditions = [] } }: Node, time: string | null | undefined) => {
  const unknown = { status: "Unknown", lastTransitionTime: time }
  const stopped = { ...unknown, reason: "NodeStatusUnknown", message: "Kubelet stopped posting node status." }
  const never = { ...unknown, reason: "NodeStatusNeverUpdated", message: "Kubelet never posted node status." }
  const missing = confirmed.filter((type) => conditions.every((one) => one.type !== type))
  return [
    ...conditions.map((one) => confirmed.includes(one.type) && one.status !== "Unknown" ? { ...one, ...stopped } : one),
    ...missing.map((type) => ({ type, ...never, lastHeartbeatTime: metadata.creationTimestamp }))
  ]
}
type Words = Pick<NodeCondition, "type" | "status" | "reason" | "message">
const saidOf = (conditions: ReadonlyArray<Words>): string =>
  conditions.map(({ message, reason, status, type }) => `${type} ${status}, ${reason}: ${message}`).join("; ")

/** The write is conditional on the resourceVersion, so the previous version is what the controller observed. */
const isGivenUpInWords = () => (line: Line): Said => {
  const change = committed(line, "nodes")
  if (change?.type !== "object.updated") return undefined
  const { object, previous } = change
  if (readyOf(object) !== "Unknown" || readyOf(previous) === "Unknown") return undefined
  const { conditions = [], ...rest } = object.status
  const wanted = givenUp(previous, conditions.find(({ type }) => type === "Ready")!.lastTransitionTime)
  const { name } = object.metadata
  if (!equal(wanted, conditions)) return `${name} has conditions ${saidOf(conditions)}; expected ${saidOf(wanted)}`
  const { conditions: _, ...before } = previous.status
  return equal(before, rest) ? kept : `more than the conditions of ${name} changed`
}

const taintsHaveTimes = () => (line: Line): Said => {
  const change = committed(line, "nodes")
  if (change?.type !== "object.updated") return undefined
  const before = mirroringTaints(change.previous)
  const added = mirroringTaints(change.object).filter(({ key }) => before.every((one) => one.key !== key))
  const bare = added.find(({ timeAdded }) => timeAdded === undefined)
  return bare === undefined ? added.length : `${change.object.metadata.name} got taint ${bare.key} without timeAdded`
}

/** core/v1 ConditionStatus. */
const statuses: ReadonlySet<string> = new Set(["True", "False", "Unknown"])
const conditionsSayOneOfThree = () => (line: Line): Said => {
  const change = committed(line, "pods")
  if (change?.type !== "object.updated") return undefined
  const odd = change.object.status.conditions?.find(({ status }) => !statuses.has(status))
  return odd === undefined ? kept : `the condition ${odd.type} of ${change.key} has status "${odd.status}"`
}

/** The taints whose key has a domain other than Kubernetes' own. The autoscaler's keys have no domain. */
const ofUsers = ({ spec }: Node): ReadonlyArray<Taint> =>
  (spec.taints ?? []).filter(({ key }) => key.includes("/") && !key.includes("kubernetes.io/"))

type Tainting = OperationOf<"node.taint" | "node.avoid">
const isAbout = (operation: Tainting, { effect, key }: Taint): boolean =>
  operation.type === "node.taint" ? operation.key === key : effect === "PreferNoSchedule"

/** A user's write is conditional on the version read, so a finished operation can cause only the next change. */
const usersTaintsStay = () => {
  const removals = new Map<number, { readonly operation: Tainting; readonly isOver: boolean }>()
  return (line: Line): Said => {
    const { event } = line
    if (event.type === "operation.invoked" || event.type === "operation.completed") {
      const { operation } = event
      if ((operation.type !== "node.taint" && operation.type !== "node.avoid") || operation.present) return undefined
      if ("outcome" in event && event.outcome === "ok") removals.delete(operation.id)
      else removals.set(operation.id, { operation, isOver: event.type === "operation.completed" })
      return undefined
    }
    const change = committed(line, "nodes")
    if (change?.type !== "object.updated") return undefined
    const asked = [...removals.values()].filter(({ operation }) => operation.node === change.object.metadata.name)
    for (const { isOver, operation } of asked) if (isOver) removals.delete(operation.id)
    const after = ofUsers(change.object)
    const gone = ofUsers(change.previous).find((taint) => after.every(({ key }) => key !== taint.key)
      && !asked.some(({ operation }) => isAbout(operation, taint)))
    return gone === undefined ? undefined : `${change.key} has lost the taint ${gone.key}, but no user removed it`
  }
}

/** The reasons of other disruptors. A pod may already have a condition from one of them. */
const others: ReadonlyArray<string | undefined> = ["PreemptionByScheduler", "EvictionByEvictionAPI", "DeletionByPodGC",
  "TerminationByKubelet"]
const isTold = ({ status }: Pod): boolean => status.conditions?.some(({ message, reason, status: said, type }) =>
  type === "DisruptionTarget" && said === "True" && (others.includes(reason)
    || (reason === "DeletionByTaintManager" && message === "Taint manager: deleting due to NoExecute taint"))) === true

const hasOwner = ({ metadata }: Pod): boolean => (metadata.ownerReferences ?? []).length > 0

const prefix = "/registry/pods/"
/**
 * In the controller manager, only the taint eviction controller gracefully deletes a never-owned pod by name outside a
 * terminating namespace. The deletion may be meant for an earlier pod with that name, until that exemption expires.
 */
const evictedAreTold = (history: History) => (line: Line): Said => {
  const [{ now }, { event }] = [history, line]
  if (event.type !== "write.requested" || event.verb !== "delete" || event.resource !== "pods") return undefined
  if (event.agent !== "kube-controller-manager" || event.uid !== "" || event.grace !== undefined) return undefined
  const key = event.key.slice(prefix.length)
  // Any write to a terminating pod may already have removed it.
  const pod = now.pods.named(key)
  if (pod === undefined) return undefined
  const namespace = now.namespaces.named(key.slice(0, key.indexOf("/")))
  if (namespace === undefined || namespace.metadata.deletionTimestamp !== undefined) return undefined
  const own = now.pods.versions(pod.metadata.uid).flatMap(({ object }) => object ?? [])
  if (own.some(hasOwner)) return undefined
  if (own.some(isTold)) return kept
  const mayBeAnothers = Iterable.some(unexpired(history, now.pods.history(key), line.at_ms), ({ object }) =>
    object !== undefined && now.pods.versions(object.metadata.uid).some((one) =>
      one.object !== undefined && (hasOwner(one.object) || isTold(one.object))))
  return mayBeAnothers ? undefined : `${key} was deleted without a DisruptionTarget condition`
}

/** The eviction is by name, and a pod that no longer exists needs no further action. */
const evictionIsTrue = ({ now }: History) => ({ actor, entity, event }: Line): Said => {
  if (event.type !== "taintEviction.done" && event.type !== "taintEviction.failed") return undefined
  const pod = now.pods.get(entity)
  const said = event.type === "taintEviction.done" ? event.outcome : event.reason
  const isTrue = event.type === "taintEviction.failed" ? said !== "NotFound"
    : pod === undefined ? said === "deleted" || said === "not found"
    : said === "deleted" && pod.metadata.deletionTimestamp !== undefined
  return isTrue ? kept : `${actor} wrongly reported "${said}" for the eviction of ${entity}`
}

/**
 * For each reported reason for clearing a taint: a test on a version that the controller can have observed, and on the
 * version before it. The taint may have been on another Node with the same name.
 */
const reasons: Readonly<Record<string, (node: Node | undefined, before: Node | undefined) => boolean>> = {
  ready: (node) => node !== undefined && readyOf(node) === "True",
  seen: (node) => node !== undefined && evictingKeys(node).length > 0,
  gone: (node) => node === undefined,
  removed: (node, before) => node === undefined
    || (evictingKeys(node).length === 0 && before !== undefined && evictingKeys(before).length > 0),
  disruption: (node) => node !== undefined && readyOf(node) !== "True"
}
const clearedForAReason = (history: History) => ({ actor, at_ms, entity, event }: Line): Said => {
  if (event.type !== "nodeTaint.cleared") return undefined
  const seen = sinceStart(history, history.now.nodes.history(entity), actor)
  // The controller notices that another client removed the taint only when the node needs it again.
  const versions = [...event.why === "removed" ? seen : unexpired(history, seen, at_ms)].map(({ object }) => object)
  return versions.some((node, i) => reasons[event.why]?.(node, versions[i + 1]) === true) ? kept
    : `${actor} reported clearing the taints of ${entity} for "${event.why}", which it cannot have observed`
}

export const words: ReadonlyArray<Property> = [
  always("node-lifecycle.unknown-conditions-complete",
    "marking a node Unknown updates every condition that the kubelet maintains, and nothing else",
    [71], isGivenUpInWords, ["nodes.updated"]),
  always("node-lifecycle.taint-has-time-added", "a taint that mirrors a node condition has timeAdded set",
    [], taintsHaveTimes, ["nodes.updated"]),
  always("node-lifecycle.pod-condition-status-valid", "the status of a pod condition is True, False or Unknown",
    [], conditionsSayOneOfThree, ["pods.updated"]),
  always("node-lifecycle.user-taint-preserved", "a taint that a user added stays until a user removes it",
    [], usersTaintsStay, ["nodes.updated", "operation.invoked", "operation.completed"]),
  needing(["requests", "pods", "namespaces"], always(
    "node-lifecycle.disruption-condition-before-eviction",
    "a pod that is evicted for a taint gets a DisruptionTarget condition before it is deleted",
    [75], evictedAreTold, ["write.requested"])),
  needing(["pods", "controllers"], always("node-lifecycle.eviction-end-justified",
    "the controller reports a taint eviction as finished only when the pod is terminating or removed", [],
    evictionIsTrue, ["taintEviction.done", "taintEviction.failed"])),
  always("node-lifecycle.taint-removal-reported",
    "the node controller reports a true reason for removing a node's NoExecute taints",
    [], clearedForAReason, ["nodeTaint.cleared"])
]
