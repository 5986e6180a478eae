/**
 * Follows the work that is due in the committed state, on a clock that runs in every phase.
 *
 * A commit only marks its subjects. Their work is computed once a second, and most of it is done by then. Work that was
 * due at each of those samples may not have been due between them. So before it counts as overdue, the commits since it
 * first appeared are searched, the newest first, for the last state in which it was not due.
 */
import type { Line } from "#model/events.ts"
import { type ApiObject, keyOf, type Resource } from "#model/kinds.ts"
import type { Work } from "#model/specification.ts"
import { type History, isChange } from "#properties/framework/history.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { type Deadline, deadlineOf } from "#properties/framework/property/deadline.ts"
import type { Exemption, Missed, Obligation } from "#properties/framework/property/kinds.ts"
import type { Change } from "#properties/framework/specification/component.ts"

export interface Owed extends Work {
  /** What keeps anyone from doing the work now. */
  readonly obstacle?: Exemption | undefined
}

/** Work that has been due without a break. */
export interface Item {
  readonly work: Owed
  /** The commit that made it due. Until `verified` is set, the last commit before the first sample that found it. */
  since: Change
  /** The revision up to which the work is known to have been due without a break. */
  verified: number | undefined
  /** It cannot be overdue before this time. */
  nextCheck_ms: number
  /** True once its exemption has been passed on. */
  isCounted?: boolean
  /** The obligation as it was when it was last found overdue. */
  missed?: Obligation | undefined
}

export interface Duty {
  readonly of: Resource
  readonly subjectsAt: (line: Line) => Iterable<string> | "all"
  readonly isWaiting?: ((subject: ApiObject) => boolean) | undefined
  readonly subjectOf?: ((store: Stored, uid: string) => ApiObject | undefined) | undefined
  readonly lapsed?: (() => Iterable<readonly [uid: string, line: Line]>) | undefined
  readonly owed: (store: Stored, subject: ApiObject, changes?: ReadonlyArray<Change>) => Iterable<Owed>
  readonly obligationOf: (subject: ApiObject, item: Item) => Obligation
  /** When the component last made the write that does this work. */
  readonly done_ms: (subject: ApiObject, work: Work) => number
}

interface Subject {
  readonly uid: string
  object: ApiObject | undefined
  /** Its own commits, since the sample before its oldest work appeared. */
  changes: Array<Change>
  /** The revision at the last sample. */
  sampled: number
  items: ReadonlyArray<Item>
}

interface CurrentDeadline extends Deadline {
  readonly obligation: Obligation
}

export interface MissedWork extends Missed {
  readonly work: Work
}

const sample_ms = 1_000
/** No deadline is shorter. */
const firstCheck_ms = 4_000
/** A wait without a known end is examined again after this time. */
const recheck_ms = 30_000
/** A search through more commits ends early, and the work counts as due since the last one that it has tried. */
const searched_max = 5_000
/** Each costs a further view of its subject, which a large cluster cannot afford for every write. */
const judgedPerSample_max = 10
/** A check may run for days. */
const served_max = 10_000

const isSameWork = (a: Owed, b: Owed): boolean =>
  a.name === b.name && a.from_ms === b.from_ms && a.timer_ms === b.timer_ms && a.obstacle === b.obstacle

export const isListedCommit = ({ event }: Line): boolean => isChange(event) && event.resource !== "leases"

const hasObstacle = ({ work }: Item): boolean => work.obstacle !== undefined

const startOf_ms = ({ exempt = [], since_ms }: Obligation): number =>
  Math.max(since_ms, ...exempt.map(({ until_ms }) => until_ms))

/** The obligation with the time that had run by then, which later faults and leaders no longer change. */
const frozen = (obligation: Obligation, at_ms: number): Obligation => {
  const start_ms = Math.min(at_ms, startOf_ms(obligation))
  const elapsed_ms = obligation.running_ms!(start_ms, at_ms)
  return { ...obligation, running_ms: (from_ms) => elapsed_ms - Math.max(0, from_ms - start_ms) }
}

export class Deadlines {
  /** The obligations that were overdue at the events of the current batch. */
  readonly missed: Array<MissedWork> = []
  /** The uids of the subjects that have had work. */
  readonly served = new Set<string>()
  nextSample_ms = 0
  readonly #history: History
  readonly #duty: Duty
  readonly #subjects = new Map<string, Subject>()
  /** The commits that concern all subjects. */
  #shared: Array<Change> = []
  #sharedTail: { readonly after: number; readonly changes: ReadonlyArray<Change> } | undefined
  /** The uids of the subjects that have overdue work. */
  readonly #late = new Set<string>()
  /** By a subject's uid and the type of a write: the work that the first such write since the last sample did. */
  readonly #done = new Map<string, ReadonlyArray<string>>()
  #revision = 0

  constructor(history: History, duty: Duty) {
    this.#history = history
    this.#duty = duty
  }

  /** Call before anything else takes note of the event. Returns true if it has taken a sample. */
  before(line: Line): boolean {
    if (line.at_ms < this.nextSample_ms) return false
    this.nextSample_ms = line.at_ms + sample_ms
    if (this.#done.size > 0) this.#done.clear()
    this.#markLapsed()
    if (this.#subjects.size > 0) this.#history.justBefore(() => this.#sample(line))
    return true
  }

  /**
   * The names of the work that was due before the current event, and that a write of this type does. Call it before
   * `after`. A sync may make hundreds of writes, so they share the answer for the first. Undefined if it is unknown.
   */
  workDoneBy(subject: ApiObject, type: string): ReadonlyArray<string> | undefined {
    const { uid } = subject.metadata
    const known = this.#done.get(`${uid} ${type}`)
    if (known !== undefined || this.#done.size >= judgedPerSample_max) return known
    const { now } = this.#history
    const owed = this.#history.justBefore(() => {
      // A subject that need not have an object is known by its name.
      const before = this.#objectIn(now, uid) ?? this.#objectIn(now, subject.metadata.name)
      return before && [...this.#duty.owed(now, before)]
    })
    if (owed === undefined) return undefined
    const names = owed.filter(({ write }) => write === type).map(({ name }) => name)
    if (names.length > 0) this.#noteServed(uid)
    this.#done.set(`${uid} ${type}`, names)
    return names
  }

  #noteServed(uid: string): void {
    if (this.served.size < served_max) this.served.add(uid)
  }

  /** Call after the component's attempts have taken note of the event. Returns the subjects that it concerns. */
  after(line: Line): Iterable<string> | "all" {
    const { entity, event } = line
    if (!isChange(event) || event.resource === "leases") return []
    const change: Change = { line, revision: event.revision }
    const named = this.#duty.subjectsAt(line)
    const affected = named === "all" || Array.isArray(named) ? named : [...named]
    this.#revision = event.revision
    if (affected !== "all") for (const uid of affected) this.#mark(uid, change)
    else {
      if (event.resource === this.#duty.of) this.#mark(entity, change)
      if (this.#subjects.size > 0) this.#shared.push(change)
      this.#sharedTail = undefined
    }
    // The commit that ends overdue work is the event to report.
    for (const uid of this.#late) this.#update(line, uid, this.#subjects.get(uid)!)
    return affected
  }

  /** Like `after`, for one of the component's other events. */
  afterOther(line: Line): void {
    const affected = this.#duty.subjectsAt(line)
    for (const uid of affected === "all" ? this.#subjects.keys() : affected) this.#markOther(uid, line)
    for (const uid of this.#late) this.#update(line, uid, this.#subjects.get(uid)!)
  }

  #markLapsed(): void {
    if (this.#duty.lapsed !== undefined) for (const [uid, line] of this.#duty.lapsed()) this.#markOther(uid, line)
  }

  #markOther(uid: string, line: Line): void {
    this.#mark(uid, { line, revision: this.#revision })
    const subject = this.#subjects.get(uid)!
    subject.sampled = Math.min(subject.sampled, this.#revision - 1)
  }

  #mark(uid: string, change: Change): void {
    const subject = this.#subjects.get(uid)
    if (subject !== undefined) subject.changes.push(change)
    else this.#subjects.set(uid, { uid, object: undefined, changes: [change], sampled: 0, items: [] })
  }

  #objectIn(store: Stored, uid: string): ApiObject | undefined {
    return this.#duty.subjectOf === undefined ? store[this.#duty.of].get(uid) : this.#duty.subjectOf(store, uid)
  }

  #changesOf(subject: Subject, after: number): ReadonlyArray<Change> {
    const tail = (changes: ReadonlyArray<Change>): ReadonlyArray<Change> =>
      changes.slice(changes.findLastIndex(({ revision }) => revision <= after) + 1)
    // Most waiting subjects were sampled together, and so get the same list.
    if (this.#sharedTail?.after !== after) this.#sharedTail = { after, changes: tail(this.#shared) }
    const shared = this.#sharedTail.changes
    const own = tail(subject.changes)
    if (own.length === 0) return shared
    return shared.length === 0 ? own : [...new Set([...shared, ...own])].sort((a, b) => a.revision - b.revision)
  }

  /** The subject as it is now. It changes nothing, so a deadline does not depend on when it is polled. */
  #current(uid: string, subject: Subject): Pick<Subject, "items" | "object"> {
    const last = Math.max(subject.changes.at(-1)?.revision ?? 0, this.#shared.at(-1)?.revision ?? 0)
    if (last <= subject.sampled) return subject
    const { now } = this.#history
    const object = this.#objectIn(now, uid)
    if (object === undefined) return { object, items: [] }
    const wasIdle = subject.object === object && subject.items.every(hasObstacle)
    const changes = wasIdle ? this.#changesOf(subject, subject.sampled) : undefined
    const items = Array.from(this.#duty.owed(now, object, changes), (work): Item => {
      const before = subject.items.find((item) => isSameWork(item.work, work))
      if (before !== undefined) return { ...before, work }
      const since = [subject.changes.at(-1), this.#shared.at(-1)].find((change) => change?.revision === last)!
      return { work, since, verified: undefined, nextCheck_ms: since.line.at_ms + firstCheck_ms }
    })
    return { object, items }
  }

  #update(line: Line, uid: string, subject: Subject): void {
    const { items, object } = this.#current(uid, subject)
    if (items === subject.items) return
    for (const { missed, work } of subject.items) {
      const isStillDue = items.some((item) => isSameWork(item.work, work))
      if (missed !== undefined && !isStillDue) this.#end(line, subject.object!, work, missed)
    }
    if (items.every(hasObstacle)) subject.changes = []
    Object.assign(subject, { items, object, sampled: this.#revision })
  }

  #sample(line: Line): void {
    let needsShared = false
    this.#late.clear()
    for (const [uid, subject] of this.#subjects) {
      this.#update(line, uid, subject)
      const { items, object } = subject
      for (const item of items) if (line.at_ms >= item.nextCheck_ms) this.#check(line, subject, item)
      if (items.some(({ missed }) => missed !== undefined)) this.#late.add(uid)
      if (items.length > 0) this.#noteServed(object!.metadata.uid)
      needsShared ||= !items.every(hasObstacle)
      if (items.length === 0 && (object === undefined || this.#duty.isWaiting?.(object) !== true)) {
        this.#subjects.delete(uid)
      }
    }
    if (!needsShared && this.#shared.length > 0) this.#shared = []
    this.#sharedTail = undefined
  }

  #check(line: Line, subject: Subject, item: Item): void {
    const { at_ms } = line
    item.nextCheck_ms = Infinity
    // Other deadlines count from the end of the faults, and are checked only then.
    if (!this.#history.requests.hasFaults) return
    const { exemptions, obligation, state } = this.#deadlineOf(subject, subject.object!, item, at_ms)
    const before = item.missed
    item.missed = state === "overdue" ? frozen(obligation, at_ms) : undefined
    item.nextCheck_ms = Math.min(startOf_ms(obligation) + obligation.within_ms, at_ms + recheck_ms)
    if (item.missed !== undefined) this.missed.push({ line, work: item.work, obligation: item.missed })
    else if (before !== undefined) this.#end(line, subject.object!, item.work, before)
    else if (exemptions.length > 0 && item.isCounted !== true) {
      item.isCounted = true
      this.missed.push({ line, work: item.work, obligation: frozen(obligation, at_ms) })
    }
  }

  #end(line: Line, object: ApiObject, work: Work, missed: Obligation): void {
    const last = this.missed.findLastIndex((other) => other.obligation === missed && other.line === line)
    if (last >= 0) this.missed.splice(last, 1)
    const isRepaired = this.#duty.done_ms(object, work) >= missed.since_ms + missed.within_ms
    this.missed.push({ line, work, obligation: { ...missed, ended: { at_ms: line.at_ms, isRepaired } } })
  }

  #deadlineOf(subject: Subject, object: ApiObject, item: Item, now_ms: number): CurrentDeadline {
    const current = (): CurrentDeadline => {
      const obligation = this.#duty.obligationOf(object, item)
      const { exemptions, state } = deadlineOf(this.#history, obligation, -Infinity, now_ms)
      return { obligation, exemptions, state }
    }
    const unverified = current()
    if (unverified.state !== "overdue") return unverified
    this.#verify(subject, item)
    return current()
  }

  /** Only the store has a past. So after any other event that concerns the subject, the work counts as newly due. */
  #verify(subject: Subject, item: Item): void {
    const isDueAt = (revision: number): boolean => {
      const store = this.#history.at(revision)
      const object = this.#objectIn(store, subject.uid)
      return object !== undefined && [...this.#duty.owed(store, object)].some((work) => isSameWork(work, item.work))
    }
    const changes = this.#changesOf(subject, item.verified ?? 0).slice(-searched_max)
    let cause = item.verified === undefined ? undefined : item.since
    // A lapse comes with an older event, such as the last heartbeat, so a commit before it may be the later cause.
    for (const change of changes.toReversed()) {
      const isCommit = isListedCommit(change.line)
      const isLater = cause === undefined || change.line.seq > cause.line.seq
      if (isCommit && !isLater) break
      if (isLater && (!isCommit || !isDueAt(change.revision - 1))) cause = change
    }
    item.since = cause ?? changes[0] ?? item.since
    item.verified = changes.at(-1)?.revision ?? item.verified ?? item.since.revision
  }

  /** Yields the work that is due now, or will be once a timer has run out. */
  *open(): Generator<{ readonly subject: ApiObject; readonly item: Item; readonly obligation: Obligation }> {
    const now_ms = this.#history.end_ms ?? this.#history.at_ms
    this.#markLapsed()
    for (const [uid, subject] of this.#subjects) {
      const { items, object } = this.#current(uid, subject)
      for (const stored of items) {
        const item = { ...stored }
        const current = this.#deadlineOf(subject, object!, item, now_ms).obligation
        // A deadline that was missed stays missed, although a write has started it again since the last sample.
        const hasRestarted = item.missed !== undefined && current.since_ms > item.missed.since_ms
        const obligation = hasRestarted ? item.missed! : current
        if (item.work.isPeriodic !== true || startOf_ms(obligation) <= now_ms)
          yield { subject: object!, item, obligation }
      }
    }
  }

  /** The keys of the subjects that had work at the last sample, or have changed since. */
  get keys(): ReadonlySet<string> {
    const busy = [...this.#subjects.values()].filter(({ items }) => items.length > 0)
    return new Set(busy.map(({ object }) => keyOf(object!)))
  }
}
