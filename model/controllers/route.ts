/**
 * route: keeps a cloud route from each Node's podCIDR to its machine. It reconciles all Nodes every 10 s.
 *
 * States: node: unrouted, routed (initial: unrouted).
 * Time:   one period between rounds.
 * Errors: a route that could not be created is retried in the next round; until then its Node reports that and gets no
 *         new pods.
 * Source: staging/src/k8s.io/cloud-provider/controllers/route/route_controller.go, v0.36.
 */
import { setup } from "xstate"
import type { EventOf, Judged } from "#model/events.ts"

/** Every event is valid in both states: no event records a route whose response was lost, or a podCIDR change. */
const transitions = {
  "nodeRoute.created": "routed", "nodeRoute.failed": "unrouted", "nodeRoute.removed": "unrouted"
} as const

const node = setup({ types: { events: {} as Judged<EventOf<"nodeRoute">> } }).createMachine({
  id: "node",
  initial: "unrouted",
  states: {
    unrouted: { description: "The cloud has not confirmed a route for this Node's podCIDR.", on: transitions },
    routed: { description: "The cloud routes this Node's podCIDR to its machine.", on: transitions }
  }
})

export const charts = { "route.node": node } as const
