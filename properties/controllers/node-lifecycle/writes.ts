/**
 * The node controller's writes carry Kubernetes' own reasons and messages, and change nothing else.
 * Source: tryUpdateNodeHealth, node_lifecycle_controller.go; SwapNodeControllerTaint, controller/util/node; v1.36.
 */
import type { Line } from "#model/events.ts"
import type { OperationOf } from "#model/events/operations.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node, NodeCondition, Taint } from "#model/objects/node.ts"
import { evictingKeys, mirroringTaints, readyOf } from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import { committed } from "#properties/history.ts"
import { always, type Property, type MonitorResult } from "#properties/property.ts"

/** The conditions that the kubelet maintains. The control plane maintains NetworkUnavailable. */
const ofKubelet = ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"]

/** The conditions of a node that is marked Unknown at that time. */
const unknownConditions = ({ metadata, status: { conditions = [] } }: Node, time: string | null | undefined) => {
  const unknown = { status: "Unknown", lastTransitionTime: time }
  const stopped = { ...unknown, reason: "NodeStatusUnknown", message: "Kubelet stopped posting node status." }
  const never = { ...unknown, reason: "NodeStatusNeverUpdated", message: "Kubelet never posted node status." }
  const missing = ofKubelet.filter((type) => conditions.every((one) => one.type !== type))
  return [
    ...conditions.map((one) => ofKubelet.includes(one.type) && one.status !== "Unknown" ? { ...one, ...stopped } : one),
    ...missing.map((type) => ({ type, ...never, lastHeartbeatTime: metadata.creationTimestamp }))
  ]
}
const describe = (conditions: ReadonlyArray<Pick<NodeCondition, "type" | "status" | "reason" | "message">>): string =>
  conditions.map(({ message, reason, status, type }) => `${type} ${status}, ${reason}: ${message}`).join("; ")

const addedTaints = (node: Node, previous: Node): ReadonlyArray<Taint> =>
  mirroringTaints(node).filter(({ key }) => mirroringTaints(previous).every((one) => one.key !== key))

/** core/v1 ConditionStatus. */
const statuses: ReadonlySet<string> = new Set(["True", "False", "Unknown"])

/** The taints whose key has a domain other than Kubernetes' own. The autoscaler's keys have no domain. */
const ofUsers = ({ spec }: Node): ReadonlyArray<Taint> =>
  (spec.taints ?? []).filter(({ key }) => key.includes("/") && !key.includes("kubernetes.io/"))

type Tainting = OperationOf<"node.taint" | "node.avoid">
const isAbout = (operation: Tainting, { effect, key }: Taint): boolean =>
  operation.type === "node.taint" ? operation.key === key : effect === "PreferNoSchedule"

/** A user's write is conditional on the version read, so a finished operation can cause only the next change. */
const keepsUserTaints = () => {
  const removals = new Map<number, { readonly operation: Tainting; readonly isOver: boolean }>()
  /** The patches of Nodes in sessions, as JSON. One that names a taint may remove it. */
  const patches: Array<string> = []
  return (line: Line): MonitorResult => {
    const { event } = line
    if (event.type === "operation.invoked" || event.type === "operation.completed") {
      const { operation } = event
      for (const { request } of operation.type === "api.session" ? operation.steps : []) {
        if (request.resource === "nodes" && request.verb === "patch") patches.push(JSON.stringify(request))
      }
      if ((operation.type !== "node.taint" && operation.type !== "node.avoid") || operation.present) return undefined
      if ("outcome" in event && event.outcome === "ok") removals.delete(operation.id)
      else removals.set(operation.id, { operation, isOver: event.type === "operation.completed" })
      return undefined
    }
    const change = committed(line, "nodes")
    if (change?.type !== "object.updated") return undefined
    const pending = [...removals.values()].filter(({ operation }) => operation.node === change.object.metadata.name)
    for (const { isOver, operation } of pending) if (isOver) removals.delete(operation.id)
    const after = ofUsers(change.object)
    const gone = ofUsers(change.previous).find((taint) => after.every(({ key }) => key !== taint.key)
      && !pending.some(({ operation }) => isAbout(operation, taint))
      && !patches.some((patch) => patch.includes(JSON.stringify(taint.key))))
    return gone === undefined ? after.length : `${change.key} has lost the taint ${gone.key}, but no user removed it`
  }
}

export const writes: ReadonlyArray<Property> = [
  always({
    id: "node-lifecycle.unknown-conditions-complete", invariants: [71],
    says: "marking a node Unknown updates every condition that the kubelet maintains, and nothing else",
    each: "nodes.updated",
    while: (node, { previous }) => readyOf(node) === "Unknown" && readyOf(previous) !== "Unknown",
    // The write is conditional on the resourceVersion, so the previous version is what the controller observed.
    check: ({ status: { conditions = [], ...rest } }, { previous }) => {
      const expected = unknownConditions(previous, conditions.find(({ type }) => type === "Ready")!.lastTransitionTime)
      if (!equal(expected, conditions)) return `has conditions ${describe(conditions)}; expected ${describe(expected)}`
      const { conditions: _, ...before } = previous.status
      return equal(before, rest) || "was marked Unknown in a write that changed more of its status than the conditions"
    }
  }),
  always({
    id: "node-lifecycle.no-execute-taints-exclusive", invariants: [72],
    says: "no single write gives a node both the not-ready and the unreachable NoExecute taint",
    each: "nodes.updated", while: (node) => evictingKeys(node).length > 0,
    // A node has both between the two writes of a swap, which adds one before it removes the other.
    check: (node, { previous }) => evictingKeys(node).length === 1 || evictingKeys(previous).length > 0
      || "got both NoExecute taints in one write, expected one"
  }),
  always({
    id: "node-lifecycle.taint-has-time-added", says: "a taint that mirrors a node condition has timeAdded set",
    each: "nodes.updated", while: (node, { previous }) => addedTaints(node, previous).length > 0,
    check: (node, { previous }) => addedTaints(node, previous).filter(({ timeAdded }) => timeAdded === undefined)
      .map(({ key }) => `got the taint ${key} without timeAdded`)[0]
  }),
  always({
    id: "node-lifecycle.pod-condition-status-valid", says: "the status of a pod condition is True, False or Unknown",
    alsoAbout: ["scheduler"],
    each: "pods.updated",
    check: (pod) => {
      const invalid = pod.status.conditions?.find(({ status }) => !statuses.has(status))
      return invalid && `has the condition ${invalid.type}="${invalid.status}", expected True, False or Unknown`
    }
  }),
  always("node-lifecycle.user-taint-preserved", "a taint that a user added stays until a user removes it",
    [], keepsUserTaints, ["nodes.updated", "operation.invoked", "operation.completed"])
]
