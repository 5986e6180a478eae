/**
 * route: maintains a cloud route for each Node's podCIDR, and the Node's NetworkUnavailable condition. Spec:
 * model/controllers/route.ts.
 *
 * Source: staging/src/k8s.io/cloud-provider/controllers/route/route_controller.go reconcile, v0.36.
 * Deviates: A route is identified only by its Node's UID. Cloud calls are sequential; Kubernetes makes up to 200 at
 * once. Packets between nodes are delivered whether or not the routes exist. (row routes-without-effect)
 * Deviates: The route controller's period starts when a pass ends. Kubernetes starts a pass every 10 s, and reports
 * NoRouteCreated for a Node that has a stale route but no podCIDR. (row routes-without-effect)
 */
import { Effect } from "effect"
import { inSync } from "#impl/client/current-sync.ts"
import { periodic, type Services } from "#impl/controller.ts"
import { journalOf } from "#impl/journal.ts"
import { Cloud, type Route } from "#impl/ports/cloud.ts"
import type { CloudController } from "#impl/ports/controllers.ts"
import { clusterCidr } from "#model/limits/controllers/node-ipam.ts"
import * as limits from "#model/limits/controllers/route.ts"
import { overlap, parseRange } from "#model/objects/ip.ts"
import type { Node, NodeCondition } from "#model/objects/node.ts"
import { timeOf } from "#model/objects/time.ts"

const conditionOf = (isRouted: boolean): Pick<NodeCondition, "status" | "reason" | "message"> => isRouted
  ? { status: "False", reason: "RouteCreated", message: "RouteController created a route" }
  : { status: "True", reason: "NoRouteCreated", message: "RouteController failed to create a route" }

/** Source: isResponsibleForRoute. */
const isResponsibleFor = ({ range }: Route): boolean => {
  const [cluster, destination] = [parseRange(clusterCidr)!, parseRange(range)]
  return destination !== undefined && destination.prefix >= cluster.prefix && overlap(cluster, destination)
}

class Router {
  readonly #on: Services
  readonly #cloud: Cloud["Service"]

  constructor(on: Services, cloud: Cloud["Service"]) {
    this.#on = on
    this.#cloud = cloud
  }

  /** One pass. It is skipped if the routes cannot be listed. */
  readonly round: Effect.Effect<void> = Effect.ignore(Effect.gen({ self: this }, function*() {
    const routes = yield* inSync(this.#on.informers.syncOf("route:", []), this.#cloud.routes)
    const facts = this.#on.informers.syncOf("", ["nodes"])
    const forNode = <A, E>(name: string, effect: Effect.Effect<A, E>): Effect.Effect<A, E> =>
      inSync({ ...facts, key: `route:${name}` }, effect)
    const nodes = [...this.#on.informers.of("nodes").values()].filter(({ spec }) => spec.podCIDR !== undefined)
    const isRouteOf = ({ metadata, spec }: Node) => ({ node, range }: Route): boolean =>
      node === metadata.name && range === spec.podCIDR
    for (const route of routes) {
      if (!isResponsibleFor(route) || nodes.some((node) => isRouteOf(node)(route))) continue
      yield* Effect.match(forNode(route.node, this.#cloud.unroute(route.name)), {
        onFailure: () => {},
        onSuccess: () => this.#record(route.node, { type: "nodeRoute.removed", range: route.range })
      })
    }
    for (const node of nodes) {
      const { name } = node.metadata
      const isRouted = routes.some(isRouteOf(node)) || (yield* forNode(name, this.#create(node)))
      yield* forNode(name, this.#updateCondition(node, isRouted))
    }
  }))

  #create({ metadata: { name, uid }, spec }: Node): Effect.Effect<boolean> {
    const range = spec.podCIDR!
    return Effect.match(this.#cloud.route({ name: uid, node: name, range }), {
      onSuccess: () => {
        this.#record(name, { type: "nodeRoute.created", range })
        return true
      },
      onFailure: ({ reason }) => {
        this.#record(name, { type: "nodeRoute.failed", range, reason })
        return false
      }
    })
  }

  /** Updates the NetworkUnavailable condition if it has changed. The next pass retries after a failure. */
  #updateCondition({ metadata: { name }, status }: Node, isRouted: boolean): Effect.Effect<void> {
    const desired = conditionOf(isRouted)
    const current = status.conditions?.find(({ type }) => type === limits.condition)
    if (current?.status === desired.status && current.reason === desired.reason) return Effect.void
    const time = timeOf(this.#on.process.wall_ms())
    const condition = { type: limits.condition, ...desired, lastHeartbeatTime: time, lastTransitionTime: time }
    return Effect.ignore(this.#on.client.patchStatus("nodes", "", name, { status: { conditions: [condition] } },
      "strategic"))
  }

  #record(node: string, event: Parameters<ReturnType<typeof journalOf<"route.node">>>[0]): void {
    journalOf(this.#on.journal, "route.node", node)(event, event.type === "nodeRoute.created" ? "routed" : "unrouted")
  }
}

const name = "route-controller"

export const controller = (): CloudController => ({
  name,
  run: Effect.flatMap(Cloud, (cloud) => periodic(name, limits.period_ms, ["nodes"], (on) =>
    Effect.sync(() => ({ round: new Router(on, cloud).round }))).run)
})
