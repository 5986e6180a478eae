/** State that several etcd properties share: the committed history, the running members and the open watches. */
import type { Line } from "#model/events.ts"
import { hasPrefix } from "#model/objects/prefix.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import type { History } from "#properties/framework/history.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"

export interface Revision {
  readonly revision: number
  readonly keys: ReadonlyArray<string>
  readonly at_ms: number
}

/** The revision and key, if the event changes the committed history. */
export const changeOf = (line: Line): { readonly revision: number; readonly key: string } | undefined => {
  if (line.actor !== "etcd") return undefined
  const { event } = line
  return event.type === "object.created" || event.type === "object.updated" || event.type === "object.deleted"
    || event.type === "history.marked" ? event : undefined
}

export const revisionEvents = ["object.created", "object.updated", "object.deleted", "history.marked"] as const

/**
 * A part of the history: the committed revisions in order. A revision gains keys as its events arrive. A large cluster
 * has millions, so each takes four array slots and no object.
 */
export class Revisions {
  readonly hears = revisionEvents
  readonly #moment: Moment
  readonly #seqs: Array<number> = []
  readonly #revisions: Array<number> = []
  /** Most revisions have a single key. */
  readonly #keys: Array<string | Array<string>> = []
  readonly #at_ms: Array<number> = []

  constructor(moment: Moment) {
    this.#moment = moment
  }

  onEvent(line: Line): void {
    const change = changeOf(line)
    if (change === undefined) return
    const last = this.#revisions.length - 1
    if (this.#revisions[last] === change.revision) {
      const keys = this.#keys[last]!
      if (typeof keys === "string") this.#keys[last] = [keys, change.key]
      else keys.push(change.key)
    } else {
      this.#seqs.push(line.seq)
      this.#revisions.push(change.revision)
      this.#keys.push(change.key)
      this.#at_ms.push(line.at_ms)
    }
  }
  /** True if the revision at that position was committed by the current event. */
  #exists(position: number): boolean {
    return position < this.#seqs.length && this.#seqs[position]! <= this.#moment.seq
  }
  at(position: number): Revision | undefined {
    if (!this.#exists(position)) return undefined
    const keys = this.#keys[position]!
    return { revision: this.#revisions[position]!, at_ms: this.#at_ms[position]!,
      keys: typeof keys === "string" ? [keys] : keys }
  }
  /** The position of the first revision that is at least `revision`. */
  position(revision: number): number {
    const first = this.#revisions[0]
    let position = first === undefined ? 0 : Math.max(0, Math.min(this.#revisions.length, revision - first))
    // Another store may skip revisions.
    while (position > 0 && this.#revisions[position - 1]! >= revision) position--
    return position
  }
  has(revision: number, key: string): boolean {
    const found = this.at(this.position(revision))
    return found?.revision === revision && found.keys.includes(key)
  }
  /** The first position from `position` on whose revision is at least `start` and has a key with that prefix. */
  next(position: number, start: number, prefix: string): number {
    let place = position
    while (this.#exists(place) && (this.#revisions[place]! < start || !this.#isUnder(place, prefix))) place++
    return place
  }
  #isUnder(position: number, prefix: string): boolean {
    const keys = this.#keys[position]!
    return typeof keys === "string" ? hasPrefix(keys, prefix) : keys.some((key) => hasPrefix(key, prefix))
  }
}

export const watchEvents = ["etcdWatch.", "process.crashed", "process.stopped"]

type Sent = Extract<Line["event"], { readonly type: "etcdWatch.sent" }>

export interface OpenWatch {
  readonly prefix: string
  /** The start revision, which may not be committed yet. */
  readonly start: number
  /** Everything before this position of the history was sent, or does not match. */
  at: number
}

/** Follows every open watch along the history. */
export class Watches {
  readonly history: Revisions
  readonly open = new ByActor<OpenWatch>()

  constructor(history: History) {
    this.history = history.part(Revisions)
  }

  /** The next revision that the watch has to send, if it is committed already. */
  next(watch: OpenWatch): Revision | undefined {
    watch.at = this.history.next(watch.at, watch.start, watch.prefix)
    return this.history.at(watch.at)
  }
  /** Describes the violation in the event, if any, and which watch guarantee it concerns. */
  onEvent(line: Line): { readonly kind: "reliable" | "bookmarkable"; readonly text: string } | undefined {
    const { actor, entity, event } = line
    switch (event.type) {
      case "etcdWatch.opened": {
        const start = event.startRevision === 0 ? event.revision + 1 : event.startRevision
        this.open.set(actor, entity, { prefix: event.prefix, start, at: this.history.position(start) })
        return undefined
      }
      case "etcdWatch.sent": {
        const watch = this.open.get(actor, entity)
        const text = watch === undefined ? undefined : this.#sent(watch, event)
        return text === undefined ? undefined : { kind: "reliable", text: `${actor} watch ${entity} sent ${text}` }
      }
      case "etcdWatch.progressed": {
        const watch = this.open.get(actor, entity)
        const due = watch === undefined ? undefined : this.next(watch)
        return due === undefined || due.revision > event.revision ? undefined : { kind: "bookmarkable",
          text: `${actor} watch ${entity} reported progress to ${event.revision} before sending revision ` +
            due.revision }
      }
      case "etcdWatch.canceled":
      case "etcdWatch.closed":
        this.open.take(actor, entity)
        return undefined
      case "process.crashed":
      case "process.stopped":
        this.open.forget(event.process)
        return undefined
      default:
        return undefined
    }
  }

  #sent(watch: OpenWatch, { keys, revision }: Sent): string | undefined {
    const due = this.next(watch)
    if (due === undefined) return `revision ${revision}, which is not committed or was sent before`
    watch.at++
    const expectedKeys = due.keys.length === 1 ? due.keys : due.keys.filter((key) => key.startsWith(watch.prefix))
    if (due.revision !== revision) return `revision ${revision} before ${due.revision} (${expectedKeys.join(", ")})`
    return expectedKeys.length === keys.length && expectedKeys.every((key) => keys.includes(key)) ? undefined
      : `${keys.join(", ")} of revision ${due.revision}, which changed ${expectedKeys.join(", ")}`
  }
}

export const memberEvents = ["run.started", "process.", "raft.", "entry.applied", "snapshot.installed", "phase.began"]

/** Which members run, on which machines, and which of them an active fault blocks. */
export class Members {
  size = 0
  readonly running = new Set<string>()
  readonly paused = new Set<string>()
  readonly applied = new Map<string, number>()
  readonly #machineOf = new Map<string, string>()
  #frozen: ReadonlySet<string> = new Set()
  /** False with the abstract store, whose endpoints serve as soon as they start. */
  #hasRaft = true
  phase = "safety"
  /** When the phase or the set of working members last changed. */
  since: Pick<Line, "at_ms" | "seq"> = { at_ms: 0, seq: 0 }

  onEvent(line: Line): void {
    const { actor, event } = line
    switch (event.type) {
      case "run.started":
        this.#hasRaft = event.store === undefined
        return
      case "process.started":
        if (!event.process.startsWith("etcd/")) return
        this.#machineOf.set(event.process, actor.slice("machine/".length))
        if (!this.#hasRaft) this.running.add(event.process)
        return
      case "raft.recovered":
        this.size = event.members
        this.running.add(actor)
        this.applied.set(actor, event.applied)
        this.since = line
        return
      case "process.crashed":
      case "process.stopped":
        this.paused.delete(event.process)
        if (this.running.delete(event.process)) this.since = line
        return
      case "process.paused":
        this.paused.add(event.process)
        return
      case "process.resumed":
        if (this.paused.delete(event.process)) this.since = line
        return
      case "entry.applied":
      case "snapshot.installed":
        this.applied.set(actor, event.index)
        return
      case "phase.began":
        this.phase = event.phase
        this.#frozen = new Set(event.frozen)
        this.since = line
        return
      default:
    }
  }
  isFree(member: string): boolean {
    return this.running.has(member) && !this.paused.has(member) && !this.#frozen.has(this.#machineOf.get(member) ?? "")
  }
  /** True if a majority of raft members runs and is free of faults. */
  get canWork(): boolean {
    if (this.phase === "safety" || !this.#hasRaft) return false
    let free = 0
    for (const member of this.running) if (this.isFree(member)) free++
    return free * 2 > this.size
  }
}
