/**
 * Properties of the CronJob controller, over committed objects.
 * Source: pkg/controller/cronjob/cronjob_controllerv2.go, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import { type CronJob, scheduledAnnotation } from "#model/objects/cron-job.ts"
import { isFinished } from "#model/objects/job.ts"
import { millisOf } from "#model/objects/time.ts"
import { keyIn } from "#properties/controller/description.ts"
import { decisions } from "#properties/controllers/cron-job/decisions.ts"
import { dueJobStarted, queue } from "#properties/controllers/cron-job/schedule.ts"
import { caughtUp_ms } from "#properties/history/bounds.ts"
import { always, type Context, leadsTo, type Property, sharing, sometimes, type Traits } from "#properties/property.ts"

const each = "cronjobs.updated"
/** A status is written on the version that the sync read, so it comes with the spec that the Job was started for. */
const startsJob = ({ status }: CronJob, { previous }: { readonly previous: CronJob }): boolean =>
  (status.active ?? []).some(({ uid }) => previous.status.active?.some((one) => one.uid === uid) !== true)

/** What the controller has yet to do about finished Jobs; undefined if nothing. */
const leftOver = ({ metadata, spec, status: { active = [] } }: CronJob, { now }: Context): string | undefined => {
  const jobs = now.jobs.by("owner", metadata.uid)
  const listed = jobs.find((job) => isFinished(job) && active.some(({ uid }) => uid === job.metadata.uid))
  if (listed !== undefined) return `lists the finished Job ${listed.metadata.name} as active`
  // The deletion of a Job that the CronJob no longer controls does not enqueue it.
  const gone = active.find(({ name, uid = "" }) => now.jobs.named(`${metadata.namespace}/${name}`) === undefined
    && controllerOf(now.jobs.known(uid) ?? { metadata })?.uid === metadata.uid)
  if (gone !== undefined) return `lists the deleted Job ${gone.name} as active`
  const limits = { Complete: spec.successfulJobsHistoryLimit, Failed: spec.failedJobsHistoryLimit }
  for (const [outcome, limit = Infinity] of Object.entries(limits)) {
    const kept = jobs.filter((job) => !hasDeletionTimestamp(job) && hasCondition(job.status, outcome)).length
    if (kept > limit) return `keeps ${kept} ${outcome} Jobs, expected at most ${limit}`
  }
  return undefined
}

const existingJobRecorded = always({
  id: "cron-job.existing-job-recorded",
  says: "a sync that finds the Job of a scheduled time already created records it in the CronJob's status",
  trust: { taken: "that a name was taken, and that it wrote the status: its client must have received those "
    + "responses" },
  each: "sync.ended", recalls: ["sync.began", "sync.failed", "sync.wrote"], needs: ["cronjobs", "jobs"],
  while: ({ outcome }, { entity, last }) => outcome === "done" && keyIn(queue, entity) !== undefined
    && last("sync.failed")?.event.reason === "AlreadyExists" && last("sync.failed")!.seq > last("sync.began")!.seq,
  check: (_, { last, now }) => {
    const cronJob = now.cronjobs.get(last("sync.began")!.event.uid)
    if (cronJob === undefined || (last("sync.wrote")?.seq ?? -1) > last("sync.failed")!.seq) return true
    const { metadata: { name, namespace, uid }, status: { lastScheduleTime } } = cronJob
    const later = now.jobs.by("namespace", namespace).filter(({ metadata }) => metadata.name.startsWith(`${name}-`)
      && millisOf(metadata.annotations?.[scheduledAnnotation] ?? cronJob.metadata.creationTimestamp)
        > millisOf(lastScheduleTime ?? cronJob.metadata.creationTimestamp))
    if (later.some((job) => controllerOf(job)?.uid !== uid)) return { name: "job-of-another-owner" }
    return later.length === 0 || `found that ${later.at(-1)!.metadata.name} exists, but did not record it in ${name}`
  }
})

const traits: Traits = { releasedBy: ["cronjobs/status"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  always({
    id: "cron-job.policy-respected",
    says: "a CronJob records a new Job only while it is not suspended, and beside another only with the policy Allow",
    invariants: [93], each, while: startsJob,
    check: ({ spec: { concurrencyPolicy, suspend }, status: { active = [] } }) =>
      suspend === true ? "started a Job while it was suspended" : concurrencyPolicy === "Allow" || active.length === 1
        || `has ${active.length} active Jobs, expected 1 with the policy ${concurrencyPolicy}`
  }),
  always({
    id: "cron-job.job-named-after-schedule", says: "a CronJob's new Job is named after the minute of lastScheduleTime",
    invariants: [92], each, while: startsJob,
    check: ({ metadata, status: { active = [], lastScheduleTime } }) => {
      if (!lastScheduleTime) return "has an active Job, but no lastScheduleTime"
      const expected = `${metadata.name}-${Math.floor(millisOf(lastScheduleTime) / 60_000)}`
      return active.at(-1)?.name === expected || `started ${active.at(-1)?.name}, expected ${expected}`
    }
  }),
  existingJobRecorded,
  dueJobStarted, ...decisions,
  leadsTo({
    id: "cron-job.history-limited",
    says: "a CronJob's finished or deleted Jobs eventually leave its active list, and its history limits are enforced",
    each: "cronjobs", while: (cronJob, context) => leftOver(cronJob, context) !== undefined,
    related: { jobs: (job, { now }) => [now.cronjobs.get(controllerOf(job)?.uid ?? "")] },
    by: "controller-manager", reads: ["cronjobs", "jobs"], queue, within_ms: caughtUp_ms,
    detail: (cronJob, context) => `it ${leftOver(cronJob, context)}`
  }),
  sometimes({ id: "cron-job.job-started", says: "a CronJob starts a Job", each, while: startsJob }),
  sometimes({ id: "cron-job.job-replaced", says: "a CronJob replaces a Job that is still running",
    each, needs: ["jobs"], while: (cronJob, { now, previous }) => cronJob.spec.concurrencyPolicy === "Replace"
      && startsJob(cronJob, { previous })
      && (previous.status.active ?? []).some(({ uid = "" }) => now.jobs.get(uid) === undefined) })
])
