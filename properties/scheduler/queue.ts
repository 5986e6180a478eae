/** Monitors over the schedulers' queues and caches. */
import type { Line } from "#model/events.ts"
import { backoffOrderingWindow_ms, podInitialBackoff_ms, podMaxBackoff_ms } from "#model/limits/scheduler.ts"
import { bindTimeout_ms } from "#model/limits/storage.ts"
import { claimsOf } from "#model/objects/volume-constants.ts"
import type { History } from "#properties/history.ts"
import { settled_ms } from "#properties/history/bounds.ts"
import type { Obligation } from "#properties/property.ts"
import { priorityOf } from "#properties/scheduler/fit.ts"

type QueueState = "gated" | "active" | "backoff" | "unschedulable" | "inFlight"
interface Queued {
  readonly priority: number
  readonly state: QueueState
  /** When it entered the queue or came back to it. */
  readonly stamp_ms: number
  /** 0 if its last attempt did not fail. */
  readonly backoffUntil_ms: number
  readonly isError: boolean
}
interface Queue {
  readonly pods: Map<string, Queued>
  /** How many are active, by priority. */
  readonly active: Map<number, number>
}

/** Each pod's state in each scheduler's queue, from the events' states. */
class Queues {
  readonly byActor = new Map<string, Queue>()

  of(actor: string): Queue {
    let queue = this.byActor.get(actor)
    if (queue === undefined) this.byActor.set(actor, queue = { pods: new Map(), active: new Map() })
    return queue
  }

  /** Applies a schedulingQueue event or the end of a process. */
  line({ actor, clock_ms, entity, event, state }: Line): void {
    if (event.type === "process.crashed" || event.type === "process.stopped") {
      this.byActor.delete(event.process)
      return
    }
    if (!event.type.startsWith("schedulingQueue.")) return
    const { active, pods } = this.of(actor)
    const before = pods.get(entity)
    const priority = event.type === "schedulingQueue.added" ? event.priority : before?.priority ?? 0
    if (before?.state === "active") active.set(priority, active.get(priority)! - 1)
    if (state === "active") active.set(priority, (active.get(priority) ?? 0) + 1)
    if (state === "gone") pods.delete(entity)
    else if (event.type === "schedulingQueue.returned") {
      const backoff_ms = Math.min(podMaxBackoff_ms, podInitialBackoff_ms * 2 ** Math.min(event.failures - 1, 30))
      pods.set(entity, { priority, state: state as QueueState, stamp_ms: clock_ms,
        backoffUntil_ms: clock_ms + backoff_ms, isError: event.reason === "error" })
    } else {
      pods.set(entity, { priority, state: state as QueueState, stamp_ms: before?.stamp_ms ?? clock_ms,
        backoffUntil_ms: before?.backoffUntil_ms ?? 0, isError: before?.isError ?? false })
    }
  }
}

/** Backoffs that end in the same window are ordered by priority. */
const windowOf = (pod: Queued): number => Math.floor(pod.backoffUntil_ms / backoffOrderingWindow_ms)
/** Longer queues are not scanned, since that would cost more than the run. */
const scanned_max = 300

/** A pod that should have been popped first: an older one of equal priority, or one whose backoff ends earlier. */
const passedOver = (queue: Queue, taken: Queued): string | undefined => {
  if (queue.pods.size > scanned_max) return undefined
  for (const [uid, other] of queue.pods) {
    if (other === taken || other.state !== taken.state) continue
    if (taken.state === "backoff") {
      if (!other.isError && windowOf(other) < windowOf(taken)) return uid
    } else if (other.priority === taken.priority && other.stamp_ms < taken.stamp_ms) return uid
  }
  return undefined
}

/**
 * Invariant 69 and PrioritySort: no active pod has a higher priority than the popped one, and a pod is popped from
 * backoff only if none is active.
 */
export const popsByPriority = ({ now }: History): (line: Line) => string | undefined => {
  const queues = new Queues()
  return (line) => {
    const { actor, entity, event } = line
    let broken: string | undefined
    if (event.type === "schedulingQueue.popped") {
      const queue = queues.of(actor)
      const pod = queue.pods.get(entity)
      if (pod === undefined) broken = `${actor} popped ${entity}, which is not in its queue`
      else if (pod.state !== "active" && pod.state !== "backoff") {
        broken = `${actor} popped ${entity}, which is ${pod.state}`
      } else {
        const older = passedOver(queue, pod)
        if (older !== undefined) broken = `${actor} popped ${entity} before ${older}, which has waited longer`
      }
      for (const [priority, count] of queue.active) {
        if (count === 0 || pod === undefined) continue
        if (pod.state === "backoff") broken = `${actor} popped ${entity} from backoff while other pods were active`
        else if (priority > pod.priority) {
          broken = `${actor} popped ${entity} of priority ${pod.priority} before one of ${priority}`
        }
      }
    } else if (event.type === "schedulingQueue.added") {
      // A pod's priority never changes, so any version will do.
      const pod = now.pods.known(entity)
      if (queues.of(actor).pods.has(entity)) broken = `${actor} queued ${entity} twice`
      else if (pod !== undefined && priorityOf(pod) !== event.priority) {
        broken = `${actor} queued ${entity} with priority ${event.priority}; expected ${priorityOf(pod)}`
      }
    }
    queues.line(line)
    return broken
  }
}

/** A paused scheduler's deadlines restart at its queue's next event. */
class Pauses {
  /** On the scheduler's clock. Infinity until its first event after the pause. */
  readonly #over_ms = new Map<string, number>()

  line({ actor, clock_ms, event }: Line): void {
    if (event.type === "process.paused") this.#over_ms.set(event.process, Infinity)
    else if (event.type === "process.crashed" || event.type === "process.stopped") this.#over_ms.delete(event.process)
    else if (this.#over_ms.get(actor) === Infinity) this.#over_ms.set(actor, clock_ms)
  }
  over_ms(actor: string): number {
    return this.#over_ms.get(actor) ?? -Infinity
  }
}

/** Invariant 68: 5 min, checked every 30 s, on the scheduler's clock. */
const stay_ms_max = 330_000
const slack_ms = 1_000 // ASSUMED

export const unschedulableIsFlushed = (): (line: Line) => string | undefined => {
  const order = new Map<string, Map<string, number>>()
  const pauses = new Pauses()
  return (line) => {
    const { actor, clock_ms, entity, event, state } = line
    pauses.line(line)
    if (event.type === "process.crashed" || event.type === "process.stopped") order.delete(event.process)
    if (!event.type.startsWith("schedulingQueue.")) return undefined
    let unschedulable = order.get(actor)
    if (unschedulable === undefined) order.set(actor, unschedulable = new Map())
    // The map is in insertion order, so the first pod has been unschedulable longest.
    const [first] = unschedulable
    unschedulable.delete(entity)
    if (state === "unschedulable") unschedulable.set(entity, clock_ms)
    if (first === undefined) return undefined
    if (clock_ms - Math.max(first[1], pauses.over_ms(actor)) <= stay_ms_max + slack_ms) return undefined
    return `${actor} left pod ${first[0]} unschedulable for ${Math.round((clock_ms - first[1]) / 1000)} s; ` +
      `expected a retry within ${stay_ms_max / 1000} s`
  }
}

/** Backoffs are checked every second, on the scheduler's clock. */
export const backoffEnds = (): (line: Line) => string | undefined => {
  const queues = new Queues()
  const pauses = new Pauses()
  return (line) => {
    const { actor, clock_ms, entity, event, state } = line
    pauses.line(line)
    if (!event.type.startsWith("schedulingQueue.")) {
      queues.line(line)
      return undefined
    }
    const { pods } = queues.of(actor)
    queues.line(line)
    if (pods.size > scanned_max) return undefined
    const restarted_ms = pauses.over_ms(actor) + podMaxBackoff_ms
    for (const [uid, pod] of pods) {
      const late_ms = clock_ms - Math.max(pod.backoffUntil_ms, restarted_ms) - backoffOrderingWindow_ms
      if (pod.state === "backoff" && late_ms > slack_ms) {
        return `${actor} kept pod ${uid} in backoff ${Math.round(late_ms)} ms too long, as ${entity} became ${state}`
      }
    }
    return undefined
  }
}

/** Invariant 68: a leading scheduler pops every pod that is active or in backoff. */
const takeWithin_ms = 60_000 // ASSUMED: back-off 10 s and a queue in front.
export const activePodIsPopped = (): { line: (line: Line) => void; open: () => Iterable<Obligation> } => {
  const waiting = new Map<string, Map<string, Line>>()
  const leading = new Set<string>()
  return {
    line: (line) => {
      const { actor, entity, event, state } = line
      if (event.type === "schedulerProcess.led") leading.add(actor)
      else if (event.type === "process.crashed" || event.type === "process.stopped") {
        waiting.delete(event.process)
        leading.delete(event.process)
      } else if (event.type.startsWith("schedulingQueue.")) {
        let pods = waiting.get(actor)
        if (pods === undefined) waiting.set(actor, pods = new Map())
        // A pod that failed with an error, as all do in a cluster without nodes, repeatedly waits out its whole
        // backoff.
        const isError = event.type === "schedulingQueue.returned" && event.reason === "error"
        if (!isError && (state === "active" || state === "backoff")) pods.set(entity, pods.get(entity) ?? line)
        else pods.delete(entity)
      }
    },
    open: function*() {
      for (const actor of leading) {
        for (const [entity, { at_ms: since_ms, seq }] of waiting.get(actor) ?? []) {
          yield { entity: `${entity} at ${actor}`, since_ms, within_ms: takeWithin_ms, seq, by: actor }
        }
      }
    }
  }
}

/** Invariant 64: no pod is assumed while it is already counted. */
export const assumedOnce = (): (line: Line) => string | undefined => {
  const counted = new Map<string, Map<string, string>>()
  return ({ actor, entity, event }) => {
    if (event.type === "process.crashed" || event.type === "process.stopped") {
      counted.delete(event.process)
      return undefined
    }
    let pods = counted.get(actor)
    if (pods === undefined) counted.set(actor, pods = new Map())
    const node = pods.get(entity)
    switch (event.type) {
      case "schedulerCache.assumed":
        pods.set(entity, event.node)
        return node === undefined ? undefined
          : `${actor} assumed ${entity} on ${event.node} while it counts on ${node}`
      case "schedulerCache.confirmed":
        pods.set(entity, event.node)
        return node === undefined || node === event.node ? undefined
          : `${actor} confirmed ${entity} on ${event.node} while it counts on ${node}`
      case "schedulerCache.corrected":
        pods.set(entity, event.node)
        return undefined
      case "schedulerCache.forgotten":
      case "schedulerCache.removed":
        pods.delete(entity)
        return node === undefined
          ? `${actor} removed ${entity} from ${event.node} without having counted it` : undefined
      default:
        return undefined
    }
  }
}

interface Owed {
  readonly line: (line: Line) => void
  readonly open: () => Iterable<Obligation>
}
/** A scheduler's obligation for a pod, open until a closing event or the end of the process. */
const until = (
  opens: string, closes: ReadonlyArray<string>, within_ms: number
) => (): Owed => {
  const byActor = new Map<string, Map<string, Line>>()
  return {
    line: (line) => {
      const { actor, entity, event } = line
      if (event.type === "process.crashed" || event.type === "process.stopped") byActor.delete(event.process)
      else if (event.type === opens) {
        const pods = byActor.get(actor) ?? new Map<string, Line>()
        byActor.set(actor, pods)
        if (!pods.has(entity)) pods.set(entity, line)
      } else if (closes.includes(event.type)) byActor.get(actor)?.delete(entity)
    },
    open: function*() {
      for (const [actor, pods] of byActor) {
        for (const [entity, { at_ms: since_ms, seq }] of pods) {
          yield { entity: `${entity} at ${actor}`, since_ms, within_ms, seq, by: actor }
        }
      }
    }
  }
}

/**
 * A pod with claims is bound once they are. It is forgotten after ten minutes, or as soon as it or a claim is deleted
 * (BindPodVolumes, checkBindings in binder.go, v1.36).
 */
export const assumptionEnds = ({ now }: History): Owed => {
  const assumed = until("schedulerCache.assumed", ["schedulerCache.confirmed", "schedulerCache.corrected",
    "schedulerCache.forgotten"], settled_ms)()
  return {
    line: assumed.line,
    open: function*() {
      for (const one of assumed.open()) {
        const uid = one.entity.slice(0, one.entity.indexOf(" "))
        const pod = now.pods.known(uid)
        const claims = (pod === undefined ? [] : claimsOf(pod))
          .map((key) => [...now.persistentvolumeclaims.history(key)][0])
        const lost = [now.pods.versions(uid).at(-1), ...claims]
          .find((newest) => newest !== undefined && newest.object === undefined)
        const bound_ms = claims.map((newest) => newest?.object?.status.phase === "Bound" ? newest.at_ms : Infinity)
        const since_ms = Math.max(one.since_ms, ...lost === undefined ? bound_ms : [lost.at_ms])
        yield since_ms === Infinity ? { ...one, within_ms: bindTimeout_ms + settled_ms } : { ...one, since_ms }
      }
    }
  }
}
/** The handler runs in the task that receives the failure. The pod may have been removed from the queue before. */
export const failedBindingIsQueued = (): Owed => {
  const requeued = until("podBinding.failed", ["schedulingQueue.returned", "schedulingQueue.removed"], 1_000)()
  const queues = new Queues()
  return {
    line: (line) => {
      const inQueue = queues.of(line.actor).pods.has(line.entity)
      queues.line(line)
      if (line.event.type !== "podBinding.failed" || inQueue) requeued.line(line)
    },
    open: requeued.open
  }
}
