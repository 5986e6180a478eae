/**
 * The informer caches at the start of a sync determine how many pods a Job must create or delete, and its status.
 *
 * Exemptions: the backoff after a failure (back-off-record.ts), and earlier writes that have not been observed yet.
 * A sync is not checked once it has adopted or released a pod, or if an active pod's index is shared or out of range.
 * Source: pkg/controller/job/job_controller.go syncJob, getNewFinishedPods, manageJob, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isFinished, isIndexed } from "#model/controllers/job/laws.ts"
import type { EventOf, Line } from "#model/events.ts"
import { expectationsTimeout_ms } from "#model/limits/controller.ts"
import { burst_max, podBackOff_ms_max, workers } from "#model/limits/controllers/job.ts"
import type { Job } from "#model/objects/job.ts"
import { isOver, isReady } from "#model/pod/phase.ts"
import { ByActor } from "#properties/by-actor.ts"
import { keyIn } from "#properties/controller/description.ts"
import { wasRecently } from "#properties/controller/recent.ts"
import { PendingExpectations } from "#properties/controller/waiting.ts"
import { checkUncountedPods } from "#properties/controllers/job/uncounted.ts"
import { BackOffRecords } from "#properties/controllers/job/back-off-record.ts"
import {
  ignoresFailures, indexOf, hasOutcomeCondition
} from "#properties/controllers/job/fields.ts"
import { hasFailed, type Observed, observe, replacesOnlyFailed } from "#properties/controllers/job/observed.ts"
import { deadline_ms, exceedsBackoffLimit, ruleOf } from "#properties/controllers/job/outcome.ts"
import { afterFault, clockSkew } from "#properties/exemptions.ts"
import type { History } from "#properties/history.ts"
import { always, satisfied, needing, type Property, type MonitorResult } from "#properties/property.ts"

/**
 * Whether the Job keeps running. Undefined if its deadline is near or has passed, or if it has a backoffLimitPerIndex
 * or a successPolicy: this function does not evaluate those.
 */
const keepsRunning = ({ failed, job, pods }: Observed, wall_ms: number): boolean | undefined => {
  if (hasOutcomeCondition(job)) return false
  const { activeDeadlineSeconds, backoffLimit, backoffLimitPerIndex, successPolicy } = job.spec
  if (wall_ms > deadline_ms(job) - timestampTolerance_ms || activeDeadlineSeconds === 0
    || backoffLimitPerIndex !== undefined || successPolicy !== undefined) return undefined
  return failed <= backoffLimit && !exceedsBackoffLimit(job, pods.filter((pod) => !isOver(pod)))
    && !pods.some((pod) => hasFailed(job, pod) && ruleOf(job, pod)?.action === "FailJob")
}
/** Timestamps are truncated to seconds, so times that are computed from them may differ by this much. */
const timestampTolerance_ms = 2_000

const desiredPods = ({ active, job: { spec }, succeeded }: Observed): number => {
  const { completions, parallelism = 1, suspend } = spec
  if (suspend === true) return 0
  return completions === undefined ? succeeded > 0 ? active.length : parallelism
    : Math.max(0, Math.min(parallelism, completions - succeeded))
}

const missingPods = (observed: Observed): number => {
  const { active, job, pods } = observed
  const terminating = replacesOnlyFailed(job) ? pods.filter((pod) => hasDeletionTimestamp(pod) && !isOver(pod)).length
    : 0
  return Math.min(burst_max, Math.max(0, desiredPods(observed) - active.length - terminating))
}

type Planned = Extract<EventOf<"sync">, { readonly type: "sync.planned" }>
interface PlanContext {
  readonly wall_ms: number
  readonly expectationsSatisfied: boolean
  /** The remaining backoff; undefined if it is unknown. */
  readonly backoffRemaining_ms: number | undefined
  /** True if the previous sync held pods back for the backoff, and no fault, failure or spec change has followed. */
  readonly hasWaited: boolean
}
const checkPlan = (observed: Observed, { creates, deletes }: Planned, planContext: PlanContext): string | undefined => {
  const { wall_ms, hasWaited, backoffRemaining_ms, expectationsSatisfied } = planContext
  const { active, failed, job, pods } = observed
  const isRunning = keepsRunning(observed, wall_ms)
  if (isRunning === undefined) return undefined
  const plan = `planned ${creates} creations and ${deletes.length} deletions`
  if (!isRunning) return creates === 0 && deletes.length === active.length ? undefined
    : `${plan}, expected 0 and ${active.length} because it is finishing`
  if (!expectationsSatisfied || hasDeletionTimestamp(job)) return creates + deletes.length === 0 ? undefined
    : `${plan}, expected none while it is terminating or its expectations are unsatisfied`
  const desired = desiredPods(observed)
  const surplus = Math.min(burst_max, Math.max(0, active.length - desired))
  const missing = missingPods(observed)
  // An ignored failure also causes a backoff, and leaves no record once its pod is deleted.
  const mayWait = backoffRemaining_ms === undefined ? failed > 0 || ignoresFailures(job)
    || pods.some((pod) => hasFailed(job, pod))
    : backoffRemaining_ms > -timestampTolerance_ms
  const mayCreate = backoffRemaining_ms === undefined || backoffRemaining_ms < timestampTolerance_ms
  const isValid = creates === missing ? mayCreate || missing === 0 : creates === 0 && mayWait
  // A backoff that ended longer ago than the maximum backoff is not late: a success may have reset it.
  const isLate = backoffRemaining_ms !== undefined && backoffRemaining_ms < -timestampTolerance_ms
    && backoffRemaining_ms > -podBackOff_ms_max
  if (hasWaited && creates > 0 && isLate) return `${plan}, ${-backoffRemaining_ms} ms after its backoff ended`
  return deletes.length === surplus && isValid ? undefined
    : `${plan}; it saw ${active.length} active, ${observed.succeeded} succeeded, ${failed} failed, and wants ${desired}`
      + (backoffRemaining_ms === undefined || backoffRemaining_ms < 0 ? ""
        : ` after ${backoffRemaining_ms} ms more of backoff`)
}

const checkCounts =
  ({ active, pods }: Observed, { status }: Job, { deletes, created }: CurrentSync): string | undefined => {
  const remaining = active.filter(({ metadata }) => !deletes.includes(metadata.uid))
  const ready = remaining.filter(isReady).length
  const terminating = deletes.length + pods.filter((pod) => hasDeletionTimestamp(pod) && !isOver(pod)).length
  return (status.active ?? 0) === remaining.length + created && (status.ready ?? 0) === ready
    && (status.terminating ?? 0) === terminating ? undefined
    : `reports ${status.active ?? 0} active, ${status.ready} ready, ${status.terminating} terminating, expected `
      + `${remaining.length + created} (${created} newly created), ${ready} and ${terminating}`
}

/** True if the active pods have distinct indexes that are all in range. */
const hasValidIndexes = ({ active, job }: Observed): boolean => {
  const indexes = new Set(active.map(indexOf))
  return !isIndexed(job) || (indexes.size === active.length
    && [...indexes].every((index) => index !== undefined && index < (job.spec.completions ?? 0)))
}

interface CurrentSync {
  readonly observed: Observed
  created: number
  /** The uids of the pods that the sync planned to delete. */
  deletes: ReadonlyArray<string>
  isPlanned: boolean
  /** True if the expectations were satisfied or had expired. */
  expectationsSatisfied: boolean
  /** True if a write failed, so the counts may differ. */
  hasFailed: boolean
}

type Stale = Extract<Line["event"], { readonly type: "sync.stale" }>

/** Tracks the Job syncs that each controller manager has in progress. */
class Syncs {
  readonly #history: History
  readonly #syncs = new ByActor<CurrentSync>()
  readonly #waits: PendingExpectations
  readonly #backOffs = new BackOffRecords()
  /** By key: the generation for which pods were missing during backoff. */
  readonly #waiting = new ByActor<number>()
  /** By resource and key: the newest revision in a response to the controller. */
  readonly #wrote = new ByActor<number>()

  constructor(history: History) {
    this.#history = history
    this.#waits = history.part(PendingExpectations)
  }

  /** Processes the event and returns the sync that it belongs to. */
  onEvent(line: Line): CurrentSync | undefined {
    const { actor, entity, event } = line
    this.#backOffs.line(line)
    if (event.type === "process.crashed" || event.type === "process.stopped") {
      for (const all of [this.#syncs, this.#waiting, this.#wrote]) all.forget(event.process)
    }
    if (keyIn("job", entity) === undefined) return undefined
    if (event.type === "sync.began") this.#began(line, event.uid)
    else if (event.type === "sync.ended") this.#syncs.take(actor, entity)
    else if (event.type === "sync.stale" || event.type === "sync.failed") this.#waiting.take(actor, entity)
    else if (event.type === "sync.wrote") {
      const name = `${event.resource} ${entity}`
      this.#wrote.set(actor, name, Math.max(this.#wrote.get(actor, name) ?? 0, event.revision ?? 0))
    }
    return this.#syncs.get(actor, entity)
  }
  /**
   * Checks that a postponed sync names a revision that the controller wrote, and the true revision of its cache. The
   * chart checks that the cache is behind the written revision.
   */
  checkPostponement({ actor, entity }: Line, stale: Stale): string | undefined {
    const { resource, shown: reportedRevision, wrote: awaitedRevision } = stale
    const lastWritten = this.#wrote.get(actor, `${resource} ${entity}`) ?? 0
    const cacheRevision = this.#history.informers.revision(actor, resource)
    return awaitedRevision <= lastWritten && reportedRevision === cacheRevision ? undefined
      : `${entity} waits for ${resource} to go from ${reportedRevision} to ${awaitedRevision}, `
        + `but it wrote at ${lastWritten} and is at ${cacheRevision}`
  }
  #began(line: Line, uid: string): void {
    const { actor, entity } = line
    const job = this.#history.view(actor, "jobs").get(uid)
    if (job === undefined || isFinished(job)) return
    const observed = observe(job, this.#history.view(actor, "pods").by("owner", uid))
    this.#backOffs.began(line, uid, observed.finished)
    if (!hasValidIndexes(observed)) return
    this.#syncs.set(actor, entity,
      { observed, created: 0, deletes: [], isPlanned: false, expectationsSatisfied: false, hasFailed: false })
  }
  /** Stops checking this sync. */
  end({ actor, entity }: Line): void {
    this.#syncs.take(actor, entity)
  }

  /** Returns the backoff and expectations that apply to a plan. Call when the sync plans its writes. */
  planContext(line: Line, { observed }: CurrentSync, creates: number): PlanContext {
    const { actor, at_ms, clock_ms, entity } = line
    const { generation } = observed.job.metadata
    const wall_ms = this.#history.epoch_ms + at_ms
    const backoffRemaining_ms = this.#backOffs.backoffRemaining_ms(line, wall_ms)
    const { faultFree, now } = this.#history
    // With more Jobs than workers, a sync may have to wait for a worker.
    const hasWaited = this.#waiting.take(actor, entity) === generation && faultFree.isSinceStart
      && now.jobs.all().length <= workers
    if (creates === 0 && (backoffRemaining_ms ?? 0) > 0 && missingPods(observed) > 0) this.#waiting.set(actor, entity,
      generation!)
    // Expectations expire by the process's own clock, which stops while its machine is migrated.
    const since_ms = this.#waits.since(actor, entity)?.clock_ms ?? -Infinity
    return { wall_ms, hasWaited, backoffRemaining_ms,
      expectationsSatisfied: clock_ms - since_ms > expectationsTimeout_ms }
  }
}

const matchesCache = (history: History) => {
  const tracker = new Syncs(history)
  return (line: Line): MonitorResult => {
    const sync = tracker.onEvent(line)
    const { entity, event } = line
    if (event.type === "sync.stale" && keyIn("job", entity) !== undefined) return tracker.checkPostponement(line, event)
    if (sync === undefined) return undefined
    if (event.type === "sync.failed") sync.hasFailed = true
    let wrong: string | undefined
    if (event.type === "sync.planned") {
      const planContext = tracker.planContext(line, sync, event.creates)
      sync.isPlanned = true
      sync.deletes = event.deletes
      sync.expectationsSatisfied = planContext.expectationsSatisfied
      if (!history.faultFree.doClocksAgree) return clockSkew
      wrong = checkPlan(sync.observed, event, planContext)
    } else if (event.type === "sync.wrote") {
      if (event.resource === "pods" && event.verb === "create") sync.created++
      if (event.verb === "delete" && !sync.deletes.includes(event.uid)) {
        return `${entity} deleted ${event.uid}, which it had not planned to delete`
      }
      // A write before the plan adopts or releases a pod, which changes the Job's pods, so the sync is not checked.
      if (!sync.isPlanned) tracker.end(line)
      if (event.resource !== "jobs" || event.subresource !== "status") return undefined
      tracker.end(line)
      const job = history.now.jobs.written(event.uid, event.revision!)?.object
      wrong = sync.hasFailed || job === undefined ? undefined
        : checkCounts(sync.observed, job, sync) ?? checkUncountedPods(sync.observed, job, sync.expectationsSatisfied)
    } else return undefined
    return wrong === undefined ? satisfied : `${entity} ${wrong}`
  }
}

/** Writes after the first fault are exempt, because a retried request may already have written the same status. */
const noRedundantWrite = (history: History) => {
  /** By key: the revision at which its status was last written. */
  const written = new ByActor<number>()
  return ({ actor, at_ms, entity, event }: Line): MonitorResult => {
    if ((event.type !== "sync.wrote" && event.type !== "sync.failed") || event.resource !== "jobs"
      || event.subresource !== "status" || keyIn("job", entity) === undefined) return undefined
    if (event.type === "sync.failed" && event.reason === "Invalid") {
      // Suspending a Job may clear its startTime, and the API server rejects a final status without one.
      // The Job may have been resumed since, so any recent version that is suspended exempts the write.
      if (wasRecently(history.now.jobs, event.uid ?? "", at_ms, ({ spec }) => spec.suspend === true)) {
        return { name: "final-status-rejected" }
      }
      return history.faultFree.isSinceStart ? `${actor} wrote a status for ${entity} that was rejected as invalid`
        : afterFault
    }
    if (event.type !== "sync.wrote") return undefined
    const before = written.get(actor, entity)
    written.set(actor, entity, event.revision!)
    return before !== event.revision ? satisfied : !history.faultFree.isSinceStart ? afterFault
      : `${actor} wrote the status of ${entity} without a change`
  }
}

export const syncs: ReadonlyArray<Property> = [
  needing(["controllers", "informers", "processes"], always("job.sync-matches-cache",
    "a Job's sync creates and deletes the pods, and reports the counts, that its informer caches call for", [],
    matchesCache, ["sync.", "process.crashed", "process.stopped"], {
      trust: { taken: "that it waits, wrote, or failed to write: its informer ends the wait, and its client reports "
        + "the rest" }
    })),
  always("job.no-redundant-status-write",
    "before any fault, the Job controller writes a status only if it is valid and differs from the current one", [],
    noRedundantWrite,
    ["sync.wrote", "sync.failed"], {
      trust: { taken: "that it wrote or was rejected: its client must have received that response, and every "
        + "response must be reported" }
    })
]
