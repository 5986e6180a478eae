/**
 * testimony/stated: promises that hear the judged component only to hold it to what it says: against the committed
 * objects, the world, or what it said before. No line of its own excuses it in these.
 */
import { resources } from "#model/kinds.ts"

export const stated: ReadonlyArray<string> = [
  // etcd
  "there is at most one leader in a term",
  "a member votes for one candidate in a term",
  "members apply the same entries in the same order, and keep them",
  "a new leader has every entry that was applied before it was elected",
  "a watch never sees a revision that is not later than all it saw before",
  "a vote that a member remembers was asked for",
  "a member loses its data only with its disk, and the end of its log only with its memory",
  "a member of etcd tells a watch of no revision twice",
  "A member of etcd recovers what its log holds as soon as it has read it",
  "A member tells of the store as far as it has applied it, no more and no less",
  // api-server
  "An API server begins when its process is started",
  "An API server acts on a write as soon as it has arrived",
  "An API server's watch caches are filled after it was started",
  ...resources.map((resource) => `An API server is ready only when its cache of ${resource} has been filled`),
  "An API server that has not been ready serves nobody",
  "An API server serves a write that a client has sent, and serves it once",
  "What is asked of etcd is numbered in turn, from the start of the process on",
  "an API server that was told to stop begins no read and no write",
  // client
  "a write that was acknowledged with a revision stands in the history at that revision",
  "A request that has ended says nothing more",
  "A client is answered what a server said, once for each time that it was said",
  // informer
  "a reflector's store is exactly what was committed at its revision",
  // work-queue
  "A key's failure or success is counted by the worker that has it",
  // leader-election
  "Who says that it holds a lease is the one whom the history names, with its count",
  "A process that stands by competes for its lease from then on",
  // scheduler
  "a scheduler speaks of a failed preemption, or a binding without an answer, only if a request ended so",
  "what a scheduler sees of a node was committed at the revision that it names",
  "the pods that a scheduler counts as bound are those of the revision that its cycle names",
  "a gated pod is not tried",
  "a pod is assumed at most once at a time and counts on one node",
  "A scheduler that is started stands by at once, as the incarnation that it is",
  "A scheduler leads only after it got the lease, once for each time",
  "A scheduler takes pods off its queue only while it leads",
  "A pod that is taken off the queue is the one that is placed next",
  "A placed pod counts on its node at once, and none counts that was not placed",
  "A pod counts on the node before it is bound to it, and is bound to no other",
  "A pod leaves the scheduling queue as bound when it is shown bound",
  "A pod goes back to the queue only when its attempt has failed, once for each failure",
  "A pod is queued for scheduling only when it has been created",
  "The scheduler counts a pod as bound to a node only when it is",
  "The scheduler stops counting a pod only when it has ended or is gone",
  "The scheduler sees a node only when it has been registered",
  // node-lifecycle
  "The node controller sees a node only when it has been registered",
  "A zone is known from the first of its nodes on, and with it",
  "A controller says that it tainted a node only when the node has had that taint",
  "at rest the node controller judges each zone by its nodes",
  "at rest the node controller sees the nodes as they are",
  "an eviction is said to be over only when its pod is on its way out, or gone",
  "a controller says why a node's NoExecute taints went",
  // node-ipam-controller
  "a Node's range of pod addresses is a part of the cluster's",
  // controller-manager
  "a controller manager leads only after it was committed as the lease's holder",
  "A controller manager that is started stands by at once, as the incarnation that it is",
  "A controller manager leads from the moment that it has the lease",
  // kubelet
  "a kubelet deletes a pod only by its uid",
  "A kubelet works on a pod only when it is bound to its node",
  "What a kubelet says that it posted is what the history holds at that revision",
  "A kubelet tells of a start that the runtime made, once, with the runtime's count",
  "A kubelet tells of an end as the runtime recorded it, once",
  "a pod has to go for a directory of its own only when that holds more than it may",
  "a kubelet starts a container by its own restart policy",
  "a kubelet that can ask refuses a pod for its node's labels only if they are wrong now",
  // cloud-controller-manager
  "a cloud controller manager leads only after it was committed as the lease's holder",
  "A cloud controller manager leads from the moment that it has the lease",
  // cluster
  "Nobody speaks of a revision that is not committed"
]
