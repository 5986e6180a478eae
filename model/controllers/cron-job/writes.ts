/**
 * cron-job: which Jobs one sync may create and delete, as the API server sees it. decision.ts has the order of its
 * steps.
 *
 * States: idle, paused, scheduling (initial: idle).
 * Time:   the schedule and startingDeadlineSeconds count on the controller's clock.
 * Errors: a write that fails is no event of this chart. The key is retried with a back-off.
 * Source: pkg/controller/cronjob/cronjob_controllerv2.go sync, syncCronJob, cleanupFinishedJobs, v1.36; invariants 92,
 *         93.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import {
  cleanup,
  type Creation,
  creation,
  type Decision,
  type Deletion,
  expiredJobs,
  isPaused,
  replacement,
  terms
} from "#model/controllers/cron-job/rules.ts"
import { decisionChart } from "#model/decision-chart.ts"
import type { CronJob } from "#model/objects/cron-job.ts"
import { scheduleOf } from "#model/objects/cron-schedule.ts"
import { isFinished, type Job } from "#model/objects/job.ts"
import { timeOf } from "#model/objects/time.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface View extends Decision {
  readonly cronJob: CronJob
  readonly jobs: ReadonlyArray<Job>
  readonly deleted: ReadonlyArray<string>
}
export type Write =
  | (Creation & { readonly type: "job.created" })
  | (Deletion & { readonly type: "job.deleted" })
  | { readonly type: "status.written" }

/** Time zones are slow. */
const known = new WeakMap<CronJob["spec"], readonly [after_ms: number, next_ms: number]>()

/** The first Unix time of the schedule after that one. Infinity if there is none. */
export const nextTime_ms = ({ spec }: CronJob, after_ms: number): number => {
  if (known.get(spec)?.[0] !== after_ms) {
    const next = scheduleOf(spec.schedule, spec.timeZone)
    known.set(spec, [after_ms, typeof next === "string" ? Infinity : next(after_ms)])
  }
  return known.get(spec)![1]
}

function* due({ cronJob, deleted, jobs, view }: View): Generator<Work<Write>> {
  const { active = [], lastSuccessfulTime = "" } = cronJob.status
  const unrecorded = jobs.find(({ status }) => (status.completionTime ?? "") > lastSuccessfulTime)
  const finished = jobs.find((job) => isFinished(job) && active.some(({ uid }) => uid === job.metadata.uid))
  if (finished !== undefined || deleted.length > 0) {
    const job = finished === undefined ? `deleted Job ${deleted[0]}` : `finished Job ${finished.metadata.name}`
    yield { name: "status", write: "status.written", detail: `it lists the ${job} as active` }
  } else if (unrecorded !== undefined) {
    const detail = `its lastSuccessfulTime is before the completionTime of ${unrecorded.metadata.name}`
    yield { name: "status", write: "status.written", detail }
  }
  const isLive = (name: string): boolean => jobs.some((job) => job.metadata.name === name && !hasDeletionTimestamp(job))
  const expired = expiredJobs(view).find(isLive)
  if (expired !== undefined) {
    yield { name: "cleanup", write: "job.deleted", detail: `it keeps ${expired} beyond its history limit` }
  }
  if (isPaused(view) || (view.concurrencyPolicy === "Forbid" && active.length > 0)) return
  const from_ms = nextTime_ms(cronJob, view.since_ms)
  if (from_ms === Infinity) return
  const detail = `it has started no Job for ${timeOf(from_ms)} or a later time`
  yield { name: "start", write: "job.created", from_ms, isPeriodic: true, detail }
}

const chart = decisionChart<View, Write>({
  view: {
    cronJob: "The CronJob.",
    jobs: "The Jobs that it controls.",
    deleted: "The names in status.active of Jobs that it controlled, and that no longer exist.",
    view: "What the rules read of these, at the time of the controller's clock.",
    deletions: "The names of the Jobs that this sync has deleted."
  },
  writes: {
    "job.created": `Creates the Job named event.job from spec.jobTemplate, with event.scheduled_ms in the annotation
      batch.kubernetes.io/cronjob-scheduled-timestamp.`,
    "job.deleted": "Deletes the Job named event.job, in the background.",
    "status.written": "Records the active Jobs, and a new Job's time as lastScheduleTime."
  },
  work: {
    status: `status.active lists a Job that has finished or is deleted, or one of the CronJob's Jobs has a
      completionTime after status.lastSuccessfulTime.`,
    cleanup: "A finished Job without a deletionTimestamp is beyond its history limit.",
    start: `The state is scheduling, and the concurrencyPolicy is not Forbid or status.active is empty. It is due from
      the first time of the schedule after since_ms.`
  },
  terms,
  states: {
    paused: {
      when: { requires: "the CronJob is suspended or terminating", holds: ({ view }) => isPaused(view) },
      description: "The sync starts no Job, and still enforces the history limits.",
      allows: { "job.deleted": { deletesExpiredJob: cleanup }, "status.written": {} }
    },
    scheduling: {
      description: "The sync starts a Job for the due time, as the concurrencyPolicy allows.",
      allows: {
        "job.created": { startsDueJob: creation },
        "job.deleted": { deletesExpiredJob: cleanup, replacesActiveJob: replacement },
        "status.written": {}
      }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
