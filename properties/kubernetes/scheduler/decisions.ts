/** A scheduler's decisions as its commits show them, each with the views in which it can have been made. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { bindTimeout_ms } from "#model/limits/storage.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod, PodCondition } from "#model/objects/pod.ts"
import { claimsOf } from "#model/objects/volume-constants.ts"
import { isBound } from "#model/scheduler/claims.ts"
import { mayPreempt } from "#model/scheduler/failure-rules.ts"
import { hasDefaultScheduler, nodeOf } from "#model/scheduler/fit.ts"
import { isGated, isWaiting, nominationOf, type Write } from "#model/scheduler/view.ts"
import { type Committed, committed, type History, isChange, type Part } from "#properties/framework/history.ts"
import { request_ms } from "#properties/framework/history/bounds.ts"
import { kindOfWriter, writerOf } from "#properties/framework/history/clients.ts"
import type { Interruption } from "#properties/framework/history/interruptions.ts"
import type { Commit, PossibleViews, Read } from "#properties/framework/history/possible-views.ts"
import type { Request } from "#properties/framework/history/requests.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import { placedChanges } from "#properties/framework/obstacles/placement-changes.ts"
import type { Exemption } from "#properties/framework/property.ts"
import { Constraints } from "#properties/framework/obstacles/constraints.ts"
import { type KnownCycle, Placements } from "#properties/kubernetes/scheduler/placements.ts"
import { SchedulerRequests } from "#properties/kubernetes/scheduler/requests.ts"

export interface Decision {
  readonly line: Line
  /** The pod as it was committed. A victim is as it was before its deletion. */
  readonly pod: Pod
  readonly write: Write
  readonly views: PossibleViews
  /** Present if the facts name the cycle, which gives the one view. */
  readonly cycle: KnownCycle | undefined
}

/** A new leader lists again, and the old leader's bindings may still arrive. */
const handover_ms = 60_000 // ASSUMED: the same as for controllers.

const isBindingCommit = ({ object, previous }: Pick<Commit<Pod>, "object" | "previous">): boolean =>
  previous !== undefined && nodeOf(previous) === "" && nodeOf(object) !== ""

/** The scheduler chooses a node, and then waits until the pod's claims are bound (PreBind of VolumeBinding, v1.36). */
const waitedSince_ms = (history: History, line: Line, pod: Pod): number => {
  const claims = claimsOf(pod)
  if (claims.length === 0) return Infinity
  // It polls the claims every second.
  const recent = history.views.of(line, { subresource: "binding", decidedSince_ms: line.at_ms - request_ms })
  const wasUnbound = claims.some((key) => {
    const versions = recent.versions("persistentvolumeclaims", key)
    if (versions.some((claim) => claim === undefined || !isBound(claim))) return true
    return recent.versions("persistentvolumes", versions[0]!.spec.volumeName!).includes(undefined)
  })
  if (!wasUnbound) return Infinity
  const earliest_ms = recent.observedUntil_ms("persistentvolumeclaims") - bindTimeout_ms
  return Math.max(history.now.pods.first(pod.metadata.uid)!.at_ms, earliest_ms)
}

/** The versions of a pod that the scheduler can have attempted, newest first. Those with the same needs count once. */
export const attemptedVersions = (views: PossibleViews, pod: Pod): ReadonlyArray<Pod> => {
  const found: Array<Pod> = []
  for (const version of views.versionsByUid("pods", pod.metadata.uid)) {
    if (version === undefined || nodeOf(version) !== "" || isGated(version)) continue
    const newer = found.at(-1)
    const isSame = equal(newer?.spec, version.spec) && equal(newer?.metadata.labels, version.metadata.labels)
    if (!isSame) found.push(version)
    // It attempts no pod that it knows to be terminating.
    else if (hasDeletionTimestamp(newer!)) found[found.length - 1] = version
  }
  return found.length === 0 ? [pod] : found
}

/** kube-scheduler patches and deletes pods by name (PatchPodStatus and DeletePod in util/utils.go, v1.36). */
export const recreatedPod: Exemption = { name: "recreated-pod", aliasOf: "name-reused" }
export const hadNamesake = ({ pod, views }: Decision): boolean =>
  views.versions("pods", keyOf(pod)).some((other) => other !== undefined && other.metadata.uid !== pod.metadata.uid)

/** kube-scheduler up to 1.34 fills its queue and its cache in two handlers of one informer, which run concurrently. */
const handlerSkew_ms = 250 // ASSUMED

/**
 * Reads the changes of the pods that count on a node, for an attempt of `subject`. A scheduler that knows that pod has
 * also been sent every earlier change of a pod.
 */
export const podChanges = ({ now }: History, { line, views }: Decision, subject: Pod): Read<Pod> => {
  if (writerOf(line) === undefined || views.wasDelayed(line.at_ms)) return placedChanges
  return { ...placedChanges, atLeast_ms: now.pods.first(subject.metadata.uid)!.at_ms - handlerSkew_ms }
}

const stallsBinding = ({ fault }: Interruption): boolean =>
  fault?.type === "request.fail" && fault.outcome === "stall" && fault.resource === "pods/binding"

/**
 * True if a binding may have been committed after the scheduler gave up on it. That cannot happen to a stalled request,
 * which is dropped then.
 */
const mayHaveGivenUp = ({ able }: History, { line, views }: Decision): boolean => {
  if (!views.wasDelayed(line.at_ms)) return false
  const since_ms = views.observedUntil_ms("pods")
  const matters = (delay: Interruption): boolean => delay.to_ms >= since_ms && !stallsBinding(delay)
  const client = kindOfWriter(writerOf(line)!)
  return able.lastFault_ms(client, (delay) => (matters(delay) ? 0 : undefined)) !== -Infinity
}

/**
 * Returns a test for the earlier bindings that a binding must be compatible with, however stale the cache is. A
 * scheduler counts a pod from its decision until its binding fails. So whichever of two pods it placed later, it placed
 * beside the other. Source: assumeAndReserve and handleBindingCycleError in schedule_one.go, v1.36.
 */
export const countedBindings = (history: History, decision: Decision): ((commit: Commit<Pod>) => boolean) => {
  const { line, pod, views } = decision
  const requests = history.part(SchedulerRequests)
  const hasFailed = (other: Pod): boolean =>
    requests.hasFailedSince(views.observedUntil_ms("pods"), keyOf(other), "binding")
  const isOwn = (commit: Commit<Pod>): boolean => {
    if (writerOf(line) === undefined) {
      const holder = history.holders.of("kube-scheduler", line.at_ms)
      if (holder === undefined) return !history.holders.knows("kube-scheduler") && hasDefaultScheduler(commit.object)
      return hasDefaultScheduler(commit.object) && (!holder.isSuccessor || line.at_ms - holder.since_ms > handover_ms)
    }
    if (views.isAcknowledged(commit)) return true
    const isConcurrent = views.ownRequests(commit).length > 0 && !mayHaveGivenUp(history, decision)
    return isConcurrent && !hasFailed(pod) && !hasFailed(commit.object)
  }
  // It counts the version that it attempted, which may have had other labels.
  return (commit) => isBindingCommit(commit) && isOwn(commit) && attemptedVersions(views, commit.object).length === 1
}

/** Each version of a pod that waits for the scheduler in some view of the decision. */
export const waitingPods = (
  history: History,
  { line, views }: Pick<Decision, "line" | "views">,
  waits: (pod: Pod) => boolean = isWaiting
): ReadonlyArray<Pod> => {
  const revision = isChange(line.event) ? line.event.revision - 1 : Infinity
  const changed = views.uncertain("pods").map(({ object, previous }) => previous ?? object)
  const waiting = [...history.at(revision).pods.all(), ...changed].filter(waits)
  const byUid = new Map(waiting.map((pod) => [pod.metadata.uid, pod]))
  return [...byUid.values()].flatMap((pod) => attemptedVersions(views, pod))
}

/** By the views of a deletion. Several properties ask, and in a preemption loop the views span all of its commits. */
const preemptors = new WeakMap<PossibleViews, ReadonlyArray<Pod>>()

/** The pods for which the scheduler can have deleted the victim. */
export const preemptorsOf = (
  history: History,
  deletion: Pick<Decision, "line" | "pod" | "views">
): ReadonlyArray<Pod> => {
  let found = preemptors.get(deletion.views)
  if (found === undefined) {
    // A pod's priority and preemption policy are immutable, so one version decides for all.
    found = waitingPods(history, deletion, (pod) => mayPreempt(pod, deletion.pod) && isWaiting(pod))
    preemptors.set(deletion.views, found)
  }
  return found
}

const scheduledOf = ({ status }: Pod): PodCondition | undefined =>
  status.conditions?.find(({ type }) => type === "PodScheduled")

const isMarked = (pod: Pod | undefined): boolean =>
  pod?.status.conditions?.some(
    ({ reason, type }) => type === "DisruptionTarget" && reason === "PreemptionByScheduler"
  ) === true

/** Reads each commit of a scheduler as a decision. */
export class Decisions implements Part {
  readonly hears = ["object.updated", "object.deleted"] as const
  readonly #history: History
  readonly #placements: Placements
  /** By the seq of an event in the current batch. */
  readonly #bySeq = new Map<number, Decision>()

  constructor(_: Moment, history: History) {
    this.#history = history
    this.#placements = history.part(Placements)
    history.part(Constraints)
    history.part(SchedulerRequests)
  }

  /** Undefined unless this event of the current batch is a binding, a report of a failure, or a preemption. */
  at({ seq }: Line): Decision | undefined {
    return this.#bySeq.get(seq)
  }

  settle(): void {
    if (this.#bySeq.size > 0) this.#bySeq.clear()
  }

  onEvent(line: Line): void {
    const change = committed(line, "pods")
    if (change === undefined || !this.#history.views.isBy(line, "scheduler")) return
    const decision = this.#decisionAt(line, change)
    if (decision !== undefined) this.#bySeq.set(line.seq, decision)
  }

  #decisionAt(line: Line, change: Committed<"pods">): Decision | undefined {
    const isUpdate = change.type === "object.updated"
    if (isUpdate && isBindingCommit(change)) return this.#binding(line, change.object)
    // A recording does not say which client wrote, and only a binding is unlikely to be another client's.
    if (!this.#history.requests.hasFaults) return undefined
    const isDeletion = !isUpdate || hasDeletionTimestamp(change.object) !== hasDeletionTimestamp(change.previous)
    return isDeletion ? this.#deletion(line) : this.#statusWrite(line, change.object, change.previous)
  }

  #binding(line: Line, pod: Pod): Decision | undefined {
    if (!hasDefaultScheduler(pod)) return undefined
    const decidedSince_ms = waitedSince_ms(this.#history, line, pod)
    const views = this.#history.views.of(line, { subresource: "binding", decidedSince_ms, isUntilCommit: true })
    return { line, pod, views, write: { type: "pod.bound", node: nodeOf(pod) }, cycle: this.#placements.cycleAt(line) }
  }

  #statusWrite(line: Line, pod: Pod, previous: Pod): Decision | undefined {
    const condition = scheduledOf(pod)
    const isUnschedulable =
      nodeOf(pod) === "" && condition?.reason === "Unschedulable" && !equal(condition, scheduledOf(previous))
    const nominatedNode = ["", nominationOf(previous)].includes(nominationOf(pod)) ? undefined : nominationOf(pod)
    if (!isUnschedulable && nominatedNode === undefined) return undefined
    const views = this.#history.views.of(line, { subresource: "status" })
    const write: Write = { type: "status.written", isUnschedulable, nominatedNode }
    return { line, pod, views, write, cycle: this.#placements.cycleAt(line) }
  }

  #deletion(line: Line): Decision | undefined {
    const { pods } = this.#history.now
    const pod = pods.before(line)?.object
    if (pod === undefined || hasDeletionTimestamp(pod)) return undefined
    const views = this.#history.views.of(line, { subresource: "" })
    const cycle = this.#placements.cycleAt(line)
    const earlierVictims = new Set(this.#victimsBefore({ line, pod, views }, cycle))
    earlierVictims.delete(line.entity)
    const write: Write = {
      type: "victim.deleted",
      victim: pod,
      victimVersions: views.versions("pods", keyOf(pod)).filter((version) => version !== undefined),
      wasMarked: pods.versions(line.entity).some(({ object }) => isMarked(object)),
      earlierVictims
    }
    return { line, pod, views, write, cycle }
  }

  /** Without a cycle, the same process's recent deletions count only if they can be for one preemptor alone. */
  #victimsBefore(deletion: Pick<Decision, "line" | "pod" | "views">, cycle?: KnownCycle): ReadonlyArray<string> {
    const isDeletion = ({ event }: Request): boolean => event.verb === "delete"
    if (cycle !== undefined) {
      const keys = cycle.sync.requests.filter(isDeletion).map(({ event }) => event.key)
      return keys.flatMap((key) => cycle.caches.pods.named(key)?.metadata.uid ?? [])
    }
    if (preemptorsOf(this.#history, deletion).length > 1) return []
    const { views } = deletion
    const commits = views.uncertain("pods").filter((commit) => views.ownRequests(commit).some(isDeletion))
    return commits.map(({ uid }) => uid)
  }
}
