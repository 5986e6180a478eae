/** The steps of the scheduler. */
import { defineSteps } from "#model/steps/define.ts"
import { filtersSteps } from "#model/steps/scheduler/filters.ts"
import { claimsSteps } from "#model/steps/scheduler/claims.ts"
import { placementSteps } from "#model/steps/scheduler/placement.ts"
import { preemptionSteps } from "#model/steps/scheduler/preemption.ts"

export const schedulerSteps = defineSteps({
  directory: "pkg/scheduler",
  introduction: `The scheduler reads pods, Nodes and namespaces. Some steps add PodDisruptionBudgets, and the objects
    of storage and devices.`,
  definitions: {
    waiting: {
      text: `A pod is waiting if it is active and not bound, has no \`spec.schedulingGates\`, and its
        \`spec.schedulerName\` is \`default-scheduler\`.`
    },
    priority: { text: "A pod's priority is `spec.priority`, or 0." },
    count: { text: "A pod counts on a node as `sched.filter/counting` and `sched.assume` say.", about: "pod" },
    nominated: { text: "An unbound pod is nominated to the node in its `status.nominatedNodeName`." },
    domain: {
      text: `A domain of a \`topologyKey\` is the nodes with the same value of that label, which may be empty. A node
        without the label is in no domain.`,
      about: "Node"
    },
    sidecar: { text: "A sidecar is an init container with the `restartPolicy` Always." },
    PDB: { text: "A PDB is a PodDisruptionBudget." },
    PVC: { text: "A PVC is a PersistentVolumeClaim." },
    StorageClass: {
      text: `A PVC names its StorageClass in the annotation \`volume.beta.kubernetes.io/storage-class\`, or else in
        \`spec.storageClassName\`.`
    },
    bound: {
      text: "A PVC is bound if it has a `volumeName` and the annotation `pv.kubernetes.io/bind-completed`.",
      about: "PVC"
    }
  },
  steps: { ...filtersSteps, ...claimsSteps, ...placementSteps, ...preemptionSteps }
})
