/**
 * While no fault is active, a scheduler's nodes, counted pods and queue match the committed objects, except for the
 * last few seconds. A scheduler that has never led also has the nominations that the API has.
 *
 * Other files compare its decisions with this cache; this file compares the cache with the API.
 */
import type { EventOf, Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import { heardByHealth } from "#properties/etcd/health.ts"
import { caughtUp_ms } from "#properties/history/bounds.ts"
import { committed, type Committed, type History } from "#properties/history.ts"
import { hasDefaultScheduler, nodeOf } from "#properties/scheduler/fit.ts"
import { matchesCached } from "#properties/scheduler/snapshot.ts"

/** The latency of a watch, and of a binding in flight, which counts before it is committed. */
const learns_ms = 10_000 // ASSUMED

type CachedNode = Extract<EventOf<"schedulerNode">, { readonly type: "schedulerNode.changed" }>

interface Known {
  readonly nodes: Map<string, CachedNode>
  /** The node on which each pod counts. */
  readonly counted: Map<string, string>
  readonly queued: Set<string>
  /** Each pod's nominated node. */
  readonly kept: Map<string, string>
  /** A leader makes its own nominations, and its writes of them may be lost. */
  hasLed: boolean
}
/** A pod's node name, "" if it is pending, or undefined if schedulers may ignore it. */
type Place = string | undefined

const placeOf = (pod: Pod): Place => isOver(pod) ? undefined : nodeOf(pod) !== "" ? nodeOf(pod)
  : pod.metadata.deletionTimestamp === undefined && hasDefaultScheduler(pod) ? "" : undefined

const needsClaim = (volume: NonNullable<Pod["spec"]["volumes"]>[number]): boolean =>
  volume.persistentVolumeClaim !== undefined || volume.ephemeral !== undefined

class Schedulers {
  readonly #now: History["now"]
  readonly #known = new Map<string, Known>()
  readonly #frozen = new Set<string>()
  /** Mismatches such as "scheduler/0 node worker-1", with the time at which each began, oldest first. */
  readonly wrong = new Map<string, number>()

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
        this.#known.set(actor, { nodes: new Map(), counted: new Map(), queued: new Set(), kept: new Map(),
          hasLed: false })
        return this.#checkAll(actor, at_ms)
      case "process.crashed":
      case "process.stopped":
        this.#frozen.delete(event.process)
        if (this.#known.delete(event.process)) this.#forget(event.process)
        return
      // A pause may outlast its fault: a hung kernel stays hung until the machine's BMC is back.
      case "process.paused":
        this.#frozen.add(event.process)
        return this.#forget(event.process)
      case "process.resumed":
        if (this.#frozen.delete(event.process) && this.#known.has(event.process)) this.#checkAll(event.process, at_ms)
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
    const known = this.#known.get(actor)
    if (known === undefined) return
    switch (event.type) {
      case "schedulerNode.changed":
        known.nodes.set(entity, event)
        return this.#checkNode(actor, entity, at_ms)
      case "schedulerNode.removed":
        known.nodes.delete(entity)
        return this.#checkNode(actor, entity, at_ms)
      case "schedulerCache.assumed":
      case "schedulerCache.confirmed":
      case "schedulerCache.corrected":
        known.counted.set(entity, event.node)
        return this.#checkPod(actor, entity, at_ms)
      case "schedulerCache.forgotten":
      case "schedulerCache.removed":
        known.counted.delete(entity)
        return this.#checkPod(actor, entity, at_ms)
      case "schedulingQueue.added":
        known.queued.add(entity)
        return this.#checkPod(actor, entity, at_ms)
      case "schedulingQueue.removed":
        known.queued.delete(entity)
        return this.#checkPod(actor, entity, at_ms)
      case "schedulerProcess.led":
        known.hasLed = true
        return this.#checkAll(actor, at_ms)
      case "podNomination.began":
        known.kept.set(entity, event.node)
        return this.#checkPod(actor, entity, at_ms)
      case "podNomination.ended":
        known.kept.delete(entity)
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
    const isRight = node === undefined || cached === undefined ? node === cached : matchesCached(node, cached)
    this.#record(`${actor} node ${name}`, isRight || this.#frozen.has(actor), at_ms)
  }

  #checkPod(actor: string, uid: string, at_ms: number): void {
    const pod = this.#now.pods.get(uid)
    const place = pod === undefined ? undefined : placeOf(pod)
    const { counted, hasLed, kept, queued } = this.#known.get(actor)!
    const isKept = hasLed || place !== "" || kept.get(uid) === pod!.status.nominatedNodeName
    this.#record(`${actor} nomination of ${uid}`, this.#frozen.has(actor) || isKept, at_ms)
    const isCounted = (counted.get(uid) ?? "") === (place ?? "")
    // The binding waits up to ten minutes for the pod's volumes to be provisioned and bound.
    const waits = place === "" && counted.has(uid) && pod!.spec.volumes?.some(needsClaim) === true
    // A terminating pod may stay in the queue until it is popped.
    const isQueued = queued.has(uid) === (place === "") || place === undefined && pod !== undefined
    this.#record(`${actor} pod ${uid}`, waits || this.#frozen.has(actor) || isCounted && isQueued, at_ms)
  }

  #record(what: string, isRight: boolean, at_ms: number): void {
    if (isRight) this.wrong.delete(what)
    else if (!this.wrong.has(what)) this.wrong.set(what, at_ms)
  }

  #forget(actor: string): void {
    for (const what of this.wrong.keys()) if (what.startsWith(`${actor} `)) this.wrong.delete(what)
  }
}

/** Includes events that change nothing here, since each event is an occasion to check. */
export const cacheEvents = ["object.", "schedulerProcess.", "schedulerNode.", "schedulerCache.", "podNomination.",
  "schedulingQueue.added", "schedulingQueue.removed", ...heardByHealth]

/** Checked at quiescence regardless of earlier faults, so it needs no fault-free period of minutes. */
export const cacheConverges = (history: History) => {
  const schedulers = new Schedulers(history)
  let now_ms = 0
  return {
    line: (line: Line) => {
      now_ms = line.at_ms
      schedulers.line(line)
    },
    holds: (): string | undefined => {
      for (const [what, since_ms] of schedulers.wrong) {
        if (now_ms - since_ms > learns_ms) return `${what} has differed from the API since ${Math.round(since_ms)} ms`
      }
      return undefined
    }
  }
}

export const cacheIsFresh = (history: History): (line: Line) => string | undefined => {
  const schedulers = new Schedulers(history)
  return (line) => {
    const { at_ms } = line
    schedulers.line(line)
    for (const [what, since_ms] of schedulers.wrong) {
      if (at_ms - since_ms <= learns_ms) break
      const { calm } = history
      if (calm.isUntouched ? calm.wasSettled(since_ms) : calm.wasWellFor(caughtUp_ms, since_ms)) {
        return `${what} has differed from the API since ${Math.round(since_ms)} ms`
      }
      // A fault was active, so the deadline starts again.
      schedulers.wrong.delete(what)
      schedulers.wrong.set(what, at_ms)
    }
    return undefined
  }
}
