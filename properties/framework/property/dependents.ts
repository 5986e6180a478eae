/** Finds the objects for which a user's property must be evaluated again, because what it read has changed. */
import type { Line } from "#model/events.ts"
import { type Reads, time, type Topic, topicsOf } from "#properties/framework/property/reads.ts"

/** Deviates: A property that reads the time is evaluated at an event, and at most this often. */
const tick_ms = 100

export interface Dependent<Subject> {
  readonly subject: Subject
  /** The event that gave the object this version. */
  readonly line: Line
}

interface Entry<Subject> extends Dependent<Subject> {
  readonly topics: ReadonlyArray<Topic>
}

const none: ReadonlyArray<never> = []

export class Dependents<Subject> {
  readonly #reads: Reads
  /** By uid. */
  readonly #entries = new Map<string, Entry<Subject>>()
  readonly #uidsByTopic = new Map<Topic, Set<string>>()
  #ticked_ms = -Infinity

  constructor(reads: Reads) {
    this.#reads = reads
  }

  /** Runs the callbacks for an object. What they read replaces what they have read for it before. */
  evaluate<Result>({ line, subject }: Dependent<Subject>, callbacks: () => Result): Result {
    const uid = line.entity
    this.forget(uid)
    this.#reads.clear()
    const result = callbacks()
    if (this.#reads.topics.size === 0) return result
    const topics = [...this.#reads.topics]
    this.#entries.set(uid, { line, subject, topics })
    for (const topic of topics) this.#uidsByTopic.set(topic, (this.#uidsByTopic.get(topic) ?? new Set()).add(uid))
    return result
  }

  forget(uid: string): void {
    for (const topic of this.#entries.get(uid)?.topics ?? none) this.#uidsByTopic.get(topic)!.delete(uid)
    this.#entries.delete(uid)
  }

  /** Omits the object that the event itself changes. */
  affectedBy(line: Line): ReadonlyArray<Dependent<Subject>> {
    if (this.#entries.size === 0) return none
    const isTick = line.at_ms >= this.#ticked_ms + tick_ms
    if (isTick) this.#ticked_ms = line.at_ms
    const uids = new Set<string>()
    for (const topic of isTick ? [time, ...topicsOf(line)] : topicsOf(line)) {
      for (const uid of this.#uidsByTopic.get(topic) ?? none) uids.add(uid)
    }
    return Array.from(uids, (uid) => this.#entries.get(uid)!).filter((entry) => entry.line !== line)
  }
}
