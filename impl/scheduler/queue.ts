/**
 * The scheduling queue: active, back-off, unschedulable, gated and in-flight pods. A pure state machine except for its
 * clock, its two timers and its journal. Spec: model/scheduler/queue-pod.ts.
 */
import { exponentialBackoff_ms } from "#impl/backoff.ts"
import { Heap } from "#impl/heap.ts"
import { limitOf } from "#impl/limits.ts"
import { sameTaints } from "#impl/scheduler/cache.ts"
import type { ClusterEvent, Plugin } from "#impl/scheduler/framework.ts"
import { isResized, type PodInfo, podInfo, sameRecord } from "#impl/scheduler/node-info.ts"
import type { StateOf } from "#impl/journal.ts"
import type { Process, Timer } from "#impl/ports.ts"
import type { EventOf } from "#model/events.ts"
import * as limits from "#model/limits/scheduler.ts"
import { deviceClaimsOf, hasDeviceClaims } from "#model/objects/devices.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { charts } from "#model/scheduler.ts"

type State = StateOf<typeof charts["scheduler.queuePod"]>

export interface QueuedPod {
  info: PodInfo
  /** When the pod entered the queue or returned to it. */
  timestamp_ms: number
  state: State
  /** The last attempt ended in an error, so the pod cannot be popped before its back-off expires. */
  isError: boolean
  attempts: number
  unschedulable: number
  errors: number
  backoffUntil_ms: number
  /** The plugins that rejected a node in the last attempt. */
  rejectedBy: ReadonlyArray<Plugin>
  /** The pod's victims are being deleted. No event requeues it until that has finished. */
  isPreempting: boolean
  /** An event that would have requeued the pod occurred during its preemption. */
  hasMissedWakeUp: boolean
}

export interface QueueParts {
  /** Whether an event that occurred while the pod was in flight may make it schedulable. */
  readonly replayInFlight: (events: ReadonlyArray<ClusterEvent>, pod: QueuedPod) => boolean
  /** Whether this event may make a rejected pod schedulable. */
  readonly isWakeUp: (event: ClusterEvent, pod: QueuedPod) => boolean
  /** Whether the pod's cycle may begin now. By default it may. Otherwise the queue asks again shortly. */
  readonly mayPop?: (pod: Pod) => boolean
}
const askAgain_ms = 50

const changesTaints = (event: ClusterEvent): boolean =>
  event.kind === "nodeUpdated" && !sameTaints(event.before, event.node.node!)

const isWakeUp = (event: ClusterEvent, pod: QueuedPod): boolean =>
  !(event.kind === "assignedPodDeleted" && event.wasOnlyNominated === true && event.pod.priority < pod.info.priority) &&
  !(event.kind === "assignedPodDeleted" && event.hasNewNomination === true && event.pod.uid === pod.info.uid) &&
  pod.rejectedBy.some((plugin) =>
    (plugin.hintsAtTaints === undefined && changesTaints(event)) || plugin.queueingHint?.(event, pod.info) !== false)

export const defaultQueueParts: QueueParts = {
  replayInFlight: (events, pod) => events.some((event) => isWakeUp(event, pod)),
  isWakeUp
}

const isGated = (pod: Pod): boolean => (pod.spec.schedulingGates?.length ?? 0) > 0
const nextWindow = (at_ms: number, window_ms: number): number => Math.ceil(at_ms / window_ms) * window_ms

const hasPrecedence = (a: QueuedPod, b: QueuedPod): boolean =>
  a.info.priority === b.info.priority ? a.timestamp_ms < b.timestamp_ms : a.info.priority > b.info.priority
/** Back-offs that end in the same second are ordered by priority. */
const endsBackoffFirst = (a: QueuedPod, b: QueuedPod): boolean => {
  const windowA = Math.floor(a.backoffUntil_ms / limits.backoffOrderingWindow_ms)
  const windowB = Math.floor(b.backoffUntil_ms / limits.backoffOrderingWindow_ms)
  return windowA === windowB ? hasPrecedence(a, b) : windowA < windowB
}

export class SchedulingQueue {
  readonly #process: typeof Process.Service
  readonly #parts: QueueParts
  readonly #write: (uid: string, event: EventOf<"schedulingQueue">, state: State) => void
  readonly #ready: () => void
  readonly #pods = new Map<string, QueuedPod>()
  readonly #active = new Heap<QueuedPod>(hasPrecedence, (pod) => pod.state === "active")
  readonly #backoff = new Heap<QueuedPod>(endsBackoffFirst, (pod) => pod.state === "backoff" && !pod.isError)
  readonly #errorBackoff = new Heap<QueuedPod>(endsBackoffFirst, (pod) => pod.state === "backoff" && pod.isError)
  /** In insertion order, so the first pod has waited longest. */
  readonly #unschedulable = new Set<QueuedPod>()
  /** The events since the last `pop`. */
  #cycleEvents: Array<ClusterEvent> = []
  /** The number of popped pods that have not been returned or removed. Events are buffered only for them. */
  #inFlight = 0
  #backoffTimer: { readonly at_ms: number; readonly timer: Timer } | undefined
  #flushTimer: Timer | undefined
  #askTimer: Timer | undefined
  /** PreEnqueue: true for a new pod that stays gated until its ResourceClaims exist. By default none does. */
  lacksClaims: (pod: Pod) => boolean = hasDeviceClaims

  /** `ready` is called when a pod can be popped. */
  constructor(
    process: typeof Process.Service, parts: QueueParts,
    write: (uid: string, event: EventOf<"schedulingQueue">, state: State) => void, ready: () => void
  ) {
    this.#process = process
    this.#parts = parts
    this.#write = write
    this.#ready = ready
  }

  find(uid: string): QueuedPod | undefined {
    return this.#pods.get(uid)
  }

  add(pod: Pod): void {
    if (this.#pods.has(pod.metadata.uid)) return
    const entry: QueuedPod = {
      info: podInfo(pod), timestamp_ms: this.#process.monotonic_ms(), state: "active",
      isError: false, attempts: 0, unschedulable: 0, errors: 0, backoffUntil_ms: 0, rejectedBy: [],
      isPreempting: false, hasMissedWakeUp: false
    }
    this.#pods.set(entry.info.uid, entry)
    const gated = isGated(pod) || this.lacksClaims(pod)
    if (gated) entry.state = "gated"
    else this.#active.push(entry)
    const { key, priority, uid } = entry.info
    this.#write(uid, { type: "schedulingQueue.added", pod: key, priority, gated }, entry.state)
    if (!gated) this.#ready()
  }

  /** Handles an update of a queued pod. Only its scheduling gates, claims, labels and tolerations affect the queue. */
  update(pod: Pod): void {
    const entry = this.#pods.get(pod.metadata.uid)
    if (entry === undefined) return
    const { info } = entry
    const before = info.pod
    info.pod = pod
    if (isResized(info, pod)) {
      entry.info = podInfo(pod)
      this.moved({ kind: "podResized", pod: entry.info, before: info })
    }
    this.#ungate(entry)
    if (!equal(before.status.resourceClaimStatuses, pod.status.resourceClaimStatuses)) {
      for (const claim of deviceClaimsOf(pod)) this.moved({ kind: "deviceClaimChanged", claim })
    }
    const hasLabelChange = !sameRecord(before.metadata.labels, pod.metadata.labels)
    // Tolerations can only be added, so comparing lengths is enough.
    const hasNewTolerations = before.spec.tolerations?.length !== pod.spec.tolerations?.length
    if (!hasLabelChange && !hasNewTolerations) return
    this.moved({ kind: "podUpdated", pod: info, before, hasLabelChange, hasNewTolerations })
  }

  #ungate(entry: QueuedPod): void {
    const { pod } = entry.info
    if (entry.state !== "gated" || isGated(pod) || this.lacksClaims(pod)) return
    this.#activate(entry, { type: "schedulingQueue.ungated" })
  }

  remove(uid: string, reason: "bound" | "deleted"): void {
    const entry = this.#pods.get(uid)
    if (entry === undefined) return
    this.#pods.delete(uid)
    this.#unschedulable.delete(entry)
    if (entry.state === "inFlight") this.#inFlight--
    entry.state = "gone"
    this.#write(uid, { type: "schedulingQueue.removed", reason }, "gone")
  }

  /** Pops the highest-priority active pod, or else the pod closest to the end of its back-off (since 1.33). */
  pop(): QueuedPod | undefined {
    const entry = this.#next()
    if (entry === undefined) return undefined
    entry.state = "inFlight"
    entry.attempts++
    this.#inFlight++
    this.#cycleEvents = []
    this.#write(entry.info.uid, { type: "schedulingQueue.popped", attempts: entry.attempts }, "inFlight")
    return entry
  }

  #next(): QueuedPod | undefined {
    const entry = this.#active.pop() ?? this.#backoff.pop()
    if (entry === undefined || this.#parts.mayPop?.(entry.info.pod) !== false) return entry
    const other = this.#next()
    const heap = entry.state === "active" ? this.#active : this.#backoff
    heap.push(entry)
    this.#askTimer?.cancel()
    this.#askTimer = this.#process.after(askAgain_ms, this.#ready)
    return other
  }

  returnUnschedulable(entry: QueuedPod, rejectedBy: ReadonlyArray<Plugin>): void {
    if (entry.state !== "inFlight") return
    this.#inFlight--
    entry.rejectedBy = rejectedBy
    entry.isError = false
    entry.errors = 0
    entry.unschedulable++
    const hasRelevantEvent = this.#parts.replayInFlight(this.#cycleEvents, entry)
    const woken = hasRelevantEvent && !entry.isPreempting
    entry.hasMissedWakeUp = hasRelevantEvent
    this.#startBackoff(entry, entry.unschedulable)
    entry.state = woken ? "backoff" : "unschedulable"
    this.#write(entry.info.uid, { type: "schedulingQueue.returned", reason: "unschedulable",
      plugins: rejectedBy.map(({ name }) => name), failures: entry.unschedulable, woken }, entry.state)
    if (woken) this.#enterBackoff(entry)
    else this.#enterUnschedulable(entry)
  }

  returnError(entry: QueuedPod): void {
    if (entry.state !== "inFlight") return
    this.#inFlight--
    entry.isError = true
    entry.errors++
    this.#startBackoff(entry, entry.errors)
    entry.state = "backoff"
    this.#write(entry.info.uid, { type: "schedulingQueue.returned", reason: "error", plugins: [],
      failures: entry.errors, woken: false }, "backoff")
    this.#enterBackoff(entry)
  }

  /** Requeues the unschedulable pods that the event may make schedulable. */
  moved(event: ClusterEvent): void {
    if (event.kind === "deviceClaimChanged") for (const entry of this.#pods.values()) this.#ungate(entry)
    if (this.#inFlight > 0) this.#cycleEvents.push(event)
    if (this.#unschedulable.size === 0) return
    const now = this.#process.monotonic_ms()
    for (const entry of this.#unschedulable) {
      if (!this.#parts.isWakeUp(event, entry)) continue
      if (entry.isPreempting) entry.hasMissedWakeUp = true
      else this.#wake(entry, event.kind, now)
    }
  }

  /** Holds the pod back until the deletion of its victims has been requested. */
  preemptionBegan(uid: string): void {
    const entry = this.#pods.get(uid)
    if (entry !== undefined) entry.isPreempting = true
  }

  /**
   * Deviates: Cluster events that occur while a pod's victims are being deleted are remembered for that pod, and a pod
   * whose preemption failed waits out its back-off. Kubernetes forgets those events until a pod is deleted, and ignores
   * the back-off. (row scheduler-wake-ups)
   */
  preemptionEnded(uid: string, hasFailed: boolean): void {
    const entry = this.#pods.get(uid)
    if (entry?.isPreempting !== true) return
    entry.isPreempting = false
    if (entry.state !== "unschedulable" || !hasFailed && !entry.hasMissedWakeUp) return
    this.#wake(entry, "preemptionEnded", this.#process.monotonic_ms())
  }

  /**
   * Deviates: A requeued pod whose back-off has just expired becomes active at once. Kubernetes keeps it in the
   * back-off queue until the next full second. (row scheduler-wake-ups)
   */
  #wake(entry: QueuedPod, by: string, now_ms: number): void {
    this.#unschedulable.delete(entry)
    const woken = { type: "schedulingQueue.woken", by } as const
    if (entry.backoffUntil_ms <= now_ms) return this.#activate(entry, woken)
    entry.state = "backoff"
    this.#write(entry.info.uid, woken, "backoff")
    this.#enterBackoff(entry)
  }

  #startBackoff(entry: QueuedPod, failures: number): void {
    entry.timestamp_ms = this.#process.monotonic_ms()
    const limit = limitOf(this.#process)
    entry.backoffUntil_ms = entry.timestamp_ms +
      exponentialBackoff_ms(limit("podInitialBackoff_ms"), limit("podMaxBackoff_ms"), failures - 1)
  }

  #activate(entry: QueuedPod, event: EventOf<"schedulingQueue">): void {
    entry.state = "active"
    this.#active.push(entry)
    this.#write(entry.info.uid, event, "active")
    this.#ready()
  }

  #enterBackoff(entry: QueuedPod): void {
    ;(entry.isError ? this.#errorBackoff : this.#backoff).push(entry)
    this.#armBackoff()
    if (!entry.isError) this.#ready()
  }

  /** Keeps a single timer, for the second in which the earliest back-off expires. */
  #armBackoff(): void {
    const first = this.#backoff.peek()
    const firstError = this.#errorBackoff.peek()
    if (first === undefined && firstError === undefined) return
    const until = Math.min(first?.backoffUntil_ms ?? Infinity, firstError?.backoffUntil_ms ?? Infinity)
    const at_ms = nextWindow(until, limits.backoffOrderingWindow_ms)
    if (this.#backoffTimer !== undefined && this.#backoffTimer.at_ms <= at_ms) return
    this.#backoffTimer?.timer.cancel()
    const timer = this.#process.after(Math.max(1, at_ms - this.#process.monotonic_ms()), () => {
      this.#backoffTimer = undefined
      this.#endBackoffs(this.#backoff)
      this.#endBackoffs(this.#errorBackoff)
      this.#armBackoff()
    })
    this.#backoffTimer = { at_ms, timer }
  }

  #endBackoffs(heap: Heap<QueuedPod>): void {
    const now = this.#process.monotonic_ms()
    for (let first = heap.peek(); first !== undefined && first.backoffUntil_ms <= now; first = heap.peek()) {
      heap.pop()
      this.#activate(first, { type: "schedulingQueue.backoffEnded" })
    }
  }

  #enterUnschedulable(entry: QueuedPod): void {
    this.#unschedulable.add(entry)
    if (this.#flushTimer === undefined) this.#armFlush()
  }

  #armFlush(): void {
    const now = this.#process.monotonic_ms()
    // Strictly later: exactly on a period boundary, wait for the next one.
    const at_ms = nextWindow(now + 1, limits.unschedulableFlushPeriod_ms)
    this.#flushTimer = this.#process.after(at_ms - now, () => {
      this.#flushTimer = undefined
      const before_ms = this.#process.monotonic_ms() - limitOf(this.#process)("unschedulableStay_ms_max")
      for (const entry of this.#unschedulable) {
        if (entry.timestamp_ms > before_ms) break
        if (entry.isPreempting) continue
        this.#unschedulable.delete(entry)
        this.#activate(entry, { type: "schedulingQueue.flushed" })
      }
      if (this.#unschedulable.size > 0) this.#armFlush()
    })
  }
}
