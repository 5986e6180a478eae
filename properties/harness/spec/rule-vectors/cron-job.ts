/** Vectors for one sync of a CronJob, from model/controllers/cron-job/rules.ts. */
import { dueCreation, expiredJobs } from "#model/controllers/cron-job/rules.ts"
import { viewOf } from "#model/controllers/cron-job/view.ts"
import type { CronJob } from "#model/objects/cron-job.ts"
import type { Job } from "#model/objects/job.ts"
import { millisOf } from "#model/objects/time.ts"
import { ago, container, now } from "#harness/spec/rule-vectors/objects.ts"
import { type Allowed, exactly, type Random, type RuleFile, ruleFile } from "#harness/spec/rule-vectors/rule-file.ts"

interface Input {
  readonly now: string
  readonly cronJob: CronJob
  readonly jobs: ReadonlyArray<Job>
}
type JobState = "running" | "Complete" | "Failed"

const jobSpec = { template: { spec: { restartPolicy: "Never", containers: [container()] } } }
const metadataOf = (name: string): object => ({ name, namespace: "default", uid: name })

/** The CronJob last started a Job `last_s` before midnight UTC. Its Jobs are given oldest first, and all are listed. */
const syncing = (spec: object, last_s: number | undefined, ...states: ReadonlyArray<JobState>): Input => {
  const jobs = states.map(
    (state, index) =>
      ({
        apiVersion: "batch/v1",
        kind: "Job",
        metadata: metadataOf(`report-${9 - index}`),
        spec: jobSpec,
        status: {
          startTime: ago(9_000 - index),
          conditions: state === "running" ? [] : [{ type: state, status: "True" }]
        }
      }) as unknown as Job
  )
  const cronJob = {
    apiVersion: "batch/v1",
    kind: "CronJob",
    metadata: { ...metadataOf("report"), creationTimestamp: ago(10_000) },
    spec: { schedule: "50 * * * *", jobTemplate: { spec: jobSpec }, ...spec },
    status: {
      active: jobs.map(({ metadata }) => metadata),
      lastScheduleTime: last_s === undefined ? undefined : ago(last_s)
    }
  } as unknown as CronJob
  return { now, cronJob, jobs }
}

const hour_s = 3_600
const chosen: Readonly<Record<string, Input>> = {
  "a time is due": syncing({}, hour_s + 600),
  "the time is now": syncing({ schedule: "@daily" }, hour_s),
  "the time has had its Job": syncing({}, 600),
  "only the latest of several missed times": syncing({}, undefined),
  "within the deadline": syncing({ startingDeadlineSeconds: 601 }, hour_s + 600),
  "at the deadline": syncing({ startingDeadlineSeconds: 600 }, hour_s + 600),
  "the time in another zone": syncing({ schedule: "0 9 * * *", timeZone: "Asia/Tokyo" }, hour_s),
  "an interval counts from the last Job": syncing({ schedule: "@every 7m" }, 600),
  suspended: syncing({ suspend: true, failedJobsHistoryLimit: 0 }, hour_s, "Failed"),
  "Allow beside a running Job": syncing({ concurrencyPolicy: "Allow" }, hour_s, "running"),
  "Forbid beside a running Job": syncing({ concurrencyPolicy: "Forbid" }, hour_s, "running"),
  "Forbid after the Job has finished": syncing({ concurrencyPolicy: "Forbid" }, hour_s, "Complete"),
  Replace: syncing({ concurrencyPolicy: "Replace" }, hour_s, "Complete", "running"),
  "Replace waits for the next time": syncing({ concurrencyPolicy: "Replace" }, 600, "running"),
  "each outcome has its own limit": syncing(
    { successfulJobsHistoryLimit: 1, failedJobsHistoryLimit: 1 },
    600,
    "Complete",
    "Failed",
    "Complete"
  )
}

const anyInput = (random: Random): Input =>
  syncing(
    {
      schedule: random.pick(["50 * * * *", "*/7 * * * *", "30 23 * * *", "@hourly", "@every 45m"]),
      concurrencyPolicy: random.pick(["Allow", "Forbid", "Replace"]),
      startingDeadlineSeconds: random.pick([undefined, 200, 2_000]),
      successfulJobsHistoryLimit: random.between(0, 2),
      failedJobsHistoryLimit: random.between(0, 1)
    },
    60 * random.between(1, 120),
    ...random.list(0, 3, () => random.pick(["running", "Complete", "Failed"]))
  )

const allowed = ({ cronJob, jobs }: Input): Allowed => {
  const view = viewOf(cronJob, jobs, millisOf(now))
  const due = dueCreation(view)
  const replaced = due !== undefined && view.concurrencyPolicy === "Replace" ? view.active : []
  return exactly({ create: due?.job ?? null, delete: [...expiredJobs(view), ...replaced].toSorted() })
}

export const cronJobRule = (): RuleFile =>
  ruleFile({
    rule: "cron-job-sync",
    source: "pkg/controller/cronjob/cronjob_controllerv2.go (syncCronJob, cleanupFinishedJobs)",
    description:
      "The Jobs that one sync of a CronJob creates and deletes, as the chart cron-job.decision specifies. " +
      "Input: the `cronJob`, its `jobs`, and the controller's time `now`, whose zone is UTC. Output: `create` is the " +
      "new Job's name or null, and `delete` has the sorted names.",
    chosen,
    generated: [30, anyInput],
    allowed
  })
