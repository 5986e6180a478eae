/**
 * Properties of the route controller: the cloud has a route for each Node's podCIDR, and the Node reports that.
 *
 * Exemptions: a user-created Node has no machine to route to, and with continuous autoscaling some Node has always just
 * been added or removed.
 */
import { condition } from "#model/limits/controllers/route.ts"
import type { Line } from "#model/events.ts"
import { CloudMachines } from "#properties/cloud-provider/machines.ts"
import type { History } from "#properties/history.ts"
import { eventually, type Property, sometimes } from "#properties/property.ts"

/** Allows for the next reconciliation, which may handle other Nodes first. */
const routes_ms = 60_000 // ASSUMED: the period is 10 s

const nodesAreRouted = (history: History) => {
  const machines = history.part(CloudMachines)
  const routes = new Map<string, { readonly node: string; readonly range: string }>()
  let hasCloud = false
  let now_ms = 0
  const { nodes } = history.now
  /** True if the Node was created or deleted so recently that the controller may not have handled it. */
  const isNews = (uid: string): boolean => {
    const [first, last] = [nodes.first(uid), nodes.versions(uid).at(-1)]
    const since_ms = last?.object === undefined ? last?.at_ms : first?.at_ms
    return since_ms !== undefined && now_ms - since_ms < routes_ms
  }
  return {
    line: ({ at_ms, entity, event }: Line): void => {
      now_ms = at_ms
      if (event.type === "run.started") hasCloud = event.cloud !== undefined
      else if (event.type === "route.created") routes.set(entity, event)
      else if (event.type === "route.deleted") routes.delete(entity)
    },
    holds: (): string | number => {
      if (!hasCloud) return 0
      const left = new Set(routes.keys())
      let count = 0
      for (const { metadata: { name, uid }, spec: { podCIDR }, status } of nodes.all()) {
        if (podCIDR === undefined || machines.get(name)?.isThere !== true) continue
        // Accept a route made for any Node with this name: a recreated Node may get the same podCIDR.
        const route = [...routes].find(([, { node, range }]) => node === name && range === podCIDR)
        if (route !== undefined) left.delete(route[0])
        if (isNews(uid)) continue
        if (route === undefined) return `${name} has no route for its podCIDR ${podCIDR}`
        const said = status.conditions?.find(({ type }) => type === condition)
        if (said?.status !== "False") return `${name} has a route, but its ${condition} condition is not False`
        count++
      }
      const leaked = [...left].find((uid) => !isNews(uid))
      return leaked === undefined ? count
        : `the stale route from ${routes.get(leaked)!.range} to ${routes.get(leaked)!.node} remains`
    }
  }
}

export const properties: ReadonlyArray<Property> = [
  eventually("route.routes-converge", "at quiescence each Node's podCIDR has a cloud route, and no stale route remains",
    [], nodesAreRouted, ["run.started", "route.", "leases."]),
  sometimes("route.route-deleted", "a route is deleted with its Node", () => () => true, ["nodeRoute.removed"]),
  sometimes("route.creation-failed", "the cloud fails to create a route", () => () => true, ["nodeRoute.failed"])
]
