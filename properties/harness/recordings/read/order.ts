/**
 * Puts the events of concurrent watches in the order in which they happened.
 *
 * Revisions rise within a watch and are comparable between the watches of one etcd. A change is released when every
 * open watch has passed it, or when arrivals are so far ahead that nothing older is expected. A closed watch is waited
 * for, since it may resume. A change that comes later than that is a straggler, and ends the segment. Events (the
 * resource) may have an etcd of their own, so they keep the place at which they arrived.
 */
import { KeyedQueue } from "#harness/recordings/read/keyed-queue.ts"
import { type Change, type Observation, positionOf } from "#harness/recordings/read/observations.ts"

const ahead_ms = 5_000 // ASSUMED: 70 ms was the most that was seen on a loaded machine
/** A watch has delivered whatever reached the other watches this long before it closed. */
const inFlight_ms = 1_000 // ASSUMED: 70 ms was the most that was seen
/** A closed watch resumes within this time, or begins again with a list. */
const resumeTimeout_ms = 30_000 // ASSUMED

type Sorted = Exclude<Extract<Observation, { readonly revision: number }>, { readonly what: "opened" | "passed" }>
const isSorted = (observation: Observation): observation is Sorted =>
  "revision" in observation && observation.what !== "opened" && observation.what !== "passed"

interface Stream {
  /** The watch has delivered everything up to this revision. */
  passed: number
  /** Undefined while the watch is open. */
  closedAt_ms: number | undefined
  /** The revision that the other watches had reached shortly before this one closed. 0 while it delivers. */
  revisionAtClose: number
  /** When the watch resumed. The changes that it missed may still be in flight. */
  resumedAt_ms: number
  /** True if the watch cannot resume without a new list. */
  isLost: boolean
}

/** Remembers the newest revision, and which revision was the newest `inFlight_ms` ago. */
class RecentRevisions {
  /** Oldest first. At most one entry is older than `inFlight_ms`. */
  readonly #newest: Array<{ readonly at_ms: number; readonly revision: number }> = []

  note(at_ms: number, revision: number): void {
    if (revision <= (this.#newest.at(-1)?.revision ?? 0)) return
    this.#newest.push({ at_ms, revision })
    while (this.#newest.length > 1 && at_ms - this.#newest[1]!.at_ms > inFlight_ms) this.#newest.shift()
  }
  get newest(): number {
    return this.#newest.at(-1)?.revision ?? 0
  }
  before(at_ms: number): number {
    return this.#newest.findLast((one) => at_ms - one.at_ms > inFlight_ms)?.revision ?? 0
  }
}

export interface Options {
  readonly ahead_ms?: number
  /** For audit logs: revisions do not rise and there are no lists, so only time releases a change. */
  readonly isUnsorted?: true
}

export class Order {
  readonly #held = new KeyedQueue<Sorted>()
  readonly #streams = new Map<string, Stream>()
  readonly #recentRevisions = new RecentRevisions()
  readonly #ahead_ms: number
  readonly #isUnsorted: boolean
  /** The last revision released. */
  #releasedRevision = 0
  #now_ms = -Infinity
  /** By this time every watch is expected to have appeared. */
  #firstReleaseAt_ms: number | undefined
  #hasBegun = false
  /** The changes that arrived after later ones had been released. */
  stragglers = 0

  constructor(options: Options = {}) {
    this.#ahead_ms = options.ahead_ms ?? ahead_ms
    this.#isUnsorted = options.isUnsorted === true
  }

  /** Appends to `into`, in order, whatever this arrival releases. */
  onEvent(observation: Observation, into: Array<Observation>): void {
    this.#now_ms = Math.max(this.#now_ms, observation.at_ms)
    this.#firstReleaseAt_ms ??= observation.at_ms + this.#ahead_ms
    const one = this.#updateStream(observation)
    if (!isSorted(one)) into.push(one)
    // An initial observation may have any revision, so it is never a straggler.
    else if (one.what === "change" && positionOf(one) < this.#releasedRevision
      && one.isAfterHole !== true) this.#releaseStraggler(one, into)
    else this.#hold(one)
    if (this.#now_ms >= this.#firstReleaseAt_ms) this.#releaseDue(into)
  }

  end(into: Array<Observation>): void {
    this.#begin(into)
    while (this.#held.first !== undefined) this.#releaseFirst(into)
  }

  #hold(observation: Sorted): void {
    this.#held.add(positionOf(observation), observation)
  }
  /** The first segment waits for the list of every resource. */
  #begin(into: Array<Observation>): void {
    if (this.#hasBegun || this.#isUnsorted) return
    this.#hasBegun = true
    // The time of the first record. A later one would shorten every wait that began in the lists.
    const at_ms = (this.#firstReleaseAt_ms ?? 0) - this.#ahead_ms
    for (const [resource, { passed }] of this.#streams) {
      if (passed === 0) continue
      into.push({ what: "gap", at_ms, where: "", resource, revision: 0, why: "it has not been listed" })
    }
  }
  #releaseDue(into: Array<Observation>): void {
    this.#begin(into)
    if (this.#held.first === undefined) return
    const [passed, holdTime_ms] = this.#releaseBounds()
    for (let first = this.#held.first; first !== undefined; first = this.#held.first) {
      if (positionOf(first) > passed && this.#now_ms - first.at_ms < holdTime_ms) break
      this.#releaseFirst(into)
    }
  }
  #releaseFirst(into: Array<Observation>): void {
    const observation = this.#held.take()
    this.#releasedRevision = Math.max(this.#releasedRevision, positionOf(observation))
    into.push(observation)
  }
  #releaseStraggler(observation: Change, into: Array<Observation>): void {
    this.stragglers++
    const { at_ms, resource, revision, where } = observation
    const why = `revision ${revision} of ${resource} arrived after revision ${this.#releasedRevision} had been checked`
    into.push({ what: "straggled", at_ms, where, why }, observation)
  }

  /** Updates the state of the event's watch. A gap gets the revision that its watch had reached. */
  #updateStream(observation: Observation): Observation {
    if (!("resource" in observation)) return observation
    if (observation.resource === "events") return { ...observation,
      position: Math.max(this.#recentRevisions.newest, this.#releasedRevision) }
    let stream = this.#streams.get(observation.resource)
    if (stream === undefined) {
      this.#streams.set(observation.resource,
        stream = { passed: 0, closedAt_ms: undefined, resumedAt_ms: -Infinity, revisionAtClose: 0,
        isLost: true })
    }
    if (observation.what === "closed") {
      stream.closedAt_ms ??= observation.at_ms
      if (!stream.isLost) stream.revisionAtClose =
        Math.max(stream.passed, this.#recentRevisions.before(observation.at_ms))
      return observation
    }
    if (observation.what === "gap") {
      stream.isLost = true
      return { ...observation, revision: Math.max(stream.passed, stream.revisionAtClose) }
    }
    if (stream.closedAt_ms !== undefined) stream.resumedAt_ms = observation.at_ms
    stream.closedAt_ms = undefined
    if (observation.what === "listed") {
      // A second list implies a gap, even without an ERROR event.
      if (!stream.isLost) this.#hold(this.#gapIn(observation.resource, stream, observation,
        "the watch began again with a list"))
      stream.isLost = false
    }
    stream.passed = Math.max(stream.passed, observation.revision)
    // The watch has resumed without loss.
    if (observation.what === "change") stream.revisionAtClose = 0
    this.#recentRevisions.note(observation.at_ms, observation.revision)
    return observation
  }
  #gapIn(resource: string, { passed, revisionAtClose }: Stream, { at_ms, where }: Observation, why: string): Sorted {
    return { what: "gap", at_ms, where, resource, revision: Math.max(passed, revisionAtClose), why }
  }

  /** The revision that every watch has passed, and how long later changes are held. */
  #releaseBounds(): readonly [passed: number, holdTime_ms: number] {
    let passed = Infinity
    let holdTime_ms = this.#ahead_ms
    for (const [resource, stream] of this.#streams) {
      passed = Math.min(passed, stream.passed)
      if (this.#now_ms - stream.resumedAt_ms < this.#ahead_ms) holdTime_ms = resumeTimeout_ms
      if (stream.closedAt_ms === undefined) continue
      if (this.#now_ms - stream.closedAt_ms < resumeTimeout_ms) holdTime_ms = resumeTimeout_ms
      else if (!stream.isLost) {
        stream.isLost = true
        this.#hold({ what: "gap", at_ms: this.#now_ms, where: "", resource,
          revision: Math.max(stream.passed, stream.revisionAtClose), why: "its watch closed and did not resume" })
      } else if (this.#now_ms - stream.closedAt_ms >= 2 * resumeTimeout_ms) {
        this.#streams.delete(resource)
        this.#hold({ what: "gap", at_ms: this.#now_ms, where: "", resource, revision: stream.passed,
          isForGood: true, why: "its watch did not resume" })
      }
    }
    return [this.#isUnsorted ? -Infinity : passed, holdTime_ms]
  }
}
