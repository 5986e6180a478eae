/** The order in which a scheduler pops its pods, and how long a pod may stay in each sub-queue. */
import type { Line } from "#model/events.ts"
import { priorityOf } from "#model/scheduler/fit.ts"
import { exponentialBackoff_ms } from "#properties/framework/backoff.ts"
import type { History } from "#properties/framework/history.ts"
import { request_ms, slow } from "#properties/framework/history/bounds.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { about, always, type MonitorResult, type Property, satisfied } from "#properties/framework/property.ts"
import { processEnds } from "#properties/framework/property/declaration.ts"
import * as limits from "#model/limits/scheduler.ts"

/** The scheduler was paused, and its timers have not had the time to move the pod. */
const recentPause = { name: "recent-pause", aliasOf: "process-paused" }

/** A pod that no event requeues is retried after this long. */
export const flush_ms = limits.unschedulableStay_ms_max + limits.unschedulableFlushPeriod_ms

interface Queued {
  readonly priority: number
  readonly state: Line["state"]
  /** On the scheduler's clock: when the pod entered the queue or returned to it, and when its backoff ends. */
  readonly returned_ms: number
  readonly backoffUntil_ms: number
  readonly isError: boolean
}
interface Queue {
  readonly pods: Map<string, Queued>
  /** The number of active pods, by priority. */
  readonly active: Map<number, number>
  /** The pods that may be popped. A backoff after an error must be waited out. */
  readonly eligible: Set<string>
  /** The number of pods that are in backoff or unschedulable. */
  waiting: number
  hasLed: boolean
}

const waits = (state: Line["state"]): boolean => state === "backoff" || state === "unschedulable"

/** Each pod's state in each scheduler's queue, from the events' states. */
class Queues {
  readonly byActor = new Map<string, Queue>()

  of(actor: string): Queue {
    let queue = this.byActor.get(actor)
    if (queue === undefined) {
      queue = { pods: new Map(), active: new Map(), eligible: new Set(), waiting: 0, hasLed: false }
      this.byActor.set(actor, queue)
    }
    return queue
  }

  line(line: Line): void {
    const { actor, clock_ms, entity, event, state } = line
    if (event.type === "process.crashed" || event.type === "process.stopped") this.byActor.delete(event.process)
    else if (event.type === "schedulerProcess.led") this.of(actor).hasLed = true
    // A stopping scheduler holds its Lease until the release commits, but begins no new cycle.
    else if (event.type === "process.terminating" && this.byActor.has(event.process)) {
      this.of(event.process).hasLed = false
    }
    if (!event.type.startsWith("schedulingQueue.")) return
    const { active, eligible, pods } = this.of(actor)
    const before = pods.get(entity)
    this.of(actor).waiting += Number(waits(state)) - Number(waits(before?.state))
    const priority = event.type === "schedulingQueue.added" ? event.priority : before?.priority ?? 0
    if (before?.state === "active") active.set(priority, active.get(priority)! - 1)
    if (state === "active") active.set(priority, (active.get(priority) ?? 0) + 1)
    const attempt = event.type !== "schedulingQueue.returned"
      ? before ?? { returned_ms: clock_ms, backoffUntil_ms: 0, isError: false }
      : { returned_ms: clock_ms, backoffUntil_ms: clock_ms + backoff_ms(event.failures),
        isError: event.reason === "error" }
    if (state === "gone") pods.delete(entity)
    else pods.set(entity, { ...attempt, priority, state })
    if (state !== "active" && (state !== "backoff" || attempt.isError)) eligible.delete(entity)
    else eligible.add(entity)
  }
}
const queueEvents = ["schedulingQueue.", "process.terminating", ...processEnds]

const backoff_ms = (failures: number): number =>
  exponentialBackoff_ms(limits.podInitialBackoff_ms, limits.podMaxBackoff_ms, failures - 1)
/** Backoffs that end in the same window are ordered by priority. */
const windowOf = (pod: Queued): number => Math.floor(pod.backoffUntil_ms / limits.backoffOrderingWindow_ms)
/** Longer queues are not scanned, since that would cost more than the run. */
const scanned_max = 300
/** The queue is too long for the checker to scan at each event. */
const longQueue = { name: "long-queue" }

/** PrioritySort: the highest priority first, then the oldest. A pod is popped from backoff only if none is active. */
const popped = (now: Stored, { active, pods }: Queue, { actor, entity }: Line): MonitorResult => {
  const pod = pods.get(entity)
  if (pod?.state !== "active" && pod?.state !== "backoff") {
    return `${actor} popped ${entity}, which is ${pod?.state ?? "not in its queue"}; expected active or backoff`
  }
  for (const [priority, count] of active) {
    if (count === 0) continue
    if (pod.state === "backoff") return `${actor} popped ${entity} from backoff while ${count} pods were active`
    if (priority > pod.priority) {
      return `${actor} popped ${entity} of priority ${pod.priority} before one of ${priority}`
    }
  }
  if (pods.size > scanned_max) return longQueue
  for (const [uid, other] of pods) {
    const isAhead = other.state === pod.state && (pod.state === "backoff"
      ? !other.isError && windowOf(other) < windowOf(pod)
      : other.priority === pod.priority && other.returned_ms < pod.returned_ms)
    if (isAhead) return about([now.pods.known(entity), now.pods.known(uid)],
      `${actor} popped ${entity} before ${uid}, which has waited longer`)
  }
  return satisfied
}

const popsByPriority = always("scheduler.queue-priority-order",
  "a pod is queued once, and pods are popped by priority and then age, from backoff only if none is active",
  [69], ({ now }) => {
    const queues = new Queues()
    const check = (line: Line): MonitorResult => {
      const { actor, entity, event } = line
      if (event.type === "schedulingQueue.popped") return popped(now, queues.of(actor), line)
      if (event.type !== "schedulingQueue.added") return undefined
      if (queues.of(actor).pods.has(entity)) return `${actor} queued ${entity} twice`
      // A pod's priority never changes, so any version will do.
      const pod = now.pods.known(entity)
      return pod === undefined || priorityOf(pod) === event.priority ? undefined
        : `${actor} queued ${entity} with priority ${event.priority}; expected ${priorityOf(pod)}`
    }
    return (line) => {
      const result = check(line)
      queues.line(line)
      return result
    }
  }, queueEvents, {
    trust: { taken: "which sub-queue each pod is in: every committed pending pod must be queued, and its chart "
      + "defines the moves" }
  })

/** The time since the process last started or resumed. */
const runningFor_ms = ({ processes }: History, { actor, at_ms }: Line): number =>
  at_ms - (processes.get(actor)?.since_ms ?? -Infinity)

/**
 * Checks at each of a queue's events that no pod is overdue in that sub-queue, on the scheduler's clock. A timer with
 * that period moves all overdue pods, so a pause does not restart their stay.
 * Source: Run in backend/queue/scheduling_queue.go, v1.36.
 */
const leavesInTime = (state: string, period_ms: number, due_ms: (pod: Queued) => number) => (history: History) => {
  const queues = new Queues()
  /** The timer skips a pod until its preemption has ended, and a pause may have interrupted that. */
  const preemptors = new Set<string>()
  return (line: Line): MonitorResult => {
    const { actor, clock_ms, entity, event } = line
    if (event.type === "preemption.began") return void preemptors.add(entity)
    if (event.type === "schedulingQueue.popped") preemptors.delete(entity)
    const pods = queues.byActor.get(actor)?.pods ?? new Map<string, Queued>()
    const own = pods.get(entity)
    // Most pods are active or in flight.
    const isWaiting = (queues.byActor.get(actor)?.waiting ?? 0) > 0
    const checked = isWaiting && pods.size <= scanned_max ? [...pods]
      : own === undefined ? [] : [[entity, own] as const]
    const late = checked.find(([, pod]) => pod.state === state && clock_ms > due_ms(pod) + request_ms)
    queues.line(line)
    if (late === undefined) return own?.state === state ? satisfied : undefined
    const recovery_ms = preemptors.has(late[0]) ? flush_ms : period_ms
    return runningFor_ms(history, line) <= slow(recovery_ms) + request_ms ? recentPause
      : about([history.now.pods.known(late[0])],
        `${actor} kept pod ${late[0]} in ${state} for ${Math.round(clock_ms - late[1].returned_ms)} ms; expected at `
        + `most ${Math.round(due_ms(late[1]) - late[1].returned_ms)} ms`)
  }
}

const backoffEnds = always("scheduler.backoff-ends-on-time",
  "a pod leaves the backoff queue at most 1 s after its backoff ends", [68],
  leavesInTime("backoff", limits.backoffOrderingWindow_ms,
    ({ backoffUntil_ms }) => backoffUntil_ms + limits.backoffOrderingWindow_ms), queueEvents, {
      trust: { taken: "which pods are in backoff, checked only when its queue emits an event: a pod that fits must "
        + "be bound, whatever the scheduler reports" }
    })

const unschedulableIsFlushed = always("scheduler.unschedulable-pod-flushed",
  "an unschedulable pod is retried within 5 min 30 s", [68],
  leavesInTime("unschedulable", limits.unschedulableFlushPeriod_ms,
    ({ returned_ms }) => returned_ms + flush_ms), [...queueEvents, "preemption.began"], {
      trust: { taken: "which pods are unschedulable, checked only when its queue emits an event: a pod that fits must "
        + "be bound, whatever the scheduler reports" }
    })

/** A scheduler that has lost its Lease, or is stopping, begins no new work. */
const leads = ({ able }: History, actor: string, { hasLed }: Queue): boolean =>
  hasLed && able.actor("scheduler") === actor

const listingNamespaces = {
  name: "listing-namespaces",
  reason: "The scheduler lists Namespaces once a pod has a namespaceSelector, and begins no cycle until it has them."
}

const neverIdle = always("scheduler.no-idling", "an idle leading scheduler pops any pod that is eligible", [68],
  (history) => {
    const queues = new Queues()
    /** By scheduler: "busy" during a cycle, or since when it has been idle with eligible pods. */
    const states = new Map<string, "busy" | number>()
    return (line) => {
      const { actor, at_ms, event } = line
      queues.line(line)
      if (event.type === "process.crashed" || event.type === "process.stopped") return void states.delete(event.process)
      const [queue, before] = [queues.of(actor), states.get(actor)]
      if (event.type === "schedulingQueue.popped") states.set(actor, "busy")
      else if (before !== "busy" || event.type.startsWith("scheduling.")) {
        if (!queue.hasLed || queue.eligible.size === 0) states.delete(actor)
        else if (typeof before !== "number") states.set(actor, at_ms)
      }
      if (typeof before !== "number" || !leads(history, actor, queue)) return undefined
      const idle_ms = Math.min(at_ms - before, runningFor_ms(history, line))
      if (idle_ms <= request_ms) return satisfied
      const [firstList] = history.informers.withoutWatch(actor, "namespaces")
      return firstList !== undefined && at_ms - firstList.to_ms <= request_ms ? listingNamespaces
        : `${actor} was idle for ${Math.round(idle_ms)} ms with eligible pods in its queue`
    }
  }, ["scheduling.placed", "scheduling.failed", "scheduling.skipped", "schedulerProcess.led", ...queueEvents], {
    trust: { taken: "that it leads, that it is in a cycle, and which pods are queued: a pod that fits must be "
      + "bound, whatever the scheduler reports" }
  })

export const queue: ReadonlyArray<Property> =
  [popsByPriority, backoffEnds, unschedulableIsFlushed, neverIdle]
