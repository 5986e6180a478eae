/** The scheduler's part for a pod with PVCs. Its deadlines cover only pods without any. */
import { claimsOf } from "#model/objects/volume-constants.ts"
import { isBound } from "#model/scheduler/claims.ts"
import { nodeFor } from "#model/scheduler/due.ts"
import { isWaiting, type Storage } from "#model/scheduler/view.ts"
import { CommittedCluster } from "#properties/framework/obstacles/committed-cluster.ts"
import {
  Constraints,
  dependsOnUnknownNamespace,
  unknownNamespace
} from "#properties/framework/obstacles/constraints.ts"
import { eventually, type Eventually } from "#properties/framework/property.ts"

export const podWithBoundClaimsIsScheduled: Eventually = eventually({
  id: "scheduler.pod-with-bound-claims-scheduled",
  says: "at quiescence no pod waits for the scheduler although its PVCs are bound and usable on a node where it fits",
  invariants: [68],
  each: "pods",
  needs: ["nodes", "persistentvolumeclaims", "persistentvolumes", "csinodes", "volumeattachments", "faults"],
  uses: [CommittedCluster, Constraints],
  while: (pod, { now }) => {
    const claims = claimsOf(pod).map((key) => now.persistentvolumeclaims.named(key))
    return claims.length > 0 && claims.every((claim) => claim !== undefined && isBound(claim))
  },
  unless: [{ ...unknownNamespace, when: (pod, { history }) => dependsOnUnknownNamespace(history, pod) }],
  check: (pod, { history, now }) => {
    if (!isWaiting(pod)) return true
    const view = history.part(CommittedCluster).viewOf(now, pod)
    const storage: Storage = {
      ...view.storage,
      attachmentsOn: (name) => now.volumeattachments.all().filter(({ spec }) => spec.nodeName === name).length
    }
    const node = nodeFor({ ...view, storage })
    return node === undefined || `has no spec.nodeName, although it fits ${node.metadata.name} with its volumes`
  }
})
