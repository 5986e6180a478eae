/** Invariants that no property checks yet, each with the reason. */
export const notObserved = {
  13: "etcd's leases are not modelled: API servers keep none, since events are not stored",
  32: "admission is built in, without webhooks; only its result, the stored object, is observable",
  35: "no tokens are modelled: requests name their agent",
  55: "the runtime and the kubelet do not model host ports; invariant 66 checks them in the scheduler",
  110: "no single run shows it: two runs are compared (properties/kubernetes/cluster/level-triggered.test.ts)"
} as const
