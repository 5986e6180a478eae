/** The components that a run can leave to an external process. */

/** By the names under which the simulated controller manager starts them. */
export const replaceableControllers = [
  "cronjob-controller", "daemonset-controller", "deployment-controller", "disruption-controller",
  "endpoints-controller", "endpointslice-controller", "garbage-collector-controller",
  "horizontal-pod-autoscaler-controller", "job-controller", "namespace-controller", "node-ipam-controller",
  "node-lifecycle", "persistentvolume-attach-detach-controller", "persistentvolume-binder-controller",
  "persistentvolumeclaim-protection", "pod-garbage-collector-controller", "replicaset-controller",
  "resourcequota-controller", "root-ca-certificate-publisher-controller", "serviceaccount-controller",
  "statefulset-controller", "ttl-after-finished-controller", "endpointslice-mirroring-controller",
  "ephemeral-volume-controller", "replicationcontroller-controller"
] as const

export const replaceable = ["scheduler", "controller-manager", ...replaceableControllers] as const
export type Replaceable = typeof replaceable[number]

/** kube-controller-manager assigns no podCIDRs unless it is configured to, so that controller stays simulated. */
export const partsOf = (component: Replaceable): ReadonlyArray<string> => component !== "controller-manager"
  ? [component] : replaceableControllers.filter((name) => name !== "node-ipam-controller")

/** Two external processes take the places of these components. */
export const bothReplaced = "scheduler,controller-manager"
/** What a run can leave out. */
export const replacedValues = [...replaceable, bothReplaced] as const
export type Replaced = typeof replacedValues[number]

export const componentsIn = (replaced: Replaced | undefined): ReadonlyArray<Replaceable> => {
  if (replaced === undefined) return []
  return replaced === bothReplaced ? ["scheduler", "controller-manager"] : [replaced]
}

/** The machine of the relays. No fault is generated for it. */
export const relayMachine = "external"
export const relays = ["external/scheduler", "external/controller-manager"] as const
/** The simulated process that sends an external process's requests. Its faults are those of that process. */
export type Relay = typeof relays[number]

export const relayOf = (component: Replaceable): Relay =>
  component === "scheduler" ? "external/scheduler" : "external/controller-manager"
