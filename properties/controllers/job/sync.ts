/**
 * The informer caches at the start of a sync determine how many pods a Job must create or delete, and its status.
 *
 * Exemptions: the backoff after a failure (back-off-record.ts), and earlier writes that have not been observed yet.
 * A sync is not checked if it has just adopted a pod, or if two pods share an index.
 * Source: pkg/controller/job/job_controller.go syncJob, getNewFinishedPods, manageJob, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isFinished, isIndexed } from "#model/controllers/job/laws.ts"
import type { EventOf, Line } from "#model/events.ts"
import { expectationsTimeout_ms } from "#model/limits/controller.ts"
import { burst_max, podBackOff_ms_max, workers } from "#model/limits/controllers/job.ts"
import { epoch_ms } from "#model/limits.ts"
import type { Job } from "#model/objects/job.ts"
import { isOver, isReady } from "#model/pod/phase.ts"
import { ByActor } from "#properties/by-actor.ts"
import { keyIn } from "#properties/controller/description.ts"
import { wasLately } from "#properties/controller/recent.ts"
import { Waits } from "#properties/controller/waiting.ts"
import { wrongList } from "#properties/controllers/job/uncounted.ts"
import { BackOffRecords } from "#properties/controllers/job/back-off-record.ts"
import { ignoresFailures, indexOf, isDecided, isExternallyManaged } from "#properties/controllers/job/fields.ts"
import { hasFailed, type Observed, observe, replacesOnlyFailed } from "#properties/controllers/job/observed.ts"
import { deadline_ms, isOverLimit, ruleOf } from "#properties/controllers/job/outcome.ts"
import { afterFault, clockSkew } from "#properties/exemptions.ts"
import type { History } from "#properties/history.ts"
import { always, satisfied, needing, type Property, type MonitorResult } from "#properties/property.ts"

/** Whether the Job keeps running; undefined if that depends on more than this function examines. */
const keepsRunning = ({ failed, job, pods }: Observed, at_ms: number): boolean | undefined => {
  if (isDecided(job)) return false
  const { activeDeadlineSeconds, backoffLimit, backoffLimitPerIndex, successPolicy } = job.spec
  // The deadline or the indexes may end the Job.
  if (epoch_ms + at_ms > deadline_ms(job) - timestamps_ms || activeDeadlineSeconds === 0
    || backoffLimitPerIndex !== undefined || successPolicy !== undefined) return undefined
  return failed <= backoffLimit && !isOverLimit(job, pods.filter((pod) => !isOver(pod)))
    && !pods.some((pod) => hasFailed(job, pod) && ruleOf(job, pod)?.action === "FailJob")
}
const timestamps_ms = 2_000 // Timestamps are truncated to seconds.

const wantedOf = ({ active, job: { spec }, succeeded }: Observed): number => {
  const { completions, parallelism = 1, suspend } = spec
  if (suspend === true) return 0
  return completions === undefined ? succeeded > 0 ? active.length : parallelism
    : Math.max(0, Math.min(parallelism, completions - succeeded))
}

const missingOf = (observed: Observed): number => {
  const { active, job, pods } = observed
  const ending = replacesOnlyFailed(job) ? pods.filter((pod) => hasDeletionTimestamp(pod) && !isOver(pod)).length : 0
  return Math.min(burst_max, Math.max(0, wantedOf(observed) - active.length - ending))
}

type Planned = Extract<EventOf<"sync">, { readonly type: "sync.planned" }>
interface When {
  readonly at_ms: number
  readonly mayAct: boolean
  /** The remaining backoff; undefined if it is unknown. */
  readonly left_ms: number | undefined
  /** True if pods were missing during backoff at the previous sync, and nothing has interfered since. */
  readonly hasWaited: boolean
}
const wrongPlan = (observed: Observed, { creates, deletes }: Planned, when: When): string | undefined => {
  const { at_ms, hasWaited, left_ms, mayAct } = when
  const { active, failed, job, pods } = observed
  const isRunning = keepsRunning(observed, at_ms)
  if (isRunning === undefined) return undefined
  const does = `planned ${creates} creations and ${deletes.length} deletions`
  if (!isRunning) return creates === 0 && deletes.length === active.length ? undefined
    : `${does}, expected 0 and ${active.length} because it is finishing`
  if (!mayAct || hasDeletionTimestamp(job)) return creates + deletes.length === 0 ? undefined
    : `${does}, expected none while it is terminating or its expectations are unsatisfied`
  const wanted = wantedOf(observed)
  const surplus = Math.min(burst_max, Math.max(0, active.length - wanted))
  const missing = missingOf(observed)
  // An ignored failure also causes a backoff, and leaves no record once its pod is deleted.
  const mayWait = left_ms === undefined ? failed > 0 || ignoresFailures(job) || pods.some((pod) => hasFailed(job, pod))
    : left_ms > -timestamps_ms
  const mayCreate = left_ms === undefined || left_ms < timestamps_ms
  const isValid = creates === missing ? mayCreate || missing === 0 : creates === 0 && mayWait
  // After a success there is no backoff, however long ago the last failure was.
  const isLate = left_ms !== undefined && left_ms < -timestamps_ms && left_ms > -podBackOff_ms_max
  if (hasWaited && creates > 0 && isLate) return `${does}, ${-left_ms} ms after its backoff ended`
  return deletes.length === surplus && isValid ? undefined
    : `${does}; it saw ${active.length} active, ${observed.succeeded} succeeded, ${failed} failed, and wants ${wanted}`
      + (left_ms === undefined || left_ms < 0 ? "" : ` after ${left_ms} ms more of backoff`)
}

const wrongCounts = ({ active, pods }: Observed, { status }: Job, { deletes, created }: Open): string | undefined => {
  const left = active.filter(({ metadata }) => !deletes.includes(metadata.uid))
  const ready = left.filter(isReady).length
  const ending = deletes.length + pods.filter((pod) => hasDeletionTimestamp(pod) && !isOver(pod)).length
  return (status.active ?? 0) === left.length + created && (status.ready ?? 0) === ready
    && (status.terminating ?? 0) === ending ? undefined
    : `reports ${status.active ?? 0} active, ${status.ready} ready, ${status.terminating} terminating, expected `
      + `${left.length + created} (${created} newly created), ${ready} and ${ending}`
}

/** True if the active pods have distinct indexes that are all in range. */
const areInOrder = ({ active, job }: Observed): boolean => {
  const indexes = new Set(active.map(indexOf))
  return !isIndexed(job) || (indexes.size === active.length
    && [...indexes].every((index) => index !== undefined && index < (job.spec.completions ?? 0)))
}

interface Open {
  readonly observed: Observed
  created: number
  /** Uids. */
  deletes: ReadonlyArray<string>
  isPlanned: boolean
  /** True if the expectations were satisfied or had expired. */
  mayAct: boolean
  /** True if a write failed, so the counts may differ. */
  hasFailed: boolean
}

type Stale = Extract<Line["event"], { readonly type: "sync.stale" }>

/** Tracks each controller's current syncs. */
class Syncs {
  readonly #history: History
  readonly #syncs = new ByActor<Open>()
  readonly #waits: Waits
  readonly #backOffs = new BackOffRecords()
  /** By key: the generation for which pods were missing during backoff. */
  readonly #waiting = new ByActor<number>()
  /** By resource and key: the newest revision in a response to the controller. */
  readonly #wrote = new ByActor<number>()

  constructor(history: History) {
    this.#history = history
    this.#waits = history.part(Waits)
  }

  /** Processes the event and returns the sync that it belongs to. */
  onEvent(line: Line): Open | undefined {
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
  /** Describes what is wrong with a postponed sync. The chart checks that the cache is behind the named revision. */
  wrongPostponement({ actor, entity }: Line, { resource, shown, wrote }: Stale): string | undefined {
    const last = this.#wrote.get(actor, `${resource} ${entity}`) ?? 0
    const now = this.#history.informers.revision(actor, resource)
    return wrote <= last && shown === now ? undefined
      : `${entity} waits for ${resource} to go from ${shown} to ${wrote}, but it wrote at ${last} and is at ${now}`
  }
  #began(line: Line, uid: string): void {
    const { actor, entity } = line
    const job = this.#history.view(actor, "jobs").get(uid)
    if (job === undefined || isFinished(job)) return
    const observed = observe(job, this.#history.view(actor, "pods").by("owner", uid))
    this.#backOffs.began(line, uid, observed.finished)
    if (!areInOrder(observed)) return
    this.#syncs.set(actor, entity,
      { observed, created: 0, deletes: [], isPlanned: false, mayAct: false, hasFailed: false })
  }
  /** Stops checking this sync. */
  end({ actor, entity }: Line): void {
    this.#syncs.take(actor, entity)
  }

  /** Call when the sync plans its writes. */
  when(line: Line, { observed }: Open, creates: number): When {
    const { actor, at_ms, clock_ms, entity } = line
    const { generation } = observed.job.metadata
    const left_ms = this.#backOffs.left_ms(line, epoch_ms + at_ms)
    const { faultFree, now } = this.#history
    // With more Jobs than workers, a sync may have to wait for a worker.
    const hasWaited = this.#waiting.take(actor, entity) === generation && faultFree.isSinceStart
      && now.jobs.all().length <= workers
    if (creates === 0 && (left_ms ?? 0) > 0 && missingOf(observed) > 0) this.#waiting.set(actor, entity, generation!)
    // The process's clock stops while its machine is migrated.
    const since_ms = this.#waits.since(actor, entity)?.clock_ms ?? -Infinity
    return { at_ms, hasWaited, left_ms, mayAct: clock_ms - since_ms > expectationsTimeout_ms }
  }
}

const matchesCache = (history: History) => {
  const current = new Syncs(history)
  return (line: Line): MonitorResult => {
    const open = current.onEvent(line)
    const { entity, event } = line
    if (event.type === "sync.stale" && keyIn("job", entity) !== undefined) return current.wrongPostponement(line, event)
    if (open === undefined) return undefined
    if (event.type === "sync.failed") open.hasFailed = true
    let wrong: string | undefined
    if (event.type === "sync.planned") {
      const when = current.when(line, open, event.creates)
      open.isPlanned = true
      open.deletes = event.deletes
      open.mayAct = when.mayAct
      if (!history.faultFree.doClocksAgree) return clockSkew
      wrong = wrongPlan(open.observed, event, when)
    } else if (event.type === "sync.wrote") {
      if (event.resource === "pods" && event.verb === "create") open.created++
      if (event.verb === "delete" && !open.deletes.includes(event.uid)) {
        return `${entity} deleted ${event.uid}, which it had not planned to delete`
      }
      // A write before the plan is an adoption or a release.
      if (!open.isPlanned) current.end(line)
      if (event.resource !== "jobs" || event.subresource !== "status") return undefined
      current.end(line)
      const job = history.now.jobs.written(event.uid, event.revision!)?.object
      wrong = open.hasFailed || job === undefined ? undefined
        : wrongCounts(open.observed, job, open) ?? wrongList(open.observed, job, open.mayAct)
    } else return undefined
    return wrong === undefined ? satisfied : `${entity} ${wrong}`
  }
}

/** Only before any fault: a retried request may already have written the same status. */
const noRedundantWrite = (history: History) => {
  /** By key: the revision at which its status was last written. */
  const written = new ByActor<number>()
  return ({ actor, at_ms, entity, event }: Line): MonitorResult => {
    if ((event.type !== "sync.wrote" && event.type !== "sync.failed") || event.resource !== "jobs"
      || event.subresource !== "status" || keyIn("job", entity) === undefined) return undefined
    if (event.type === "sync.failed" && event.reason === "Invalid") {
      // Suspending a Job may clear its startTime, without which it cannot finish, and it may be resumed meanwhile.
      if (wasLately(history.now.jobs, event.uid ?? "", at_ms, ({ spec }) => spec.suspend === true)) {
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
    matchesCache, ["sync.", "process.crashed", "process.stopped"])),
  always("job.no-redundant-status-write",
    "the Job controller writes a status only if it is valid and differs from the current one", [], noRedundantWrite,
    ["sync.wrote", "sync.failed"]),
  always({
    id: "job.managed-by-respected", says: "the Job controller ignores a Job whose managedBy names another controller",
    each: "sync.began", while: (_, { entity }) => keyIn("job", entity) !== undefined,
    check: ({ uid }, { entity, now }) => {
      const job = now.jobs.known(uid)
      return job === undefined || !isExternallyManaged(job) || `synced ${entity}, which ${job.spec.managedBy} manages`
    }
  })
]
