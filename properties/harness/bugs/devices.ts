/** Planted bugs of Dynamic Resource Allocation. */
import { defaultQueueParts, type QueueParts } from "#impl/scheduler/queue.ts"
import type { Bug } from "#harness/bugs/bug.ts"

const isWakeUp: QueueParts["isWakeUp"] = (event, pod) =>
  event.kind !== "deviceSliceChanged" && defaultQueueParts.isWakeUp(event, pod)

export const bugs: ReadonlyArray<Bug> = [
  {
    id: "DRA-01",
    source: "kubernetes/kubernetes#126807",
    mechanism:
      "the scheduler has not registered for the events of ResourceSlices, so a new device wakes no waiting pod",
    violates: ["L-SCHED"],
    names: ["scheduler.feasible-pod-scheduled", "scheduler.binds-promptly", "scheduler.converges"],
    parts: {
      scheduler: { queue: { isWakeUp, replayInFlight: (events, pod) => events.some((one) => isWakeUp(one, pod)) } }
    }
  },
  {
    id: "DRA-02",
    source: "kubernetes/kubernetes#132334",
    mechanism:
      "an inverted condition queues a ResourceClaim only once it is gone, so only a pod's event releases a claim",
    violates: ["L-LEAK"],
    names: ["resource-claim.released-after-last-pod", "resource-claim.claims-converge"],
    parts: { resourceClaim: { queuesClaim: () => false } }
  },
  {
    id: "DRA-03",
    source: "kubernetes/kubernetes#138407",
    mechanism:
      "a sync applies only the entries that it has resolved, which removes a pod's other claims from its status",
    violates: ["L-SCHED"],
    names: ["resource-claim.status-names-own-claims"],
    parts: { resourceClaim: { claimStatuses: (_pod, resolved) => resolved } }
  },
  {
    id: "DRA-04",
    source: "kubernetes/kubernetes#141274",
    mechanism: "a finished pod counts as one that bypassed the scheduler, so its shared claim is reserved for it again",
    violates: ["L-NOLOOP"],
    names: ["resource-claim.reserves-for-bound-pod"],
    parts: { resourceClaim: { needsReservations: () => true } }
  }
]
