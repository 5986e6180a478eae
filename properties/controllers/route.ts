/**
 * Properties of the route controller: the cloud has a route for each Node's podCIDR, and the Node reports that.
 *
 * Exemptions: a user-created Node has no machine to route to, and with continuous autoscaling some Node has always just
 * been added or removed.
 */
import { condition, period_ms } from "#model/limits/controllers/route.ts"
import type { Line } from "#model/events.ts"
import { CloudMachines } from "#properties/cloud-provider/machines.ts"
import { pastOfCloudCall } from "#properties/controller/past.ts"
import type { History } from "#properties/history.ts"
import { refOfKey } from "#properties/object-ref.ts"
import {
  about, always, type CountExemption, eventually, type Property, sometimes, type Violation
} from "#properties/property.ts"
import { callTimeout_ms } from "#model/limits/cloud-provider.ts"
import { sync_ms } from "#properties/history/bounds.ts"

/** Two passes, and a sync with three cloud calls: to list the routes, to delete one and to create one. */
const routes_ms = 2 * period_ms + 3 * callTimeout_ms + sync_ms

const nodesAreRouted = (history: History, _?: unknown, exempted?: CountExemption) => {
  const machines = history.part(CloudMachines)
  const routes = new Map<string, { readonly node: string; readonly range: string }>()
  let hasCloud = false
  const { nodes } = history.now
  /** True if the Node was created or deleted so recently that the controller may not have handled it. */
  const isRecent = (uid: string): boolean => {
    const [first, last] = [nodes.first(uid), nodes.versions(uid).at(-1)]
    const since_ms = last?.object === undefined ? last?.at_ms : first?.at_ms
    return since_ms !== undefined && history.at_ms - since_ms < routes_ms
  }
  return {
    line: ({ entity, event }: Line): void => {
      if (event.type === "run.started") hasCloud = event.cloud !== undefined
      else if (event.type === "route.created") routes.set(entity, event)
      else if (event.type === "route.deleted") routes.delete(entity)
    },
    holds: (): Violation | number => {
      if (!hasCloud) return 0
      const unmatchedRoutes = new Set(routes.keys())
      let count = 0
      for (const { metadata: { name, uid }, spec: { podCIDR }, status } of nodes.all()) {
        if (podCIDR === undefined || machines.get(name)?.exists !== true) continue
        // Accept a route made for any Node with this name: a recreated Node may get the same podCIDR.
        const route = [...routes].find(([, { node, range }]) => node === name && range === podCIDR)
        if (route !== undefined) unmatchedRoutes.delete(route[0])
        if (isRecent(uid)) {
          exempted?.({ name: "new-node", atMost_ms: routes_ms })
          continue
        }
        if (route === undefined) return about([nodes.get(uid)], `${name} has no route for its podCIDR ${podCIDR}`)
        const reported = status.conditions?.find(({ type }) => type === condition)
        if (reported?.status !== "False") return about([nodes.get(uid)],
          `${name} has a route, but its ${condition} condition is not False`)
        count++
      }
      const leaked = [...unmatchedRoutes].find((uid) => !isRecent(uid))
      return leaked === undefined ? count
        : about([refOfKey("Node", routes.get(leaked)!.node)],
          `the stale route from ${routes.get(leaked)!.range} to ${routes.get(leaked)!.node} remains`)
    }
  }
}

const routeKept = always({
  id: "route.needed-route-kept", says: "a cloud route is deleted only if its Node no longer has that podCIDR",
  each: "route.deleted", recalls: ["route.created"], needs: ["nodes", "informers"],
  check: (_, { history, last }) => {
    const { node, range } = last("route.created")!.event
    return pastOfCloudCall(history).named("nodes", node).some((one) => one?.spec.podCIDR !== range)
      || `deleted the route from ${range} to ${node}, whose Node still has that podCIDR`
  }
})

export const properties: ReadonlyArray<Property> = [
  routeKept,
  eventually("route.routes-converge", "at quiescence each Node's podCIDR has a cloud route, and no stale route remains",
    [], nodesAreRouted, ["run.started", "route."]),
  sometimes({ id: "route.route-deleted", says: "the route controller removes a route", each: "nodeRoute.removed" }),
  sometimes({ id: "route.creation-failed", says: "the cloud fails to create a route", each: "nodeRoute.failed" })
]
