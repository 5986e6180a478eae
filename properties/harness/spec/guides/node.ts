/** The guides of the components on a node. */
import type { Guide } from "#harness/spec/shape.ts"

export const nodeGuides: Readonly<Record<string, Guide>> = {
  kubelet: {
    purpose: `The kubelet runs the pods that are bound to its node, through the container runtime. It reports the status
      of those pods and of the Node.`,
    topics: [
      {
        title: "After a restart",
        text: `Containers keep running while the kubelet is down. A new kubelet learns what runs from the container
          runtime, admits its pods again, and stops the containers of the pods that are gone. It has forgotten its
          back-offs and the results of its probes.`
      },
      {
        title: "What to read",
        text: `The decision charts bind any kubelet, because they are about its calls to the runtime and its writes. The
          event charts describe the steps inside Plimsoll's own kubelet.`
      }
    ]
  },
  "container-runtime": {
    purpose: "The container runtime runs sandboxes and containers for the kubelet, and keeps their images."
  },
  "kube-proxy": {
    purpose: "kube-proxy writes the rules by which a node's kernel sends a Service's traffic to its endpoints.",
    topics: [
      {
        title: "A trace of your own",
        text: `The rules need to know what a sync had observed. So record the informers' events \`reflector.*\`, with
          the digest that the informer's page defines. The trace also needs the commits of Services and EndpointSlices,
          and \`process.started\`. Without these, \`judge\` cannot check the rules, and its verdict is inconclusive.`
      }
    ]
  }
}
