/**
 * While no fault is active, a scheduler's nodes, counted pods and queue match the committed objects, except for the
 * last few seconds. It has the nominations that the API has, except for the pending pods that it has attempted.
 *
 * Other files compare its decisions with this cache; this file compares the cache with the API.
 */
import type { Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import { hasDefaultScheduler, nodeOf } from "#model/scheduler/fit.ts"
import { healthEvents } from "#properties/kubernetes/etcd/health.ts"
import { recentFault } from "#properties/framework/exemptions.ts"
import { committed, type Committed, type History } from "#properties/framework/history.ts"
import { sync_ms } from "#properties/framework/history/bounds.ts"
import { type Referent, refOfKey } from "#properties/framework/object-ref.ts"
import { about, type MonitorResult } from "#properties/framework/property.ts"
import { type CachedNode, differsIn } from "#properties/kubernetes/scheduler/snapshot.ts"

/** The latency of a watch, and of a binding in flight, which counts before it is committed. */
const watchLatency_ms = sync_ms

interface SchedulerState {
  readonly nodes: Map<string, CachedNode>
  /** The node on which each pod counts. */
  readonly counted: Map<string, string>
  readonly queued: Set<string>
  /** Each pod's nominated node. */
  readonly nominated: Map<string, string>
  /** It makes its own nominations for these pods, and its writes of them may be lost. */
  readonly attempted: Set<string>
}
/** A pod's node name, "" if it is pending, or undefined if schedulers may ignore it. */
type Place = string | undefined

const placeOf = (pod: Pod): Place => isOver(pod) ? undefined : nodeOf(pod) !== "" ? nodeOf(pod)
  : pod.metadata.deletionTimestamp === undefined && hasDefaultScheduler(pod) ? "" : undefined

const needsClaim = (volume: NonNullable<Pod["spec"]["volumes"]>[number]): boolean =>
  volume.persistentVolumeClaim !== undefined || volume.ephemeral !== undefined

interface Mismatch {
  readonly actor: string
  readonly object: Referent | undefined
  readonly since_ms: number
}

class Schedulers {
  readonly #now: History["now"]
  readonly #known = new Map<string, SchedulerState>()
  /** Mismatches such as "scheduler/0 node worker-1", oldest first. */
  readonly mismatches = new Map<string, Mismatch>()
  /** The number of mismatches that have ended. */
  resolved = 0

  constructor({ now }: History) {
    this.#now = now
  }

  line(line: Line): void {
    const { actor, at_ms, entity, event } = line
    const node = committed(line, "nodes")
    if (node !== undefined) return this.#nodeChanged(node, at_ms)
    const pod = committed(line, "pods")
    if (pod !== undefined) return this.#podChanged(entity, pod, at_ms)
    switch (event.type) {
      case "schedulerProcess.started":
        this.#forget(actor)
        this.#known.set(actor, { nodes: new Map(), counted: new Map(), queued: new Set(), nominated: new Map(),
          attempted: new Set() })
        return this.#checkAll(actor, at_ms)
      case "process.crashed":
      case "process.stopped":
        if (this.#known.delete(event.process)) this.#forget(event.process)
        return
      default:
        this.#schedulerEvent(actor, entity, event, at_ms)
    }
  }

  #nodeChanged(change: Committed<"nodes">, at_ms: number): void {
    const { metadata, spec, status } = change.object
    if (change.type === "object.updated") {
      const { previous } = change
      // A heartbeat changes nothing of what is read here.
      if (previous.spec === spec && previous.metadata.labels === metadata.labels &&
        previous.status.allocatable === status.allocatable) return
    }
    for (const actor of this.#known.keys()) this.#checkNode(actor, metadata.name, at_ms)
  }
  #podChanged(uid: string, change: Committed<"pods">, at_ms: number): void {
    if (change.type === "object.updated" && placeOf(change.previous) === placeOf(change.object)
      && change.previous.status.nominatedNodeName === change.object.status.nominatedNodeName) return
    for (const actor of this.#known.keys()) this.#checkPod(actor, uid, at_ms)
  }

  #schedulerEvent(actor: string, entity: string, event: Line["event"], at_ms: number): void {
    const state = this.#known.get(actor)
    if (state === undefined) return
    switch (event.type) {
      case "schedulerNode.changed":
        state.nodes.set(entity, event)
        return this.#checkNode(actor, entity, at_ms)
      case "schedulerNode.removed":
        state.nodes.delete(entity)
        return this.#checkNode(actor, entity, at_ms)
      case "schedulerCache.assumed":
      case "schedulerCache.confirmed":
      case "schedulerCache.corrected":
        state.counted.set(entity, event.node)
        return this.#checkPod(actor, entity, at_ms)
      case "schedulerCache.forgotten":
      case "schedulerCache.removed":
        state.counted.delete(entity)
        return this.#checkPod(actor, entity, at_ms)
      case "schedulingQueue.added":
        state.queued.add(entity)
        return this.#checkPod(actor, entity, at_ms)
      case "schedulingQueue.removed":
        state.queued.delete(entity)
        state.attempted.delete(entity)
        return this.#checkPod(actor, entity, at_ms)
      case "schedulingQueue.popped":
        state.attempted.add(entity)
        return this.#checkPod(actor, entity, at_ms)
      case "podNomination.began":
        state.nominated.set(entity, event.node)
        return this.#checkPod(actor, entity, at_ms)
      case "podNomination.ended":
        state.nominated.delete(entity)
        return this.#checkPod(actor, entity, at_ms)
      default:
    }
  }

  #checkAll(actor: string, at_ms: number): void {
    for (const { metadata } of this.#now.nodes.all()) this.#checkNode(actor, metadata.name, at_ms)
    for (const { metadata } of this.#now.pods.all()) this.#checkPod(actor, metadata.uid, at_ms)
  }

  #checkNode(actor: string, name: string, at_ms: number): void {
    const node = this.#now.nodes.named(name)
    const cached = this.#known.get(actor)!.nodes.get(name)
    const isRight = node === undefined || cached === undefined ? node === cached
      : differsIn(node, cached) === undefined
    this.#record(actor, `node ${name}`, node ?? refOfKey("Node", name), isRight, at_ms)
  }

  #checkPod(actor: string, uid: string, at_ms: number): void {
    const pod = this.#now.pods.get(uid)
    const place = pod === undefined ? undefined : placeOf(pod)
    const { attempted, counted, nominated, queued } = this.#known.get(actor)!
    const isNominationRight = pod === undefined || nodeOf(pod) !== "" ? !nominated.has(uid)
      : place !== "" || attempted.has(uid) || nominated.get(uid) === pod.status.nominatedNodeName
    const known = pod ?? this.#now.pods.known(uid)
    this.#record(actor, `nomination of ${uid}`, known, isNominationRight, at_ms)
    const isCounted = (counted.get(uid) ?? "") === (place ?? "")
    // The binding waits up to ten minutes for the pod's volumes to be provisioned and bound.
    const waits = place === "" && counted.has(uid) && pod!.spec.volumes?.some(needsClaim) === true
    // A terminating pod may stay in the queue until it is popped.
    const isQueued = queued.has(uid) === (place === "") || place === undefined && pod !== undefined
    this.#record(actor, `pod ${uid}`, known, waits || isCounted && isQueued, at_ms)
  }

  #record(actor: string, subject: string, object: Mismatch["object"], isRight: boolean, since_ms: number): void {
    const what = `${actor} ${subject}`
    if (isRight) this.resolved += Number(this.mismatches.delete(what))
    else if (!this.mismatches.has(what)) this.mismatches.set(what, { actor, object, since_ms })
  }

  #forget(actor: string): void {
    for (const [what, mismatch] of this.mismatches) if (mismatch.actor === actor) this.mismatches.delete(what)
  }
}

/** Includes events that change nothing here, since each event is an occasion to check. */
export const cacheEvents = ["object.", "schedulerProcess.", "schedulerNode.", "schedulerCache.", "podNomination.",
  "schedulingQueue.added", "schedulingQueue.popped", "schedulingQueue.removed", ...healthEvents]

/** Describes the mismatch if its scheduler has had time to learn of it. A pause may outlast its fault. */
const overdue = ({ processes }: History, what: string, { actor, object, since_ms }: Mismatch, at_ms: number) => {
  const process = processes.get(actor)
  return process?.state === "paused" || at_ms - Math.max(since_ms, process?.since_ms ?? 0) <= watchLatency_ms
    ? undefined
    : about([object], `${what} has differed from the API since ${Math.round(since_ms)} ms`)
}

/** Checked at quiescence regardless of earlier faults, so it needs no fault-free period of minutes. */
export const cacheConverges = (history: History) => {
  const schedulers = new Schedulers(history)
  return {
    line: (line: Line) => schedulers.line(line),
    holds: (): MonitorResult =>
      [...schedulers.mismatches].map(([what, one]) => overdue(history, what, one, history.at_ms))
      .find((reason) => reason !== undefined) ?? history.now.nodes.all().length + history.now.pods.all().length
  }
}

export const cacheIsFresh = (history: History): (line: Line) => MonitorResult => {
  const { faultFree } = history
  const schedulers = new Schedulers(history)
  const checkDeadlines = (): MonitorResult => {
    const { at_ms } = history
    let result: MonitorResult
    for (const [what, mismatch] of schedulers.mismatches) {
      const { since_ms } = mismatch
      if (at_ms - since_ms <= watchLatency_ms) break
      const reason = faultFree.wasCaughtUp(since_ms) ? overdue(history, what, mismatch, at_ms) : undefined
      if (reason !== undefined) return reason
      // The deadline starts again.
      schedulers.mismatches.delete(what)
      schedulers.mismatches.set(what, { ...mismatch, since_ms: at_ms })
      result = recentFault
    }
    return result
  }
  return (line) => {
    const late = history.justBefore(checkDeadlines)
    schedulers.resolved = 0
    schedulers.line(line)
    return late ?? schedulers.resolved
  }
}
