/**
 * A Job's pod loses the job-tracking finalizer once it is counted, or once no Job will count it.
 * Source: pkg/controller/job/job_controller.go (trackJobStatusAndRemoveFinalizers, syncOrphanPod), v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import { isFinished } from "#model/controllers/job/laws.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import { isTracked, jobOf, retriedSync_ms } from "#properties/controllers/job/fields.ts"
import { type Context, leadsTo, type Property, type Unless } from "#properties/property.ts"

/**
 * The pod did not exist or had not terminated when the Job finished. A creation without a response may commit late, and
 * the controller does not sync a finished Job (syncJob), so the pod keeps the finalizer until the Job is deleted.
 */
const jobFinishedFirst: Unless<Pod> = {
  name: "job-finished-first",
  when: (pod, { history, now }) => {
    const end = now.jobs.versions(controllerOf(pod)!.uid)
      .find(({ object }) => object !== undefined && isFinished(object))
    const then = end && history.at(end.revision).pods.get(pod.metadata.uid)
    return end !== undefined && (then === undefined || !isOver(then))
  }
}

/** True if the pod has no controller, or is terminating while its Job is deleted or finished. */
const isAbandoned = (pod: Pod, { now }: Context): boolean => {
  const owner = controllerOf(pod)
  if (owner === undefined) return true
  const job = now.jobs.get(owner.uid)
  return owner.kind === "Job" && hasDeletionTimestamp(pod) && (job === undefined || isFinished(job))
}

/**
 * The pod's Job was replaced by one with the same name during a watch outage. The controller then observes an update
 * (updateJob), and does not look for orphans until the pod changes.
 */
const missedByRelist: Unless<Pod> = {
  name: "missed-by-relist",
  when: (pod, { history, now }) => {
    const [owner, leader] = [controllerOf(pod), history.able.actor("controller-manager")]
    const last = owner && now.jobs.versions(owner.uid).at(-1)
    if (last === undefined || last.object !== undefined || leader === undefined) return false
    const report = history.informers.observed(leader, "jobs", last.revision)
    return report?.by === "relist" && now.pods.versions(pod.metadata.uid).at(-1)!.at_ms <= report.at_ms
      && history.at(report.revision).jobs.named(`${pod.metadata.namespace}/${owner!.name}`) !== undefined
  }
}

const removal = {
  invariants: [88], each: "pods", needs: ["jobs"], by: "controller-manager", reads: ["jobs", "pods"],
  within_ms: retriedSync_ms, detail: () => "it still has the job-tracking finalizer"
} as const

export const finalizers: ReadonlyArray<Property> = [
  leadsTo({
    ...removal, id: "job.terminal-pod-counted",
    says: "a Job's terminated pod eventually loses the job-tracking finalizer",
    // With backoffLimitPerIndex a failed pod waits for its replacement. The pods of a deleted Job are orphans.
    while: (pod, { history }) => {
      const job = isTracked(pod) && isOver(pod) ? jobOf(history, pod) : undefined
      return job !== undefined && job.spec.backoffLimitPerIndex === undefined
    },
    related: { "jobs.deleted": ({ metadata }, { now }) => now.pods.by("owner", metadata.uid) },
    unless: [jobFinishedFirst]
  }),
  leadsTo({
    ...removal, id: "job.orphan-finalizer-removed",
    says: "a pod that no Job will count eventually loses the job-tracking finalizer",
    while: (pod, context) => isTracked(pod) && isAbandoned(pod, context), unless: [missedByRelist]
  })
]
