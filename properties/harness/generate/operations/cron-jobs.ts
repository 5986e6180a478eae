/** Users create, edit, suspend, resume and delete CronJobs. */
import * as fc from "fast-check"
import type { CronJob } from "#model/objects/cron-job.ts"
import { containerOf } from "#model/objects/programs.ts"
import { defined } from "#harness/generate/numbers.ts"
import { jobSpec } from "#harness/generate/operations/jobs.ts"
import {
  createOrReplace, namespace, removal, sendRequest, withoutPolicy, withoutSpecField
} from "#harness/generate/operations/objects.ts"
import { fields, type OperationKinds, type Scene } from "#harness/generate/operations/operation-kind.ts"
import { longName } from "#harness/generate/spec-edits.ts"

const needs = "operation:cronJob.create"
const name = fc.constantFrom("report", "report", "report", "report", "backup", longName("report", 52))

/** A run begins at midnight UTC, which is 05:45 in Kathmandu and 19:00 in New York. */
const timing = fc.constantFrom<Pick<CronJob["spec"], "schedule" | "timeZone">>(
  { schedule: "* * * * *" }, { schedule: "* * * * *" }, { schedule: "* * * * *" }, { schedule: "*/2 * * * *" },
  { schedule: "1-3,5 0 * * *" }, { schedule: "@every 90s" }, { schedule: "46-49 5 * * *", timeZone: "Asia/Kathmandu" },
  { schedule: "* 19 * * WED", timeZone: "America/New_York" })

/** Jobs that end before the next scheduled time or after it, and that succeed or fail. */
const plainJob = fc.record({ run_ms: fc.constantFrom(2_000, 20_000, 80_000), exitCode: fc.constantFrom(0, 0, 1) })
  .map((program) => ({ backoffLimit: 0, template: { spec: { restartPolicy: "Never",
    containers: [{ name: "main", ...containerOf({ kind: "job", ...program }) }] } } }))

const spec = ({ on, topology }: Scene) => fc.tuple(timing, fc.record({
  concurrencyPolicy: fc.constantFrom(undefined, "Forbid", "Replace"),
  startingDeadlineSeconds: fc.constantFrom(undefined, undefined, 10, 100),
  successfulJobsHistoryLimit: fc.constantFrom(undefined, 0, 1), failedJobsHistoryLimit: fc.constantFrom(undefined, 0, 2)
}), plainJob, fc.option(jobSpec(on, topology), { freq: 2 })).map(([when, rest, plain, any]) => ({
  ...when, ...defined(rest),
  // Jobs that never finish would pile up under the policy Allow until the run ends.
  jobTemplate: { spec: rest.concurrencyPolicy === undefined ? plain : any ?? plain }
}))

export const cronJobOperation: OperationKinds<"cronJob.create" | "cronJob.suspend" | "cronJob.delete"> = {
  "cronJob.create": {
    weight: 6, likelihood: 0.04, // ASSUMED: most such runs come from the focus area.
    generate: (scene) => fields("cronJob.create", { name, spec: spec(scene) }),
    act: ({ name, spec }) => createOrReplace("cronjobs", name, spec),
    simpler: withoutSpecField("schedule", "jobTemplate")
  },
  "cronJob.suspend": {
    weight: 2, needs, generate: () => fields("cronJob.suspend", { name, suspend: fc.boolean() }),
    act: ({ name, suspend }) =>
      sendRequest((client) => client.patch("cronjobs", namespace, name, { spec: { suspend } }))
  },
  "cronJob.delete": {
    weight: 1, needs,
    generate: () => fields("cronJob.delete", { name, policy: fc.constantFrom(undefined, "Foreground", "Orphan") }),
    act: ({ name, policy }) => removal("cronjobs", name, policy), simpler: withoutPolicy
  }
}
