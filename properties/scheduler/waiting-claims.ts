/**
 * Who waits for the volumes that it claims is tried again as soon as they can be had: nobody sleeps on beside a node
 * that would do. 70, for pods with claims, while no fault has struck.
 *
 * Source: EventsToRegister of plugins/{volumerestrictions,nodevolumelimits,volumebinding,volumezone}, v1.36.
 */
import { isGoing } from "#model/api-server/life.ts"
import { hasClaims } from "#model/controllers/volume-protection.ts"
import type { Line } from "#model/events.ts"
import { ByActor } from "#properties/by-actor.ts"
import type { History } from "#properties/history.ts"
import { kept, type Said } from "#properties/property.ts"
import { looksAround } from "#properties/scheduler/around.ts"
import { nodeOf } from "#properties/scheduler/fit.ts"
import { Cycles } from "#properties/scheduler/verdict.ts"

/** What changes a scheduler's picture: it has told its queue of that by the next instant. */
const isNews = ({ event: { type } }: Line): boolean => type.startsWith("schedulerNode.") ||
  type.startsWith("schedulerCache.") || type.startsWith("podNomination.") || type === "preemption.ended"

export const claimersAreTriedAgain = (history: History): (line: Line) => Said => {
  const cycles = new Cycles(history)
  /** Those among the unschedulable, and since when nothing has changed that they were not judged by. */
  const lying = new ByActor<{ readonly since_ms: number }>()
  const preempting = new Set<string>()
  /** Since the last cycle of these began a claim was given up or moved without a word, see below. */
  const unheard = new Set<string>()
  const assumed = new ByActor<true>()
  /** Some pod came to a node past the scheduler: its volumes are there now, and nobody is woken for that. */
  const isPassedBy = ({ actor, entity, event }: Line): boolean => {
    if (event.type === "schedulerCache.assumed") assumed.set(actor, entity, true)
    else if (event.type.startsWith("schedulerCache.")) {
      const isOwn = assumed.take(actor, entity) === true
      if (event.type === "schedulerCache.corrected") return true
      const pod = event.type === "schedulerCache.confirmed" && !isOwn ? history.now.pods.known(entity) : undefined
      return pod !== undefined && hasClaims(pod)
    }
    return false
  }
  /** Undefined: that cannot be told yet. */
  const judge = (actor: string, uid: string, now_ms: number): Said => {
    const pod = history.now.pods.get(uid)
    // Who else wants somebody near or away has reasons of its own: properties/scheduler/decisions.ts.
    if (pod === undefined || isGoing(pod) || nodeOf(pod) !== "" || looksAround(pod) || preempting.has(uid)) return 0
    const cycle = cycles.of(actor, uid, Infinity, now_ms)
    if (cycle === undefined) return undefined
    if (cycle.around.placed.some(({ pod: other }) => looksAround(other))) return 0
    const [node] = cycle.feasible
    return node === undefined ? kept
      : `${actor} lets ${pod.metadata.name} sleep, whose claims can be had on ${node.name}`
  }
  return (line) => {
    const { actor, at_ms, entity, event, state } = line
    if (!history.calm.isUntouched) return undefined
    let said: Said
    for (const [by, uid, { since_ms }] of lying) {
      if (since_ms >= at_ms) continue
      const one = judge(by, uid, at_ms)
      if (typeof one === "string") return one
      if (one === undefined) continue
      said = one
      // Until something changes it is so.
      lying.set(by, uid, { since_ms: Infinity })
    }
    cycles.line(line)
    if (event.type === "process.crashed" || event.type === "process.stopped") lying.forget(event.process)
    // Who had the claim has gone with its node, or never came to it: nobody is told, and whoever waits sleeps on.
    else if (event.type === "schedulerNode.removed" || event.type === "podBinding.failed" || isPassedBy(line)) {
      lying.forget(actor)
      unheard.add(actor)
    } else if (event.type === "scheduling.began") unheard.delete(actor)
    else if (event.type === "preemption.began") preempting.add(entity)
    else if (event.type === "preemption.ended") preempting.delete(entity)
    else if (event.type.startsWith("schedulingQueue.")) {
      const pod = state === "unschedulable" && !unheard.has(actor) ? history.now.pods.get(entity) : undefined
      if (pod !== undefined && hasClaims(pod)) lying.set(actor, entity, { since_ms: at_ms })
      else lying.take(actor, entity)
    }
    const isChange = event.type.startsWith("object.")
    if (isChange || isNews(line)) {
      for (const [by, uid] of lying) if (isChange || by === actor) lying.set(by, uid, { since_ms: at_ms })
    }
    return said
  }
}
