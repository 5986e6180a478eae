/**
 * The deviations in which the simulator behaves better than Kubernetes, and which violate no built-in property. Without
 * a recording, a user's property that denies Kubernetes' behaviour would be held.
 */

/** By the name of the scenario in examples/unsimulated/: what the simulator does instead. */
export const recordedDeviations: Readonly<Record<string, string>> = {
  "clock-set-back": "Any change of a Lease is a heartbeat, so a node whose clock is set back stays Ready",
  "deployment-abandoned": "The Deployment controller retries a failed sync without a limit",
  "grace-period-not-shortened": "A shorter grace period applies to the containers that are already stopping",
  "new-node-untainted": "A Node that has never posted a status keeps its taint not-ready",
  "pending-after-reboot": "A pod with restartPolicy Never fails if its node reboots before its containers start",
  "ready-on-unknown-node": "The node controller marks a pod of an Unknown Node as not ready again and again",
  "terminating-claim-mounted": "The kubelet mounts no terminating claim"
}
