/** Source: syncCronJob in pkg/controller/cronjob/cronjob_controllerv2.go, v1.36. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { CronJob } from "#model/objects/cron-job.ts"
import { writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { always, type Property } from "#properties/framework/property.ts"

/** The latest completionTime among the Jobs that have left status.active. A deleted Job may leave it unfinished. */
const completionOf = ({ status }: CronJob, previous: CronJob, { jobs }: Stored): string | undefined =>
  (previous.status.active ?? [])
    .filter(({ uid }) => status.active?.some((other) => other.uid === uid) !== true)
    .flatMap(({ uid = "" }) => jobs.get(uid) ?? [])
    .filter((job) => !hasDeletionTimestamp(job))
    .flatMap((job) => job.status.completionTime ?? [])
    .toSorted()
    .at(-1)

export const lastSuccessRecorded: Property = always({
  id: "cron-job.last-success-recorded",
  says: "when a complete Job leaves a CronJob's status.active, lastSuccessfulTime is at least its completionTime",
  each: "cronjobs.updated",
  needs: ["jobs", writersAndFaults],
  while: (cronJob, { now, previous }) => completionOf(cronJob, previous, now) !== undefined,
  check: (cronJob, { now, previous }) => {
    const expected = completionOf(cronJob, previous, now)!
    const found = cronJob.status.lastSuccessfulTime
    return (found ?? "") >= expected || `status.lastSuccessfulTime is ${found ?? "absent"}, expected ${expected}`
  }
})
