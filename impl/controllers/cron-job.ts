/**
 * cron-job: creates a Job for the latest scheduled time that has passed, and deletes old finished Jobs.
 *
 * Source: pkg/controller/cronjob/cronjob_controllerv2.go, utils.go, v1.36.
 * Deviates: The CronJob controller finds its Jobs by the owner's uid, not its name. (row jobs-of-earlier-cron-job)
 * Deviates: The CronJob controller retries a failed deletion of an old Job. No verdict rests on this, because every
 * property is checked on the real run old-job-kept.
 * Deviates: A Job is annotated with its scheduled time in UTC. (row scheduled-time-in-utc)
 */
import { Effect, Result } from "effect"
import type { ApiError } from "#impl/client/errors.ts"
import { controller as make, controllerOf, ownerReference, type Seen, type Services } from "#impl/controller.ts"
import type * as framework from "#impl/controller.ts"
import type { Sync } from "#impl/controller/sync.ts"
import { journalOf } from "#impl/journal.ts"
import type { CronJobView } from "#model/events/controllers/cron-job.ts"
import { scheduleDelay_ms, workers } from "#model/limits/controllers/cron-job.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import { type CronJob, scheduledAnnotation } from "#model/objects/cron-job.ts"
import { type Schedule, scheduleOf } from "#model/objects/cron-schedule.ts"
import { equal } from "#model/objects/equality.ts"
import { isFinished, type Job } from "#model/objects/job.ts"
import { millisOf, timeOf, zonedTimeOf } from "#model/objects/time.ts"

export interface Parts extends framework.Parts {
  /** The Job to record as active when its name is taken: an earlier sync may have failed to write the status. */
  readonly existing: (read: Effect.Effect<Job, ApiError>) => Effect.Effect<Job | undefined, ApiError>
}
type OwnParts = Pick<Parts, "existing">
type Input = Seen<"cronjobs", "jobs", OwnParts>
type Step<A = void> = Effect.Effect<A, ApiError>

/**
 * The latest scheduled time after `from_ms` that has passed. Like Kubernetes, it takes the first two times for the
 * period and looks back less than two periods, so it can overlook the times of an irregular schedule.
 */
const latest = (next: Schedule, from_ms: number, now_ms: number): number | undefined => {
  const first_ms = next(from_ms)
  if (first_ms > now_ms) return undefined
  const period_ms = next(first_ms) - first_ms
  const skipped = Math.floor((now_ms - first_ms) / period_ms) - 1
  let at_ms = skipped < 0 ? first_ms : next(first_ms + skipped * period_ms)
  if (at_ms > now_ms) return undefined
  while (next(at_ms) <= now_ms) at_ms = next(at_ms)
  return at_ms
}

/** Source: nextScheduleTimeDuration. */
const untilNextSync_ms = (next: Schedule, last_ms: number, now_ms: number): number => {
  const hasMissed = next(last_ms) <= now_ms
  return next(hasMissed ? latest(next, last_ms, now_ms) ?? now_ms : last_ms) + scheduleDelay_ms - now_ms
}

/** A new schedule causes a sync only at its next time. Source: updateCronJob. */
const updateDelay_ms = (before: CronJob, { metadata, spec, status }: CronJob, now_ms: number): number | undefined => {
  if (before.spec.schedule === spec.schedule && before.spec.timeZone === spec.timeZone) return undefined
  const next = scheduleOf(spec.schedule, spec.timeZone)
  if (typeof next === "string") return Infinity
  return untilNextSync_ms(next, millisOf(status.lastScheduleTime ?? metadata.creationTimestamp), now_ms)
}

const started_ms = ({ status }: Job): number => status.startTime ? millisOf(status.startTime) : Number.MAX_VALUE
const beyondLimit = (jobs: ReadonlyArray<Job>, outcome: string, limit = Infinity): ReadonlyArray<Job> => jobs
  .filter(({ status }) => hasCondition(status, outcome))
  .toSorted((a, b) => started_ms(b) - started_ms(a) || (a.metadata.name < b.metadata.name ? 1 : -1)).slice(limit)

/** What a sync has observed, as its journal records it. */
const viewOf = (
  { metadata, spec, status }: CronJob,
  owned: ReadonlyArray<Job>,
  wall_ms: number
): CronJobView => {
  const { failedJobsHistoryLimit, startingDeadlineSeconds, successfulJobsHistoryLimit, timeZone } = spec
  const finished = owned.filter(isFinished)
  return {
    name: metadata.name,
    schedule: spec.schedule,
    ...(timeZone !== undefined && { timeZone }),
    ...(startingDeadlineSeconds !== undefined && { startingDeadlineSeconds }),
    concurrencyPolicy: (spec.concurrencyPolicy ?? "Allow") as CronJobView["concurrencyPolicy"],
    ...(successfulJobsHistoryLimit !== undefined && { successfulJobsHistoryLimit }),
    ...(failedJobsHistoryLimit !== undefined && { failedJobsHistoryLimit }),
    isSuspended: spec.suspend === true,
    isTerminating: metadata.deletionTimestamp !== undefined,
    since_ms: millisOf(status.lastScheduleTime ?? metadata.creationTimestamp),
    wall_ms,
    active: (status.active ?? [])
      .filter(({ uid }) => !finished.some((job) => job.metadata.uid === uid))
      .map(({ name = "" }) => name),
    finished: finished.map((job) => ({
      name: job.metadata.name,
      outcome: hasCondition(job.status, "Complete") ? "Complete" : "Failed",
      ...(job.status.startTime ? { started_ms: millisOf(job.status.startTime) } : {})
    }))
  }
}

/** One sync, and the status that it builds. */
export class Reconciliation {
  status: CronJob["status"]
  readonly #sync: Sync<"cronjobs">
  readonly #input: Input
  readonly #client: Services["client"]
  readonly #record: ReturnType<typeof journalOf<"cron-job.decision">>

  constructor(sync: Sync<"cronjobs">, input: Input, { client, journal }: Services) {
    this.#record = journalOf(journal, "cron-job.decision", input.object.metadata.uid)
    this.status = input.object.status
    this.#sync = sync
    this.#input = input
    this.#client = client
  }

  /** Returns the delay until the next scheduled time. */
  run(): Step<number | undefined> {
    return Effect.gen({ self: this }, function*() {
      const { object, owned, wall_ms } = this.#input
      const { metadata, spec } = object
      this.#record({ type: "cronJob.observed", view: viewOf(object, owned, wall_ms) }, { deciding: "cleaning" })
      yield* this.#tidy()
      const next = scheduleOf(spec.schedule, spec.timeZone)
      if (metadata.deletionTimestamp !== undefined || spec.suspend === true) return this.#cleanedUp("paused")
      if (typeof next === "string") return this.#cleanedUp("waiting")
      const last_ms = millisOf(this.status.lastScheduleTime ?? metadata.creationTimestamp)
      const deadline_ms = wall_ms - 1_000 * (spec.startingDeadlineSeconds ?? Infinity)
      const due_ms = latest(next, Math.max(last_ms, deadline_ms), wall_ms)
      if (due_ms === undefined) this.#cleanedUp("waiting")
      else yield* this.#start(due_ms)
      const again_ms = untilNextSync_ms(next, last_ms, wall_ms)
      return again_ms === Infinity ? undefined : again_ms
    }).pipe(
      Effect.tap(() => Effect.sync(() => this.#record({ type: "cronJob.decided" }, "idle"))),
      Effect.tapError(() => Effect.sync(() => this.#record({ type: "cronJob.aborted" }, "idle"))))
  }

  #cleanedUp(state: "paused" | "waiting" | "forbidden" | "due"): undefined {
    this.#record({ type: "cronJob.cleanedUp" }, { deciding: state })
  }

  /** Drops finished and missing Jobs from the status, and deletes those beyond the history limits. */
  #tidy(): Step {
    return Effect.gen({ self: this }, function*() {
      const { object: { spec }, owned } = this.#input
      for (const { metadata, status } of owned.filter(isFinished)) {
        this.#forget(metadata.uid)
        const { completionTime } = status
        if (completionTime && completionTime > (this.status.lastSuccessfulTime ?? "")) {
          this.status = { ...this.status, lastSuccessfulTime: completionTime }
        }
      }
      for (const job of [...beyondLimit(owned, "Complete", spec.successfulJobsHistoryLimit),
        ...beyondLimit(owned, "Failed", spec.failedJobsHistoryLimit)]) yield* this.#delete(job.metadata, "cleaning")
      for (const { name = "", namespace = "", uid } of this.status.active ?? []) {
        if (owned.some(({ metadata }) => metadata.uid === uid)) continue
        yield* Effect.catchTag(this.#client.get("jobs", namespace, name), "NotFound", () => Effect.sync(() => {
          this.#record({ type: "cronJob.jobNotFound", job: name }, { deciding: "cleaning" })
          this.#forget(uid)
        }))
      }
    })
  }

  #start(due_ms: number): Step {
    return Effect.gen({ self: this }, function*() {
      const { object, parts } = this.#input
      const { metadata: { namespace, uid }, spec: { concurrencyPolicy, jobTemplate, timeZone } } = object
      const name = `${object.metadata.name}-${Math.floor(due_ms / 60_000)}`
      const { active = [] } = this.status
      if (active.some((one) => one.name === name)) return this.#cleanedUp("waiting")
      if (concurrencyPolicy === "Forbid" && active.length > 0) return this.#cleanedUp("forbidden")
      this.#cleanedUp("due")
      if (concurrencyPolicy === "Replace") for (const one of active) yield* this.#delete(one, "due")
      const { annotations, labels = {} } = jobTemplate.metadata ?? {}
      const scheduled = timeZone === undefined ? timeOf(due_ms) : zonedTimeOf(due_ms, timeZone)
      this.#record({ type: "cronJob.creationChosen", job: name, scheduled_ms: due_ms }, { deciding: "started" })
      this.#sync.acts()
      const job = yield* this.#sync.make("jobs", { apiVersion: "batch/v1", kind: "Job", spec: jobTemplate.spec!,
        metadata: { name, namespace, labels, annotations: { ...annotations, [scheduledAnnotation]: scheduled },
          ownerReferences: [ownerReference("cronjobs", object)] }
      }).pipe(Effect.catchTag("AlreadyExists", () => parts.existing(this.#client.get("jobs", namespace, name))))
      if (job === undefined || controllerOf(job)?.uid !== uid) return
      const { resourceVersion, uid: jobUid } = job.metadata
      this.status = { ...this.status, lastScheduleTime: timeOf(due_ms), active: [...this.status.active ?? [],
        { kind: "Job", namespace, name, uid: jobUid, apiVersion: "batch/v1", resourceVersion }] }
    })
  }

  #delete({ name = "", uid = "" }: { readonly name?: string; readonly uid?: string }, state: "cleaning" | "due"): Step {
    this.#record({ type: "cronJob.deletionChosen", job: name }, { deciding: state })
    this.#sync.acts()
    return this.#sync.write({ verb: "delete", resource: "jobs", uid },
      this.#client.delete("jobs", this.#input.object.metadata.namespace, name, { propagationPolicy: "Background" })
    ).pipe(Effect.catchTag("NotFound", () => Effect.void), Effect.map(() => this.#forget(uid)))
  }

  #forget(uid: string | undefined): void {
    const { active = [], ...rest } = this.status
    const left = active.filter((one) => one.uid !== uid)
    this.status = left.length === 0 ? rest : { ...rest, active: left }
  }
}

export const controller = make<"cronjobs", "jobs", OwnParts>("cronjob-controller", {
  queue: "cronjob", of: "cronjobs", owns: "jobs", workers, parts: { existing: (read) => read }, updateDelay_ms,
  act: (sync, input, on) => Effect.gen(function*() {
    const reconciliation = new Reconciliation(sync, input, on)
    const result = yield* Effect.result(reconciliation.run())
    if (!equal(reconciliation.status, input.object.status)) {
      sync.acts()
      yield* sync.put(reconciliation.status)
    }
    return Result.isFailure(result) ? yield* Effect.fail(result.failure) : result.success
  })
})
