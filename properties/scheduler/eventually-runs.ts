/**
 * Every pod that fits is eventually scheduled and runs, checked on committed objects alone.
 *
 * A pending pod's witness is a ready, schedulable node on which it fits beside all bound pods. The obligation is open
 * while the pod has a witness, and restarts if it had none for a moment. A node's change rechecks only the pods that
 * have it as their witness, or have none.
 */
import { hasClaims } from "#model/controllers/volume-protection.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import { hasDefaultScheduler, nodeOf, selectsNode } from "#model/scheduler/fit.ts"
import { domainOf, hasInterPodConstraints, keysOf } from "#model/scheduler/inter-pod-constraints.ts"
import { committed, type History } from "#properties/history.ts"
import { caughtUp_ms, elected_ms, slack_ms, sync_ms } from "#properties/history/bounds.ts"
import { type LeadsTo, needing } from "#properties/property.ts"
import { Bound } from "#properties/scheduler/free-capacity.ts"
import { SchedulerRequests } from "#properties/scheduler/outside/requests.ts"
import { flush_ms } from "#properties/scheduler/queue.ts"
import { guaranteeAfterFaults } from "#properties/specification/guarantee.ts"
import * as limits from "#model/limits/scheduler.ts"

/** A new leader, its informers, then the pod's backoff. Less than the flush. */
const schedule_ms = elected_ms + caughtUp_ms + limits.podMaxBackoff_ms
/** Each pod in front costs a cycle, a binding, and its share of the API server. */
const perPodAhead_ms = 50 // ASSUMED
/** Without faults: the change is observed, the pod's backoff ends, and the scheduler binds it. */
const prompt_ms = limits.podMaxBackoff_ms + limits.backoffOrderingWindow_ms + slack_ms
/** The kubelet reconnects and catches up, then pulls the image and starts the containers. */
const start_ms = caughtUp_ms + 3 * sync_ms // ASSUMED: a pull and a start take as long as three syncs

/** properties/storage/liveness.ts covers pods with claims. */
const isPending = (pod: Pod): boolean => nodeOf(pod) === "" && !isOver(pod) && !hasClaims(pod) &&
  pod.metadata.deletionTimestamp === undefined && (pod.spec.schedulingGates?.length ?? 0) === 0 &&
  hasDefaultScheduler(pod)

interface Pending {
  readonly pod: Pod
  witness: string | undefined
  since: Line
  readonly ahead: number
  /** Since the pod last had no witness, pods matching its own affinity have existed, or it has no such affinity. */
  hadMatches: boolean
  /** Nodes that have since begun or ceased to count for its topology spread, without an event that requeues it. */
  readonly unnoticed: Set<string>
  /** The change that made the pod feasible requeues nothing, so it waits for the flush. */
  awaitsFlush: boolean
}

/**
 * True if a label other than a topology key changed whether the node counts for the pod's topology spread. Other nodes
 * may then fit, but the pod is not requeued (isSchedulableAfterNodeChange of PodTopologySpread, v1.36).
 */
const isUnnoticed = (pod: Pod, line: Line): boolean => {
  const change = committed(line, "nodes")
  if (change?.type !== "object.updated" || pod.spec.topologySpreadConstraints === undefined) return false
  const { object: node, previous } = change
  return selectsNode(pod, node) !== selectsNode(pod, previous) && equal(node.spec.taints, previous.spec.taints)
    && [...keysOf(pod)].every((key) => domainOf(node, key) === domainOf(previous, key))
}

/**
 * A terminating pod stops counting for topology spread, but only its removal requeues pods (countPodsMatchSelector).
 */
const isLeaving = (line: Line): boolean => {
  const change = committed(line, "pods")
  return change?.type === "object.updated" && change.object.metadata.deletionTimestamp !== undefined
    && change.previous.metadata.deletionTimestamp === undefined
}

/** Pending pods, each with a node on which it fits. */
class Waiting {
  readonly #bound: Bound
  readonly #nodes: History["now"]["nodes"]
  #names: ReadonlyArray<string> = []
  readonly pending = new Map<string, Pending>()
  readonly #byWitness = new Map<string, Set<Pending>>()
  readonly #infeasible = new Set<Pending>()
  /** The pods whose placement depends on other pods. */
  readonly #looking = new Set<Pending>()
  #turn = 0
  opened = 0

  constructor(history: History) {
    this.#bound = new Bound(history)
    this.#nodes = history.now.nodes
  }

  podChanged(pod: Pod, isGone: boolean, line: Line): void {
    const { metadata: { labels, uid }, spec: { tolerations } } = pod
    const touched = this.#bound.pod(pod, isGone)
    const before = this.pending.get(uid)
    // New labels may match other pods' affinity terms, and new tolerations may allow other nodes.
    const isOther = before !== undefined && (!equal(before.pod.metadata.labels, labels)
      || !equal(before.pod.spec.tolerations, tolerations))
    if (isGone || isOther || !isPending(pod)) this.#drop(uid)
    if (!isGone && isPending(pod) && !this.pending.has(uid)) {
      const entry: Pending = { pod, witness: undefined, since: line, ahead: this.pending.size,
        hadMatches: false, unnoticed: new Set(), awaitsFlush: false }
      this.pending.set(uid, entry)
      if (hasInterPodConstraints(pod)) this.#looking.add(entry)
      this.#settle(entry, line)
    }
    for (const name of touched) this.#capacityChanged(name, line)
    if (touched.length > 0) this.#recheck(line)
  }

  nodeChanged(name: string, isKnown: boolean, line: Line): void {
    if (!isKnown) this.#names = this.#nodes.all().map(({ metadata }) => metadata.name)
    this.#bound.nodeChanged()
    if (!isKnown) {
      for (const entry of this.#looking) {
        if (this.#infeasible.has(entry) && isUnnoticed(entry.pod, line)) entry.unnoticed.add(name)
      }
    }
    this.#capacityChanged(name, line)
    // The node's pods may now block a whole zone, or no longer do.
    if (!isKnown) this.#recheck(line)
  }

  #settle(entry: Pending, line: Line): void {
    // Rotates the first node, since all pods that share a witness are rechecked whenever it changes.
    this.#turn++
    for (let i = 0; i < this.#names.length; i++) {
      const name = this.#names[(this.#turn + i) % this.#names.length]!
      if (this.#bound.takes(name, entry.pod)) return this.#attach(entry, name, line)
    }
    entry.witness = undefined
    const wasInfeasible = this.#infeasible.has(entry)
    if (!wasInfeasible) entry.unnoticed.clear()
    this.#infeasible.add(entry)
    // Matching pods may have been added and removed since.
    entry.hadMatches = wasInfeasible && entry.hadMatches || !this.#bound.isFirst(entry.pod)
  }
  #attach(entry: Pending, name: string, line: Line): void {
    if (this.#infeasible.delete(entry)) {
      entry.since = line
      // The removal of the last pod matching its own affinity does not requeue it (isSchedulableAfterPodChange, v1.36).
      entry.awaitsFlush = isLeaving(line) || entry.hadMatches && this.#bound.isFirst(entry.pod)
        || [...entry.unnoticed].some((other) => other !== name)
    }
    entry.witness = name
    this.opened++
    let set = this.#byWitness.get(name)
    if (set === undefined) this.#byWitness.set(name, set = new Set())
    set.add(entry)
  }
  #drop(uid: string): void {
    const entry = this.pending.get(uid)
    if (entry === undefined) return
    this.pending.delete(uid)
    this.#infeasible.delete(entry)
    this.#looking.delete(entry)
    if (entry.witness !== undefined) this.#byWitness.get(entry.witness)?.delete(entry)
  }
  /** Rechecks the pods that a pod on any node may block or allow. */
  #recheck(line: Line): void {
    for (const entry of this.#bound.hasAffine ? this.pending.values() : this.#looking) {
      const { pod, witness } = entry
      if (witness !== undefined && this.#bound.takes(witness, pod)) continue
      if (witness !== undefined) this.#byWitness.get(witness)!.delete(entry)
      this.#settle(entry, line)
    }
  }
  #capacityChanged(name: string, line: Line): void {
    for (const entry of this.#byWitness.get(name) ?? []) {
      if (this.#bound.takes(name, entry.pod)) continue
      this.#byWitness.get(name)!.delete(entry)
      this.#settle(entry, line)
    }
    for (const entry of this.#infeasible) if (this.#bound.takes(name, entry.pod)) this.#attach(entry, name, line)
  }
}

export const fittingPodIsBound: LeadsTo["make"] = (history) => {
  const waiting = new Waiting(history)
  const requests = history.part(SchedulerRequests)
  /** A pod holds capacity unseen while it waits for its volumes, or if the write of its nomination has failed. */
  const mayHoldCapacity = (pod: Pod): boolean =>
    nodeOf(pod) === "" && (hasClaims(pod) || requests.hasFailedSince(-Infinity, keyOf(pod), "status"))
  return {
    line: (line) => {
      waiting.opened = 0
      const pod = committed(line, "pods")
      if (pod !== undefined) waiting.podChanged(pod.object, pod.type === "object.deleted", line)
      const node = committed(line, "nodes")
      if (node !== undefined) {
        const isKnown = node.type === "object.updated" && node.previous.metadata.labels === node.object.metadata.labels
        waiting.nodeChanged(node.object.metadata.name, isKnown, line)
      }
      return waiting.opened
    },
    open: function*() {
      let isPrompt: boolean | undefined
      for (const { ahead, pod, since: { at_ms: since_ms, seq }, awaitsFlush, witness } of waiting.pending.values()) {
        if (witness === undefined) continue
        isPrompt ??= history.faultFree.isSinceStart && !history.now.pods.all().some(mayHoldCapacity)
        const wait_ms = isPrompt && history.faultFree.wasSettled(since_ms) ? prompt_ms : schedule_ms
        const within_ms = wait_ms + perPodAhead_ms * ahead + (awaitsFlush ? flush_ms : 0)
        yield { objects: [pod, { kind: "Node", name: witness }],
          entity: `Pod ${keyOf(pod)}`, since_ms, seq, within_ms, detail: `it fits ${witness}, but has no node` }
      }
    }
  }
}

/** A kubelet that rejects the pod marks it Failed. */
export const boundPodRuns: LeadsTo = needing(["pods", "nodes"], { inCore: true, ...guaranteeAfterFaults({
  id: "scheduler.scheduled-pod-runs",
  says: "every pod without claims that is bound to a ready node eventually leaves the Pending phase",
  optional: ["configmaps", "secrets"],
  while: (pod) => nodeOf(pod) !== "" && pod.status.phase === "Pending" && pod.metadata.deletionTimestamp === undefined,
  step: "start",
  within_ms: start_ms,
  detail: (pod) => `it is still Pending on the ready node ${nodeOf(pod)}`
}) })
