/** Invariants that no promise holds anybody to yet, each with what is missing for it to be observed. */
const workloads = "its controller is not there yet, and no recording has one"

export const notObserved = {
  13: "etcd's leases are not modelled: API servers keep none, since events are not stored",
  32: "admission is built in, without webhooks; what is stored is all that shows of it",
  35: "no tokens are modelled: requests name their agent",
  55: "no runtime opens ports of its node, and no kubelet refuses a pod for them; the scheduler is held to them by 66",
  85: "who deleted a pod is not seen in committed objects, and users may delete any",
  92: workloads, 93: workloads,
  110: "no single run shows it: two runs are compared (properties/cluster/level-triggered.test.ts)"
} as const
