/** The fields in which the simulator is known to differ from Kubernetes. Comparisons of the two leave them out. */

/** By kind: the paths, without list indexes. */
const deviating: Readonly<Record<string, ReadonlyArray<RegExp>>> = {
  /**
   * Deviates: A simulated Node has no ephemeral storage and no declared features, and lacks the annotations of the TTL
   * controller and of the kubelet's volume manager.
   */
  Node: [
    /^status\.(allocatable|capacity)\.ephemeral-storage$/,
    /^status\.declaredFeatures$/,
    /^metadata\.annotations\.(node\.alpha\.kubernetes\.io\/ttl|volumes\.kubernetes\.io\/controller-managed-attach-detach)$/,
    // An adapter has no version stamp.
    /^status\.nodeInfo\.kubeletVersion$/
  ],
  /**
   * Deviates: A simulated pod's status lacks the resources of the whole pod and a container's volume mounts and empty
   * resources. It has the signal that ended a container, which CRI does not report.
   */
  Pod: [/^status\.(allocatedResources|resources)\./, /Statuses\.(volumeMounts|resources)\./, /\.terminated\.signal$/],
  /** Deviates: A simulated ServiceCIDR has no finalizer. */
  ServiceCIDR: [/^metadata\.finalizers$/]
}

/** The simulated API server keeps a zero in a status where Go omits it (impl/api-server/decode.ts). */
export const isDeviation = (kind: string, path: string, value: unknown): boolean =>
  (path.startsWith("status.") && (value === 0 || value === false)) ||
  deviating[kind]?.some((pattern) => pattern.test(path)) === true
