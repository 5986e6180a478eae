/** Requests follow rules that are no staler than the watch, minSyncPeriod and one write allow. */
import { minSyncPeriod_ms } from "#model/limits/kube-proxy.ts"
import { Endpoints, endpointEvents, serviceOfRule } from "#properties/kubernetes/node-network/endpoints.ts"
import { caughtUp_ms, request_ms } from "#properties/framework/history/bounds.ts"
import type { History } from "#properties/framework/history.ts"
import { always, type Exemption, satisfied } from "#properties/framework/property.ts"

/** From a slice's commit to the last connection that uses the previous rules, while no fault is active. */
export const stale_ms = minSyncPeriod_ms + request_ms
/** A node's rules follow an EndpointSlice only after kube-proxy's next sync. */
export const staleRules: Exemption = { name: "stale-rules" }

/**
 * Tracks whether a node's rules are current: all components have caught up after any fault, and the last sync worked.
 */
export class Freshness {
  readonly #history: History
  readonly #behind = new Set<string>()
  constructor(history: History) {
    this.#history = history
  }
  onEvent(node: string, type: string): void {
    if (type === "proxier.syncFailed") this.#behind.add(node)
    else if (type === "proxier.synced") this.#behind.delete(node)
  }
  at(node: string, at_ms: number): boolean {
    return !this.#behind.has(node) && this.isCaughtUp(at_ms)
  }
  isCaughtUp(at_ms: number): boolean {
    const { faultFree } = this.#history
    return faultFree.isSinceStart || faultFree.hadLasted(caughtUp_ms, at_ms)
  }
}
export const freshnessEvents: ReadonlyArray<string> = ["proxier.synced", "proxier.syncFailed"]

interface Route {
  readonly service: string
  readonly routed_ms: number
  readonly isFresh: boolean
}

const reachesEndpoints = always("node-network.request-reaches-recent-endpoint",
  "a request to a Service reaches only a pod that was recently one of its endpoints", [], (history) => {
    const endpoints = new Endpoints()
    const freshness = new Freshness(history)
    const routes = new Map<string, Route>()
    return (line) => {
      const { at_ms, entity, event } = line
      endpoints.onEvent(line)
      freshness.onEvent(entity, event.type)
      if (event.type === "connection.routed") {
        routes.set(entity, { service: serviceOfRule(event.rule), routed_ms: at_ms,
          isFresh: freshness.at(event.node, at_ms) })
      }
      if (event.type !== "connection.arrived") return undefined
      const route = routes.get(entity)
      routes.delete(entity)
      if (route === undefined) return undefined
      // Compares addresses only, since another pod may have taken the address since.
      const wasEndpoint = endpoints.at(route.service, event.ip).some(({ left_ms, slices }) =>
        slices > 0 || left_ms! >= route.routed_ms - stale_ms)
      return wasEndpoint ? satisfied : !route.isFresh ? staleRules
        : `connection ${entity} to ${route.service} reached pod ${event.podUid} at ${event.ip}, ` +
          `which was not an endpoint in the last ${stale_ms} ms`
    }
  }, ["connection.routed", "connection.arrived", ...freshnessEvents, ...endpointEvents], {
    trust: { witnessed: "that a rule write failed: the kernel emits no event for that; the rules must still "
      + "converge to the slices",
      by: ["node-network.verdicts-follow-slices"] }
  })

export const reach = [reachesEndpoints]
