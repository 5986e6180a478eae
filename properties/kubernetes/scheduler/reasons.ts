/**
 * A scheduler attempts, skips, requeues and removes a pod only for a reason that is true.
 * Source: schedule_one.go, backend/queue/scheduling_queue.go, v1.36.
 */
import { isOver } from "#model/pod/phase.ts"
import { nodeOf } from "#model/scheduler/fit.ts"
import { always, type Property } from "#properties/framework/property.ts"
import { cacheChanges, countedOn } from "#properties/kubernetes/scheduler/assumptions.ts"
import { attemptAt, Attempts } from "#properties/kubernetes/scheduler/attempts.ts"

const dequeuesWithReason = always({
  id: "scheduler.dequeue-reason-correct", aliases: ["scheduler.bound-pod-dequeued"],
  says: "the scheduler removes a pod from its queue, or skips it, only for a reason that is true",
  trust: { taken: "that the pod is already in its cache: only an assumed pod or one committed as bound may be" },
  invariants: [69], each: ["schedulingQueue.removed", "scheduling.skipped"], recalls: cacheChanges, needs: ["pods"],
  check: (event, context) => {
    const uid = event.type === "scheduling.skipped" ? event.uid : context.entity
    const pod = context.now.pods.get(uid)
    // For a deleted pod, the scheduler may have last observed any state.
    const isTrue = event.reason === "assumed" ? countedOn(context, uid) !== undefined
      : event.reason === "bound" ? pod === undefined || nodeOf(pod) !== ""
      : event.reason !== "gone" && (pod === undefined || pod.metadata.deletionTimestamp !== undefined || isOver(pod))
    return isTrue || `${event.type === "scheduling.skipped" ? "skipped" : "dequeued"} pod ${uid} with reason `
      + `"${event.reason}", which does not apply`
  }
})

const terminatingIsSkipped = always({
  id: "scheduler.terminating-pod-skipped",
  says: "the scheduler skips a pod that it has observed to be terminating",
  trust: { taken: "the revision of its pod cache: the pods that it counts must agree with its informer's events" },
  invariants: [37], each: ["scheduling.placed", "scheduling.failed", "scheduling.skipped"],
  uses: [Attempts], needs: ["pods"],
  while: (_, context) => attemptAt(context)?.pod?.metadata.deletionTimestamp !== undefined,
  check: ({ type, uid }) => type === "scheduling.skipped" || `attempted to schedule pod ${uid}, which is terminating`
})

/** An error means a failed binding, or no nodes at all. */
const returnsWithItsPlugins = always({
  id: "scheduler.requeued-with-rejecting-plugins",
  says: "a pod returns to the scheduling queue with the plugins that rejected it",
  trust: { taken: "a cycle's result: compared with its snapshot, and the snapshot with the committed nodes and pods" },
  invariants: [69], each: "schedulingQueue.returned", uses: [Attempts],
  check: ({ plugins, reason, woken }, context) => {
    const failed = attemptAt(context)?.failed?.event
    const expected = failed?.uid === context.entity && failed.nodes > 0 ? Object.keys(failed.refused) : []
    const [reported, expectedPlugins] = [plugins, expected].map((names) => names.toSorted().join(", "))
    return (reported === expectedPlugins && (reason === "unschedulable" || !woken))
      || `requeued pod ${context.entity} as rejected by "${reported}"; expected "${expectedPlugins}"`
  }
})

export const reasons: ReadonlyArray<Property> =
  [dequeuesWithReason, terminatingIsSkipped, returnsWithItsPlugins]
