/**
 * What a scheduler has in memory beyond its caches: the pods that it has placed and not yet bound, and those that it
 * has nominated. Only its later requests show them. So a decision that no view explains is checked again a little
 * later, and is a violation only if those pods do not explain it either.
 */
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { hasAnyClaims } from "#model/scheduler/devices/inventory.ts"
import { nodeOf, priorityOf } from "#model/scheduler/fit.ts"
import { isWaiting, nominationOf, type Unconfirmed } from "#model/scheduler/view.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { request_ms, slow, sync_ms, viewLag_ms } from "#properties/framework/history/bounds.ts"
import { writerOf } from "#properties/framework/history/clients.ts"
import {
  about,
  always,
  type Always,
  type Exemption,
  type Invariants,
  type MonitorResult,
  satisfied,
  type Violation
} from "#properties/framework/property.ts"
import type { LateDecision } from "#properties/framework/property/violation.ts"
import type { Mismatch } from "#properties/framework/property/violation.ts"
import type { Need } from "#properties/framework/required-events.ts"
import { type Decision, waitingPods } from "#properties/kubernetes/scheduler/decisions.ts"
import { flush_ms } from "#properties/kubernetes/scheduler/queue.ts"
import { SchedulerRequests } from "#properties/kubernetes/scheduler/requests.ts"
import { momentText } from "#properties/framework/moment-text.ts"
import { isProblem, type Problem, textOf } from "#properties/kubernetes/scheduler/problem.ts"

/** A client whose rate limiter holds requests back sends several in this time. */
const break_ms = 500 // ASSUMED

/** The scheduler no longer attempts such a pod, but keeps its nomination until it is removed (skipPodSchedule). */
const isTerminatingUnbound = (pod: Pod): boolean => nodeOf(pod) === "" && pod.metadata.deletionTimestamp !== undefined

export class Hindsight {
  readonly #history: History
  readonly #decision: Decision
  readonly #requests: SchedulerRequests
  readonly #since_ms: number
  #others: ReadonlyArray<Pod> | undefined
  #terminating: ReadonlyArray<Pod> | undefined
  /** The deleted pods that the scheduler may still count. */
  readonly leaked: ReadonlyArray<Pod>
  /** True if the scheduler's requests may not show all that it had decided. */
  readonly isIncomplete: boolean

  constructor(history: History, decision: Decision, leaked: ReadonlyArray<Pod> = []) {
    const { line, views } = decision
    this.leaked = leaked
    this.#history = history
    this.#decision = decision
    this.#requests = history.part(SchedulerRequests)
    this.#since_ms = views.observedUntil_ms("pods")
    const { exited_ms, sent_ms, unreached_ms } = this.#requests
    const until_ms = Math.min(history.at_ms, Math.max(line.at_ms + viewLag_ms, sent_ms + break_ms))
    this.isIncomplete =
      views.wasDelayed(until_ms) ||
      exited_ms >= line.at_ms ||
      // The write of a nomination that was lost is repeated at the pod's next attempt.
      unreached_ms >= this.#since_ms - slow(flush_ms)
  }

  get #waiting(): ReadonlyArray<Pod> {
    const { uid } = this.#decision.pod.metadata
    return (this.#others ??= waitingPods(this.#history, this.#decision).filter(({ metadata }) => metadata.uid !== uid))
  }

  /** The pods that the scheduler may have placed before the decision, with a binding that a view may lack. */
  get assumed(): ReadonlyArray<Unconfirmed> {
    const placed = this.#waiting.flatMap((pod) => this.#placementOf(pod))
    return [...placed, ...this.leaked.map((pod) => ({ pod, node: nodeOf(pod) }))]
  }

  /** The pod of the decision itself, if it may have been assumed. A victim can be chosen before its binding commits. */
  get assumedSubject(): ReadonlyArray<Unconfirmed> {
    const { pod } = this.#decision
    const wasUnbound = this.versionsSince(pod).some((version) => version !== undefined && nodeOf(version) === "")
    return wasUnbound ? this.#placementOf(pod) : []
  }

  #placementOf(pod: Pod): ReadonlyArray<Unconfirmed> {
    const node = nodeOf(this.#history.now.pods.known(pod.metadata.uid)!)
    if (this.#mayHaveBeenElsewhere(pod, node)) return [{ pod, node: undefined }]
    return node === "" ? [] : [{ pod, node }]
  }

  /** A binding that was abandoned leaves no trace of its node. */
  #mayHaveBeenElsewhere(pod: Pod, node: string): boolean {
    if (this.isIncomplete || hasAnyClaims(pod)) return true
    // A recording shows no requests.
    if (writerOf(this.#decision.line) === undefined) return node === ""
    const bindings = this.#requests
      .of(keyOf(pod), "binding")
      .filter(({ end }) => (end?.at_ms ?? Infinity) >= this.#since_ms)
    return bindings.length > (node === "" ? 0 : 1) || bindings.some((request) => this.#requests.hasFailed(request))
  }

  /** The pods beside which `subject` may have had to fit because of their nomination (addGENominatedPods, v1.36). */
  nominatedBefore(subject: Pod): ReadonlyArray<Unconfirmed> {
    this.#terminating ??= waitingPods(this.#history, this.#decision, isTerminatingUnbound)
    const ahead = [...new Set([...this.#waiting, ...this.#terminating])].filter(
      (pod) => priorityOf(pod) >= priorityOf(subject) && pod.metadata.uid !== subject.metadata.uid
    )
    return ahead.flatMap((pod): ReadonlyArray<Unconfirmed> => {
      if (this.isIncomplete || this.hasLostStatus(pod)) return [{ pod, node: undefined }]
      const nodes = new Set(this.versionsSince(pod).flatMap((version) => version?.status.nominatedNodeName || []))
      return Array.from(nodes, (node) => ({ pod, node }))
    })
  }

  /** True if the pod's status may have differed from what the scheduler knew, because a write of it was lost. */
  hasLostStatus(pod: Pod): boolean {
    const requests = this.#requests.of(keyOf(pod), "status")
    // A write to a pod whose grace period is over removes the pod, and succeeds without being stored.
    const last = this.#history.now.pods.versions(pod.metadata.uid).at(-1)
    const removed = last !== undefined && last.object === undefined ? last.seq : -1
    if (requests.some(({ end, seq }) => seq < removed && removed < (end?.seq ?? Infinity))) return true
    const first = requests.findLastIndex(({ at_ms }) => at_ms < this.#since_ms)
    // A successful write may be older than a failed one that was sent just before it.
    const from_ms = (requests[first]?.at_ms ?? this.#since_ms) - request_ms
    return requests.some((request) => request.at_ms >= from_ms && this.#requests.hasFailed(request))
  }

  /** False if the scheduler may have dropped the nomination in memory, which it does before it writes that. */
  wasKept(nominee: Pod): boolean {
    const node = nominationOf(nominee)
    const versions = this.versionsSince(nominee)
    const nominated = versions.findIndex((version) => version !== undefined && nominationOf(version) === node)
    const stays = (version: Pod | undefined): boolean =>
      version !== undefined && (isWaiting(version) ? nominationOf(version) : nodeOf(version)) === node
    if (this.isIncomplete || this.hasLostStatus(nominee) || !versions.slice(nominated).every(stays)) return false
    return !this.#requests.hasFailedSince(-Infinity, keyOf(nominee), "binding")
  }

  /** The pod's versions from the oldest view until now, oldest first. Undefined stands for its deletion. */
  versionsSince({ metadata }: Pod): ReadonlyArray<Pod | undefined> {
    const versions = this.#history.now.pods.versions(metadata.uid)
    const first = versions.findLastIndex(({ at_ms }) => at_ms <= this.#since_ms)
    return versions.slice(Math.max(0, first)).map(({ object }) => object)
  }
}

/** True if the decision holds, and undefined if it is no case. */
export type Judgement = true | Problem | Exemption | undefined

interface Judge {
  /** Receives every change of a pod, and returns the decision that it shows, if that is to be checked. */
  readonly decisionAt: (line: Line) => Decision | undefined
  /** Called without hindsight first. Unless it then returns true or undefined, it is called again with it. */
  readonly judge: (decision: Decision, hindsight: Hindsight | undefined) => Judgement
  /** True if no hindsight can change a violation that `judge` finds without it, which is then reported at once. */
  readonly isFinal?: boolean
}

interface DecisionRule {
  readonly id: string
  readonly says: string
  readonly invariants: Invariants
  /** What it reads beside pods and nodes. With "faults" it is not checked on recordings. */
  readonly needs: ReadonlyArray<Need>
  readonly mismatchesOf?: (decision: Decision, problem: Problem) => ReadonlyArray<Mismatch>
  readonly make: (history: History) => Judge
}

const isDue = ({ line }: Decision, at_ms: number, { sent_ms }: SchedulerRequests): boolean => {
  if (writerOf(line) === undefined) return at_ms - line.at_ms >= sync_ms
  return at_ms - line.at_ms >= viewLag_ms && at_ms - sent_ms >= break_ms
}

/** These show that time has passed, also in a cluster without Leases. */
const ticks = ["leases.updated", "request.sent", "serverWatch.bookmarked", "phase.began"]

const lateDecision = (history: History, judge: Judge["judge"], decision: Decision): LateDecision => ({
  line: decision.line,
  observedUntil_ms: decision.views.observedUntil_ms("pods"),
  isAllowedWith: (pods) => history.justBefore(() => !isProblem(judge(decision, new Hindsight(history, decision, pods))))
})

/** A property that checks decisions with hindsight. */
export const decisionRule = ({ id, invariants, make, mismatchesOf, needs, says }: DecisionRule): Always => {
  const violationOf = (decision: Decision, problem: Problem, when: string): Violation => ({
    ...about([decision.pod], `${when}Pod ${keyOf(decision.pod)} ${textOf(problem)}`),
    ...(mismatchesOf && { mismatches: mismatchesOf(decision, problem) })
  })
  const monitor: Always["make"] = (history, _, exempted) => {
    const requests = history.part(SchedulerRequests)
    const { decisionAt, isFinal = false, judge } = make(history)
    const doubtful: Array<Decision> = []
    const judgeDue = (): number | Violation => {
      let cases = 0
      while (doubtful.length > 0 && isDue(doubtful[0]!, history.at_ms, requests)) {
        const due = doubtful.shift()!
        const result = judge(due, new Hindsight(history, due))
        if (isProblem(result)) {
          const found = violationOf(due, result, `at ${momentText(due.line.at_ms, history)}, `)
          return { ...found, actor: writerOf(due.line), decision: lateDecision(history, judge, due) }
        }
        if (result === true) cases += satisfied
        else if (result !== undefined) exempted?.(result)
      }
      return cases
    }
    return (line): MonitorResult => {
      // The event comes too late to explain a decision that is due.
      const earlier = doubtful.length === 0 ? 0 : history.justBefore(judgeDue)
      const decision = committed(line, "pods") && decisionAt(line)
      const atOnce = decision && judge(decision, undefined)
      if (isFinal && isProblem(atOnce)) {
        const found = violationOf(decision!, atOnce, "")
        return typeof earlier === "number" ? found : { ...earlier, others: [found] }
      }
      if (atOnce !== true && atOnce !== undefined) doubtful.push(decision!)
      if (typeof earlier !== "number") return earlier
      return earlier + Number(atOnce === true) || undefined
    }
  }
  const property = always(id, says, invariants, monitor, ["pods.", ...ticks], { renewals: "ticks" })
  return { ...property, needs: ["pods", "nodes", "times", ...needs], optional: ["leases", "persistentvolumeclaims"] }
}
