/** The states of a Job that several causes require. */
import { isTrue } from "#model/api-server/status-laws.ts"
import { isFinished } from "#model/controllers/job/laws.ts"
import { keyOf } from "#model/kinds.ts"
import type { Job } from "#model/objects/job.ts"
import { isOver } from "#model/pod/phase.ts"
import type { History } from "#properties/framework/history.ts"

export const hasOutcomeCondition = ({ status }: Job): boolean =>
  isTrue(status.conditions, "FailureTarget") || isTrue(status.conditions, "SuccessCriteriaMet")

/** The number of active pods that the Job requests while it runs. */
export const mostActive = ({ spec: { completions, parallelism = 1 }, status: { succeeded = 0 } }: Job): number =>
  completions === undefined ? parallelism : Math.min(parallelism, Math.max(0, completions - succeeded))

/** True if the Job is neither suspended nor finished, and its status says so. */
export const isRunningJob = (job: Job): boolean =>
  job.spec.suspend !== true &&
  !isFinished(job) &&
  job.status.startTime !== undefined &&
  !isTrue(job.status.conditions, "Suspended")

/** True if the Job lacks only its final condition, and the API server may have rejected the write of that. */
export const wasFinalStatusRejected = ({ now, requests, views }: History, job: Job): boolean => {
  const { uid } = job.metadata
  if (isFinished(job) || !hasOutcomeCondition(job) || !now.pods.by("owner", uid).every(isOver)) return false
  // A recording does not show rejections.
  if (views.isReal("job-controller")) return true
  return requests.statusRejected_ms("jobs", keyOf(job)) >= now.jobs.since(uid, hasOutcomeCondition)!.at_ms
}
