/** What the rules of a CronJob read, computed from API objects. Source: pkg/controller/cronjob/utils.go, v1.36. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { CronJobView } from "#model/events/controllers/cron-job.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import type { CronJob } from "#model/objects/cron-job.ts"
import { isFinished, type Job } from "#model/objects/job.ts"
import { millisOf } from "#model/objects/time.ts"

const finishedJob = ({ metadata, status }: Job): CronJobView["finished"][number] => ({
  name: metadata.name,
  outcome: hasCondition(status, "Complete") ? "Complete" : "Failed",
  ...(status.startTime ? { started_ms: millisOf(status.startTime) } : {})
})

/** `jobs` are those that the CronJob controls. A listed Job that is not among them still counts as active. */
export const viewOf = (cronJob: CronJob, jobs: ReadonlyArray<Job>, wall_ms: number): CronJobView => {
  const { metadata, spec, status } = cronJob
  const { concurrencyPolicy = "Allow", jobTemplate: _, suspend = false, ...others } = spec
  const finished = jobs.filter(isFinished)
  const finishedUids = new Set<string | undefined>(finished.map((job) => job.metadata.uid))
  return {
    ...others,
    name: metadata.name,
    concurrencyPolicy: concurrencyPolicy as CronJobView["concurrencyPolicy"],
    isSuspended: suspend,
    isTerminating: hasDeletionTimestamp(cronJob),
    since_ms: millisOf(status.lastScheduleTime ?? metadata.creationTimestamp),
    wall_ms,
    active: (status.active ?? []).filter(({ uid }) => !finishedUids.has(uid)).map(({ name = "" }) => name),
    finished: finished.map(finishedJob)
  }
}
