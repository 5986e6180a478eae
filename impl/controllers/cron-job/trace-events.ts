/** controllers/cron-job/trace-events: what a sync has observed, as its journal records it. */
import type { CronJobView } from "#model/events/controllers/cron-job.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import type { CronJob } from "#model/objects/cron-job.ts"
import { isFinished, type Job } from "#model/objects/job.ts"
import { millisOf } from "#model/objects/time.ts"

export const viewOf = (
  { metadata, spec, status }: CronJob,
  owned: ReadonlyArray<Job>,
  wall_ms: number
): CronJobView => {
  const { failedJobsHistoryLimit, startingDeadlineSeconds, successfulJobsHistoryLimit, timeZone } = spec
  const finished = owned.filter(isFinished)
  return {
    name: metadata.name,
    schedule: spec.schedule,
    ...(timeZone !== undefined && { timeZone }),
    ...(startingDeadlineSeconds !== undefined && { startingDeadlineSeconds }),
    concurrencyPolicy: (spec.concurrencyPolicy ?? "Allow") as CronJobView["concurrencyPolicy"],
    ...(successfulJobsHistoryLimit !== undefined && { successfulJobsHistoryLimit }),
    ...(failedJobsHistoryLimit !== undefined && { failedJobsHistoryLimit }),
    isSuspended: spec.suspend === true,
    isTerminating: metadata.deletionTimestamp !== undefined,
    since_ms: millisOf(status.lastScheduleTime ?? metadata.creationTimestamp),
    wall_ms,
    active: (status.active ?? [])
      .filter(({ uid }) => !finished.some((job) => job.metadata.uid === uid))
      .map(({ name = "" }) => name),
    finished: finished.map((job) => ({
      name: job.metadata.name,
      outcome: hasCondition(job.status, "Complete") ? "Complete" : "Failed",
      ...(job.status.startTime ? { started_ms: millisOf(job.status.startTime) } : {})
    }))
  }
}
