/** The guides of the cloud and its controllers. */
import type { Guide } from "#harness/spec/shape.ts"

export const cloudGuides: Readonly<Record<string, Guide>> = {
  "cloud-provider": {
    purpose:
      "The simulated cloud has instances, instance groups, load balancers and routes. Its API can fail or throttle.",
    steps: [
      "A client resizes a group.",
      "The cloud creates an instance, which is provisioned or fails.",
      "The instance's machine boots, and its kubelet registers a Node.",
      "A client or the cloud terminates the instance."
    ]
  },
  "cloud-controller-manager": {
    purpose:
      "The cloud controller manager runs the controllers that call the cloud: for Nodes, routes and load balancers.",
    steps: [
      "Compete for the Lease `cloud-controller-manager`.",
      "As the leader, run cloud-node, cloud-node-lifecycle, route and service. Their pages have the rules.",
      "Exit after losing the Lease."
    ],
    topics: [
      {
        title: "Calls to the cloud",
        text: `A replacement posts each call as JSON to \`/plimsoll/cloud\` on the API server. A call has a \`verb\`,
          and its answer a \`type\`. Each call may be repeated. After the status 503 its outcome is unknown.

          - \`getInstance\` with \`name\`, and \`listInstances\`, answer \`instances\`. The list omits terminated ones.
            Both may be seconds stale.
          - \`ensureBalancer\` with \`name\`, \`ports\`, \`hosts\` and optionally \`check\`, creates or updates a load
            balancer. It answers \`balancer\`, and so does \`getBalancer\` with \`name\`.
          - \`setBalancerHosts\` with \`name\` and \`hosts\` changes only the hosts of an existing load balancer.
          - \`listRoutes\` answers \`routes\`. \`createRoute\` takes \`route\`.
          - \`deleteBalancer\` and \`deleteRoute\` with \`name\` succeed even if the object does not exist.
          - A call without a result answers \`done\`. A failed one answers \`failed\`, with the \`reason\`
            InternalError, Throttling or NotFound.

          An instance has \`id\`, \`group\`, \`zone\`, \`type\`, the \`name\` of its Node, and a \`state\`: pending,
          running, stopped, failed, stopping or terminated. A route has its \`name\`, the \`node\`, and the podCIDR as
          \`range\`. \`hosts\` are names of Nodes, and \`check\` is the node port of the health check.`,
        example: `POST /plimsoll/cloud

{"verb": "ensureBalancer", "name": "NAME", "ports": [{"port": 80, "nodePort": 30080}], "hosts": ["worker-0"]}

{"type": "balancer", "balancer": {"name": "NAME", "ip": "IP", "ports": [{"port": 80, "nodePort": 30080}],
 "hosts": ["worker-0"]}}`
      }
    ]
  },
  "cloud-node": {
    purpose: "The cloud node controller completes a new Node with what the cloud knows, before any pod runs there."
  },
  "cloud-node-lifecycle": {
    purpose: "This controller asks the cloud why a Node is not ready. It makes a pass over the Nodes every 5 s."
  },
  service: {
    purpose: "The service controller keeps a cloud load balancer for each Service of the type LoadBalancer."
  },
  route: {
    purpose:
      "The route controller makes the cloud deliver each Node's podCIDR to its machine. It makes a pass every 10 s."
  },
  "node-group": {
    purpose: "The cluster autoscaler adds machines for pods that fit nowhere, and removes machines that are not needed."
  }
}
