/** The CronJob controller as the checks see it. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import { viewOf } from "#model/controllers/cron-job/view.ts"
import { specification, type View, type Write } from "#model/controllers/cron-job/writes.ts"
import { keyOf } from "#model/kinds.ts"
import { scheduleDelay_ms } from "#model/limits/controllers/cron-job.ts"
import { type CronJob, scheduledAnnotation } from "#model/objects/cron-job.ts"
import { equal } from "#model/objects/equality.ts"
import { isFinished, type Job } from "#model/objects/job.ts"
import { millisOf } from "#model/objects/time.ts"
import { beginsDeletion, keyOfOwner } from "#properties/kubernetes/controller/decisions.ts"
import { afterRescheduling, skippedTimes } from "#properties/kubernetes/controllers/cron-job/schedule.ts"
import type { History } from "#properties/framework/history.ts"
import type { Period } from "#properties/framework/history/periods.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { isNamespaceTerminating, namespaceTerminating } from "#properties/framework/obstacles/creation.ts"
import { cachedComponent, type Commit, type Origin } from "#properties/framework/specification/cached.ts"
import type { Component } from "#properties/framework/specification/component.ts"

export const queue = "cronjob"

export const isRunning = (job: Job | undefined): boolean =>
  job !== undefined && !isFinished(job) && !hasDeletionTimestamp(job)

/** The times of the period at which that time can have been the due one. "@every" also depends on the deadline. */
const timesFor = ({ spec }: CronJob, scheduled_ms: number, { from_ms, to_ms }: Period): ReadonlyArray<number> => {
  const first_ms = Math.min(Math.max(scheduled_ms, from_ms), to_ms)
  const deadline_s = spec.schedule.includes("@every ") ? (spec.startingDeadlineSeconds ?? 0) : 0
  const seconds = Math.min(deadline_s, Math.ceil((to_ms - first_ms) / 1_000))
  return Array.from({ length: seconds + 1 }, (_, second) => first_ms + 1_000 * second)
}

/** No view is more permissive than the store: a listed Job that has finished or is deleted there does not count. */
const withRunningJobs = (cronJob: CronJob, { now }: History): CronJob => {
  const active = (cronJob.status.active ?? []).filter(({ uid = "" }) => isRunning(now.jobs.get(uid)))
  return { ...cronJob, status: { ...cronJob.status, active } }
}

const viewAt = ({ jobs }: Stored, cronJob: CronJob, { earlier, now_ms }: Origin<Write>): View => {
  const { namespace, uid } = cronJob.metadata
  // The deletion of a Job that the CronJob no longer controls triggers no sync.
  const deleted = (cronJob.status.active ?? []).filter(
    (listed) =>
      !jobs.named(`${namespace}/${listed.name}`) && controllerOf(jobs.known(listed.uid ?? "") ?? cronJob)?.uid === uid
  )
  return {
    cronJob,
    jobs: jobs.by("owner", uid),
    deleted: deleted.map(({ name = "" }) => name),
    view: viewOf(cronJob, jobs.by("owner", uid), now_ms),
    deletions: earlier.flatMap((write) => (write.type === "job.deleted" ? write.job : []))
  }
}

const viewsOf = (caches: Stored, cronJob: CronJob, origin: Origin<Write>): ReadonlyArray<View> => {
  const { clock, history, write } = origin
  if (write?.type === "job.created") {
    const current = withRunningJobs(cronJob, history)
    return timesFor(cronJob, write.scheduled_ms, clock).map((now_ms) => viewAt(caches, current, { ...origin, now_ms }))
  }
  // A time that was due at an earlier moment is usually still due without the deadline. In an irregular schedule,
  // mostRecentScheduleTime may find it only from the start of the deadline's window.
  const { startingDeadlineSeconds: _, ...spec } = cronJob.spec
  return [{ ...cronJob, spec }, cronJob].flatMap((variant) =>
    [clock.to_ms, clock.from_ms].map((now_ms) => viewAt(caches, variant, { ...origin, now_ms }))
  )
}

const writeOf = ({ change, line, object, previous, resource }: Commit, history: History): Write | undefined => {
  if (resource === "cronjobs") {
    const isReport = change === "updated" && !equal((object as CronJob).status, (previous as CronJob).status)
    return isReport ? { type: "status.written" } : undefined
  }
  const { annotations, name } = object.metadata
  const time = annotations?.[scheduledAnnotation]
  if (change === "created")
    return { type: "job.created", job: name, scheduled_ms: time === undefined ? 0 : millisOf(time) }
  return beginsDeletion(history, line) ? { type: "job.deleted", job: name } : undefined
}

export const cronJobController: Component<View, Write> = cachedComponent<View, Write>({
  name: "the CronJob controller",
  part: "cronjob-controller",
  queues: [queue],
  of: "cronjobs",
  reads: ["cronjobs", "jobs"],
  liveReads: ["jobs"],
  reaction_ms: scheduleDelay_ms,
  specification,
  viewOf: viewAt,
  viewsOf,
  subjectsOf: {
    jobs: (job) =>
      controllerOf(job)?.kind === "CronJob" ? [`${job.metadata.namespace}/${controllerOf(job)!.name}`] : []
  },
  writeOf,
  madeFor: ({ type }, { line, object }, history) => {
    if (type === "status.written") return keyOf(object)
    // The TTL controller deletes finished Jobs too.
    const mayHaveExpired = isFinished(object as Job) && (object as Job).spec.ttlSecondsAfterFinished !== undefined
    return mayHaveExpired ? undefined : keyOfOwner("cronjobs", history, line)
  },
  readsFor: ({ metadata }: CronJob) => ({ jobs: { only: (job) => controllerOf(job)?.uid === metadata.uid } }),
  waits:
    (history) =>
    (cronJob, { name }) => {
      if (isNamespaceTerminating(history, cronJob.metadata.namespace)) {
        return [{ exemption: namespaceTerminating, until_ms: Infinity }]
      }
      const skipped = name === "start" ? skippedTimes(history, cronJob as CronJob) : []
      return [...skipped, ...afterRescheduling(history, cronJob as CronJob)]
    }
})
