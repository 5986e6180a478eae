/**
 * The informer caches at the start of a sync determine how many pods a Job must create or delete, and its status.
 *
 * Exemptions: the backoff after a failure (remembered.ts), and earlier writes that have not been observed yet. A sync
 * is not checked if it has just adopted a pod, or if two pods share an index.
 * Source: pkg/controller/job/job_controller.go syncJob, getNewFinishedPods, manageJob, v1.36.
 */
import { isGoing } from "#model/api-server/life.ts"
import { isFinished, isIndexed } from "#model/controllers/job/laws.ts"
import type { EventOf, Line } from "#model/events.ts"
import { expectationsTimeout_ms } from "#model/limits/controller.ts"
import { burst_max, podBackOff_ms_max, workers } from "#model/limits/controllers/job.ts"
import { epoch_ms } from "#model/limits.ts"
import type { Job } from "#model/objects/job.ts"
import { isOver, isReady } from "#model/pod/phase.ts"
import { ByActor } from "#properties/by-actor.ts"
import { keyIn } from "#properties/controller/description.ts"
import { wrongList } from "#properties/controllers/job/uncounted.ts"
import { Remembered } from "#properties/controllers/job/back-off-record.ts"
import { ignoresFailures, indexOf } from "#properties/controllers/job/fields.ts"
import { hasFailed, type Sight, sightOf, waitsForEnds } from "#properties/controllers/job/observed.ts"
import { deadline_ms, isDecided, isOverLimit, ruleOf } from "#properties/controllers/job/outcome.ts"
import type { History } from "#properties/history.ts"
import { kept, type Said } from "#properties/property.ts"

/** Whether the Job keeps running; undefined if that depends on more than this function examines. */
const goesOn = ({ failed, job, pods }: Sight, at_ms: number): boolean | undefined => {
  if (isDecided(job)) return false
  const { activeDeadlineSeconds, backoffLimit, backoffLimitPerIndex, successPolicy } = job.spec
  // The deadline or the indexes may end the Job.
  if (epoch_ms + at_ms > deadline_ms(job) - stamps_ms || activeDeadlineSeconds === 0
    || backoffLimitPerIndex !== undefined || successPolicy !== undefined) return undefined
  return failed <= backoffLimit && !isOverLimit(job, pods.filter((pod) => !isOver(pod)))
    && !pods.some((pod) => hasFailed(job, pod) && ruleOf(job, pod)?.action === "FailJob")
}
const stamps_ms = 2_000 // Timestamps are truncated to seconds.

const wantedOf = ({ active, job: { spec }, succeeded }: Sight): number => {
  const { completions, parallelism = 1, suspend } = spec
  if (suspend === true) return 0
  return completions === undefined ? succeeded > 0 ? active.length : parallelism
    : Math.max(0, Math.min(parallelism, completions - succeeded))
}

const missingOf = (sight: Sight): number => {
  const { active, job, pods } = sight
  const ending = waitsForEnds(job) ? pods.filter((pod) => isGoing(pod) && !isOver(pod)).length : 0
  return Math.min(burst_max, Math.max(0, wantedOf(sight) - active.length - ending))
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
const wrongPlan = (sight: Sight, { creates, deletes }: Planned, when: When): string | undefined => {
  const { at_ms, hasWaited, left_ms, mayAct } = when
  const { active, failed, job, pods } = sight
  const isGoingOn = goesOn(sight, at_ms)
  if (isGoingOn === undefined) return undefined
  const does = `planned ${creates} creations and ${deletes.length} deletions`
  if (!isGoingOn) return creates === 0 && deletes.length === active.length ? undefined
    : `${does}, expected 0 and ${active.length} because it is finishing`
  if (!mayAct || isGoing(job)) return creates + deletes.length === 0 ? undefined
    : `${does}, expected none while it is terminating or its expectations are unsatisfied`
  const wanted = wantedOf(sight)
  const surplus = Math.min(burst_max, Math.max(0, active.length - wanted))
  const missing = missingOf(sight)
  // An ignored failure also causes a backoff, and leaves no record once its pod is deleted.
  const mayWait = left_ms === undefined ? failed > 0 || ignoresFailures(job) || pods.some((pod) => hasFailed(job, pod))
    : left_ms > -stamps_ms
  const mayMake = left_ms === undefined || left_ms < stamps_ms
  const isLawful = creates === missing ? mayMake || missing === 0 : creates === 0 && mayWait
  // After a success there is no backoff, however long ago the last failure was.
  const isLate = left_ms !== undefined && left_ms < -stamps_ms && left_ms > -podBackOff_ms_max
  if (hasWaited && creates > 0 && isLate) return `${does}, ${-left_ms} ms after its backoff ended`
  return deletes.length === surplus && isLawful ? undefined
    : `${does}; it saw ${active.length} active, ${sight.succeeded} succeeded, ${failed} failed, and wants ${wanted}`
      + (left_ms === undefined || left_ms < 0 ? "" : ` after ${left_ms} ms more of backoff`)
}

const wrongCounts = ({ active, pods }: Sight, { status }: Job, { deletes, made }: Open): string | undefined => {
  const left = active.filter(({ metadata }) => !deletes.includes(metadata.uid))
  const ready = left.filter(isReady).length
  const ending = deletes.length + pods.filter((pod) => isGoing(pod) && !isOver(pod)).length
  return (status.active ?? 0) === left.length + made && (status.ready ?? 0) === ready
    && (status.terminating ?? 0) === ending ? undefined
    : `reports ${status.active ?? 0} active, ${status.ready} ready, ${status.terminating} terminating, expected `
      + `${left.length + made} (${made} newly created), ${ready} and ${ending}`
}

/** True if the active pods have distinct indexes that are all in range. */
const areInOrder = ({ active, job }: Sight): boolean => {
  const indexes = new Set(active.map(indexOf))
  return !isIndexed(job) || (indexes.size === active.length
    && [...indexes].every((index) => index !== undefined && index < (job.spec.completions ?? 0)))
}

interface Open {
  readonly sight: Sight
  made: number
  /** Uids. */
  deletes: ReadonlyArray<string>
  isPlanned: boolean
  /** True if the expectations were satisfied or had expired. */
  mayAct: boolean
  /** True if a write failed, so the counts may differ. */
  hasFailed: boolean
}

export const heardByPlans = ["sync.", "expectations.", "reflector.listed", "reflector.reported", "process.crashed",
  "process.stopped"]

type Stale = Extract<Line["event"], { readonly type: "sync.stale" }>

/** Tracks each controller's informer caches and current syncs. */
class Looks {
  readonly #history: History
  readonly #shown = new ByActor<number>()
  readonly #syncs = new ByActor<Open>()
  /** When expectations were set, by the process's clock, which stops while its machine is migrated. */
  readonly #expecting = new ByActor<number>()
  readonly #remembered = new Remembered()
  /** By key: the generation for which pods were missing during backoff. */
  readonly #waiting = new ByActor<number>()
  /** By resource and key: the newest revision in a response to the controller. */
  readonly #wrote = new ByActor<number>()

  constructor(history: History) {
    this.#history = history
  }

  /** Processes the event and returns the sync that it belongs to. */
  hear(line: Line): Open | undefined {
    const { actor, clock_ms, entity, event } = line
    this.#remembered.line(line)
    if (event.type === "process.crashed" || event.type === "process.stopped") {
      for (const all of [this.#shown, this.#syncs, this.#expecting, this.#waiting, this.#wrote]) {
        all.forget(event.process)
      }
    } else if (event.type === "reflector.listed" || event.type === "reflector.reported") {
      if (entity === "jobs" || entity === "pods") this.#shown.set(actor, entity, event.resourceVersion)
    }
    if (keyIn("job", entity) === undefined) return undefined
    if (event.type === "sync.began") this.#began(line, event.uid)
    else if (event.type === "sync.ended") this.#syncs.take(actor, entity)
    else if (event.type === "sync.stale" || event.type === "sync.failed") this.#waiting.take(actor, entity)
    else if (event.type === "sync.wrote") {
      const name = `${event.resource} ${entity}`
      this.#wrote.set(actor, name, Math.max(this.#wrote.get(actor, name) ?? 0, event.revision ?? 0))
    } else if (event.type === "expectations.set") this.#expecting.set(actor, entity, clock_ms)
    else if (event.type.startsWith("expectations.")) this.#expecting.take(actor, entity)
    return this.#syncs.get(actor, entity)
  }
  /** Describes what is wrong with a postponed sync. The chart checks that the cache is behind the named revision. */
  putOff({ actor, entity }: Line, { resource, shown, wrote }: Stale): string | undefined {
    const [last = 0, now] = [this.#wrote.get(actor, `${resource} ${entity}`), this.#shown.get(actor, resource)]
    return wrote <= last && shown === now ? undefined
      : `${entity} waits for ${resource} to go from ${shown} to ${wrote}, but it wrote at ${last} and is at ${now}`
  }
  #began(line: Line, uid: string): void {
    const { actor, entity } = line
    const at = (resource: string) => this.#history.at(this.#shown.get(actor, resource) ?? 0)
    const job = at("jobs").jobs.get(uid)
    if (job === undefined || isFinished(job)) return
    const sight = sightOf(job, at("pods").pods.by("owner", uid))
    this.#remembered.began(line, uid, sight.news)
    if (!areInOrder(sight)) return
    this.#syncs.set(actor, entity,
      { sight, made: 0, deletes: [], isPlanned: false, mayAct: false, hasFailed: false })
  }
  /** Stops checking this sync. */
  end({ actor, entity }: Line): void {
    this.#syncs.take(actor, entity)
  }

  /** Call when the sync plans its writes. */
  when(line: Line, { sight }: Open, creates: number): When {
    const { actor, at_ms, clock_ms, entity } = line
    const { generation } = sight.job.metadata
    const left_ms = this.#remembered.left_ms(line, epoch_ms + at_ms)
    const { calm, now } = this.#history
    // With more Jobs than workers, a sync may have to wait for a worker.
    const hasWaited = this.#waiting.take(actor, entity) === generation && calm.isUntouched
      && now.jobs.all().length <= workers
    if (creates === 0 && (left_ms ?? 0) > 0 && missingOf(sight) > 0) this.#waiting.set(actor, entity, generation!)
    const since_ms = this.#expecting.get(actor, entity) ?? -Infinity
    return { at_ms, hasWaited, left_ms, mayAct: clock_ms - since_ms > expectationsTimeout_ms }
  }
}

export const plansByItsSight = (history: History) => {
  const looks = new Looks(history)
  return (line: Line): Said => {
    const open = looks.hear(line)
    const { entity, event } = line
    if (event.type === "sync.stale" && keyIn("job", entity) !== undefined) return looks.putOff(line, event)
    if (open === undefined) return undefined
    if (event.type === "sync.failed") open.hasFailed = true
    let wrong: string | undefined
    if (event.type === "sync.planned") {
      const when = looks.when(line, open, event.creates)
      open.isPlanned = true
      open.deletes = event.deletes
      open.mayAct = when.mayAct
      if (!history.calm.doClocksAgree) return undefined
      wrong = wrongPlan(open.sight, event, when)
    } else if (event.type === "sync.wrote") {
      if (event.resource === "pods" && event.verb === "create") open.made++
      if (event.verb === "delete" && !open.deletes.includes(event.uid)) {
        return `${entity} deleted ${event.uid}, which it had not planned to delete`
      }
      // A write before the plan is an adoption or a release.
      if (!open.isPlanned) looks.end(line)
      if (event.resource !== "jobs" || event.subresource !== "status") return undefined
      looks.end(line)
      const job = history.now.jobs.written(event.uid, event.revision!)?.object
      wrong = open.hasFailed || job === undefined ? undefined
        : wrongCounts(open.sight, job, open) ?? wrongList(open.sight, job, open.mayAct)
    } else return undefined
    return wrong === undefined ? kept : `${entity} ${wrong}`
  }
}
