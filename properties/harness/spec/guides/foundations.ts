/** The guides of the infrastructure, the store, the client libraries and the controller manager. */
import type { Guide } from "#harness/spec/shape.ts"

const infrastructure: Readonly<Record<string, Guide>> = {
  hardware: {
    purpose: `A machine runs processes while it has power and has booted. Every other component runs in such a process,
      so this page says how a component can be stopped, and what it keeps.`,
    topics: [
      {
        title: "The other parts",
        text: `The region \`power\` of the machine's chart follows the boot, the shutdown and the
          crashes. Its other regions follow the parts that can fail while the machine runs, such as a power supply, the
          memory, the disk and the NIC.`
      }
    ]
  },
  "node-network": {
    purpose: "The nodes' kernels deliver a request to a Service by the rules that kube-proxy has written.",
    steps: [
      "A client sends a request to a cluster IP, a node port or a load balancer.",
      "The node's rules choose an endpoint, or reject the request.",
      "The packet reaches the pod if the network and the NetworkPolicies allow that.",
      "The container answers, or the client times out."
    ]
  },
  storage: {
    purpose: "The storage backend keeps network volumes and their contents. A CSI driver connects it to Kubernetes.",
    steps: [
      "The provisioner creates a volume for a PVC.",
      "The attacher attaches it to a machine for a VolumeAttachment.",
      "The kubelet mounts it, and containers write to it.",
      "The volume is unmounted and detached, and deleted if its reclaim policy says so."
    ]
  }
}

const store: Readonly<Record<string, Guide>> = {
  etcd: {
    purpose: "etcd stores every object. Its members agree on one order of changes, and give each change a revision.",
    topics: [
      {
        title: "How the members do it",
        text: `The members elect a leader for a term. The leader appends each request to its log, and sends it to the
          others. An entry is committed once a majority has synced it to disk.

          Each member applies the committed entries in order, answers its clients, and notifies its watches. A snapshot
          replaces the start of the log.`
      }
    ]
  },
  "api-server": {
    purpose: "The API server is the only way to the objects. It checks each write, and serves lists and watches."
  }
}

const libraries: Readonly<Record<string, Guide>> = {
  client: {
    purpose: "A client sends a request, and learns that it has succeeded, that it has failed, or nothing.",
    steps: [
      "Send the request.",
      "If the response has Retry-After, wait that long and send it again.",
      "After a timeout or a broken connection the outcome is unknown. The write may still be committed later."
    ]
  },
  informer: {
    purpose: "An informer keeps a cache of one resource, and tells its component about each change.",
    steps: [
      "List the resource, and replace the cache. An object that the list lacks counts as deleted.",
      "Watch from the list's resourceVersion, and apply each event.",
      "When the watch ends, watch again from the last resourceVersion, after a back-off if it failed.",
      "After 410 Gone, list again."
    ],
    topics: [
      {
        title: "The digest of a cache",
        text: `The events of an informer identify the content of its cache by a \`digest\`. That is the sum, modulo
          2³², of one term for each object. The term begins as the object's resourceVersion, as a 32-bit integer.
          Shifts are unsigned, and products are modulo 2³².`,
        example: "x = (x ^ (x >> 15)) * 0x2c1b3c6d\nx = (x ^ (x >> 12)) * 0x297a2d39"
      }
    ]
  },
  "work-queue": {
    purpose: "A work queue holds the keys of the objects to sync. No two workers have the same key at once.",
    steps: [
      "A handler adds a key. A key that is already queued stays queued once.",
      "A worker takes the key. If it is added meanwhile, it is queued again when the worker is done.",
      "After a failed sync the key returns after a back-off, which doubles until a sync succeeds."
    ]
  },
  "leader-election": {
    purpose: "Several instances of a component compete for a Lease, so that only one of them acts.",
    steps: [
      "Read the Lease. Take it if it is missing, has no holder, or has not changed for its duration.",
      "As the leader, renew it every retry period.",
      "Stop leading when the renewals have failed for the renew deadline.",
      "On a clean exit, release the Lease if it still names this instance."
    ]
  },
  controller: {
    purpose: "This is the loop in which Plimsoll's own controllers run. Another implementation need not have it.",
    steps: [
      "Take a key from the work queue, and read its object and the related ones from the caches.",
      "Wait if the caches lack the creations and deletions of earlier syncs.",
      "Plan the writes, and send them. Creations go in batches that double.",
      "Queue the key again with a back-off if a write has failed."
    ]
  }
}

const acrossComponents: Readonly<Record<string, Guide>> = {
  pod: {
    purpose: "Several components write a Pod. This page has the rules that every committed version must meet.",
    steps: [
      "A user or a controller creates the pod, in the phase Pending.",
      "The scheduler binds it to a node, once.",
      "The kubelet reports it as Running, and perhaps as Succeeded or Failed. Those two are final.",
      "A deletion sets the deletionTimestamp. The pod is removed once it has stopped and has no finalizers."
    ]
  },
  cluster: {
    purpose: "These properties are about the whole cluster. Several components together must keep each of them.",
    steps: []
  },
  run: {
    purpose: "A run is one test of a cluster. These events record what Plimsoll did to it.",
    steps: [
      "In the safety phase, users perform operations while faults are injected.",
      "In the core phase, a part of the cluster that can work by itself is healed. The rest stays faulty.",
      "In the healed phase, all faults have ended. The run ends when the cluster is quiescent."
    ]
  }
}

export const foundationGuides: Readonly<Record<string, Guide>> = {
  ...infrastructure,
  ...store,
  ...libraries,
  "controller-manager": {
    purpose: "The controller manager is the process that runs the controllers, on informers that they share.",
    steps: [
      "Compete for the Lease `kube-controller-manager`.",
      "As the leader, start the informers, and start each controller once its caches are complete.",
      "Exit after losing the Lease."
    ]
  },
  ...acrossComponents
}
