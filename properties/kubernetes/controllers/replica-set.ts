/**
 * Properties of the ReplicaSet controller. More than spec.replicas pods may run, because terminating pods do not count.
 * A deleted ReplicaSet has no obligations: the garbage collector handles its pods.
 */
import { selects } from "#model/controllers/replica-set.ts"
import { readySince_ms } from "#model/controllers/replica-set/ranking.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { isReady } from "#model/pod/phase.ts"
import { controllerProperties } from "#properties/kubernetes/controller.ts"
import { type Controller, keyIn } from "#properties/kubernetes/controller/description.ts"
import { PendingExpectations } from "#properties/kubernetes/controller/waiting.ts"
import { checksOf } from "#properties/kubernetes/controllers/replica-set/checks.ts"
import { replicaSetController } from "#properties/kubernetes/controllers/replica-set/component.ts"
import { type Property, sharing, sometimes, type Traits } from "#properties/framework/property.ts"
import { allowed } from "#properties/framework/specification/checks.ts"

export const replicaSet: Controller<"replicasets", "pods"> = {
  component: "replica-set", name: "a ReplicaSet", queue: "replicaset", of: "replicasets", owns: "pods", selects,
  due_ms: ({ spec: { minReadySeconds = 0 } }, pod) =>
    minReadySeconds > 0 && isReady(pod) ? readySince_ms(pod) + minReadySeconds * 1_000 : undefined
}

const hasFailure = (set: ReplicaSet): boolean =>
  set.status.conditions?.some(({ type }) => type === "ReplicaFailure") === true

const traits: Traits = { releasedBy: ["replicasets/status"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  ...controllerProperties(replicaSet),
  ...checksOf("replica-set", replicaSetController),
  allowed(replicaSetController, {
    id: "replica-set.scale-down-prefers-crowded-nodes",
    says: "a ReplicaSet deletes pods in Kubernetes' order, which counts its Deployment's pods on each node",
    conditions: { "pod.deleted": ["ranksFirst"] }
  }),
  sometimes({
    id: "replica-set.terminating-status-updated", says: "the status of a terminating ReplicaSet is updated",
    each: "sync.wrote",
    while: ({ resource, subresource, uid }, { now }) => resource === "replicasets" && subresource === "status"
      && now.replicasets.known(uid)?.metadata.deletionTimestamp !== undefined
  }),
  sometimes({
    id: "replica-set.replica-failure-cleared", says: "a ReplicaSet's ReplicaFailure condition is set and later cleared",
    each: "replicasets.updated", while: (set, { previous }) => hasFailure(previous) && !hasFailure(set)
  }),
  sometimes({
    id: "replica-set.waited-for-own-writes", says: "a ReplicaSet's sync ends with unsatisfied expectations",
    each: "sync.ended", uses: [PendingExpectations],
    while: (_, { actor, entity, history }) =>
      keyIn("replicaset", entity) !== undefined && history.part(PendingExpectations).since(actor, entity) !== undefined
  })
])
