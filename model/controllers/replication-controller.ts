/**
 * replication-controller: the ReplicaSet's rules, with a selector that is a map of labels and may change.
 *
 * States: those of the shared controller sync (model/controller.ts); the object's lifecycle is api-server.object.
 * Time:   as for a ReplicaSet.
 * Errors: as for a ReplicaSet.
 * Source: kubernetes.io, "ReplicationController".
 */
import * as replicaSet from "#model/controllers/replica-set.ts"
import type { Pod } from "#model/objects/pod.ts"
import { asReplicaSet, type ReplicationController } from "#model/objects/replication-controller.ts"

export const selects = (owner: ReplicationController, pod: Pod): boolean => replicaSet.selects(asReplicaSet(owner), pod)
