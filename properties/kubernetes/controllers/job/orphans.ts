/** The Job controller's work for pods that no Job will count, which no sync of a Job does. */
import { controllerOf } from "#model/controller.ts"
import { isAbandoned } from "#model/controllers/job/due.ts"
import { retry_ms_max } from "#model/limits/controllers/job.ts"
import type { Pod } from "#model/objects/pod.ts"
import { retried_ms } from "#properties/framework/history/bounds.ts"
import { leadsTo, type Property, type Unless } from "#properties/framework/property.ts"

/**
 * The pod's Job was replaced by one with the same name during a watch outage. The controller then observes an update
 * (updateJob), and does not look for orphans until the pod changes.
 */
const missedByRelist: Unless<Pod> = {
  name: "missed-by-relist",
  when: (pod, { history, now }) => {
    const owner = controllerOf(pod)
    const leader = history.able.actor("controller-manager")
    const last = owner && now.jobs.versions(owner.uid).at(-1)
    if (last === undefined || last.object !== undefined || leader === undefined) return false
    if (history.views.isExternal("job-controller")) {
      const changed_ms = now.pods.versions(pod.metadata.uid).at(-1)!.at_ms
      return history.views.mayHaveMissedDeletion("jobs", owner!.uid, changed_ms)
    }
    const report = history.informers.observed(leader, "jobs", last.revision)
    if (report?.by !== "relist" || now.pods.versions(pod.metadata.uid).at(-1)!.at_ms > report.at_ms) return false
    return history.at(report.revision).jobs.named(`${pod.metadata.namespace}/${owner!.name}`) !== undefined
  }
}

export const orphanFinalizerRemoved: Property = leadsTo({
  id: "job.orphan-finalizer-removed",
  says: "a pod that no Job will count eventually loses the job-tracking finalizer",
  invariants: [88],
  each: "pods",
  needs: ["jobs"],
  while: (pod, { now }) => isAbandoned(pod, now.jobs.get(controllerOf(pod)?.uid ?? "")),
  unless: [missedByRelist],
  by: "controller-manager",
  reads: ["jobs", "pods"],
  within_ms: retry_ms_max + retried_ms,
  detail: () => "it still has the job-tracking finalizer"
})
