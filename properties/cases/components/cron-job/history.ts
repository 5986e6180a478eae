/** The cases about which Jobs a CronJob counts as its own, records and keeps. */
import {
  after,
  type Fields,
  held,
  kept,
  labelled,
  patch,
  released,
  remove,
  type Steps
} from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import {
  active,
  changed,
  cronJob,
  edit,
  endless,
  firstJob,
  forbidding,
  hasJob,
  jobOfUser,
  jobs,
  onlySecond,
  quick,
  resource,
  started,
  suspendedAfter,
  withStatus
} from "#properties/cases/components/cron-job/steps.ts"
import { controlledByOther, creations, otherOwner } from "#properties/cases/components/shared/workloads.ts"
import { change, controllerManager, counted, disown, exiting, later, patchStatus } from "#properties/cases/objects.ts"
import { expiredWatch } from "#properties/cases/watch-faults.ts"
import { withChecks } from "#properties/cases/requirements.ts"

const suspended = kept("cron", cronJob({ suspend: true, successfulJobsHistoryLimit: 1 }))
const longAgo = "2020-01-01T00:00:00Z"
const aYearLater = "2021-01-01T00:00:00Z"
const managedByOther = { managedBy: "example.com/other" }
const inBackground = { propagationPolicy: "Background" }

/** No controller runs the Job, so the case chooses its start time. */
const failedJob = (name: string, startTime: string | null, spec: Fields = {}): Steps => [
  jobOfUser(name, endless, { ...managedByOther, ...spec }),
  patchStatus("jobs", name, {
    startTime,
    conditions: ["FailureTarget", "Failed"].map((type) => ({ type, status: "True" }))
  })
]

const completion = patchStatus("jobs", "manual", {
  startTime: longAgo,
  completionTime: longAgo,
  conditions: ["SuccessCriteriaMet", "Complete"].map((type) => ({ type, status: "True" }))
})

/** Only such a Job may finish without a start time. */
const neverStarted = { suspend: true, completions: 0 }

export const history: ReadonlyArray<Situation> = [
  {
    name: "The success of a Job that a user has started is recorded",
    checks: ["cron.active/success", "cron.sync/job"],
    given: [suspended, patchStatus(resource, "tick", { lastSuccessfulTime: longAgo })],
    when: [jobOfUser("manual", quick)],
    lasts_ms: 10_000,
    ends: withStatus({ lastSuccessfulTime: { $not: { $oneOf: [null, longAgo] } }, lastScheduleTime: null })
  },
  {
    name: "The Job that started first is deleted, although it ended last",
    checks: ["cron.history/order"],
    given: [suspended, jobOfUser("slow", exiting(0, 15_000))],
    when: [jobOfUser("brief", quick)],
    lasts_ms: 20_000,
    ends: [...hasJob("brief"), ...counted("jobs", 1)]
  },
  {
    name: "Failed, successful and running Jobs do not count towards each other's limit",
    checks: ["cron.history/failed", "cron.history/successful"],
    given: [
      suspended,
      jobOfUser("running", endless),
      jobOfUser("successful", quick),
      jobOfUser("first", exiting(1, 100))
    ],
    when: [jobOfUser("second", exiting(1, 100))],
    lasts_ms: 10_000,
    ends: [...["running", "successful", "second"].flatMap(hasJob), ...counted("jobs", 3)]
  },
  withChecks(
    ["cron.sync/jobs"],
    changed(
      "A Job still counts after the labels of the Job template have changed",
      forbidding,
      [
        jobs,
        edit({ jobTemplate: { metadata: { labels: labelled("other") } } }),
        change("jobs", firstJob, { activeDeadlineSeconds: 1 })
      ],
      { ends: [...creations("jobs", 1, { metadata: { labels: labelled("other") } }), ...active(1)] }
    )
  ),
  withChecks(
    ["cron.active/unconfirmed", "cron.policy/forbid"],
    changed("A Job that has lost its owner still holds the next one up", forbidding, [jobs, disown("jobs", firstJob)], {
      needsNoWork: true,
      ends: [...started(0), ...active(1)]
    })
  ),
  {
    name: "Old Jobs are deleted by their start times, of which two are equal, and not by their creation",
    checks: ["cron.history/order"],
    given: [
      kept("cron", cronJob({ suspend: true, failedJobsHistoryLimit: 3 })),
      ...failedJob("first", aYearLater),
      ...failedJob("second", longAgo),
      ...failedJob("third", longAgo)
    ],
    when: [edit({ failedJobsHistoryLimit: 1 })],
    ends: [...hasJob("first"), ...counted("jobs", 1)]
  },
  {
    name: "Of old Jobs with one start time, the one with the last name is kept",
    checks: ["cron.history/order"],
    given: [
      kept("cron", cronJob({ suspend: true, failedJobsHistoryLimit: 3 })),
      ...["b", "c", "a"].flatMap((name) => later(2_000, failedJob(name, longAgo)))
    ],
    when: [edit({ failedJobsHistoryLimit: 1 })],
    ends: [...hasJob("c"), ...counted("jobs", 1)]
  },
  {
    name: "Jobs that are about to fail or to complete are not part of the history",
    checks: ["cron.history/failed", "cron.history/successful"],
    given: [
      suspended,
      ...Object.entries({ failing: "FailureTarget", completing: "SuccessCriteriaMet" }).flatMap(([name, type]) => [
        jobOfUser(name, endless, managedByOther),
        patchStatus("jobs", name, { startTime: longAgo, conditions: [{ type, status: "True" }] })
      ]),
      ...failedJob("failed", longAgo)
    ],
    when: [edit({ failedJobsHistoryLimit: 0, successfulJobsHistoryLimit: 0 })],
    ends: [...["failing", "completing"].flatMap(hasJob), ...counted("jobs", 2)]
  },
  {
    name: "A Job that completed earlier does not lower lastSuccessfulTime",
    checks: ["cron.active/success"],
    given: [suspended, patchStatus(resource, "tick", { lastSuccessfulTime: aYearLater })],
    when: [jobOfUser("manual", endless, managedByOther), completion],
    needsNoWork: true,
    lasts_ms: 10_000,
    ends: withStatus({ lastSuccessfulTime: aYearLater })
  },
  {
    name: "Finished Jobs of another controller, or of none, are not part of the history",
    checks: ["cron.sync/jobs"],
    given: [
      suspended,
      otherOwner,
      ...failedJob("theirs", longAgo),
      patch("jobs", "theirs", { metadata: controlledByOther }),
      ...failedJob("stray", longAgo),
      disown("jobs", "stray"),
      ...failedJob("own", longAgo)
    ],
    when: [edit({ failedJobsHistoryLimit: 0 })],
    ends: [...["theirs", "stray"].flatMap(hasJob), ...counted("jobs", 2)]
  },
  {
    name: "Jobs that finished without a start time count as the newest",
    checks: ["cron.history/unstarted"],
    given: [
      kept("cron", cronJob({ suspend: true, failedJobsHistoryLimit: 6 })),
      ...["a", "b", "c"].flatMap((name) => [
        ...failedJob(`${name}-started`, longAgo),
        ...failedJob(name, null, neverStarted)
      ])
    ],
    when: [5, 4, 3].map((failedJobsHistoryLimit) => after(4_000, edit({ failedJobsHistoryLimit }))),
    ends: [...["a", "b", "c"].flatMap(hasJob), ...counted("jobs", 3)]
  },
  withChecks(
    ["cron.active/missing"],
    changed(
      "A Job that has lost its owner is deleted, and the next one starts",
      forbidding,
      [jobs, disown("jobs", firstJob), after(2_000, remove("jobs", firstJob, inBackground))],
      { ends: [...started(1), ...active(1)] }
    )
  ),
  {
    name: "The running Job of a deleted CronJob does not hold up that of a namesake",
    checks: ["cron.start/create"],
    given: [...forbidding, after(66_000, jobs), patch("jobs", firstJob, { metadata: held })],
    when: [
      remove(resource, "tick", inBackground),
      ...forbidding,
      suspendedAfter(72_000),
      patch("jobs", firstJob, released)
    ],
    ends: [...onlySecond, ...active(1)]
  }
]

export const terminatingInList: Situation = {
  name: "The success of a Job is recorded although a new list first shows the Job as terminating",
  checks: ["cron.active/success", "cron.sync/job"],
  given: [suspended, ...failedJob("unchanged", longAgo)],
  when: [
    jobOfUser("manual", endless, managedByOther),
    patch("jobs", "manual", { metadata: held }),
    completion,
    remove("jobs", "manual", inBackground)
  ],
  faults: [expiredWatch(controllerManager, "jobs")],
  ends: [...withStatus({ lastSuccessfulTime: longAgo }), ...hasJob("unchanged")]
}
