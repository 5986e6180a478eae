/**
 * The one table of how the exhaustive search writes the fields that Kubernetes' components write. A field of a status
 * or of the metadata that has no row here is not faithful either.
 */

export interface WrittenFields {
  /** Its name in model/default-components.ts. */
  readonly component: string
  readonly part: "metadata" | "spec" | "status"
  readonly fields: ReadonlyArray<string>
  /**
   * - "always", "if read": the fields take the values that they take in Kubernetes, within the bounds of the search.
   * - "in part": the search writes them, but lacks some behaviour that changes them.
   * - "rarely": the search may leave them absent.
   */
  readonly written: "always" | "if read" | "in part" | "rarely"
  /** The behaviour that the search lacks. It completes "the search lacks …". */
  readonly lacks?: string
  /** If present, the search lacks that behaviour only for a workload that sets this field of its spec. */
  readonly lacksWith?: "minReadySeconds"
}

const row = (
  component: string,
  part: WrittenFields["part"],
  written: WrittenFields["written"],
  fields: string,
  gap: Pick<WrittenFields, "lacks" | "lacksWith"> = {}
): WrittenFields => ({ component, part, written, fields: fields.split(/\s+/), ...gap })

const availability = { lacks: "the wait of minReadySeconds", lacksWith: "minReadySeconds" } as const
const restartsAndStops = { lacks: "the restart of a container, and the last status of a pod that stops" }

export const writtenMetadata: WrittenFields = row(
  "api-server",
  "metadata",
  "always",
  "annotations deletionTimestamp generation labels name namespace ownerReferences"
)

export const writtenFields: Readonly<Record<string, ReadonlyArray<WrittenFields>>> = {
  DaemonSet: [
    row("daemonset", "status", "always", "observedGeneration"),
    row(
      "daemonset",
      "status",
      "if read",
      "currentNumberScheduled desiredNumberScheduled numberMisscheduled numberReady updatedNumberScheduled"
    ),
    row("daemonset", "status", "if read", "numberAvailable numberUnavailable", availability)
  ],
  Deployment: [
    row("deployment", "status", "if read", "replicas readyReplicas observedGeneration updatedReplicas"),
    row("deployment", "status", "if read", "availableReplicas unavailableReplicas", availability),
    row("deployment", "status", "rarely", "conditions", { lacks: "the progress deadline" }),
    row("deployment", "status", "rarely", "terminatingReplicas")
  ],
  Job: [row("job", "status", "rarely", "active completionTime ready terminating")],
  Node: [
    row("kubelet", "status", "rarely", "addresses capacity images nodeInfo volumesInUse"),
    row("persistentvolume-attach-detach", "status", "rarely", "volumesAttached"),
    row("node-ipam", "spec", "rarely", "podCIDR podCIDRs")
  ],
  PersistentVolumeClaim: [
    row("persistentvolume-binder", "spec", "rarely", "storageClassName volumeName"),
    row("persistentvolume-binder", "status", "rarely", "accessModes capacity phase")
  ],
  Pod: [
    row("api-server", "status", "always", "qosClass"),
    row(
      "api-server",
      "spec",
      "in part",
      "imagePullSecrets preemptionPolicy priorityClassName serviceAccountName volumes",
      {
        lacks: "the admission of pods"
      }
    ),
    row("kubelet", "status", "in part", "phase conditions containerStatuses initContainerStatuses", restartsAndStops),
    row("kubelet", "status", "rarely", "hostIP hostIPs observedGeneration")
  ],
  PodDisruptionBudget: [
    row(
      "disruption",
      "status",
      "always",
      "currentHealthy desiredHealthy disruptionsAllowed expectedPods observedGeneration"
    )
  ],
  ReplicaSet: [
    row("replicaset", "status", "if read", "replicas readyReplicas observedGeneration"),
    row("replicaset", "status", "if read", "availableReplicas", availability),
    row("replicaset", "status", "rarely", "fullyLabeledReplicas terminatingReplicas")
  ],
  Service: [
    row("api-server", "spec", "rarely", "clusterIP clusterIPs"),
    row("service-lb", "status", "rarely", "loadBalancer")
  ],
  StatefulSet: [
    row("statefulset", "status", "always", "currentRevision updateRevision observedGeneration"),
    row("statefulset", "status", "if read", "currentReplicas readyReplicas replicas updatedReplicas"),
    row("statefulset", "status", "if read", "availableReplicas", availability)
  ]
}
