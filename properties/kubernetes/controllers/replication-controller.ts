/** Properties of ReplicationControllers: those of ReplicaSets, under other ids. */
import { selects } from "#model/controllers/replication-controller.ts"
import { asReplicaSet } from "#model/objects/replication-controller.ts"
import { controllerProperties } from "#properties/kubernetes/controller.ts"
import type { Controller } from "#properties/kubernetes/controller/description.ts"
import { replicaSet } from "#properties/kubernetes/controllers/replica-set.ts"
import { checksOf } from "#properties/kubernetes/controllers/replica-set/checks.ts"
import { replicationManager } from "#properties/kubernetes/controllers/replica-set/component.ts"
import { type Property, sharing } from "#properties/framework/property.ts"

const replicationController: Controller<"replicationcontrollers", "pods"> = {
  component: "replication-controller",
  name: "a ReplicationController",
  queue: "replicationmanager",
  of: "replicationcontrollers",
  owns: "pods",
  selects,
  due_ms: (owner, pod) => replicaSet.due_ms!(asReplicaSet(owner), pod)
}

export const properties: ReadonlyArray<Property> = sharing({ releasedBy: ["replicationcontrollers/status"] }, [
  ...controllerProperties(replicationController),
  ...checksOf("replication-controller", replicationManager)
])
