/**
 * Each Job that a CronJob's controller creates or deletes follows the model's rules in a view that it could have had.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import { cleanup, creation, replacement } from "#model/controllers/cron-job/rules.ts"
import { viewOf } from "#model/controllers/cron-job/view.ts"
import { unmetRequirement } from "#model/described.ts"
import { keyOf } from "#model/kinds.ts"
import { type CronJob, scheduledAnnotation } from "#model/objects/cron-job.ts"
import { isFinished, type Job } from "#model/objects/job.ts"
import { millisOf } from "#model/objects/time.ts"
import {
  creationBy,
  deletionBy,
  forSome,
  inNoView,
  type WallPeriod,
  wallPeriodOf,
  writersAndFaults
} from "#properties/controller/decisions.ts"
import { always, type Context, type EventContext, type Property } from "#properties/property.ts"

const needs = ["cronjobs", writersAndFaults] as const
const isRunning = (job: Job | undefined): boolean => job !== undefined && !isFinished(job) && !hasDeletionTimestamp(job)

/** The times of the period at which that time can have been the due one. "@every" also depends on the deadline. */
const timesFor = ({ spec }: CronJob, scheduled_ms: number, { from_ms, to_ms }: WallPeriod): ReadonlyArray<number> => {
  const first_ms = Math.min(Math.max(scheduled_ms, from_ms), to_ms)
  const deadline_s = spec.schedule.includes("@every ") ? (spec.startingDeadlineSeconds ?? 0) : 0
  const seconds = Math.min(deadline_s, Math.ceil((to_ms - first_ms) / 1_000))
  return Array.from({ length: seconds + 1 }, (_, second) => first_ms + 1_000 * second)
}

/** No view is more permissive than the store: a listed Job that has finished or is deleted there does not count. */
const withRunningJobs = (cronJob: CronJob, { now }: Context): CronJob => {
  const active = (cronJob.status.active ?? []).filter(({ uid = "" }) => isRunning(now.jobs.get(uid)))
  return { ...cronJob, status: { ...cronJob.status, active } }
}

const isScheduled = (_: Job, { history, line }: EventContext<"jobs.created">): boolean =>
  creationBy("cronjobs", history, line) !== undefined

const creationAllowed = always({
  id: "cron-job.job-created-only-when-due",
  says:
    "a CronJob creates a Job only for the latest scheduled time, once, within its " +
    "deadline and as its concurrencyPolicy allows",
  invariants: [92, 93],
  each: "jobs.created",
  needs,
  while: isScheduled,
  check: (job, context) => {
    const { history, line } = context
    const { owner, views } = creationBy("cronjobs", history, line)!
    const time = job.metadata.annotations?.[scheduledAnnotation]
    if (time === undefined) return `lacks the annotation ${scheduledAnnotation}`
    const created = { job: job.metadata.name, scheduled_ms: millisOf(time) }
    const period = wallPeriodOf(history, views, "cronjobs")
    const result = forSome(views.versions("cronjobs", keyOf(owner)), (cronJob) => {
      if (cronJob?.metadata.uid !== owner.metadata.uid) return "the CronJob exists"
      return forSome(timesFor(cronJob, created.scheduled_ms, period), (wall_ms) => {
        const view = viewOf(withRunningJobs(cronJob, context), [], wall_ms)
        return unmetRequirement([creation], { view, deletions: [] }, created) ?? true
      })
    })
    return result === true || inNoView(`was created for ${time}`, result)
  }
})

/** Unlike `creationAllowed`, it does not let the controller drop a running Job from status.active. */
const noOverlap = always({
  id: "cron-job.forbidden-jobs-do-not-overlap",
  says: "unless the policy is Allow, a CronJob creates no Job while an earlier one that it has recorded still runs",
  invariants: [93],
  each: "jobs.created",
  needs,
  while: isScheduled,
  check: (_, { history, line, now }) => {
    const { owner, views } = creationBy("cronjobs", history, line)!
    if (views.versions("cronjobs", keyOf(owner)).some((one) => one?.spec.concurrencyPolicy === "Allow")) return true
    const observed = now.cronjobs
      .versions(owner.metadata.uid)
      .filter(({ at_ms }) => at_ms <= views.observedUntil_ms("cronjobs"))
    const recorded = new Set(observed.flatMap(({ object }) => object?.status.active ?? []).map(({ uid }) => uid))
    const other = now.jobs
      .by("owner", owner.metadata.uid)
      .find((job) => isRunning(job) && recorded.has(job.metadata.uid))
    return other && `was created while ${other.metadata.name} is still running, which the concurrencyPolicy forbids`
  }
})

const deletionAllowed = always({
  id: "cron-job.job-deleted-only-by-policy",
  says:
    "a CronJob deletes a Job only if it is among the oldest beyond a history " +
    "limit, or to replace it when a time is due",
  each: ["jobs.updated", "jobs.deleted"],
  needs,
  // The TTL controller deletes finished Jobs too.
  while: (job, { history, line }) =>
    deletionBy("cronjobs", history, line) !== undefined &&
    !(isFinished(job) && job.spec.ttlSecondsAfterFinished !== undefined),
  check: ({ metadata: { name } }, { history, line }) => {
    const { owner, views } = deletionBy("cronjobs", history, line)!
    const { uid } = owner.metadata
    const { to_ms } = wallPeriodOf(history, views, "cronjobs")
    const reads = {
      cronjobs: { only: (one: CronJob) => one.metadata.uid === uid },
      jobs: { only: (job: Job) => controllerOf(job)?.uid === uid }
    }
    const result = views.allow(reads, ({ cronjobs, jobs }) => {
      const cronJob = cronjobs.get(uid)
      if (cronJob === undefined) return "the CronJob exists"
      // A time that was due at any earlier moment is still due without the deadline.
      const { startingDeadlineSeconds: _, ...view } = viewOf(cronJob, jobs.by("owner", uid), to_ms)
      const mayReplace = view.concurrencyPolicy === "Replace" && view.active.includes(name)
      if (mayReplace && to_ms === Infinity) return true
      const rules = to_ms === Infinity ? [cleanup] : [cleanup, replacement]
      return unmetRequirement(rules, { view, deletions: [] }, { job: name }) ?? true
    })
    return typeof result === "string" ? inNoView("was deleted", result) : result
  }
})

export const decisions: ReadonlyArray<Property> = [creationAllowed, noOverlap, deletionAllowed]
