/** Properties of the route controller: the cloud has a route for each Node's podCIDR, and the Node reports that. */
import { specification, type View, type Write } from "#model/controllers/route/decision.ts"
import type { Line } from "#model/events.ts"
import { condition, period_ms } from "#model/limits/controllers/route.ts"
import type { Route } from "#model/objects/cloud.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node, NodeCondition } from "#model/objects/node.ts"
import type { CloudCalls } from "#properties/kubernetes/cloud-controller-manager/calls.ts"
import {
  cloudComponent,
  decided,
  decidedInSome,
  externalViewsAt,
  syncIn
} from "#properties/kubernetes/cloud-controller-manager/component.ts"
import { CloudMachines } from "#properties/framework/obstacles/cloud-machines.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { externalActor } from "#properties/framework/history/clients.ts"
import { latestOf } from "#properties/framework/history/versioned.ts"
import { machineGone } from "#properties/framework/obstacles/pods.ts"
import { type Property, sometimes } from "#properties/framework/property.ts"
import { allowed, prompt, settled } from "#properties/framework/specification/checks.ts"
import type { Decision } from "#properties/framework/specification/component.ts"

const queue = "route"

const writeAt = (line: Line): Write | undefined => {
  const { event } = line
  if (event.type === "cloudCall.sent") {
    if (event.call.verb === "createRoute") return { type: "route.created", route: event.call.route }
    return event.call.verb === "deleteRoute" ? { type: "route.deleted", name: event.call.name } : undefined
  }
  const written = committed(line, "nodes")?.object.status.conditions?.find(({ type }) => type === condition)
  return written && { type: "condition.written", condition: written }
}

const conditionOf = ({ status }: Node): NodeCondition | undefined =>
  status.conditions?.find(({ type }) => type === condition)

/** The name of the Node that the write is for. Undefined for a commit that leaves the condition as it was. */
const nodeNameAt = (line: Line, write: Write, routes: ReadonlyArray<Route>): string | undefined => {
  if (write.type === "route.created") return write.route.node
  if (write.type === "route.deleted") return routes.find(({ name }) => name === write.name)?.node ?? write.name
  const change = committed(line, "nodes")
  const isChanged = change?.type === "object.updated" && !equal(conditionOf(change.previous), write.condition)
  return isChanged ? change.object.metadata.name : undefined
}

/** A pass begins with a list of the routes. */
const externalDecisionAt = (history: History, calls: CloudCalls, line: Line): Decision<View, Write> | undefined => {
  const write = writeAt(line)
  if (write === undefined) return undefined
  const pass = calls.external.slice(calls.external.findLastIndex(({ response }) => response.type === "routes"))
  const { routes } = calls.listsOf(externalActor)
  const name = nodeNameAt(line, write, routes)
  const views = name === undefined ? undefined : externalViewsAt(history, line, pass[0]?.at_ms)
  if (name === undefined || views === undefined) return undefined
  const response = pass.findLast(({ call }) => call.verb === "createRoute" && call.route.node === name)?.response
  const known: View = {
    routes: routes.filter(({ node }) => node === name),
    creation: response && (response.type === "done" ? "succeeded" : "failed")
  }
  const subject = latestOf(history.now.nodes.history(name)) ?? ({ kind: "Node", metadata: { name, uid: name } } as Node)
  return decidedInSome(
    write,
    subject,
    views.versions("nodes", name).map((node) => ({ ...known, node }))
  )
}

/** Its subjects are names, each with the last Node that has had it. */
const routeController = cloudComponent<View, Write>({
  name: "the route controller",
  part: "cloud-controller-manager",
  queues: [queue],
  of: "nodes",
  reads: ["nodes"],
  events: ["cloudCall.sent", "route.created", "route.deleted"],
  outputs: ["nodes.updated", "cloudCall.sent"],
  specification,
  reaction_ms: period_ms,
  backoff_ms: () => period_ms,
  observer: (history, calls) => {
    const machines = history.part(CloudMachines)
    const routes = new Map<string, Route>()
    return {
      decisionAt: (line) => {
        const sync = syncIn(history, line, queue)
        if (sync === undefined) return externalDecisionAt(history, calls, line)
        const write = writeAt(line)
        if (write === undefined) return undefined
        const response = calls.responseTo(sync, "createRoute")
        const view: View = {
          node: history.views.cachesOf(sync).nodes.named(sync.key),
          routes: calls.of(sync).lists.routes.filter(({ node }) => node === sync.key),
          creation: response && (response.type === "done" ? "succeeded" : "failed")
        }
        return decided(write, latestOf(history.now.nodes.history(sync.key))!, view)
      },
      subjectsAt: (line) => {
        const { entity, event } = line
        if (event.type === "route.created") routes.set(entity, { name: entity, node: event.node, range: event.range })
        const name = event.type.startsWith("route.")
          ? routes.get(entity)?.node
          : committed(line, "nodes")?.object.metadata.name
        if (event.type === "route.deleted") routes.delete(entity)
        return name === undefined ? [] : [name]
      },
      subjectOf: ({ nodes }, name) => latestOf(nodes.history(name)),
      viewOf: ({ nodes }, { metadata: { name } }) => ({
        node: nodes.named(name) as Node | undefined,
        routes: [...routes.values()].filter(({ node }) => node === name)
      }),
      waits: ({ metadata }, { name }) =>
        name === "creation" && machines.get(metadata.name)?.exists !== true
          ? [{ exemption: machineGone, until_ms: Infinity }]
          : []
    }
  }
})

export const properties: ReadonlyArray<Property> = [
  allowed(routeController, {
    id: "route.needed-route-kept",
    says: "the route controller creates only missing routes, deletes only stale ones, and reports them truthfully",
    conditions: { "route.created": "all", "route.deleted": "all", "condition.written": "all" }
  }),
  prompt(routeController, {
    id: "route.routes-follow-nodes",
    says: "the cloud's routes and the Nodes' NetworkUnavailable conditions follow the Nodes within one period",
    work: { creation: "route.created", deletion: "route.deleted", report: "condition.written" }
  }),
  settled(routeController, {
    id: "route.routes-converge",
    says: "at quiescence each Node's podCIDR has a cloud route, and no stale route remains"
  }),
  sometimes({ id: "route.route-deleted", says: "the route controller removes a route", each: "nodeRoute.removed" }),
  sometimes({ id: "route.creation-failed", says: "the cloud fails to create a route", each: "nodeRoute.failed" })
]
