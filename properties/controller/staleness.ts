/**
 * Exemptions for a controller's write that may be based on state older than `lag_ms` (recent.ts). A property that calls
 * these functions lists `WriteOrigins` in `uses`, or calls `history.part(WriteOrigins)` when its monitor is created.
 */
import type { Line } from "#model/events.ts"
import type { Lease } from "#model/objects/lease.ts"
import { ByActor } from "#properties/by-actor.ts"
import { lag_ms } from "#properties/controller/recent.ts"
import type { Moment } from "#properties/history/kept.ts"
import { type History, isChange, type Part } from "#properties/history.ts"

/** How long after a takeover a paused former leader may keep writing before it notices that it lost the Lease. */
const handover_ms = 60_000 // ASSUMED

const controllerManagers = "kube-system/kube-controller-manager"

/** The time from opening a watch to learning that its revision has expired. */
const refused_ms = 1_000 // ASSUMED

const asked_max = 8 // ASSUMED: one batch rarely has more writes to one object.

interface Since {
  readonly seq: number
  readonly at_ms: number
}
interface CutOff {
  readonly at_ms: number
  readonly until_ms: number
}

/** The resources that each queue's controller reads. Other controllers are assumed to read all watched resources. */
const looksAt: Readonly<Record<string, ReadonlyArray<string>>> = {
  replicaset: ["replicasets", "pods"], job: ["jobs", "pods"], deployment: ["deployments", "replicasets", "pods"]
}

/** These change constantly, and informers never report them. */
const untold: ReadonlySet<string> = new Set(["leases", "events"])

interface Look {
  readonly seq: number
  /** A write after this time may be based on state older than the allowed lag. */
  readonly until_ms: number
}

const looks_max = 16 // ASSUMED: one batch rarely has more syncs of one object.

/**
 * Tracks how stale each sync's view was. A write is based on the cache at the start of the sync. That view exceeds the
 * allowed lag if the requests were slow or the cache was stale: an API server that cannot reach its etcd member serves
 * old data for 45 s without ending any watch. Informers report their revision before a sync begins.
 */
class Copies {
  /** By resource: the recent changes. `#settled` has the last revision before them. */
  readonly #late = new Map<string, Array<{ readonly revision: number; readonly at_ms: number }>>()
  readonly #settled = new Map<string, number>()
  /** By actor and resource: the revision of the informer cache. */
  readonly #shown = new ByActor<number>()
  /** By uid: the object's latest syncs. */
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

  /** The time at which the first change missing from the actor's caches becomes older than the allowed lag. */
  #areGoodUntil_ms(actor: string, resources: ReadonlyArray<string> | undefined, at_ms: number): number {
    let until_ms = at_ms + lag_ms
    for (const [resource, revision] of this.#shown.of(actor)) {
      if (resources?.includes(resource) === false) continue
      if (revision < this.#settledAt(resource, at_ms)) return -Infinity
      // The informers of other controllers report their revision a few seconds late.
      const late = resources === undefined ? [] : this.#late.get(resource) ?? []
      for (let place = late.length - 1; place >= 0 && late[place]!.revision > revision; place--) {
        until_ms = Math.min(until_ms, late[place]!.at_ms + lag_ms)
      }
    }
    return until_ms
  }

  /** The resource's latest revision that every informer should have observed. */
  #settledAt(resource: string, at_ms: number): number {
    const late = this.#late.get(resource) ?? []
    while (late.length > 0 && at_ms - late[0]!.at_ms > lag_ms) this.#settled.set(resource, late.shift()!.revision)
    return this.#settled.get(resource) ?? 0
  }

  /** True if the object's latest sync was too stale for a write at that time. External traces have no syncs. */
  wereOld(uid: string, at_ms: number, seq: number): boolean {
    const last = this.#looks.get(uid)?.findLast((look) => look.seq <= seq)
    return last !== undefined && at_ms > last.until_ms
  }
}

/** Tracks what makes a controller's view uncertain: initial observations, watch outages, pauses and leader changes. */
export class WriteOrigins implements Part {
  readonly hears = ["object.seen", "object.updated", "reflector.watchEnded", "reflector.failed", "reflector.watched",
    "reflector.listed", "reflector.reported", "sync.began", "process.paused", "process.resumed", "kv.invoked",
    "process.crashed", "process.stopped", "fault.injected", "fault.ended", "watchCache.resumed",
    "object.created", "object.deleted"] as const
  readonly #moment: Moment
  readonly #handovers: Array<{ readonly seq: number; readonly at_ms: number }> = []
  readonly #sights = new Map<string, number>()
  /** Since when each controller informer has been paused or without a watch. `#cutOffs` has past outages. */
  readonly #without = new Map<string, Since>()
  /** Each informer's last outage. A watch that is rejected as soon as it opens does not end the outage. */
  readonly #ended = new Map<string, { readonly since: Since; readonly until_ms: number }>()
  readonly #cutOffs: Array<CutOff> = []
  /** When each API server or controller manager was paused. `#stood` has the pauses that have ended. */
  readonly #still = new Map<string, number>()
  readonly #stood: Array<CutOff> = []
  /** By key: the revisions that recent writes expected, and when each was first tried. Events come in batches. */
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
    // A server that cannot reach its etcd member misses changes and notices late. No event records since when.
    if (event.type === "watchCache.resumed") this.#cutOffs.push({ at_ms: -Infinity, until_ms: at_ms })
    if (event.type === "fault.injected" || event.type === "fault.ended") {
      if (event.fault.type !== "watch.hold") return
      this.#watchChanged(`watch.hold ${event.fault.id}`, event.type === "fault.injected", seq, at_ms)
    } else if (event.type === "process.paused" || event.type === "process.resumed") {
      this.#stands(event.process, event.type === "process.paused", at_ms)
      if (!event.process.startsWith("controller-manager/")) return
      this.#watchChanged(event.process, event.type === "process.paused", seq, at_ms)
    } else if (event.type === "process.crashed" || event.type === "process.stopped") {
      // An exited process no longer acts on its cache, and its successor has its own informers.
      for (const watch of this.#without.keys()) {
        if (watch.startsWith(event.process)) this.#watchChanged(watch, false, seq, at_ms)
      }
    } else if (event.type.startsWith("reflector.") && event.type !== "reflector.reported"
      && actor.startsWith("controller-manager/")) {
      // An informer emits reflector.reported even while it has no watch.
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
   * The longest pause of an API server or controller manager between these times. On resuming, the process handles its
   * pending requests, even if their sender or owner is gone.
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

  /** When the write was first sent to etcd. A paused member commits its pending writes later. */
  askedAt_ms({ at_ms, event }: Pick<Line, "at_ms" | "event">): number {
    if (!isChange(event)) return at_ms
    const over = event.type === "object.updated" ? Number(event.previous.metadata.resourceVersion) : 0
    // A name can be reused, and each creation expects revision 0.
    return this.#asked.get(event.key)?.findLast((one) => one.over === over && one.at_ms <= at_ms)?.at_ms ?? at_ms
  }

  /** True if the recent states of the owner and its dependents are known, and the leader has not changed. */
  areClear(line: Line, owner: string, within_ms = lag_ms): boolean {
    return this.areClearWithoutLook(line, owner, within_ms)
      && !this.#copies.wereOld(owner, line.at_ms, this.#moment.seq)
  }

  /** Like `areClear`, for a write that does not result from a sync. Ignores the age of the latest sync. */
  areClearWithoutLook(line: Line, owner: string, within_ms = lag_ms): boolean {
    const { at_ms } = line
    return at_ms - this.askedAt_ms(line) <= lag_ms && at_ms - (this.#sights.get(owner) ?? -Infinity) >= within_ms
      && this.areOpen(at_ms)
  }

  /** True if there was no recent watch outage or leader change. That is enough for timer-driven controllers. */
  areOpen(at_ms: number): boolean {
    for (const since of this.#without.values()) {
      if (since.seq <= this.#moment.seq && at_ms - since.at_ms > lag_ms) return false
    }
    if (this.#cutOffs.some((one) => one.at_ms + lag_ms < at_ms && at_ms < one.until_ms + lag_ms)) return false
    return !this.#handovers.some((one) => one.seq <= this.#moment.seq && at_ms - one.at_ms < handover_ms)
  }
}

const staleCache = { name: "stale-cache" }

/** For a write by a sync of the object with the uid `owner`. */
export const staleSync = (history: History, line: Line, owner: string, within_ms = lag_ms) =>
  history.part(WriteOrigins).areClear(line, owner, within_ms) ? undefined : staleCache

/** For a write that concerns `owner` and does not result from a sync. */
export const staleWrite = (history: History, line: Line, owner: string, within_ms = lag_ms) =>
  history.part(WriteOrigins).areClearWithoutLook(line, owner, within_ms) ? undefined : staleCache

/** For a controller that acts on timers. */
export const recentOutage = (history: History, at_ms: number) =>
  history.part(WriteOrigins).areOpen(at_ms) ? undefined : staleCache
