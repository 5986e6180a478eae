/** Events of controllers/cron-job. */
import { Schema } from "effect"

const optional = Schema.optionalKey

const FinishedJob = Schema.Struct({
  name: Schema.String,
  outcome: Schema.Literals(["Complete", "Failed"]),
  started_ms: optional(Schema.Number)
})

const View = Schema.Struct({
  name: Schema.String,
  schedule: Schema.String,
  timeZone: optional(Schema.String),
  startingDeadlineSeconds: optional(Schema.Number),
  concurrencyPolicy: Schema.Literals(["Allow", "Forbid", "Replace"]),
  successfulJobsHistoryLimit: optional(Schema.Number),
  failedJobsHistoryLimit: optional(Schema.Number),
  isSuspended: Schema.Boolean,
  isTerminating: Schema.Boolean,
  since_ms: Schema.Number,
  wall_ms: Schema.Number,
  active: Schema.Array(Schema.String),
  finished: Schema.Array(FinishedJob)
})
export type CronJobView = typeof View.Type

export const CronJobEvent = [
  // Chart "cron-job.decision", entity: the CronJob's uid.
  /** A sync has read the CronJob, its Jobs and the time. The chart's terms define the fields of `view`. */
  Schema.Struct({ type: Schema.tag("cronJob.observed"), view: View }),
  /** The sync will delete the Job of this name. */
  Schema.Struct({ type: Schema.tag("cronJob.deletionChosen"), job: Schema.String }),
  /** The active Job of this name is not in the cache, and a live read has not found it. */
  Schema.Struct({ type: Schema.tag("cronJob.jobNotFound"), job: Schema.String }),
  /** The sync has handled the finished and the missing Jobs. */
  Schema.Struct({ type: Schema.tag("cronJob.cleanedUp") }),
  /** The sync will create the Job of this name, for the Unix time `scheduled_ms`. */
  Schema.Struct({ type: Schema.tag("cronJob.creationChosen"), job: Schema.String, scheduled_ms: Schema.Number }),
  /** The sync creates and deletes no other Job. */
  Schema.Struct({ type: Schema.tag("cronJob.decided") }),
  /** A request has failed, so the sync takes no further step. */
  Schema.Struct({ type: Schema.tag("cronJob.aborted") })
] as const
