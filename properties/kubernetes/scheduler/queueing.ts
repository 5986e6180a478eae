/**
 * Which pods a scheduler attempts, in which order, and how soon again, as far as its requests show. Invariants 37, 69.
 * Source: plugins/{schedulinggates,queuesort}, backend/queue/backoff_queue.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { clockGrain_ms } from "#model/limits/client.ts"
import { podInitialBackoff_ms } from "#model/limits/scheduler.ts"
import { bindTimeout_ms } from "#model/limits/storage.ts"
import type { Pod } from "#model/objects/pod.ts"
import { hasAnyClaims } from "#model/scheduler/devices/inventory.ts"
import { hasDefaultScheduler, nodeOf, priorityOf } from "#model/scheduler/fit.ts"
import { isGated, isWaiting, type Write } from "#model/scheduler/view.ts"
import { clockSkew } from "#properties/framework/exemptions.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { viewLag_ms } from "#properties/framework/history/bounds.ts"
import {
  about,
  alsoKnownAs,
  always,
  type Exemption,
  type MonitorResult,
  needing,
  type Property,
  satisfied
} from "#properties/framework/property.ts"
import { type Decision, Decisions, recreatedPod } from "#properties/kubernetes/scheduler/decisions.ts"
import { decisionRule, type Hindsight, type Judgement } from "#properties/kubernetes/scheduler/hindsight.ts"
import { type PodRequest, SchedulerRequests } from "#properties/kubernetes/scheduler/requests.ts"
import { feasibleNodeOf } from "#properties/kubernetes/scheduler/views.ts"

/** The scheduler's requests about the pod that the current event is about, if that event is the latest of them. */
const requestsAt = (requests: SchedulerRequests, { event, seq }: Line): ReadonlyArray<PodRequest> => {
  const all = event.type === "request.sent" && event.resource === "pods" ? requests.of(event.key) : []
  return all.at(-1)?.seq === seq ? all : []
}

/** True if a request with this key may be meant for an earlier pod, whose binding can take this long. */
const wasRecreated = ({ at_ms, now }: History, key: string): boolean => {
  const deletion = [...now.pods.history(key)].find(({ object }) => object === undefined)
  return deletion !== undefined && at_ms - deletion.at_ms <= bindTimeout_ms
}

const isOffLimits = (pod: Pod): boolean => nodeOf(pod) === "" && (isGated(pod) || !hasDefaultScheduler(pod))

/** Gates are only ever removed, and a schedulerName never changes. So no view is more permissive than the store. */
const leavesOthersAlone = (history: History): ((line: Line) => MonitorResult) => {
  const requests = history.part(SchedulerRequests)
  return (line) => {
    const { event } = line
    const created = committed(line, "pods")?.object
    if (created !== undefined) return isOffLimits(created) ? satisfied : undefined
    if (event.type !== "request.sent" || event.resource !== "pods") return undefined
    const pod = history.now.pods.named(event.key)
    if (pod === undefined || !isOffLimits(pod) || requestsAt(requests, line).length === 0) return undefined
    if (wasRecreated(history, event.key)) return recreatedPod
    const cause = isGated(pod) ? "has scheduling gates" : `names the scheduler ${pod.spec.schedulerName}`
    const verb = event.subresource === "binding" ? "bind" : event.verb
    return about([pod], `the scheduler sent a request to ${verb} Pod ${event.key}, which ${cause}`)
  }
}

/** The backoff is configurable, and its first step is at least a second (ValidateKubeSchedulerConfiguration). */
const backsOff = (history: History): ((line: Line) => MonitorResult) => {
  const requests = history.part(SchedulerRequests)
  return (line) => {
    const { at_ms, event } = line
    if (event.type !== "request.sent" || event.subresource !== "binding") return undefined
    const [request, previous] = requestsAt(requests, line)
      .filter(({ subresource }) => subresource === "binding")
      .toReversed()
    if (previous?.process !== request?.process || previous === undefined || !requests.hasFailed(previous))
      return undefined
    const waited_ms = at_ms - previous.end!.at_ms
    if (waited_ms >= podInitialBackoff_ms - clockGrain_ms) return satisfied
    if (wasRecreated(history, event.key)) return recreatedPod
    if (!history.faultFree.doClocksAgree) return clockSkew
    return about(
      [history.now.pods.named(event.key)],
      `the scheduler repeated the binding of Pod ${event.key} ${waited_ms} ms after it had failed`
    )
  }
}

/** A pod before its first attempt. It is in the active queue of every scheduler that has observed it. */
interface Fresh {
  readonly pod: Pod
  /** The commit since which it waits. */
  readonly since: Line
  /** The bindings of pods of lower priority that the scheduler cannot have attempted before it knew this pod. */
  readonly overtakers: Array<Decision>
  /** The scheduler's first write for it. */
  first?: Decision
  /** True if a pod of lower priority still waited for its first write then. */
  wasAhead?: boolean
}

/** The requests of an external scheduler do not show when this attempt began. */
const attemptUncertain: Exemption = { name: "attempt-uncertain" }

const endsAttempt = (write: Write): boolean =>
  write.type === "pod.bound" || (write.type === "status.written" && write.isUnschedulable)

class FirstAttempts {
  readonly #decisions: Decisions
  readonly #history: History
  /** By uid. A pod with claims may be placed long before its first write, so it is left out. */
  readonly #fresh = new Map<string, Fresh>()
  #lowestPriority = Infinity
  #highestPriority = -Infinity
  /** By uid: the seq of the commit since which a pod waits. */
  readonly #waitsSince = new Map<string, number>()

  constructor(history: History) {
    this.#history = history
    this.#decisions = history.part(Decisions)
  }

  decisionAt(line: Line): Decision | undefined {
    const { entity, event } = line
    const pod = committed(line, "pods")!.object
    const made = this.#decisions.at(line)
    const decision = made !== undefined && endsAttempt(made.write) ? made : undefined
    if (decision !== undefined && nodeOf(pod) !== "") this.#noteBinding(decision)
    const fresh = this.#fresh.get(entity)
    if (event.type === "object.deleted" || !isWaiting(pod)) this.#waitsSince.delete(entity)
    else if (!this.#waitsSince.has(entity)) this.#noteArrival(line, pod)
    if (fresh === undefined || fresh.first !== undefined) return undefined
    if (decision !== undefined) {
      fresh.first = decision
      fresh.wasAhead = this.#hasFreshBelow(pod)
      return decision
    }
    // Any other write of the scheduler, such as the report of an error, also shows an attempt.
    if (!this.#waitsSince.has(entity) || this.#history.views.isBy(line, "scheduler")) this.#fresh.delete(entity)
    return undefined
  }

  #hasFreshBelow(pod: Pod): boolean {
    if (priorityOf(pod) === this.#lowestPriority) return false
    for (const other of this.#fresh.values()) {
      if (other.first === undefined && priorityOf(other.pod) < priorityOf(pod)) return true
    }
    return false
  }

  #noteArrival(line: Line, pod: Pod): void {
    this.#waitsSince.set(line.entity, line.seq)
    this.#lowestPriority = Math.min(this.#lowestPriority, priorityOf(pod))
    this.#highestPriority = Math.max(this.#highestPriority, priorityOf(pod))
    if (!hasAnyClaims(pod)) this.#fresh.set(line.entity, { pod, since: line, overtakers: [] })
  }

  /** A watch delivers the pods in the order of their commits, and a list is queued before the first attempt. */
  #noteBinding(binding: Decision): void {
    const { line, pod, views } = binding
    if (priorityOf(pod) >= this.#highestPriority) return
    const waitsSince = this.#waitsSince.get(line.entity) ?? 0
    let uncertain: ReadonlySet<number> | undefined
    for (const { overtakers, pod: other, since } of this.#fresh.values()) {
      if (priorityOf(other) <= priorityOf(pod)) continue
      uncertain ??= new Set(views.uncertain("pods").map(({ seq }) => seq))
      if (since.seq < waitsSince || !uncertain.has(since.seq)) overtakers.push(binding)
    }
  }

  judge(first: Decision, hindsight: Hindsight | undefined): Judgement {
    const { line, pod, views } = first
    const { overtakers, since, wasAhead } = this.#fresh.get(line.entity)!
    const hasRivals = priorityOf(pod) > this.#lowestPriority
    if (hasRivals && hindsight === undefined) return attemptUncertain
    this.#fresh.delete(line.entity)
    const own = overtakers.filter((binding) => binding.views.process === views.process)
    if (hindsight === undefined || own.length === 0) return wasAhead === true || undefined
    // A relist delivers the pods in any order, and a failed write hides an attempt.
    const hasFailed = this.#history.part(SchedulerRequests).hasFailedSince(since.at_ms, keyOf(pod))
    if (hasFailed || hindsight.isIncomplete || own[0]!.views.wasDelayed(line.at_ms)) return attemptUncertain
    const [{ line: bound, pod: lower }] = own as [Decision]
    const rival = `${lower.metadata.name} of priority ${priorityOf(lower)}`
    if (line.at_ms - bound.at_ms > viewLag_ms) {
      return `of priority ${priorityOf(pod)} was attempted ${line.at_ms - bound.at_ms} ms after ${rival} was bound`
    }
    if (nodeOf(pod) !== "") return true
    const node = feasibleNodeOf(this.#history, first, hindsight, new Set(own.map((binding) => binding.line.entity)))
    if (typeof node !== "string") return node
    return `of priority ${priorityOf(pod)} would have fitted on ${node}, had it been attempted before ${rival}`
  }
}

export const queueing: ReadonlyArray<Property> = [
  needing(
    ["pods", "faults"],
    alsoKnownAs(
      ["scheduler.gated-pod-not-attempted"],
      always(
        "scheduler.gates-respected",
        "the scheduler sends no request about a pending pod that has scheduling gates or names another scheduler",
        [37],
        leavesOthersAlone,
        ["pods.created", "request.sent"]
      )
    )
  ),
  decisionRule({
    id: "scheduler.higher-priority-first",
    says: "before its first attempt, a pod loses neither its turn nor its place to a pod of lower priority",
    invariants: [69],
    needs: ["faults"],
    make: (history) => {
      const attempts = new FirstAttempts(history)
      return {
        decisionAt: (line) => attempts.decisionAt(line),
        judge: (decision, hindsight) => attempts.judge(decision, hindsight)
      }
    }
  }),
  needing(
    ["pods", "faults"],
    always(
      "scheduler.failed-binding-backs-off",
      "the scheduler waits at least a second before it repeats a binding that has failed",
      [69],
      backsOff,
      ["request.sent"]
    )
  )
]
