/**
 * What the route controller does for one node name in a pass: its routes, and its NetworkUnavailable condition.
 *
 * States: idle, assigned, unassigned (initial: idle).
 * Time:   a pass lists the routes and then the Nodes, every 10 s.
 * Errors: a pass ends if the routes cannot be listed. The next one repeats a failed call or write.
 * Source: reconcile, updateNetworkingCondition; staging/src/k8s.io/cloud-provider/controllers/route, v0.36.
 * Deviates: A Node has one podCIDR, the cluster CIDR is that of the simulator, and no route has node addresses. No
 * property sees this, because these rules only check the simulator, and do not decide what it does.
 */
import { decisionChart } from "#model/decision-chart.ts"
import type { Rule } from "#model/described.ts"
import { clusterCidr } from "#model/limits/controllers/node-ipam.ts"
import { condition as networkUnavailable } from "#model/limits/controllers/route.ts"
import type { Route } from "#model/objects/cloud.ts"
import { overlap, parseRange, sizeOf } from "#model/objects/ip.ts"
import type { Node, NodeCondition } from "#model/objects/node.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface View {
  readonly node?: Node | undefined
  readonly routes: ReadonlyArray<Route>
  readonly creation?: "succeeded" | "failed" | undefined
}
interface Deletion {
  readonly type: "route.deleted"
  readonly name: string
}
interface Report {
  readonly type: "condition.written"
  readonly condition: Pick<NodeCondition, "status" | "reason" | "message">
}
export type Write = { readonly type: "route.created"; readonly route: Route } | Deletion | Report

const routed = { status: "False", reason: "RouteCreated", message: "RouteController created a route" }
const unrouted = { status: "True", reason: "NoRouteCreated", message: "RouteController failed to create a route" }

const cluster = parseRange(clusterCidr)!

const isStale = ({ node }: View, { range }: Route): boolean => range !== node?.spec.podCIDR
const isInCluster = ({ range }: Route): boolean => {
  const parsed = parseRange(range)
  return parsed !== undefined && overlap(parsed, cluster) && sizeOf(parsed) <= sizeOf(cluster)
}
const hasRoute = (view: View): boolean => view.routes.some((route) => !isStale(view, route))
const isRouted = (view: View): boolean => hasRoute(view) || view.creation === "succeeded"

function* due(view: View): Generator<Work<Write>> {
  const stale = view.routes.find((route) => isStale(view, route) && isInCluster(route))
  if (stale !== undefined) {
    yield {
      name: "deletion",
      write: "route.deleted",
      detail: `the stale route from ${stale.range} to ${stale.node} remains`
    }
  }
  const { spec, status } = view.node ?? {}
  if (spec?.podCIDR === undefined) return
  if (!isRouted(view)) {
    yield { name: "creation", write: "route.created", detail: `it has no route for its podCIDR ${spec.podCIDR}` }
    if (view.creation === undefined) return
  }
  const expected = isRouted(view) ? routed : unrouted
  const found = status?.conditions?.find(({ type }) => type === networkUnavailable)
  if (found?.status !== expected.status || found.reason !== expected.reason) {
    const detail = `its ${networkUnavailable} condition is not ${expected.status} with the reason ${expected.reason}`
    yield { name: "report", write: "condition.written", detail }
  }
}

const deletesStaleRoute: Rule<View, Deletion> = {
  isStale: {
    requires: "event.name is that of one of routes whose range is not the podCIDR of node",
    holds: (view, { name }) => view.routes.some((route) => route.name === name && isStale(view, route))
  },
  isInCluster: {
    requires: `each of routes with event.name has a range within ${clusterCidr}`,
    holds: ({ routes }, { name }) => routes.every((route) => route.name !== name || isInCluster(route))
  }
}

const reportsRoute: Rule<View, Report> = {
  matchesRoutes: {
    requires: `event.condition says whether the Node is routed:
      - If it is: False, with the reason RouteCreated and the message "RouteController created a route".
      - If not: True, with the reason NoRouteCreated and the message "RouteController failed to create a route"`,
    holds: (view, { condition: { message, reason, status } }) => {
      const expected = isRouted(view) ? routed : unrouted
      return status === expected.status && reason === expected.reason && message === expected.message
    }
  }
}

const always = { "route.deleted": { deletesStaleRoute }, "condition.written": { reportsRoute } }

const chart = decisionChart<View, Write>({
  view: {
    node: "The Node with that name in the informer cache. Absent if there is none.",
    routes:
      "The routes to that name among those that the cloud listed for this pass, each with its name and its range.",
    creation: "The outcome of this pass's creation of a route for the Node. Absent if there was none."
  },
  writes: {
    "route.created": "Asks the cloud to create event.route.",
    "route.deleted": "Asks the cloud to delete the route with event.name.",
    "condition.written": `Patches event.condition into the Node's status as ${networkUnavailable}, at the current time.`
  },
  work: {
    deletion: `While one of routes has a range within ${clusterCidr} that is not the podCIDR of node.`,
    creation: "While the Node has a podCIDR and is not routed.",
    report: `While the Node has a podCIDR, is routed or has had a failed creation, and its condition lacks the status or
      the reason for that.`
  },
  terms: { routed: `One of routes has the Node's podCIDR as its range, or creation is "succeeded".` },
  states: {
    assigned: {
      when: { requires: "node is present and has spec.podCIDR", holds: ({ node }) => node?.spec.podCIDR !== undefined },
      description: "The Node needs one route, from its podCIDR to its machine.",
      allows: {
        "route.created": {
          createsMissingRoute: {
            isMissing: { requires: "none of routes has the Node's podCIDR", holds: (view) => !hasRoute(view) },
            leadsToNode: {
              requires: "event.route has the Node's uid as its name, its name as node, and its podCIDR as range",
              holds: ({ node }, { route }) =>
                route.name === node?.metadata.uid &&
                route.node === node.metadata.name &&
                route.range === node.spec.podCIDR
            }
          }
        },
        ...always
      }
    },
    unassigned: { description: "No Node with that name has a podCIDR, so every route to it is stale.", allows: always }
  }
})

export const specification: Specification<View, Write> = { chart, due }
