/**
 * controller/recent: what a controller may have had before its eyes. It acts on copies that are a little old, so a
 * write is held against all that its objects have been for a while. Where that while is not wholly known (a recording
 * has just begun), or somebody new has just begun to lead, who may act on what another had under way, nothing is
 * judged; nor while an informer is known to have been cut off for longer than that, nor what etcd took longer to write.
 *
 * Leans on committed objects alone, so that a recorded cluster can be judged.
 */
import type { Line } from "#model/events.ts"
import type { Lease } from "#model/objects/lease.ts"
import { ByActor } from "#properties/by-actor.ts"
import type { Moment, Version, View } from "#properties/history/kept.ts"
import { type History, isChange, type Part } from "#properties/history.ts"

/** A watch's delay, a sync, and its requests one after the other. */
export const lag_ms = 10_000 // ASSUMED
/** Whoever was stopped and has not noticed that it leads no more writes for so long after another has taken over. */
const handover_ms = 60_000 // ASSUMED

const controllerManagers = "kube-system/kube-controller-manager"

/** From opening a watch to hearing that its place is forgotten. */
const refused_ms = 1_000 // ASSUMED

const asked_max = 8 // ASSUMED: more writes to one object hardly come in one batch.

interface Since {
  readonly seq: number
  readonly at_ms: number
}
interface CutOff {
  readonly at_ms: number
  readonly until_ms: number
}

/** What the controllers of a queue look at; of others all that their process watches. */
const looksAt: Readonly<Record<string, ReadonlyArray<string>>> = {
  replicaset: ["replicasets", "pods"], job: ["jobs", "pods"], deployment: ["deployments", "replicasets", "pods"]
}

/** Written all the time, and never told by informers. */
const untold: ReadonlySet<string> = new Set(["leases", "events"])

interface Look {
  readonly seq: number
  /** What is written later may follow from something older than copies should be. */
  readonly until_ms: number
}

const looks_max = 16 // ASSUMED: more at one object hardly come in one batch.

/**
 * What a controller writes follows from what it saw when it looked. That is older than it may be where its requests
 * took long, or where its copies were old: an API server whose member of etcd is out of reach shows old ones for 45 s,
 * and nobody's watch ends. Informers say what they show before a controller looks.
 */
class Copies {
  /** By resource: its changes of the last while, and the last one before. */
  readonly #late = new Map<string, Array<{ readonly revision: number; readonly at_ms: number }>>()
  readonly #settled = new Map<string, number>()
  /** By actor and resource: the revision that its informer shows. */
  readonly #shown = new ByActor<number>()
  /** By uid: the last looks at it. */
  readonly #looks = new Map<string, Array<Look>>()

  hear({ actor, at_ms, entity, event, seq }: Pick<Line, "actor" | "at_ms" | "entity" | "event" | "seq">): void {
    if (event.type === "reflector.listed" || event.type === "reflector.reported") {
      this.#shown.set(actor, entity, event.resourceVersion)
    } else if (event.type === "sync.began") {
      const until_ms = this.#areGoodUntil_ms(actor, looksAt[entity.slice(0, entity.indexOf(":"))], at_ms)
      const looks = this.#looks.get(event.uid)
      if (looks === undefined) this.#looks.set(event.uid, [{ seq, until_ms }])
      else if (looks.push({ seq, until_ms }) > looks_max) looks.shift()
    } else if (isChange(event) && event.type !== "object.seen" && !untold.has(event.resource)) {
      this.#settledAt(event.resource, at_ms)
      const late = this.#late.get(event.resource)
      if (late === undefined) this.#late.set(event.resource, [{ revision: event.revision, at_ms }])
      else late.push({ revision: event.revision, at_ms })
    }
  }

  /** Until the first change that they do not show is as old as that. */
  #areGoodUntil_ms(actor: string, resources: ReadonlyArray<string> | undefined, at_ms: number): number {
    let until_ms = at_ms + lag_ms
    for (const [resource, revision] of this.#shown.of(actor)) {
      if (resources?.includes(resource) === false) continue
      if (revision < this.#settledAt(resource, at_ms)) return -Infinity
      // Of what others look at informers tell some seconds late.
      const late = resources === undefined ? [] : this.#late.get(resource) ?? []
      for (let place = late.length - 1; place >= 0 && late[place]!.revision > revision; place--) {
        until_ms = Math.min(until_ms, late[place]!.at_ms + lag_ms)
      }
    }
    return until_ms
  }

  /** Its last change that everybody should have been shown. */
  #settledAt(resource: string, at_ms: number): number {
    const late = this.#late.get(resource) ?? []
    while (late.length > 0 && at_ms - late[0]!.at_ms > lag_ms) this.#settled.set(resource, late.shift()!.revision)
    return this.#settled.get(resource) ?? 0
  }

  /** What is written at that time follows from the last look before it; of others' controllers no looks are told. */
  wereOld(uid: string, at_ms: number, seq: number): boolean {
    const last = this.#looks.get(uid)?.findLast((look) => look.seq <= seq)
    return last !== undefined && at_ms > last.until_ms
  }
}

/** Of whom it is not known what they were before, and when the controllers' lease last passed to another. */
export class Eyes implements Part {
  readonly hears = ["object.seen", "object.updated", "reflector.watchEnded", "reflector.failed", "reflector.watched",
    "reflector.listed", "reflector.reported", "sync.began", "process.paused", "process.resumed", "kv.invoked",
    "process.crashed", "process.stopped", "fault.injected", "fault.ended", "watchCache.resumed",
    "object.created", "object.deleted"] as const
  readonly #moment: Moment
  readonly #handovers: Array<{ readonly seq: number; readonly at_ms: number }> = []
  readonly #sights = new Map<string, number>()
  /** Informers of controllers that have no watch, or stand still, since when; and the times that are over. */
  readonly #without = new Map<string, Since>()
  /** How the last such time of each ended: a watch that is refused as soon as it is open was none. */
  readonly #ended = new Map<string, { readonly since: Since; readonly until_ms: number }>()
  readonly #cutOffs: Array<CutOff> = []
  /** API servers and controller managers that stand still, since when; and the times that are over. */
  readonly #still = new Map<string, number>()
  readonly #stood: Array<CutOff> = []
  /** By key: the last revisions of it that somebody wanted to write over, and since when. Lines come in batches. */
  readonly #asked = new Map<string, Array<{ readonly over: number; readonly at_ms: number }>>()
  readonly #copies = new Copies()

  constructor(moment: Moment) {
    this.#moment = moment
  }

  hear({ actor, at_ms, entity, event, seq }: Line): void {
    if (event.type === "kv.invoked") {
      if (event.kind !== "get") this.#ask(event.key, event.expected ?? 0, at_ms)
      return
    }
    this.#copies.hear({ actor, at_ms, entity, event, seq })
    if (event.type === "object.seen") this.#sights.set(entity, at_ms)
    // A server whose member is out of reach hears nothing, and notices late; nobody tells since when.
    if (event.type === "watchCache.resumed") this.#cutOffs.push({ at_ms: -Infinity, until_ms: at_ms })
    if (event.type === "fault.injected" || event.type === "fault.ended") {
      if (event.fault.type !== "watch.hold") return
      this.#watchChanged(`watch.hold ${event.fault.id}`, event.type === "fault.injected", seq, at_ms)
    } else if (event.type === "process.paused" || event.type === "process.resumed") {
      this.#stands(event.process, event.type === "process.paused", at_ms)
      if (!event.process.startsWith("controller-manager/")) return
      this.#watchChanged(event.process, event.type === "process.paused", seq, at_ms)
    } else if (event.type === "process.crashed" || event.type === "process.stopped") {
      // Who is no more sees nothing and does nothing; whoever takes over has eyes of its own.
      for (const watch of this.#without.keys()) {
        if (watch.startsWith(event.process)) this.#watchChanged(watch, false, seq, at_ms)
      }
    } else if (event.type.startsWith("reflector.") && event.type !== "reflector.reported"
      && actor.startsWith("controller-manager/")) {
      // What it shows it tells also while it has no watch.
      const isGone = event.type === "reflector.watchEnded" || event.type === "reflector.failed"
      this.#watchChanged(`${actor} ${entity}`, isGone, seq, at_ms)
    }
    if (event.type !== "object.updated" || event.resource !== "leases") return
    if (!event.key.endsWith(controllerManagers)) return
    const holderOf = (lease: unknown): string | undefined => (lease as Lease).spec.holderIdentity
    if (holderOf(event.previous) !== holderOf(event.object)) this.#handovers.push({ seq, at_ms })
  }

  #stands(process: string, isStill: boolean, at_ms: number): void {
    if (!/^(api-server|controller-manager)\//.test(process)) return
    if (isStill) this.#still.set(process, at_ms)
    else this.#stood.push({ at_ms: this.#still.get(process) ?? at_ms, until_ms: at_ms })
  }

  /**
   * For how long at most one of those stood still between these times whom a controller's request has to pass: it does
   * what had come before that when it goes on, whoever has gone meanwhile.
   */
  stoodStill_ms(since_ms: number, until_ms: number): number {
    return Math.max(0, ...this.#stood.map((one) => Math.min(one.until_ms, until_ms) - Math.max(one.at_ms, since_ms)))
  }

  #watchChanged(watch: string, isGone: boolean, seq: number, at_ms: number): void {
    const since = this.#without.get(watch)
    if (isGone) {
      if (since !== undefined) return
      const last = this.#ended.get(watch)
      const wasRefused = last !== undefined && at_ms - last.until_ms < refused_ms
      this.#without.set(watch, wasRefused ? last.since : { seq, at_ms })
      return
    }
    this.#without.delete(watch)
    if (since === undefined) return
    this.#ended.set(watch, { since, until_ms: at_ms })
    if (at_ms - since.at_ms > lag_ms) this.#cutOffs.push({ at_ms: since.at_ms, until_ms: at_ms })
  }

  #ask(key: string, over: number, at_ms: number): void {
    let asked = this.#asked.get(key)
    if (asked === undefined) this.#asked.set(key, asked = [])
    if (asked.at(-1)?.over === over) return
    asked.push({ over, at_ms })
    if (asked.length > asked_max) asked.shift()
  }

  /** When somebody began to write it: a member of etcd that stands still keeps what it was given. */
  askedAt_ms({ at_ms, event }: Pick<Line, "at_ms" | "event">): number {
    if (!isChange(event)) return at_ms
    const over = event.type === "object.updated" ? Number(event.previous.metadata.resourceVersion) : 0
    // A name may be given again: each of its creations is over nothing.
    return this.#asked.get(event.key)?.findLast((one) => one.over === over && one.at_ms <= at_ms)?.at_ms ?? at_ms
  }

  /** What the owner and its own have been for a while is known, and nobody else has led meanwhile. */
  areClear(line: Line, owner: string, within_ms = lag_ms): boolean {
    return this.areClearWithoutLook(line, owner, within_ms)
      && !this.#copies.wereOld(owner, line.at_ms, this.#moment.seq)
  }

  /** The same of a write that follows from no controller's look, however long ago the last one was. */
  areClearWithoutLook(line: Line, owner: string, within_ms = lag_ms): boolean {
    const { at_ms } = line
    return at_ms - this.askedAt_ms(line) <= lag_ms && at_ms - (this.#sights.get(owner) ?? -Infinity) >= within_ms
      && this.areOpen(at_ms)
  }

  /** No informer has been cut off lately, and nobody else has led. Of who acts by timers, not by looks, that is all. */
  areOpen(at_ms: number): boolean {
    for (const since of this.#without.values()) {
      if (since.seq <= this.#moment.seq && at_ms - since.at_ms > lag_ms) return false
    }
    if (this.#cutOffs.some((one) => one.at_ms + lag_ms < at_ms && at_ms < one.until_ms + lag_ms)) return false
    return !this.#handovers.some((one) => one.seq <= this.#moment.seq && at_ms - one.at_ms < handover_ms)
  }
}

/** All that it has been in the last while, the newest first; undefined stands for that it was not there. */
export function* lately<T, By extends string>(
  view: View<T, By>, uid: string, at_ms: number, within_ms = lag_ms
): Generator<T | undefined> {
  const versions = view.versions(uid)
  for (let place = versions.length - 1; place >= 0; place--) {
    yield versions[place]!.object
    if (at_ms - versions[place]!.at_ms > within_ms) return
  }
  yield undefined
}

/** The same of whoever had that name. */
export function* latelyNamed<T, By extends string>(
  view: View<T, By>, key: string, at_ms: number, within_ms = lag_ms
): Generator<T | undefined> {
  for (const version of view.history(key)) {
    yield version.object
    if (at_ms - version.at_ms > within_ms) return
  }
  yield undefined
}

export const wasLately = <T, By extends string>(
  view: View<T, By>, uid: string, at_ms: number, is: (object: T) => boolean
): boolean => {
  for (const object of lately(view, uid, at_ms)) if (object !== undefined && is(object)) return true
  return false
}

/**
 * The revisions at which what it owned changed in the last while, and those just before, the newest first: one of them
 * is what a copy had come to, since a watch tells all of a kind in order. Mostly the first is it. Who came and went
 * meanwhile counts too.
 */
export function* revisionsLately(
  { now }: History, owns: "pods" | "replicasets", { at_ms, entity, event }: Line
): Generator<number> {
  const { revision: newest } = event as { readonly revision: number }
  yield newest
  const changes = [...now[owns].changedBy("owner", entity, at_ms - lag_ms)]
    .flatMap((uid): ReadonlyArray<Pick<Version<unknown>, "at_ms" | "revision">> => now[owns].versions(uid))
    .filter((version) => version.at_ms >= at_ms - lag_ms).flatMap(({ revision }) => [revision, revision - 1])
  for (const revision of [...new Set(changes)].toSorted((a, b) => b - a)) if (revision !== newest) yield revision
}

/** The revisions at which pods changed in the last while, and those just before, the newest first. */
export function* latePods({ changes, now }: History, newest: number, at_ms: number): Generator<number> {
  yield newest
  for (let revision = newest; revision > 0; revision--) {
    const change = changes.at(revision)
    const version = change?.key.startsWith("/registry/pods/") === true ? now.pods.written(change.uid, revision)
      : undefined
    if (version === undefined) continue
    if (at_ms - version.at_ms > lag_ms) return
    yield revision
    yield revision - 1
  }
}
