/**
 * replica-set: what one sync of a ReplicaSet or a ReplicationController may write.
 *
 * States: idle, managing, terminating (initial: idle).
 * Time:   a pod is available minReadySeconds after it became ready, by the controller's clock.
 * Errors: a write that fails is no event of this chart. The key is retried with a back-off.
 * Source: pkg/controller/replicaset/replica_set.go syncReplicaSet, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { adoption, release } from "#model/controller/claims.ts"
import {
  claiming,
  creation,
  deletion,
  due,
  statusWrite,
  type View,
  words,
  type Write
} from "#model/controllers/replica-set/rules.ts"
import { decisionChart } from "#model/decision-chart.ts"
import type { Specification } from "#model/specification.ts"

const chart = decisionChart<View, Write>({
  ...words,
  states: {
    terminating: {
      when: {
        requires: "the owner has a deletionTimestamp",
        holds: ({ cached }) => hasDeletionTimestamp(cached.owner)
      },
      description: "The owner is being deleted. The sync only reports its pods.",
      allows: { "status.written": { reportsPods: statusWrite } }
    },
    managing: {
      description: "The sync brings the number of active pods to spec.replicas, and reports them.",
      allows: {
        "pod.adopted": { adoptsOrphan: adoption(claiming) },
        "pod.released": { releasesPod: release(claiming) },
        "pod.created": { createsMissingPod: creation },
        "pod.deleted": { deletesSurplusPod: deletion },
        "status.written": { reportsPods: statusWrite }
      }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
