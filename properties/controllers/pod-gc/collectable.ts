/**
 * Determines which pods the pod garbage collector may collect, from committed pods and nodes alone. The reasons that
 * the collector reports are not used.
 * Source: pkg/controller/podgc/gc_controller.go gcOrphaned, gcUnscheduledTerminating, v1.36.
 */
import type { Line } from "#model/events.ts"
import { podGcPeriod_ms, quarantine_ms } from "#model/limits/controllers/pod-gc.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import { isLongPast } from "#properties/controller/expiry.ts"
import { lag_ms } from "#properties/controller/recent.ts"
import { committed, type History } from "#properties/history.ts"
import { reported_ms, slow } from "#properties/history/bounds.ts"
import { ValueHistory } from "#properties/history/value-history.ts"
import type { Moment } from "#properties/history/versioned.ts"

/** The 40 s quarantine on a clock that runs a quarter too fast. */
const absence_ms_min = quarantine_ms * 3 / 4 // ASSUMED
/** A node may return after the live GET. The GET, a status patch and a deletion may each take until their timeout. */
const race_ms = 3 * requestTimeout_ms
/** A quarantine is never cancelled. The time from observing the node until the run that ends its last quarantine. */
const lastQuarantine_ms = lag_ms + slow(quarantine_ms + podGcPeriod_ms)

const isMarked = ({ status }: Pod): boolean => status.phase === "Failed" &&
  (status.conditions ?? []).some(({ reason, type }) => type === "DisruptionTarget" && reason === "DeletionByPodGC")

/** The history does not show which client wrote the mark. A separate property checks that it was valid. */
export const becomesMarked = (line: Line): Pod | undefined => {
  const change = committed(line, "pods")
  return change?.type === "object.updated" && isMarked(change.object) && change.previous.status.phase !== "Failed"
    ? change.object : undefined
}

/** The pods that were marked Failed with the reason DeletionByPodGC, by uid. */
export class Marked {
  readonly hears = ["object.updated"] as const
  readonly #moment: Moment
  readonly #since = new Map<string, number>()

  constructor(moment: Moment) {
    this.#moment = moment
  }
  onEvent(line: Line): void {
    const pod = becomesMarked(line)
    if (pod !== undefined && !this.#since.has(pod.metadata.uid)) this.#since.set(pod.metadata.uid, line.seq)
  }
  has(uid: string): boolean {
    return (this.#since.get(uid) ?? Infinity) <= this.#moment.seq
  }
}

/** Tracks the absent nodes that pods have referred to, whose quarantine may therefore have begun. */
export class MissingNodes {
  readonly hears = ["object.created", "object.updated", "object.deleted"] as const
  readonly #present = new Set<string>()
  /** By node name: the uids of its pods, and until when it was missing (Infinity if it still is). */
  readonly #names = new Map<string,
  { readonly pods: Set<string>; readonly until_ms: ValueHistory<number | undefined> }>()

  constructor(_moment: Moment) { /* queried only about past events */ }
  onEvent(line: Line): void {
    const [node, pod] = [committed(line, "nodes"), committed(line, "pods")]
    const name = node?.object.metadata.name ?? pod?.object.spec.nodeName ?? ""
    if (name === "") return
    let named = this.#names.get(name)
    if (named === undefined) this.#names.set(name, named = { pods: new Set(), until_ms: new ValueHistory(undefined) })
    const [changed, key] = node === undefined ? [named.pods, line.entity] : [this.#present, name]
    if (line.event.type === "object.deleted") changed.delete(key)
    else changed.add(key)
    const { pods, until_ms } = named
    // Include a node deleted without pods: a collector's cache may still hold some.
    if (!this.#present.has(name)) until_ms.set(line.seq, pods.size > 0 ? Infinity : line.at_ms)
    else if (until_ms.newest === Infinity) until_ms.set(line.seq, line.at_ms)
  }
  /** As of just before that event; undefined if the node was never missing. */
  until_ms(name: string, seq: number): number | undefined {
    return this.#names.get(name)?.until_ms.at({ seq: seq - 1, revision: Infinity })
  }
}

/** The length of that period, less the longest pause of a process that may have been handling a request. */
const unpaused_ms = ({ able }: History, from_ms: number, to_ms: number): number =>
  to_ms - from_ms - able.longestPause_ms(["api-server", "controller-manager", "etcd"], from_ms, to_ms)

/** Until when a change at that time may be hidden from the collector, which picks a deleted pod again in each pass. */
const hiddenUntil_ms = ({ able }: History, resource: "nodes" | "pods", changed_ms: number): number =>
  [...able.outages("controller-manager", [resource])].filter(({ from_ms, to_ms }) => to_ms - from_ms > lag_ms)
    .toSorted((a, b) => a.from_ms - b.from_ms)
    .reduce((until_ms, { from_ms, to_ms }) => from_ms <= until_ms + lag_ms ? Math.max(until_ms, to_ms) : until_ms,
      changed_ms)

export class Collectable {
  readonly #history: History
  readonly #missed: MissingNodes

  constructor(history: History) {
    this.#history = history
    this.#missed = history.part(MissingNodes)
  }

  /** Returns why the pod may not be collected, or undefined if it may. */
  checkCollectable(pod: Pod, at_ms: number): string | undefined {
    const { nodeName = "" } = pod.spec
    const { limits: { terminatedPods_max }, now: { nodes, pods } } = this.#history
    if (isOver(pod) && pods.all().filter(isOver).length > terminatedPods_max) return undefined
    if (nodeName === "") {
      return pod.metadata.deletionTimestamp === undefined ? "it has no node and is not being deleted" : undefined
    }
    const present = nodes.named(nodeName)
    const since_ms = present === undefined ? Infinity : nodes.first(present.metadata.uid)?.at_ms ?? 0
    if (present !== undefined && unpaused_ms(this.#history, since_ms, at_ms) > race_ms) {
      return `its node ${nodeName} exists`
    }
    const life = this.#lastLife(nodeName, at_ms)
    if (life === undefined || at_ms - life.gone_ms >= absence_ms_min) return undefined
    return this.#wasMissedRecently(life.created_ms, at_ms) ? undefined
      : `its node ${nodeName} was deleted only ${Math.round(at_ms - life.gone_ms)} ms ago`
  }

  /**
   * True if a quarantine may end now that began while a stalled watch hid the node's creation. Only the live GET finds
   * such a node, so if it is deleted just before the GET its pods are collected at once.
   */
  #wasMissedRecently(created_ms: number, at_ms: number): boolean {
    const { faultFree } = this.#history
    // An informer's reports do not reveal a shorter delay.
    const observed_ms = Math.max(created_ms + reported_ms, hiddenUntil_ms(this.#history, "nodes", created_ms))
    return !faultFree.isSinceStart && !faultFree.hadLasted(at_ms - created_ms, at_ms)
      && at_ms - created_ms >= absence_ms_min
      && unpaused_ms(this.#history, Math.min(observed_ms, at_ms), at_ms) <= lastQuarantine_ms
  }

  /** Considers every pod that has or recently had the name, because the collector deletes by name alone. */
  checkCollectableByName(name: string, at_ms: number): string | undefined {
    let lastReason = "no such pod existed recently"
    let until_ms = Infinity
    for (const { at_ms: since_ms, object } of this.#history.now.pods.history(name)) {
      if (object === undefined) until_ms = hiddenUntil_ms(this.#history, "pods", since_ms)
      else if (unpaused_ms(this.#history, until_ms, at_ms) > race_ms) break
      else {
        const reason = this.checkCollectable(object, at_ms)
        if (reason === undefined) return undefined
        lastReason = reason
      }
    }
    return lastReason
  }

  /** The creation and deletion times of the last Node with that name that the collector cannot have overlooked. */
  #lastLife(name: string, now_ms: number): { readonly created_ms: number; readonly gone_ms: number } | undefined {
    const { nodes } = this.#history.now
    let gone: { readonly at_ms: number; readonly seq: number } | undefined
    for (const { at_ms, object, seq } of nodes.history(name)) {
      if (object === undefined) gone = { at_ms, seq }
      else if (gone !== undefined) {
        const created_ms = nodes.first(object.metadata.uid)?.at_ms ?? 0
        const missed_ms = this.#missed.until_ms(name, gone.seq)
        if (gone.at_ms - created_ms >= race_ms || missed_ms === undefined
          || isLongPast(this.#history, missed_ms, now_ms, lastQuarantine_ms)) return { created_ms, gone_ms: gone.at_ms }
        gone = undefined
      }
    }
    return undefined
  }
}
