/** Properties of ReplicationControllers: those that all controllers share, with the ReplicaSet's status counts. */
import { lawful, selects } from "#model/controllers/replication-controller.ts"
import { asReplicaSet } from "#model/objects/replication-controller.ts"
import { isActive } from "#model/pod/phase.ts"
import { controllerProperties } from "#properties/controller.ts"
import type { Controller } from "#properties/controller/description.ts"
import { replicaSet } from "#properties/controllers/replica-set.ts"
import { decisions } from "#properties/controllers/replica-set/decisions.ts"
import { type Property, sharing } from "#properties/property.ts"

const replicationController: Controller<"replicationcontrollers", "pods"> = {
  component: "replication-controller",
  name: "a ReplicationController",
  queue: "replicationmanager",
  of: "replicationcontrollers",
  owns: "pods",
  counts: isActive,
  selects,
  wants: ({ spec }) => spec.replicas,
  lawful,
  minReadySeconds: ({ spec }) => spec.minReadySeconds,
  status: replicaSet.status
    .filter(({ field }) => field !== "terminatingReplicas")
    .map((count) => ({
      field: count.field,
      counts: (pod, owner) => count.counts(pod, asReplicaSet(owner)),
      isTimed: (owner) => count.isTimed?.(asReplicaSet(owner)) === true
    })),
  due_ms: (owner, pod) => replicaSet.due_ms!(asReplicaSet(owner), pod)
}

export const properties: ReadonlyArray<Property> = sharing({ releasedBy: ["replicationcontrollers/status"] }, [
  ...controllerProperties(replicationController),
  ...decisions("replication-controller", "replicationcontrollers")
])
