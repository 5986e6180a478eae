/**
 * cloud-provider: a cloud's API, groups of virtual machines, load balancers, routes. Spec: model/cloud-provider.ts.
 *
 * It is part of the environment and fails only through injected faults. A call may be rejected, or take effect without
 * a response. Instance reads may be a few seconds stale.
 * Deviates: The cloud has one account, and every machine belongs to a node group. A deleted machine loses power instead
 * of shutting down. (row ideal-cloud)
 */
import { Effect } from "effect"
import { Balancers } from "#impl/cloud-provider/balancers.ts"
import { Fleet, type GroupConfig } from "#impl/cloud-provider/fleet.ts"
import { Routes } from "#impl/cloud-provider/routes.ts"
import { Journal } from "#impl/journal.ts"
import { NodeNetwork } from "#impl/ports/node-network.ts"
import type { CloudAnswer, CloudCall, Hosts } from "#impl/ports/cloud.ts"
import { type Connection, Draws, Network, Process } from "#impl/ports.ts"
import * as limits from "#model/limits/cloud-provider.ts"

export interface Config {
  readonly groups: ReadonlyArray<GroupConfig>
  /** The maximum number of instances in the account. */
  readonly quota: number
  readonly hosts: Hosts
}

const failed = (reason: Extract<CloudAnswer, { readonly type: "failed" }>["reason"]): CloudAnswer =>
  ({ type: "failed", reason })

interface Parts {
  readonly fleet: Fleet
  readonly balancers: Balancers
  readonly routes: Routes
}

const perform = ({ balancers, fleet, routes }: Parts, call: CloudCall, age_ms: number): CloudAnswer => {
  switch (call.verb) {
    case "getInstance": {
      const found = fleet.named(call.name, age_ms)
      return found === undefined ? failed("NotFound") : { type: "instances", instances: [found] }
    }
    case "listInstances":
      return { type: "instances", instances: fleet.instances(age_ms).filter(({ state }) => state !== "terminated") }
    case "listGroups": return { type: "groups", groups: fleet.groups() }
    case "resizeGroup": return fleet.resize(call.group, call.size) ? { type: "done" } : failed("InvalidSize")
    case "ensureBalancer":
      return { type: "balancer", balancer: balancers.ensure(call) }
    case "getBalancer":
    case "setBalancerHosts": {
      const found = balancers.named(call.name)
      if (found === undefined) return failed("NotFound")
      const balancer = call.verb === "getBalancer" ? found : balancers.ensure({ ...found, hosts: call.hosts })
      return { type: "balancer", balancer }
    }
    case "deleteBalancer":
      balancers.remove(call.name)
      return { type: "done" }
    case "listRoutes": return { type: "routes", routes: routes.all }
    case "createRoute":
      if (!fleet.has(call.route.node)) return failed("NotFound")
      routes.create(call.route)
      return { type: "done" }
    case "deleteRoute":
      routes.remove(call.name)
      return { type: "done" }
    case "deleteInstance": return fleet.delete(call.id) ? { type: "done" } : failed("NotFound")
  }
}

export const program = ({ groups, hosts, quota }: Config): Effect.Effect<
  never, never, Process | Network | NodeNetwork | Draws | Journal
> => Effect.gen(function*() {
  const process = yield* Process
  const draws = yield* Draws
  const network = yield* Network
  const journal = yield* Journal
  const fleet = new Fleet({ process, draws, journal, hosts }, groups, quota)
  const balancers = new Balancers({ process, journal, hosts, network: yield* NodeNetwork })
  const parts = { fleet, balancers, routes: new Routes(journal) }
  hosts.onLoss((name) => fleet.lost(name))

  const respond = (connection: Connection, call: CloudCall): void => {
    const age_ms = draws.below("cloud/staleness", connection.peer, limits.staleness_ms_max)
    const reply = hosts.has("failing") ? failed("InternalError") : hosts.has("throttling") ? failed("Throttling")
      : perform(parts, call, age_ms)
    if (!hosts.has("silent") && connection.isOpen) connection.send(reply, `answer ${call.verb}`)
  }
  network.listen((connection) => connection.handle({
    frame: (call: CloudCall) => {
      const spread_ms = limits.answer_ms_max - limits.answer_ms_min
      const latency_ms = limits.answer_ms_min + draws.below("cloud/latency", connection.peer, spread_ms)
      process.after(latency_ms, () => respond(connection, call))
    },
    closed: () => {}
  }))
  return yield* Effect.never
})
