/**
 * The counts of a status that Go omits when they are 0. A user's claim may read one as 0 all the same. The 0 is not
 * enumerable, so comparisons, copies and JSON still have the object as Kubernetes wrote it.
 * Source: the fields with omitempty in k8s.io/api, v1.36.
 */
const ofReplicaSet = ["availableReplicas", "fullyLabeledReplicas", "readyReplicas"]

/** By kind. */
export const omittedCounts: ReadonlyMap<string, ReadonlyArray<string>> = new Map([
  ["DaemonSet", ["numberAvailable", "numberUnavailable", "updatedNumberScheduled"]],
  ["Deployment", ["availableReplicas", "readyReplicas", "replicas", "unavailableReplicas", "updatedReplicas"]],
  ["HorizontalPodAutoscaler", ["currentReplicas"]],
  ["Job", ["active", "failed", "succeeded"]],
  ["ReplicaSet", ofReplicaSet],
  ["ReplicationController", ofReplicaSet],
  ["StatefulSet", ["currentReplicas", "readyReplicas", "updatedReplicas"]]
])

interface Counting {
  readonly apiVersion?: string
  readonly kind?: string
  readonly status?: object
}

const completed = new WeakMap<object, object>()

/** A custom resource may have the name of a built-in kind, but its group has a dot. */
const countsOf = ({ apiVersion = "", kind = "" }: Counting): ReadonlyArray<string> | undefined =>
  apiVersion.includes(".") ? undefined : omittedCounts.get(kind)

export const withZeroCounts = <O extends object>(object: O): O => {
  const { status } = object as Counting
  const counts = countsOf(object)
  if (counts === undefined || status === undefined) return object
  if (!completed.has(object)) {
    const copy = { ...status }
    for (const count of counts) if (!(count in copy)) Object.defineProperty(copy, count, { value: 0 })
    completed.set(object, { ...object, status: copy })
  }
  return completed.get(object) as O
}
