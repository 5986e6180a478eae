/**
 * Which Jobs a CronJob may create, checked on the Jobs themselves and not on the CronJob's record of them.
 * Source: pkg/controller/cronjob/cronjob_controllerv2.go syncCronJob, utils.go mostRecentScheduleTime, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import { type CronJob, scheduledAnnotation } from "#model/objects/cron-job.ts"
import { scheduleOf } from "#model/objects/cron-schedule.ts"
import { isFinished, type Job } from "#model/objects/job.ts"
import { millisOf } from "#model/objects/time.ts"
import { isCreation, type Past, pastOfWrite } from "#properties/controller/past.ts"
import { always, type EventContext, type Property } from "#properties/property.ts"

/** Why that version of the CronJob allows no Job for that time; undefined if it does. */
const objection = ({ from_ms, history }: Past, cronJob: CronJob, due_ms: number): string | undefined => {
  const { metadata, spec: { schedule, startingDeadlineSeconds = Infinity, suspend, timeZone }, status } = cronJob
  if (suspend === true || hasDeletionTimestamp(cronJob)) return "its CronJob is suspended or terminating"
  const last = status.lastScheduleTime ?? metadata.creationTimestamp
  if (due_ms <= millisOf(last)) return `its CronJob had already handled the times up to ${last}`
  const next = scheduleOf(schedule, timeZone)
  // "@every" counts from the previous Job.
  if (typeof next === "string" || (!schedule.startsWith("@every") && next(due_ms - 1_000) !== due_ms)) {
    return `the schedule "${schedule}" has no such time`
  }
  if (!history.faultFree.doClocksAgree) return undefined
  if (due_ms > history.epoch_ms + history.at_ms) return "that time has not come yet"
  return due_ms + 1_000 * startingDeadlineSeconds < history.epoch_ms + from_ms
    ? "its starting deadline has passed" : undefined
}

const isScheduled = (job: Job, { history, line }: EventContext<"jobs.created">): boolean =>
  controllerOf(job)?.kind === "CronJob" && pastOfWrite(history, line, isCreation) !== undefined
const common = { each: "jobs.created", needs: ["cronjobs", "clients"], isOurs: true, while: isScheduled } as const

const createdWhenDue = always({
  ...common, id: "cron-job.job-created-only-when-due", invariants: [92],
  says: "a CronJob creates a Job only for a scheduled time that has come, is within its deadline and has had no Job",
  check: (job, { history, line }) => {
    const past = pastOfWrite(history, line, isCreation)!
    const time = job.metadata.annotations?.[scheduledAnnotation]
    if (time === undefined) return `lacks the annotation ${scheduledAnnotation}`
    const objections = past.owner("cronjobs", job).map((cronJob) => objection(past, cronJob, millisOf(time)))
    return objections.includes(undefined) || `was created for ${time}, but ${objections[0] ?? "its CronJob is gone"}`
  }
})

/** A Job whose creation the controller failed to record does not count, as the controller only warns about it. */
const noOverlap = always({
  ...common, id: "cron-job.forbidden-jobs-do-not-overlap", invariants: [93],
  says: "unless the policy is Allow, a CronJob creates no Job while an earlier one that it has recorded still runs",
  check: (job, { history, line, now }) => {
    const past = pastOfWrite(history, line, isCreation)!
    if (past.owner("cronjobs", job).some(({ spec }) => spec.concurrencyPolicy === "Allow")) return true
    const { uid } = controllerOf(job)!
    const other = now.jobs.by("owner", uid).find((one) => !isFinished(one) && !hasDeletionTimestamp(one)
      && now.cronjobs.versions(uid).some(({ at_ms, object }) => at_ms < past.from_ms
        && object?.status.active?.some((listed) => listed.uid === one.metadata.uid) === true))
    return other && `was created while ${other.metadata.name} is still running, which the concurrencyPolicy forbids`
  }
})

export const outcomes: ReadonlyArray<Property> = [createdWhenDue, noOverlap]
