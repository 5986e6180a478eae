/** The steps and counts of the CronJob suite. */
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
  type Steps
} from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { creations } from "#properties/cases/components/shared/workloads.ts"
import { change, counted, exiting, later, manual } from "#properties/cases/objects.ts"
import { countedItems, type Counts, createdSince, withDeleted } from "#properties/cases/outcomes.ts"

export const resource = "cronjobs"
export const endless = manual({ restartPolicy: "Never" })
export const quick = exiting(0, 100)

/** A Job is named after the minute of its time, so no schedule is shorter than that. */
export const cronJob = (spec: Fields = {}, podSpec = endless, name = "tick"): SessionStep => {
  const jobTemplate = {
    metadata: { labels: labelled(name), annotations: { note: "kept" } },
    spec: { backoffLimit: 0, template: { spec: podSpec } }
  }
  return create(resource, named(name, { spec: { schedule: "@every 1m", jobTemplate, ...spec } }))
}
export const edit = (spec: Fields): SessionStep => change(resource, "tick", spec)
export const jobs = kept("jobs", list("jobs", { labelSelector: "app=tick" }))
export const firstJob = "{{jobs.items.0.metadata.name}}"

/** A CronJob always has further work, so every case ends by suspending its own. */
export const suspendedAfter = (after_ms: number, name = "tick"): SessionStep =>
  after(after_ms, change(resource, name, { suspend: true }))

export const withStatus = (status: Fields): Counts => counted(resource, 1, { status })
export const started = (count: number): Counts => creations("jobs", count)
export const active = (count: number): Counts => countedItems(resource, "status.active", count)
export const hasJob = (name: string): Counts => counted("jobs", 1, { metadata: { name } })

export const onlySecond = [...counted("jobs", 1), ...createdSince(counted("jobs", 1))]
export const none = withDeleted(counted("jobs", 0))

export const changed = (name: string, given: Steps, when: Steps, rest: Partial<Situation>): Situation => ({
  name,
  given,
  when: [...later(66_000, when), suspendedAfter(64_000)],
  ...rest
})
export const forbidding = [cronJob({ concurrencyPolicy: "Forbid" })]

/** As `kubectl create job --from` makes it. */
export const jobOfUser = (name: string, podSpec: Fields, spec: Fields = {}): SessionStep =>
  create(
    "jobs",
    named(
      name,
      { spec: { backoffLimit: 0, template: { spec: podSpec }, ...spec } },
      { ownerReferences: [ownerReference("cron", { controller: true })] }
    )
  )
