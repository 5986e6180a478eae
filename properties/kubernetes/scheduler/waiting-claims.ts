/**
 * A pod that waits for its claims is requeued as soon as they are usable on a feasible node. Invariant 70 for pods with
 * claims, whenever the scheduler's informers for volumes are up to date.
 *
 * Source: EventsToRegister of plugins/{volumerestrictions,nodevolumelimits,volumebinding,volumezone}, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { hasClaims } from "#model/controllers/volume-protection.ts"
import type { Line } from "#model/events.ts"
import { nodeOf } from "#model/scheduler/fit.ts"
import { hasInterPodConstraints } from "#model/scheduler/inter-pod-constraints.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { csiNodeDeleted } from "#properties/framework/exemptions.ts"
import type { History } from "#properties/framework/history.ts"
import { viewLag_ms } from "#properties/framework/history/bounds.ts"
import { about, isViolation, type MonitorResult, satisfied } from "#properties/framework/property.ts"
import { expectedCycle } from "#properties/kubernetes/scheduler/expected-cycle.ts"
import { Snapshots } from "#properties/kubernetes/scheduler/snapshot.ts"

/** Events that change a scheduler's cache. Its queue has been notified by the next instant. */
const changesCache = ({ event: { type } }: Line): boolean => type.startsWith("schedulerNode.") ||
  type.startsWith("schedulerCache.") || type.startsWith("podNomination.") || type === "preemption.ended"

/** The deletion of a CSINode lifts the node's volume limits, but no plugin registers that event. */
const hasLostCsiNode = ({ now }: History, node: string, podUid: string): boolean => {
  const [last] = now.csinodes.history(node)
  return last !== undefined && last.object === undefined && last.at_ms > now.pods.first(podUid)!.at_ms - viewLag_ms
}

export const podsWithClaimsAreRequeued = (history: History): (line: Line) => MonitorResult => {
  const snapshots = new Snapshots(history)
  /** The unschedulable pods, with the time of the last change that has not been checked yet. */
  const unschedulable = new ByActor<{ readonly since_ms: number }>()
  /** A paused leader and its successor may both be preempting for the same pod. */
  const preempting = new ByActor<true>()
  /** Schedulers for which a claim was released or moved without an event since their last cycle began; see below. */
  const unnotified = new Set<string>()
  const assumed = new ByActor<true>()
  /** True if a pod bypassed the scheduler. Its volumes are then on that node, and no pod is requeued for that. */
  const isBypass = ({ actor, entity, event }: Line): boolean => {
    if (event.type === "schedulerCache.assumed") assumed.set(actor, entity, true)
    else if (event.type.startsWith("schedulerCache.")) {
      const isOwn = assumed.take(actor, entity) === true
      if (event.type === "schedulerCache.corrected") return true
      const pod = event.type === "schedulerCache.confirmed" && !isOwn ? history.now.pods.known(entity) : undefined
      return pod !== undefined && hasClaims(pod)
    }
    return false
  }
  /** Undefined if the result cannot be determined yet. */
  const check = (actor: string, uid: string): MonitorResult => {
    const pod = history.now.pods.get(uid)
    // properties/kubernetes/scheduler/lost-wake-ups.ts covers pods with inter-pod constraints.
    if (pod === undefined || hasDeletionTimestamp(pod) || nodeOf(pod) !== "" || hasInterPodConstraints(pod)) return 0
    if (preempting.get(actor, uid) === true) return 0
    const cycle = expectedCycle(history, snapshots, actor, uid, Infinity)
    if (!("pod" in cycle)) return undefined
    if (cycle.around.placed.some(({ pod: other }) => hasInterPodConstraints(other))) return 0
    if (cycle.feasible.length === 0) return satisfied
    const node = cycle.feasible.find(({ name }) => !hasLostCsiNode(history, name, uid))
    return node === undefined ? csiNodeDeleted
      : about([pod],
        `${actor} left pod ${pod.metadata.name} unschedulable although its claims are usable on ${node.name}`)
  }
  return (line) => {
    const { actor, at_ms, entity, event, state } = line
    let result: MonitorResult
    for (const [by, uid, { since_ms }] of unschedulable) {
      if (since_ms >= at_ms) continue
      const one = check(by, uid)
      if (isViolation(one)) return one
      if (one === undefined) continue
      result = one
      // The result stands until something changes.
      unschedulable.set(by, uid, { since_ms: Infinity })
    }
    snapshots.line(line)
    if (event.type === "process.crashed" || event.type === "process.stopped") {
      for (const table of [unschedulable, preempting, assumed]) table.forget(event.process)
    } else if (event.type === "schedulerNode.removed" || event.type === "podBinding.failed" || isBypass(line)) {
      // The claim's user disappeared with its node, or was never bound. That requeues no waiting pod.
      unschedulable.forget(actor)
      unnotified.add(actor)
    } else if (event.type === "scheduling.began") unnotified.delete(actor)
    else if (event.type === "preemption.began") preempting.set(actor, entity, true)
    else if (event.type === "preemption.ended") preempting.take(actor, entity)
    else if (event.type.startsWith("schedulingQueue.")) {
      const pod = state === "unschedulable" && !unnotified.has(actor) ? history.now.pods.get(entity) : undefined
      if (pod === undefined || !hasClaims(pod)) unschedulable.take(actor, entity)
      else unschedulable.set(actor, entity, { since_ms: at_ms })
    }
    const isChange = event.type.startsWith("object.")
    if (isChange || changesCache(line)) {
      for (const [by, uid] of unschedulable) {
        if (isChange || by === actor) unschedulable.set(by, uid, { since_ms: at_ms })
      }
    }
    return result
  }
}
