/**
 * Which Jobs one sync of a CronJob may and must create and delete.
 * Source: pkg/controller/cronjob/cronjob_controllerv2.go syncCronJob, cleanupFinishedJobs, getJobName; utils.go
 * mostRecentScheduleTime, byJobStartTime, v1.36.
 */
import { allows, type Condition, type Rule } from "#model/described.ts"
import type { CronJobView } from "#model/events/controllers/cron-job.ts"
import { type Schedule, scheduleOf } from "#model/objects/cron-schedule.ts"

export interface Decision {
  /** What the sync has observed. */
  readonly view: CronJobView
  /** The Jobs that the sync has chosen to delete. */
  readonly deletions: ReadonlyArray<string>
}
export interface Creation {
  readonly job: string
  readonly scheduled_ms: number
}
export interface Deletion {
  readonly job: string
}

export const terms = {
  "the CronJob": `context.view has the CronJob's name, the fields of its spec under their own names, isSuspended and
    isTerminating. since_ms is status.lastScheduleTime, or else the creationTimestamp, and wall_ms is the controller's
    time; both are Unix times. finished lists the Jobs that the CronJob controls and that are Complete or Failed.`,
  active: `The CronJob lists the Job in active: it is in status.active, and the controller has found neither that it has
    finished nor that it is deleted. A Job that the controller has created but not recorded is not active.`,
  "the due time": `The latest time of the schedule of the CronJob that is after since_ms, after wall_ms −
    startingDeadlineSeconds, and not after wall_ms. Earlier times are skipped. If two or more times have passed, the
    search assumes the interval between the first two, and covers only the last two such intervals. "@every" counts from
    the later of the two lower bounds.`
}

export const latestTime = (next: Schedule, after_ms: number, wall_ms: number): number | undefined => {
  const first_ms = next(after_ms)
  if (wall_ms < first_ms) return undefined
  const interval_ms = next(first_ms) - first_ms
  if (wall_ms < first_ms + interval_ms) return first_ms
  const from_ms = first_ms + (Math.floor((wall_ms - first_ms) / interval_ms) - 1) * interval_ms
  let latest_ms: number | undefined
  for (let time_ms = next(from_ms); time_ms <= wall_ms; time_ms = next(time_ms)) latest_ms = time_ms
  return latest_ms
}

const findDueTime = ({
  schedule,
  since_ms,
  startingDeadlineSeconds = Infinity,
  timeZone,
  wall_ms
}: CronJobView): number | undefined => {
  const next = scheduleOf(schedule, timeZone)
  if (typeof next === "string") return undefined
  return latestTime(next, Math.max(since_ms, wall_ms - 1_000 * startingDeadlineSeconds), wall_ms)
}

/** Time zones are slow, and several guards ask. */
const dueTimes = new WeakMap<CronJobView, number | undefined>()
/** The Unix time for which a Job is due, if there is one. */
export const dueTime = (view: CronJobView): number | undefined => {
  if (!dueTimes.has(view)) dueTimes.set(view, findDueTime(view))
  return dueTimes.get(view)
}

export const jobName = (cronJob: string, scheduled_ms: number): string =>
  `${cronJob}-${Math.floor(scheduled_ms / 60_000)}`

const isEnabled: Condition<Decision, unknown> = {
  requires: "the CronJob is neither suspended nor terminating",
  holds: ({ view }) => !view.isSuspended && !view.isTerminating
}
const isDue: Condition<Decision, unknown> = {
  requires: "the due time exists, and no active Job is named after it",
  holds: ({ view }) => {
    const due_ms = dueTime(view)
    return due_ms !== undefined && !view.active.includes(jobName(view.name, due_ms))
  }
}
const isChosenOnce: Condition<Decision, Deletion> = {
  requires: "event.job is not in context.deletions yet",
  holds: ({ deletions }, { job }) => !deletions.includes(job)
}

export const respectsForbid: Condition<Decision, unknown> = {
  requires: "with the concurrencyPolicy Forbid, no Job is active",
  holds: ({ view }) => view.concurrencyPolicy !== "Forbid" || view.active.length === 0
}

export const creation: Rule<Decision, Creation> = {
  isEnabled,
  isDue,
  isForDueTime: {
    requires:
      'event.scheduled_ms is the due time, and event.job is the CronJob\'s name, "-" and that time in whole minutes',
    holds: ({ view }, { job, scheduled_ms }) =>
      scheduled_ms === dueTime(view) && job === jobName(view.name, scheduled_ms)
  },
  respectsForbid,
  respectsReplace: {
    requires: "with the concurrencyPolicy Replace, every active Job is in context.deletions",
    holds: ({ deletions, view }) =>
      view.concurrencyPolicy !== "Replace" || view.active.every((job) => deletions.includes(job))
  }
}

export const isActive: Condition<Decision, Deletion> = {
  requires: "event.job is active",
  holds: ({ view }, { job }) => view.active.includes(job)
}

export const replacement: Rule<Decision, Deletion> = {
  applies: isActive,
  isEnabled,
  isDue,
  replaces: {
    requires: "the concurrencyPolicy is Replace",
    holds: ({ view }) => view.concurrencyPolicy === "Replace"
  },
  isChosenOnce
}

type Finished = CronJobView["finished"][number]
const byStartTime = (a: Finished, b: Finished): number => {
  if (a.started_ms === b.started_ms) return a.name < b.name ? -1 : 1
  return (a.started_ms ?? Infinity) - (b.started_ms ?? Infinity)
}

/** The finished Jobs beyond the history limits. */
export const expiredJobs = (view: CronJobView): ReadonlyArray<string> => {
  const beyond = (outcome: Finished["outcome"], limit = Infinity): ReadonlyArray<Finished> => {
    const jobs = view.finished.filter((job) => job.outcome === outcome).toSorted(byStartTime)
    return jobs.slice(0, Math.max(0, jobs.length - limit))
  }
  return [...beyond("Complete", view.successfulJobsHistoryLimit), ...beyond("Failed", view.failedJobsHistoryLimit)].map(
    ({ name }) => name
  )
}

export const cleanup: Rule<Decision, Deletion> = {
  applies: {
    requires: "the CronJob lists event.job as finished",
    holds: ({ view }, { job }) => view.finished.some(({ name }) => name === job)
  },
  isBeyondLimit: {
    requires:
      "at least as many Jobs with the same outcome follow it as their history limit, in the order of started_ms " +
      "(absent is last) and then of their names",
    holds: ({ view }, { job }) => expiredJobs(view).includes(job)
  },
  isChosenOnce
}

/** The Job that the sync must create, after it has deleted the Jobs that it replaces. */
export const dueCreation = (view: CronJobView): Creation | undefined => {
  if (isPaused(view)) return undefined
  const scheduled_ms = dueTime(view)
  if (scheduled_ms === undefined) return undefined
  const due = { job: jobName(view.name, scheduled_ms), scheduled_ms }
  return allows(creation, { view, deletions: view.active }, due) ? due : undefined
}

export const isPaused = (view: CronJobView): boolean => !isEnabled.holds({ view, deletions: [] }, undefined)
export const hasDueTime = (view: CronJobView): boolean => isDue.holds({ view, deletions: [] }, undefined)
