/** The cases of the CronJob controller, and of the controller that deletes finished Jobs. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  create,
  type Fields,
  kept,
  labelled,
  list,
  named,
  ownerReference,
  remove,
  type Steps
} from "#properties/harness/engine/generators/sessions/steps.ts"
import type { EndState, Situation, Suite } from "#properties/harness/engine/suite/case.ts"
import { missedDeletion } from "#properties/harness/engine/suite/components/shared/missed-deletion.ts"
import { reports } from "#properties/harness/engine/suite/components/shared/workloads.ts"
import { change, controllerManager, counted, exiting, later, manual } from "#properties/harness/engine/suite/objects.ts"
import {
  added,
  addedAndReplaced,
  deleted,
  type WatchedObject
} from "#properties/harness/engine/suite/watched-objects.ts"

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

const lasting = (name: string, spec: Fields, podSpec: Fields, count: number): Situation => ({
  name,
  given: [cronJob(spec, podSpec), suspendedAfter(130_000)],
  ends: counted("jobs", count)
})

const schedules: ReadonlyArray<Situation> = [
  lasting("With the policy Allow, Jobs overlap", {}, endless, 2),
  lasting("With the policy Forbid, no Job starts while one runs", { concurrencyPolicy: "Forbid" }, endless, 1),
  lasting(
    "With the policy Replace, a new Job replaces the one that runs",
    { concurrencyPolicy: "Replace" },
    endless,
    1
  ),
  lasting("A suspended CronJob starts no Job", { suspend: true }, endless, 0),
  lasting("A schedule that never matches starts no Job", { schedule: "0 0 30 2 *" }, endless, 0),
  lasting("Only the newest successful Job is kept", { successfulJobsHistoryLimit: 1 }, quick, 1),
  lasting("No failed Job is kept", { failedJobsHistoryLimit: 0 }, exiting(1, 100), 0),
  {
    name: "A Job starts at the full minute",
    given: [cronJob({ schedule: "* * * * *", timeZone: "Asia/Kolkata" }), suspendedAfter(70_000)]
  },
  {
    name: "Two CronJobs with staggered periods each start in time",
    given: [
      cronJob({ schedule: "@every 110s" }),
      cronJob({ schedule: "@every 70s" }, endless, "fast"),
      suspendedAfter(125_000),
      suspendedAfter(0, "fast")
    ]
  },
  ...[2, 100].map((startingDeadlineSeconds) => ({
    name: `A CronJob with startingDeadlineSeconds ${startingDeadlineSeconds} is resumed after it has missed a time`,
    given: [cronJob({ suspend: true, startingDeadlineSeconds })],
    when: [after(70_000, edit({ suspend: false })), suspendedAfter(8_000)]
  }))
]

const changed = (name: string, given: Steps, when: Steps, rest: Partial<Situation> = {}): Situation => ({
  name,
  given,
  when: [...later(66_000, when), suspendedAfter(64_000)],
  ...rest
})
const forbidding = [cronJob({ concurrencyPolicy: "Forbid" })]

/** As `kubectl create job --from` makes it. */
const startedByUser: WatchedObject = {
  says: "A Job that a user starts from the CronJob",
  given: [kept("cron", forbidding[0]!)],
  creation: create(
    "jobs",
    named(
      "manual",
      { spec: { template: { spec: endless } } },
      { ownerReferences: [ownerReference("cron", { controller: true })] }
    )
  ),
  afterwards: [jobs, suspendedAfter(56_000)]
}

const watches: ReadonlyArray<Situation> = [
  changed("A CronJob is added", [], [cronJob()]),
  changed("A CronJob is resumed", [cronJob({ suspend: true })], [edit({ suspend: false })], {
    writes: [{ verb: "create", resource: "jobs", does: "creates a Job" }, reports(resource)]
  }),
  changed(
    "A CronJob's schedule becomes shorter",
    [cronJob({ schedule: "@every 1h" })],
    [edit({ schedule: "@every 1m" })]
  ),
  changed("A CronJob's schedule becomes longer", [cronJob()], [edit({ schedule: "@every 1h" })]),
  changed("A CronJob is replaced by a namesake", [cronJob()], [remove(resource, "tick"), cronJob()]),
  changed("A CronJob's history limit shrinks", [cronJob({}, quick)], [edit({ successfulJobsHistoryLimit: 0 })], {
    writes: [{ verb: "delete", resource: "jobs", does: "deletes an old Job" }]
  }),
  changed("The Job that holds the next one up is deleted", forbidding, [
    jobs,
    remove("jobs", firstJob, { propagationPolicy: "Background" })
  ]),
  changed("The Job that holds the next one up fails", forbidding, [
    jobs,
    change("jobs", firstJob, { activeDeadlineSeconds: 1 })
  ]),
  { name: "A CronJob is deleted", given: [cronJob()], when: [remove(resource, "tick")], lasts_ms: 8_000 },
  missedDeletion({ says: "A CronJob", resource, name: "tick", given: [cronJob()], dependents: ["jobs.batch"] }),
  ...addedAndReplaced(startedByUser)
]

export const cronJobSuite: Suite = {
  component: "cronjob-controller",
  prefix: "cron-job",
  process: controllerManager,
  subject: resource,
  groups: { schedules, watches }
}

const finishing = (ttlSecondsAfterFinished?: number, name = "work", podSpec = quick): SessionStep =>
  create("jobs", named(name, { spec: { ttlSecondsAfterFinished, backoffLimit: 0, template: { spec: podSpec } } }))
const withLifetime = (ttlSecondsAfterFinished: number | null): SessionStep =>
  change("jobs", "work", { ttlSecondsAfterFinished })
const jobCount = (count: number): ReadonlyArray<EndState> => counted("jobs", count)

const expiring: WatchedObject = { says: "A Job with a lifetime", given: [], creation: finishing(12), lasts_ms: 12_000 }

export const ttlSuite: Suite = {
  component: "ttl-after-finished-controller",
  prefix: "ttl",
  process: controllerManager,
  subject: "jobs",
  groups: {
    timers: [
      {
        name: "Three finished Jobs with staggered lifetimes are each deleted in time",
        given: [finishing(20, "long"), finishing(0, "none"), finishing(10, "failed", exiting(1, 100))],
        lasts_ms: 8_000,
        ends: jobCount(0)
      },
      { name: "A Job that runs is not deleted", given: [finishing(0, "work", endless)], ends: jobCount(1) }
    ],
    watches: [
      {
        name: "A finished Job gets a lifetime",
        given: [finishing()],
        when: [withLifetime(0)],
        writes: [{ verb: "delete", resource: "jobs", does: "deletes a Job" }],
        ends: jobCount(0)
      },
      {
        name: "A finished Job's lifetime is removed",
        given: [finishing(12)],
        when: [withLifetime(null)],
        lasts_ms: 12_000,
        ends: jobCount(1)
      },
      { name: "A finished Job's lifetime grows", given: [finishing(12)], when: [withLifetime(22)], ends: jobCount(0) },
      {
        name: "A finished Job is replaced by a namesake that runs",
        given: [finishing(12)],
        when: [remove("jobs", "work", { propagationPolicy: "Background" }), finishing(0, "work", endless)],
        lasts_ms: 12_000,
        ends: jobCount(1)
      },
      added(expiring),
      deleted(expiring)
    ]
  }
}
