/** testimony/nodes: the controllers of Nodes, the cloud's controller manager, kube-proxy and the nodes' network. */
import type { Words } from "#properties/testimony/words.ts"

export const words: Words = {
  taken: {
    // node-lifecycle
    "the pods of an Unknown node become not ready soon after a steady leader found them":
      "that it failed with a node, which ends the judging for its term: its client must have been refused a write " +
      "of that Node, or of a pod's status",
    "the taints of a node say what its conditions say soon after a steady leader found it":
      "that it failed with a node, which ends the judging for its term: its client must have been refused a write " +
      "of that Node, or of a pod's status",
    "a node that a steady leader found tainted is soon taken for reachable":
      "that it failed with a node, which ends the judging for its term: its client must have been refused a write " +
      "of that Node, or of a pod's status",
    "A node is tainted for the first time only with a token of its zone":
      "its tokens: the rate of committed first taints is another promise",
    "A token is taken for a node that waits for one":
      "that the node waits: its chart wants it said to be not ready; the rate of committed taints is another promise",
    "an undisturbed controller says that a node is late when it has been silent for long, and then only":
      "that it says late at all: its chart lets no ready node be given up before, and a silent one must be given up",

    // node-ipam
    "no two Nodes have a range of pod addresses in common":
      "that another has come to lead: it says so only in the instant in which its elector has the committed lease",
    "a Node comes to have a range of pod addresses":
      "that the controller was started: whoever leads must say so at once",

    // cloud-controller-manager
    "no machine is ordered for a pod for which one is on its way":
      "that it asks, and for how many more: a group gets no size but one that was said, and while the cloud stands " +
      "still that must be so many more than it has",
    "a Node is taken for idle only if it is, and its pods would have a place":
      "that it takes it for idle: it evicts from no other, and while no fault has struck gives no other's machine back",
    "where nothing changes a node group has nothing left to do":
      "that a group failed, or that it empties a Node: both end in a bounded time, and a pod that a machine would " +
      "fit must be bound",
    "a Node that is to go is closed, and nothing else of it changes":
      "that it empties the Node no more, after which it may open it: why it keeps one is held to its client's lines " +
      "and the committed pods",
    "pods are evicted from a Node that is closed, and not in a hurry":
      "when it began to empty the Node: it evicts nobody without having said so, and the committed Node must be closed",
    "a machine that has no Node is given back only when one should have come long ago":
      "that it empties that machine's Node: this must be idle in what its informers showed",
    "at rest each Service of type LoadBalancer has its balancer, and no balancer is left over":
      "that another has come to lead: it must have been committed as the lease's holder"
  },

  unchecked: {
    // node-lifecycle
    "A node's conditions are written, and its pods marked, only by the worker that has its key":
      "that it marked pods: its client's line does not say which controller of the process wrote a pod's status",

    // cloud-controller-manager
    "a group has the size that its controller says it asked for, and fails only as the cloud failed it":
      "once a fault has struck, that the cloud was out of reach or did not answer: calls to the cloud leave no line",
    "a group is asked for as many machines as the pods need that fit nowhere, and the one that helps most":
      "that it asks, and that another group failed, which the cloud's lines must bear out; once a fault has struck, " +
      "that the cloud did not answer: calls to the cloud leave no line",
    "a group fails, and an idle machine is kept or given back, for a reason":
      "once a fault has struck, any reason to keep a machine but a conflict: reads and cloud calls leave no line",
    "the cloud is asked only about Nodes of which it has said nothing":
      "that it works for the Node: a write must be said and planned, but a question to the cloud leaves no line",
    "nothing is done for the balancer of a Service that is being deleted and has none":
      "that it works for the Service: a write that succeeds must be said, but a call that changes nothing in the " +
      "cloud leaves no line",
    "what the cloud says of a Node is written again only after a conflict, 20 times at most":
      "that it tried: a refused write that it keeps to itself is not counted, since its client's line does not say " +
      "for which sync it was",

    // kube-proxy
    "every kube-proxy comes to the union of the slices of each Service":
      "what the kernel has taken: the kernel does not tell it, so only rules that somebody uses are put to the test",
    "the rules of a node change no more than once a second":
      "that it wrote: the kernel tells of no write, so nothing shows one that is not said",
    "a kube-proxy writes no rules before it knows the Services":
      "that it began to write: the kernel tells of no write, so nothing shows one that is not said",
    "a kube-proxy writes no rules before it knows their endpoints":
      "that it began to write: the kernel tells of no write, so nothing shows one that is not said",
    "a kube-proxy writes what Services and slices were when its informers showed them":
      "which table it wrote: the kernel does not tell it, so rules that nobody uses may be others than it says",

    // node-network, of kube-proxy
    "a request reaches only a pod that backed its Service a moment ago":
      "that a write of rules failed: the kernel tells of no refusal; the rules must still come to be the slices'",
    "a deletion with a pause and a graceful stop loses no request":
      "that a write of rules failed: the kernel tells of no refusal; the rules must still come to be the slices'",
    "a connection that has to stay on its node does":
      "of a Service that once had another policy, that a write of rules failed: the kernel tells of no refusal",
    "a client with session affinity keeps its pod as long as that is there":
      "that a table lacked the pod, which must be lawful in what its informers showed; of a Service that once had no " +
      "affinity, that a write of rules failed: the kernel tells of no refusal"
  }
}
