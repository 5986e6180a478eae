/** The controllers of ReplicaSets and of ReplicationControllers as the checks see them. */
import { specification } from "#model/controllers/replica-set/decision.ts"
import type { CrowdOf } from "#model/controllers/replica-set/ranking.ts"
import { crowdIn, instantsOf, type View, type Write } from "#model/controllers/replica-set/rules.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { asReplicaSet, type ReplicationController } from "#model/objects/replication-controller.ts"
import { type Memory, ownerComponent } from "#properties/kubernetes/controller/owner.ts"
import type { Component } from "#properties/framework/specification/component.ts"

const memory = (): Memory<ReplicaSet, View> => {
  const crowds = new WeakMap<object, CrowdOf>()
  return {
    viewOf: (view, origin) => ({
      ...view,
      crowd: () => {
        if (!crowds.has(view.cached)) crowds.set(view.cached, crowdIn(origin?.caches, view.cached.owner))
        return crowds.get(view.cached)
      }
    })
  }
}

const shared = { reaction_ms: 0, specification, instantsOf, memory }

export const replicaSetController: Component<View, Write> = ownerComponent<ReplicaSet, View>({
  ...shared,
  name: "the ReplicaSet controller",
  part: "replicaset-controller",
  of: "replicasets",
  queues: ["replicaset"]
})

export const replicationManager: Component<View, Write> = ownerComponent<ReplicaSet, View>({
  ...shared,
  name: "the replication controller",
  part: "replicationcontroller-controller",
  of: "replicationcontrollers",
  queues: ["replicationmanager"],
  ownerOf: (owner: ReplicationController) =>
    ({ ...asReplicaSet(owner), apiVersion: owner.apiVersion, kind: owner.kind }) as unknown as ReplicaSet
})
