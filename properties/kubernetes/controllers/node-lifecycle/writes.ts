/** What no component's write may do to a pod's conditions and to a user's taints. */
import type { Line } from "#model/events.ts"
import type { OperationOf } from "#model/events/operations.ts"
import type { Node, Taint } from "#model/objects/node.ts"
import { committed } from "#properties/framework/history.ts"
import { always, type Property, type MonitorResult } from "#properties/framework/property.ts"
import { isByUser } from "#properties/framework/history/clients.ts"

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
    if (isByUser(line)) return undefined
    const after = ofUsers(change.object)
    const gone = ofUsers(change.previous).find((taint) => after.every(({ key }) => key !== taint.key)
      && !pending.some(({ operation }) => isAbout(operation, taint))
      && !patches.some((patch) => patch.includes(JSON.stringify(taint.key))))
    return gone === undefined ? after.length : `${change.key} has lost the taint ${gone.key}, but no user removed it`
  }
}

export const writes: ReadonlyArray<Property> = [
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
