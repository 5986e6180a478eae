/** The steps of the route controller. */
import type { Steps } from "#model/steps/step.ts"

export const routeSteps: Steps = {
  directory: "staging/src/k8s.io/cloud-provider/controllers/route",
  steps: {
    "route.delete": {
      text: `Every 10 s, call \`listRoutes\`. Delete each route whose Node is gone, or whose \`range\` is not the
        \`spec.podCIDR\` of its Node. Leave a route alone if its range is outside the cluster's CIDR.`,
      source: "route_controller.go reconcileNodeRoutes, reconcile, isResponsibleForRoute",
      rules: ["deletesStaleRoute"],
      work: ["deletion"]
    },
    "route.create": {
      text: `Create a route for each Node whose podCIDR has none. Its \`name\` is the Node's uid, its \`node\` the
        Node's name, and its \`range\` the podCIDR.`,
      source: "route_controller.go reconcile",
      rules: ["createsMissingRoute"],
      work: ["creation"]
    },
    "route.report": {
      text: `Set each such Node's condition NetworkUnavailable, if its status or its reason differs. With a route it is
        False, with the reason RouteCreated and the message \`RouteController created a route\`. After a failed creation
        it is True, with NoRouteCreated and \`RouteController failed to create a route\`.`,
      releases: "Before 1.36, only a different status causes a write.",
      source: "route_controller.go updateNetworkingCondition",
      rules: ["reportsRoute"],
      work: ["report"]
    }
  }
}
