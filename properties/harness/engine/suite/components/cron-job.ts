/** The cases of the CronJob controller. No outcome depends on the time of day at which a case begins. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  create,
  type Fields,
  held,
  kept,
  labelled,
  list,
  named,
  ownerReference,
  patch,
  remove,
  type Steps
} from "#properties/harness/engine/generators/sessions/steps.ts"
import { caseId, type Situation, type Suite } from "#properties/harness/engine/suite/case.ts"
import { missedDeletion } from "#properties/harness/engine/suite/components/shared/missed-deletion.ts"
import {
  controlledByOther,
  creations,
  otherOwner,
  quotaOf,
  reports
} from "#properties/harness/engine/suite/components/shared/workloads.ts"
import {
  change,
  controllerManager,
  counted,
  disown,
  exiting,
  later,
  manual,
  patchStatus,
  range
} from "#properties/harness/engine/suite/objects.ts"
import {
  atLeast,
  atMost,
  countedItems,
  type Counts,
  createdSince,
  firstBetween,
  never,
  sometime,
  unlessDefect,
  withDeleted
} from "#properties/harness/engine/suite/outcomes.ts"
import { addedAndReplaced, type WatchedObject } from "#properties/harness/engine/suite/watched-objects.ts"

const resource = "cronjobs"
const endless = manual({ restartPolicy: "Never" })
const quick = exiting(0, 100)

/** A Job is named after the minute of its time, so no schedule is shorter than that. */
const cronJob = (spec: Fields = {}, podSpec = endless, name = "tick"): SessionStep => {
  const jobTemplate = {
    metadata: { labels: labelled(name), annotations: { note: "kept" } },
    spec: { backoffLimit: 0, template: { spec: podSpec } }
  }
  return create(resource, named(name, { spec: { schedule: "@every 1m", jobTemplate, ...spec } }))
}
const edit = (spec: Fields): SessionStep => change(resource, "tick", spec)
const jobs = kept("jobs", list("jobs", { labelSelector: "app=tick" }))
const firstJob = "{{jobs.items.0.metadata.name}}"

/** A CronJob always has further work, so every case ends by suspending its own. */
const suspendedAfter = (after_ms: number, name = "tick"): SessionStep =>
  after(after_ms, change(resource, name, { suspend: true }))

const withStatus = (status: Fields): Counts => counted(resource, 1, { status })
const started = (count: number): Counts => creations("jobs", count)
const active = (count: number): Counts => countedItems(resource, "status.active", count)
const hasJob = (name: string): Counts => counted("jobs", 1, { metadata: { name } })

/** The schedule has one time before the change, and one after it. */
const lasting = (name: string, spec: Fields, podSpec: Fields, ends: Counts): Situation => ({
  name,
  given: [cronJob(spec, podSpec)],
  when: [after(90_000, jobs), suspendedAfter(45_000)],
  ends
})
const onlySecond = [...counted("jobs", 1), ...createdSince(counted("jobs", 1))]
const none = withDeleted(counted("jobs", 0))

/** The CronJob is resumed with a last time that lies years back. */
const overdue = (name: string, spec: Fields, ends: Counts): Situation => ({
  name,
  given: [
    cronJob({ suspend: true, ...spec }),
    patchStatus(resource, "tick", { lastScheduleTime: "2020-01-01T00:00:00Z" })
  ],
  when: [edit({ suspend: false }), suspendedAfter(12_000)],
  ends
})
/** The last 29 February is in one of these years. */
const leapYears = range(10).map((index) => 2_024 + 4 * index)
const lastScheduled = (rest: string): Counts =>
  withStatus({ lastScheduleTime: { $oneOf: leapYears.map((year) => `${year}-${rest}`) } })

const schedules: ReadonlyArray<Situation> = [
  lasting("With the policy Allow, Jobs overlap", {}, endless, [...counted("jobs", 2), ...active(2)]),
  {
    ...lasting("With the policy Forbid, no Job starts while one runs", { concurrencyPolicy: "Forbid" }, endless, [
      ...started(0),
      ...active(1)
    ]),
    needsNoWork: true
  },
  lasting(
    "With the policy Forbid, the next Job starts after one has completed",
    { concurrencyPolicy: "Forbid" },
    quick,
    [...counted("jobs", 2), ...active(0)]
  ),
  lasting("With the policy Replace, a new Job replaces the one that runs", { concurrencyPolicy: "Replace" }, endless, [
    ...onlySecond,
    ...active(1),
    ...counted("pods", 1)
  ]),
  { ...lasting("A suspended CronJob starts no Job", { suspend: true }, endless, none), needsNoWork: true },
  {
    ...lasting("A schedule that never matches starts no Job", { schedule: "0 0 30 2 *" }, endless, none),
    needsNoWork: true
  },
  lasting("Only the newest successful Job is kept", { successfulJobsHistoryLimit: 1 }, quick, [
    ...onlySecond,
    ...counted("pods", 1)
  ]),
  lasting("No failed Job is kept", { failedJobsHistoryLimit: 0 }, exiting(1, 100), [
    ...started(1),
    ...counted("jobs", 0),
    ...withStatus({ active: null, lastSuccessfulTime: null })
  ]),
  lasting("A success is recorded although no successful Job is kept", { successfulJobsHistoryLimit: 0 }, quick, [
    ...started(1),
    ...counted("jobs", 0),
    ...withStatus({ active: null, lastSuccessfulTime: {} })
  ]),
  overdue("A CronJob that has missed more than 100 times starts one Job", { schedule: "@every 100h" }, [
    ...started(1),
    ...active(1)
  ]),
  overdue(
    "A missed time is computed in the CronJob's time zone",
    { schedule: "0 3 29 2 *", timeZone: "Asia/Kolkata" },
    [...started(1), ...lastScheduled("02-28T21:30:00Z")]
  ),
  overdue(
    "A schedule has a month's name, leading zeros and extra spaces",
    { schedule: "05  03 29 FEB ?", timeZone: "Etc/UTC" },
    [...started(1), ...lastScheduled("02-29T03:05:00Z")]
  ),
  {
    ...overdue("Of the missed times of an irregular schedule, the latest gets the Job", {}, [
      ...started(1),
      ...lastScheduled("02-29T04:00:00Z")
    ]),
    given: [
      cronJob({ suspend: true, schedule: "0 3,4 29 2 *", timeZone: "Etc/UTC" }),
      patchStatus(resource, "tick", { lastScheduleTime: "2016-02-29T03:00:00Z" })
    ]
  },
  {
    name: "A Job starts at the full minute",
    given: [cronJob({ schedule: "* * * * *", timeZone: "Asia/Kolkata" }), suspendedAfter(70_000)],
    ends: [...atLeast(started(1)), ...atMost(started(2))]
  },
  {
    name: "Three times within 40 seconds share the names of at most two minutes",
    given: [cronJob({ schedule: "@every 20s" }), suspendedAfter(70_000)],
    ends: [...atLeast(active(1)), ...atMost(started(2))]
  },
  {
    name: "With the policy Replace, no Job starts while the deletion of the running one fails",
    given: [cronJob({ concurrencyPolicy: "Replace" })],
    when: [after(115_000, jobs), suspendedAfter(55_000)],
    faults: [
      {
        type: "request.fail",
        at_ms: 0,
        process: controllerManager,
        verb: "delete",
        resource: "jobs",
        namespace: caseId,
        nth: 1,
        outcome: "error",
        duration_ms: 10_000
      }
    ],
    timeline: never(counted("jobs", 2)),
    ends: [...onlySecond, ...active(1)]
  },
  {
    name: "A CronJob has a name of 52 characters",
    given: [cronJob({}, endless, "n".repeat(52)), suspendedAfter(75_000, "n".repeat(52))],
    ends: started(1)
  },
  {
    name: "A CronJob that is being deleted starts no Job, but reports that its last one is gone",
    given: [cronJob(), patch(resource, "tick", { metadata: held })],
    when: [
      after(72_000, remove(resource, "tick", { propagationPolicy: "Background" })),
      jobs,
      remove("jobs", firstJob, { propagationPolicy: "Background" })
    ],
    lasts_ms: 60_000,
    ends: [...started(0), ...active(0)]
  },
  {
    name: "A CronJob reports that its Job has failed while a quota refuses the next",
    given: [quotaOf({ "count/jobs.batch": "1" }), cronJob()],
    when: [after(130_000, jobs), change("jobs", firstJob, { activeDeadlineSeconds: 1 }), suspendedAfter(25_000)],
    timeline: sometime(active(0), { until_ms: 15_000 }),
    ends: active(0)
  },
  {
    name: "Two CronJobs with staggered periods each start in time",
    given: [
      cronJob({ schedule: "@every 110s" }),
      cronJob({ schedule: "@every 70s" }, endless, "fast"),
      suspendedAfter(125_000),
      suspendedAfter(0, "fast")
    ],
    timeline: [...firstBetween(68_000, 82_000, started(1)), ...firstBetween(108_000, 122_000, started(2))],
    ends: started(2)
  },
  ...[2, 100].map((startingDeadlineSeconds) => ({
    name: `A CronJob with startingDeadlineSeconds ${startingDeadlineSeconds} is resumed after it has missed a time`,
    given: [cronJob({ suspend: true, startingDeadlineSeconds })],
    when: [after(70_000, edit({ suspend: false })), suspendedAfter(8_000)],
    needsNoWork: startingDeadlineSeconds === 2,
    ends: started(startingDeadlineSeconds === 2 ? 0 : 1)
  }))
]

const changed = (name: string, given: Steps, when: Steps, rest: Partial<Situation>): Situation => ({
  name,
  given,
  when: [...later(66_000, when), suspendedAfter(64_000)],
  ...rest
})
const forbidding = [cronJob({ concurrencyPolicy: "Forbid" })]

/** As `kubectl create job --from` makes it. */
const jobOfUser = (name: string, podSpec: Fields, spec: Fields = {}): SessionStep =>
  create(
    "jobs",
    named(
      name,
      { spec: { backoffLimit: 0, template: { spec: podSpec }, ...spec } },
      { ownerReferences: [ownerReference("cron", { controller: true })] }
    )
  )

const startedByUser: WatchedObject = {
  says: "A Job that a user starts from the CronJob",
  given: [kept("cron", forbidding[0]!)],
  creation: jobOfUser("manual", endless),
  afterwards: [jobs, suspendedAfter(56_000)]
}

const suspended = kept("cron", cronJob({ suspend: true, successfulJobsHistoryLimit: 1 }))
const longAgo = "2020-01-01T00:00:00Z"

/** No controller runs the Job, so the case chooses its start time. */
const failedJob = (name: string, startTime: string): Steps => [
  jobOfUser(name, endless, { managedBy: "example.com/other" }),
  patchStatus("jobs", name, {
    startTime,
    conditions: ["FailureTarget", "Failed"].map((type) => ({ type, status: "True" }))
  })
]

const history: ReadonlyArray<Situation> = [
  {
    name: "The success of a Job that a user has started is recorded",
    given: [suspended, patchStatus(resource, "tick", { lastSuccessfulTime: longAgo })],
    when: [jobOfUser("manual", quick)],
    lasts_ms: 10_000,
    ends: withStatus({ lastSuccessfulTime: { $not: { $oneOf: [null, longAgo] } }, lastScheduleTime: null })
  },
  {
    name: "The Job that started first is deleted, although it ended last",
    given: [suspended, jobOfUser("slow", exiting(0, 15_000))],
    when: [jobOfUser("brief", quick)],
    lasts_ms: 20_000,
    ends: [...hasJob("brief"), ...counted("jobs", 1)]
  },
  {
    name: "Failed, successful and running Jobs do not count towards each other's limit",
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
  changed(
    "A Job still counts after the labels of the Job template have changed",
    forbidding,
    [
      jobs,
      edit({ jobTemplate: { metadata: { labels: labelled("other") } } }),
      change("jobs", firstJob, { activeDeadlineSeconds: 1 })
    ],
    { ends: [...creations("jobs", 1, { metadata: { labels: labelled("other") } }), ...active(1)] }
  ),
  changed("A Job that has lost its owner still holds the next one up", forbidding, [jobs, disown("jobs", firstJob)], {
    needsNoWork: true,
    ends: [...started(0), ...active(1)]
  }),
  {
    name: "Old Jobs are deleted by their start times, of which two are equal, and not by their creation",
    given: [
      kept("cron", cronJob({ suspend: true, failedJobsHistoryLimit: 3 })),
      ...failedJob("first", "2021-01-01T00:00:00Z"),
      ...failedJob("second", longAgo),
      ...failedJob("third", longAgo)
    ],
    when: [edit({ failedJobsHistoryLimit: 1 })],
    ends: [...hasJob("first"), ...counted("jobs", 1)]
  },
  {
    name: "Finished Jobs of another controller, or of none, are not part of the history",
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
  }
]

const onTime = { timeline: firstBetween(52_000, 64_000, started(1)), ends: [...started(1), ...active(1)] }
const fromTemplate = {
  metadata: {
    labels: labelled("tick"),
    annotations: { note: "kept", "batch.kubernetes.io/cronjob-scheduled-timestamp": {} },
    ownerReferences: [{ kind: "CronJob", controller: true }]
  }
}

const watches: ReadonlyArray<Situation> = [
  {
    name: "A CronJob is added",
    given: [],
    when: [after(66_000, cronJob()), suspendedAfter(72_000)],
    timeline: firstBetween(58_000, 72_000, started(1)),
    ends: [...counted("jobs", 1, fromTemplate), ...active(1)]
  },
  // It is never suspended again, so that a write that fails for minutes stays due. Forbid ends its work instead.
  {
    name: "A CronJob is resumed",
    given: [cronJob({ suspend: true, concurrencyPolicy: "Forbid" })],
    when: [after(66_000, edit({ suspend: false }))],
    writes: [{ verb: "create", resource: "jobs", does: "creates a Job" }, reports(resource)],
    timeline: sometime(atLeast(started(1)), { until_ms: 10_000 }),
    ends: [...atLeast(started(1)), ...unlessDefect("existing-job-not-found", active(1))]
  },
  changed(
    "A CronJob's schedule becomes shorter",
    [cronJob({ schedule: "@every 1h" })],
    [edit({ schedule: "@every 1m" })],
    { ends: [...atLeast(started(1)), ...atMost(started(2))] }
  ),
  changed("A CronJob's schedule becomes longer", [cronJob()], [edit({ schedule: "@every 1h" })], {
    needsNoWork: true,
    ends: started(0)
  }),
  {
    name: "A CronJob is replaced by a namesake",
    given: [cronJob()],
    when: [after(66_000, remove(resource, "tick")), cronJob(), suspendedAfter(72_000)],
    timeline: firstBetween(58_000, 72_000, started(1)),
    ends: [...onlySecond, ...active(1)]
  },
  {
    name: "A CronJob's history limit shrinks",
    given: [cronJob({}, quick), suspendedAfter(70_000)],
    // Kubernetes retries a failed deletion only in its next sync.
    when: [edit({ successfulJobsHistoryLimit: 0 }), after(125_000, edit({ failedJobsHistoryLimit: 0 }))],
    writes: [{ verb: "delete", resource: "jobs", does: "deletes an old Job" }],
    timeline: sometime(counted("jobs", 0), { until_ms: 10_000 }),
    ends: counted("jobs", 0)
  },
  changed(
    "The Job that holds the next one up is deleted",
    forbidding,
    [jobs, remove("jobs", firstJob, { propagationPolicy: "Background" })],
    onTime
  ),
  changed(
    "The Job that holds the next one up fails",
    forbidding,
    [jobs, change("jobs", firstJob, { activeDeadlineSeconds: 1 })],
    onTime
  ),
  {
    name: "A CronJob is deleted",
    given: [cronJob()],
    when: [remove(resource, "tick")],
    lasts_ms: 60_000,
    needsNoWork: true,
    ends: none
  },
  missedDeletion({ says: "A CronJob", resource, name: "tick", given: [cronJob()], dependents: ["jobs.batch"] }),
  ...addedAndReplaced(startedByUser).map((situation) => ({ ...situation, ends: [...counted("jobs", 2), ...active(1)] }))
]

export const cronJobSuite: Suite = {
  component: "cronjob-controller",
  prefix: "cron-job",
  process: controllerManager,
  subject: resource,
  groups: { schedules, history, watches }
}
