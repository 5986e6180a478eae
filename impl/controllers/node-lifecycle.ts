/**
 * node-lifecycle: detects unhealthy nodes, taints them and evicts their pods. Spec:
 * model/controllers/node-lifecycle.ts.
 *
 * Every 5 s a monitor pass checks all nodes, synchronously and without writes if nothing changed. A work queue then
 * syncs each node that needs it. Syncs depend on the current state, not on past events, so a new leader finishes
 * interrupted work. As in Kubernetes, a Node's event changes only its NoSchedule taints: its NoExecute taints are
 * removed or swapped only after a pass.
 * Deviates: Every pass of the node lifecycle controller marks the ready pods of a Node that has gone from Ready to
 * Unknown, or that a new leader has found Unknown. Kubernetes marks them once. No verdict rests on this, because every
 * property is checked on the real run ready-on-unknown-node.
 * Deviates: A failed write of a Node's NoSchedule taints is retried. Kubernetes waits for the Node's next change. No
 * verdict rests on this, because every property is checked on the real run taint-not-retried.
 * Deviates: If the live read of a Lease shows a renewal (1.37), the node controller takes it for a heartbeat.
 * Kubernetes instead marks no Node until its cache has that renewal. (row node-monitor-races)
 * Deviates: A Node's labels beta.kubernetes.io/os and beta.kubernetes.io/arch are not reconciled.
 * (row node-labels-not-reconciled)
 */
import { Effect } from "effect"
import { inSync } from "#impl/client/current-sync.ts"
import { type ApiError, reasonOf } from "#impl/client/errors.ts"
import { periodic, type Services } from "#impl/controller.ts"
import { podsByNode } from "#impl/controller/indexes.ts"
import { Health } from "#impl/controllers/node-lifecycle/health.ts"
import { makeNodeWriter, type NodeWriter, unknownReason } from "#impl/controllers/node-lifecycle/node-writer.ts"
import {
  defaultEvictionParts, type EvictionParts, TaintEviction
} from "#impl/controllers/node-lifecycle/taint-eviction.ts"
import {
  type EvictingKey, evictingKeyOf, evictingKeys, evictingTaint, noScheduleChange, type Ready
} from "#impl/controllers/node-lifecycle/taints.ts"
import { TraceEvents } from "#impl/controllers/node-lifecycle/trace-events.ts"
import { type Count, type Host, ZoneEvictor } from "#impl/controllers/node-lifecycle/zone-evictor.ts"
import type { Zone } from "#impl/controllers/node-lifecycle/zones.ts"
import type { Index, Informer } from "#impl/informer.ts"
import { SharedParts } from "#impl/controller/shared-parts.ts"
import { limitOf } from "#impl/limits.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import type { Process } from "#impl/ports.ts"
import { make as makeQueue, run as runWorkers, type WorkQueue } from "#impl/work-queue.ts"
import { nodeWorkers } from "#model/limits/controllers/node-lifecycle.ts"
import { nodeMonitorPeriod_ms } from "#model/limits.ts"
import { type Heartbeats, heartbeatsEvery } from "#model/objects/heartbeats.ts"
import type { Lease } from "#model/objects/lease.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isReady } from "#model/objects/pod/phase.ts"
import { isOn } from "#model/kinds/releases.ts"

export interface Parts extends EvictionParts {
  readonly release?: string | undefined
  readonly isRenewed: (before: Lease, after: Lease) => boolean
  /**
   * Whether to mark the node's pods not ready now. `hasJustMarked`: this sync set the node to Unknown. Kubernetes once
   * checked only that, so the successor of a crashed controller skipped the step (k/k#50067). `wasUnready`: the Node
   * became Unknown after its kubelet had posted False. Kubernetes leaves its pods ready (k/k#125331).
   */
  readonly mustMarkPods: (input: {
    readonly ready: Ready; readonly wasUnready: boolean; readonly hasJustMarked: boolean; readonly failedBefore: boolean
  }) => boolean
}
export const defaultParts: Parts = {
  ...defaultEvictionParts,
  isRenewed: (before, after) => before.spec.renewTime !== after.spec.renewTime,
  mustMarkPods: ({ failedBefore, ready, wasUnready }) =>
    (ready === "Unknown" && !wasUnready) || (evictingKeyOf(ready) !== undefined && failedBefore)
}

const watched = ["nodes", "pods", "leases"] as const

/** Whether the node has a NoExecute taint, or waits for one, that its Ready condition does not require. */
const hasObsoleteNoExecute = ({ node, ready, taint }: Health): boolean => {
  const desiredKey = evictingKeyOf(ready)
  return evictingKeys(node).some((key) => key !== desiredKey) || (desiredKey === undefined && taint !== "clean")
}

class NodeLifecycle implements Host {
  readonly nodes = new Map<string, Health>()
  readonly #nodes: Informer<Node>
  readonly #pods: Informer<Pod>
  readonly #leases: Informer<Lease>
  readonly #podsOf: Index<Pod>
  readonly #process: Process["Service"]
  readonly #events: TraceEvents
  readonly #writer: NodeWriter
  readonly #parts: Parts
  readonly #queue: WorkQueue
  readonly #evictions: TaintEviction
  readonly #zones: ZoneEvictor
  readonly #heartbeats: Heartbeats
  readonly inSync: Host["inSync"]

  constructor(
    { client, informers, journal, process }: Services, queue: WorkQueue, parts: Parts, heartbeats: Heartbeats
  ) {
    const grace_ms = limitOf(process)("nodeMonitorGracePeriod_ms", heartbeats.nodeMonitorGracePeriod_ms)
    this.#heartbeats = { ...heartbeats, nodeMonitorGracePeriod_ms: grace_ms }
    this.inSync = (key, effect) => Effect.suspend(() => inSync(informers.syncOf(key, watched), effect))
    this.#nodes = informers.of("nodes")
    this.#pods = informers.of("pods")
    this.#leases = informers.of("leases")
    this.#podsOf = podsByNode(this.#pods)
    this.#process = process
    this.#events = new TraceEvents(journal)
    this.#writer = makeNodeWriter(client, process)
    this.#parts = parts
    this.#queue = queue
    this.#evictions = new TaintEviction(client, process, journal, this.#podsOf, parts, this.inSync)
    this.#zones = new ZoneEvictor(process, this.#writer, this.#events, this)
  }

  repeatEviction(key: string): void {
    this.#evictions.repeat(key)
  }

  register(): void {
    this.#nodes.addHandlers({
      added: (node) => this.#nodeSeen(node),
      updated: (_, node) => this.#nodeChanged(node),
      deleted: (node) => this.#nodeGone(node.metadata.name)
    })
    this.#pods.addHandlers({
      added: (pod) => {
        this.#podArrived(pod)
        this.#evictions.podChanged(pod)
      },
      updated: (before, pod) => {
        if (before.metadata.uid !== pod.metadata.uid) this.#evictions.podGone(before)
        if (before.spec.nodeName !== pod.spec.nodeName) this.#podArrived(pod)
        this.#evictions.podChanged(pod)
      },
      deleted: (pod) => this.#evictions.podGone(pod)
    })
  }

  /** Starts everything but the monitor pass. */
  readonly start = Effect.gen({ self: this }, function*() {
    yield* runWorkers(this.#queue, nodeWorkers, (name) =>
      this.inSync(`node-lifecycle:${name}`, this.#sync(name)))
    yield* Effect.forkChild(this.#evictions.run)
    yield* Effect.forkChild(this.#zones.run)
  })

  // Informer event handlers.

  #nodeSeen(node: Node): void {
    const now_ms = this.#process.monotonic_ms()
    const health = new Health(node, now_ms, this.#process.wall_ms(), this.#heartbeats)
    this.nodes.set(health.name, health)
    this.#events.health(health, { type: "nodeHealth.seen", ready: health.ready })
    this.#zones.nodeSeen(health)
    // Kubernetes treats a newly observed node as reachable, even if the previous leader had tainted it.
    if (evictingKeys(node).length > 0) health.clear = "seen"
    this.#evictions.nodeChanged(node)
    this.reconsider(health)
  }

  #nodeChanged(node: Node): void {
    const health = this.nodes.get(node.metadata.name)
    if (health === undefined) return this.#nodeSeen(node)
    if (health.node.metadata.uid !== node.metadata.uid) {
      this.#nodeGone(health.name)
      return this.#nodeSeen(node)
    }
    this.#evictions.nodeChanged(node)
    if (this.adopt(health, node)) this.reconsider(health)
  }

  /**
   * processPod: a pod that is first observed on a node whose kubelet has posted False is marked not ready. The pods
   * that were already there are not.
   */
  #podArrived(pod: Pod): void {
    const health = this.nodes.get(pod.spec.nodeName ?? "")
    if (health === undefined || !isReady(pod)) return
    if (health.ready !== "False" && !(health.ready === "Unknown" && health.wasUnready)) return
    health.arrivals.add(pod.metadata.uid)
    this.#queue.add(health.name)
  }

  /** Accepts a Node from the informer or from a response, which may include other clients' changes. True if newer. */
  adopt(health: Health, node: Node): boolean {
    const before = health.ready
    if (!health.observe(node, this.#process.monotonic_ms())) return false
    if (health.ready === before) return true
    health.wasUnready = before === "False"
    this.#noteReady(health)
    return true
  }

  /** Records a change of Ready. The watch may deliver this controller's write before the response arrives. */
  #noteReady(health: Health): void {
    const reason = health.unknownReason
    health.unknownReason = undefined
    if (health.ready === "True") {
      health.markingFailed = false
      health.arrivals.clear()
    }
    this.#events.health(health, health.ready === "Unknown" && reason !== undefined
      ? { type: "nodeHealth.markedUnknown", reason } : { type: "nodeHealth.observed", ready: health.ready })
  }

  #nodeGone(name: string): void {
    const health = this.nodes.get(name)
    if (health === undefined) return
    this.nodes.delete(name)
    this.#evictions.nodeGone(name)
    this.#zones.nodeGone(health)
    this.#events.gone(health)
  }

  // The monitor pass.

  monitor(): void {
    const now_ms = this.#process.monotonic_ms()
    const counts = new Map<Zone, Count>()
    for (const health of this.nodes.values()) {
      this.#zones.followLabels(health)
      this.#observeLease(health)
      this.#noteLateness(health, now_ms)
      const zone = this.#zones.zoneOf(health)
      let count = counts.get(zone)
      if (count === undefined) counts.set(zone, count = { ready: 0, notReady: 0 })
      if (health.countsForZone) count[health.ready === "True" ? "ready" : "notReady"] += 1
      if (evictingKeyOf(health.ready) !== undefined && evictingKeys(health.node).length === 0) {
        this.#zones.enqueue(health)
      }
      health.owesNoExecute ||= health.clear !== undefined || hasObsoleteNoExecute(health)
      // Pods are marked only after a pass: an Unknown node's kubelet may be alive and would revert each write.
      if (this.#needsWork(health, now_ms) || this.#mustMark(health, false)) this.#queue.add(health.name)
    }
    this.#zones.handleDisruption(counts, now_ms)
  }

  #observeLease(health: Health): void {
    const lease = this.#leases.get(health.leaseKey)
    health.observeLease(lease, this.#process.monotonic_ms(), this.#parts.isRenewed)
  }

  /** Skips a node while its conditions are being written, as monitorNodeHealth waits for its writes. */
  #noteLateness(health: Health, now_ms: number): void {
    if (health.unknownReason !== undefined) return
    const isLate = health.isLate(now_ms)
    if (isLate === (health.lateAt_ms < Infinity)) return
    health.lateAt_ms = isLate ? now_ms : Infinity
    this.#events.health(health,
      isLate ? { type: "nodeHealth.late", silent_ms: now_ms - health.probeAt_ms } : { type: "nodeHealth.fresh" })
  }

  #mustMark({ markingFailed: failedBefore, name, ready, wasUnready }: Health, hasJustMarked: boolean): boolean {
    const mustMark = this.#parts.mustMarkPods({ ready, wasUnready, hasJustMarked, failedBefore })
    return mustMark && this.#podsOf(name).some(isReady)
  }

  #needsWork(health: Health, now_ms: number): boolean {
    return health.hasTaintWork || health.owesNoExecute || health.isExpired(now_ms)
  }

  #noteTaintWork(health: Health): void {
    health.hasTaintWork = noScheduleChange(health.node) !== undefined
  }

  reconsider(health: Health): void {
    this.#noteTaintWork(health)
    if (this.#needsWork(health, this.#process.monotonic_ms())) this.#queue.add(health.name)
  }

  clearAll(): void {
    for (const health of this.nodes.values()) {
      if (evictingKeys(health.node).length === 0) this.#zones.clear(health, "disruption")
      else {
        health.clear = "disruption"
        health.owesNoExecute = true
        this.#queue.add(health.name)
      }
    }
  }

  resetGracePeriods(now_ms: number): void {
    for (const health of this.nodes.values()) {
      health.probeAt_ms = now_ms
      this.#noteLateness(health, now_ms)
    }
  }

  // The sync of one node.

  #sync(name: string): Effect.Effect<void, ApiError> {
    const health = this.nodes.get(name)
    if (health === undefined) return Effect.void
    return Effect.tapError(this.#reconcile(health), (error) => Effect.sync(() =>
      this.#events.health(health, { type: "nodeHealth.writeFailed", reason: reasonOf(error) })))
  }

  #reconcile(health: Health) {
    return Effect.gen({ self: this }, function*() {
      const before = health.node
      let hasJustMarked = false
      // A heartbeat since the last pass counts (tryUpdateNodeHealth reads the Lease).
      this.#observeLease(health)
      const readsLease = isOn("NodeControllerLeaseCircuitBreaker", this.#parts.release)
      if (readsLease && health.isExpired(this.#process.monotonic_ms())) {
        const lease = yield* this.#writer.liveLease(health.name)
        health.observeLease(lease, this.#process.monotonic_ms(), this.#parts.isRenewed)
      }
      if (health.isExpired(this.#process.monotonic_ms())) {
        health.unknownReason = unknownReason(health.node)
        const marked = Effect.map(this.#writer.markUnknown(health.node), (node) => this.adopt(health, node))
        // After a failed write, an observed Unknown may have been written by another controller instance.
        yield* Effect.ensuring(marked, Effect.sync(() => {
          health.unknownReason = undefined
        }))
        hasJustMarked = true
      }
      const noSchedule = noScheduleChange(health.node)
      if (noSchedule !== undefined) this.adopt(health, yield* this.#writer.changeTaints(health.node, noSchedule))
      if (health.owesNoExecute || hasJustMarked) yield* this.#correctEvictingTaints(health)
      health.owesNoExecute = false
      if (this.#mustMark(health, hasJustMarked)) yield* this.#markAllPods(health)
      else if (health.arrivals.size > 0) yield* this.#markArrivals(health)
      // A live read may show that the Node has been replaced. The next pass or event retries, as in Kubernetes.
      if (health.node === before) this.#noteTaintWork(health)
      else this.reconsider(health)
    })
  }

  /** Removes NoExecute taints that no longer apply, or swaps not-ready and unreachable, without rate limiting. */
  #correctEvictingTaints(health: Health) {
    return Effect.gen({ self: this }, function*() {
      const keys = evictingKeys(health.node)
      const desiredKey = evictingKeyOf(health.ready)
      const change = (add: ReadonlyArray<EvictingKey>, remove: ReadonlyArray<EvictingKey>) => Effect.map(
        this.#writer.changeTaints(health.node, { add: add.map(evictingTaint), remove: remove.map(evictingTaint) }),
        (node) => this.adopt(health, node))
      if (health.clear !== undefined || desiredKey === undefined) {
        const reason = health.clear ?? "ready"
        yield* change([], keys)
        health.clear = undefined
        return this.#zones.clear(health, reason)
      }
      const obsoleteKeys = keys.filter((key) => key !== desiredKey)
      if (obsoleteKeys.length === 0) return
      yield* change([desiredKey], [])
      yield* change([], obsoleteKeys)
      if (!this.#events.isRecorded(health, desiredKey)) this.#events.tainted(health, "nodeTaint.swapped", desiredKey)
    })
  }

  #markAllPods(health: Health): Effect.Effect<void, ApiError> {
    health.arrivals.clear()
    const noteFailure = (hasFailed: boolean) => Effect.sync(() => {
      health.markingFailed = hasFailed && health.ready !== "True"
    })
    return this.#markPods(health, this.#podsOf(health.name)).pipe(
      Effect.tapError(() => noteFailure(true)), Effect.andThen(noteFailure(false)))
  }

  #markArrivals(health: Health): Effect.Effect<void, ApiError> {
    const uids = [...health.arrivals]
    const pods = this.#podsOf(health.name).filter(({ metadata }) => health.arrivals.has(metadata.uid))
    return Effect.map(this.#markPods(health, pods), () => uids.forEach((uid) => health.arrivals.delete(uid)))
  }

  #markPods(health: Health, pods: ReadonlyArray<Pod>): Effect.Effect<void, ApiError> {
    const began_ms = this.#process.monotonic_ms()
    return Effect.map(this.#writer.markNotReady(pods), (written) => {
      if (written > 0) this.#events.health(health, { type: "nodeHealth.podsMarked", pods: written, began_ms })
    })
  }
}

/** Builds the controller for the controller manager. */
export const controller = (parts?: Partial<Parts>, heartbeats: Heartbeats = heartbeatsEvery()): Controller =>
  periodic("node-lifecycle", nodeMonitorPeriod_ms, watched, (services) =>
    Effect.map(Effect.all([makeQueue("node-lifecycle"), Effect.service(SharedParts)]), ([queue, { madeQueue }]) => {
      const controller = new NodeLifecycle(services, queue, { ...defaultParts, ...parts }, heartbeats)
      madeQueue?.("taint-eviction", { add: (key) => controller.repeatEviction(key) })
      controller.register()
      return { start: controller.start, round: Effect.sync(() => controller.monitor()) }
    }))
