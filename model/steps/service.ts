/** The steps of the service controller, which keeps the cloud's load balancers. */
import type { Steps } from "#model/steps/step.ts"

export const serviceSteps: Steps = {
  directory: "staging/src/k8s.io/cloud-provider/controllers/service",
  terms: `A Service needs a load balancer if its type is LoadBalancer, it has no \`spec.loadBalancerClass\`, and it is
    not terminating. The load balancer's name is \`a\` and the Service's uid without its hyphens, cut to 32
    characters. The finalizer is \`service.kubernetes.io/load-balancer-cleanup\`, in the Service's \`finalizers\`.`,
  steps: {
    "lb.sync": {
      text: `Sync a Service that needs a load balancer or has the finalizer when it is added, and when its type, ports,
        external traffic policy, \`healthCheckNodePort\`, session affinity, requested addresses, source ranges,
        annotations, uid or \`deletionTimestamp\` change. The delay of \`common.retry\` is 5 s at first, and at most 5
        minutes. Leave any other Service alone.`,
      source: "controller.go New, needsUpdate, syncService"
    },
    "lb.ensure": {
      text: `If it needs a load balancer, first add the finalizer. Then call \`ensureBalancer\` with the name, the
        \`hosts\`, and \`ports\` with each \`port\` and its \`nodePort\`. With the \`externalTrafficPolicy\` Local,
        \`check\` is its \`healthCheckNodePort\`; outcomes call that \`healthCheckPort\`. Write the address of the
        response as the only \`ip\` in \`status.loadBalancer.ingress\`.`,
      source: "controller.go syncLoadBalancerIfNeeded, addFinalizer, patchStatus",
      rules: ["ensuresBalancer", "publishesAddress"],
      work: ["provision", "status"]
    },
    "lb.hosts": {
      text: `The hosts are the Nodes that are not terminating, lack the taint ToBeDeletedByClusterAutoscaler, and whose
        label \`node.kubernetes.io/exclude-from-external-load-balancers\` is absent or false. They need not be ready.
        When a Node is added or deleted, or changes that label or its \`spec.providerID\`, call \`setBalancerHosts\` for
        every load balancer whose hosts have changed. You MAY do so for the taint and for a terminating Node too.
        Kubernetes waits for the next such call or sync.`,
      source: "controller.go shouldSyncUpdatedNode, nodeSyncService, nodeIncludedPredicate, nodeUnTaintedPredicate"
    },
    "lb.delete": {
      text: `If the Service needs none any more, call \`deleteBalancer\`. Only after that has succeeded, remove the
        finalizer and the address. Also delete the load balancer of a Service that is gone, or that a namesake has
        replaced.`,
      source: "controller.go syncLoadBalancerIfNeeded, processServiceDeletion, removeFinalizer",
      rules: ["deletesOwnBalancer", "releasesService", "clearsAddress"],
      work: ["deletion", "release"]
    }
  }
}
