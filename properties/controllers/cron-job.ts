/**
 * Properties of the CronJob controller, over committed objects.
 * Source: pkg/controller/cronjob/cronjob_controllerv2.go, v1.36.
 */
import type { CronJob } from "#model/objects/cron-job.ts"
import { millisOf } from "#model/objects/time.ts"
import { always, type Property, sometimes } from "#properties/property.ts"

const each = "cronjobs.updated"
/** A status is written on the version that the sync read, so it comes with the spec that the Job was started for. */
const startsJob = ({ status }: CronJob, { previous }: { readonly previous: CronJob }): boolean =>
  (status.active ?? []).some(({ uid }) => previous.status.active?.some((one) => one.uid === uid) !== true)

export const properties: ReadonlyArray<Property> = [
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
  sometimes({ id: "cron-job.job-started", says: "a CronJob starts a Job", each, while: startsJob })
]
