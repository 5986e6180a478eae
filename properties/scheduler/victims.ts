/**
 * How a scheduler makes room: whoever has to go is told why, and asked to, by the uid under which it was chosen. 67.
 *
 * Source: prepareCandidateAsync in framework/preemption/executor.go, v1.36: a victim that cannot be marked is not
 * deleted, and the preemption has failed unless all of them were.
 */
import { isGoing } from "#model/api-server/life.ts"
import type { EventOf, Line } from "#model/events.ts"
import type { Pod, PodCondition } from "#model/objects/pod.ts"
import { ByActor } from "#properties/by-actor.ts"
import { committed, type History } from "#properties/history.ts"
import { kept, type Said } from "#properties/property.ts"
import { priorityOf } from "#properties/scheduler/fit.ts"

type Began = Extract<EventOf<"preemption">, { readonly type: "preemption.began" }>

const tellsWhy = ({ message, reason, status, type }: PodCondition, schedulers: ReadonlySet<string>): boolean =>
  type === "DisruptionTarget" && status === "True" && reason === "PreemptionByScheduler"
    && [...schedulers].some((name) => message === `${name}: preempting to accommodate a higher priority pod`)

/** What was named as a victim, and nobody else: by its uid, since another may have the name by then. */
export const deletesOnlyVictims = ({ now }: History): (line: Line) => Said => {
  /** By victim: the schedulers that those name who need its place. */
  const victims = new Map<string, Set<string>>()
  /** Of a pod whose grace is over the word is never stored: any write removes it (ShouldDeleteDuringUpdate). */
  const removedByIt = new Set<string>()
  return ({ actor, entity, event }) => {
    if (event.type === "request.answered" && actor.startsWith("scheduler/") && victims.has(event.uid ?? "")) {
      const written = now.pods.written(event.uid!, event.revision ?? 0)
      if (written !== undefined && written.object === undefined) removedByIt.add(event.uid!)
    } else if (event.type === "preemption.began") {
      const { schedulerName = "" } = now.pods.known(entity)?.spec ?? {}
      for (const uid of event.victims) victims.set(uid, (victims.get(uid) ?? new Set()).add(schedulerName))
    }
    if (event.type !== "write.requested" || event.verb !== "delete") return undefined
    const { agent, key, resource, uid } = event
    if (agent !== "kube-scheduler" || resource !== "pods") return undefined
    const schedulers = victims.get(uid)
    if (schedulers === undefined) return `${agent} deletes ${key} (${uid}), which is no victim`
    if (removedByIt.has(uid)) return undefined
    // Whatever has become of the condition since.
    const isTold = now.pods.versions(uid).some(({ object }) =>
      object?.status.conditions?.some((one) => tellsWhy(one, schedulers)) === true)
    return isTold ? kept : `${agent} deletes ${key}, and has not told it why`
  }
}

/**
 * Who was told why it has to go is not told again by whoever had been shown that: the time of it stays
 * (UpdatePodCondition, v1.36). Each of those who had not may tell it once, however late that comes.
 */
export const tellsVictimsOnce = ({ now }: History): (line: Line) => Said => {
  /** By scheduler, and by victim: up to which revision those who chose it had been shown pods. */
  const shown = new Map<string, number>()
  const choices = new Map<string, Array<number>>()
  const toldOf = (pod: Pod | undefined): PodCondition | undefined => pod?.status.conditions?.find(({ reason, type }) =>
    type === "DisruptionTarget" && reason === "PreemptionByScheduler")
  return (line) => {
    const { actor, entity, event } = line
    if (event.type === "scheduling.began") shown.set(actor, event.revision)
    else if (event.type === "preemption.began") {
      for (const uid of event.victims) choices.set(uid, [...choices.get(uid) ?? [], shown.get(actor) ?? 0])
    }
    const change = committed(line, "pods")
    if (change?.type !== "object.updated") return undefined
    const [was, is] = [toldOf(change.previous), toldOf(change.object)]
    if (was === undefined || is === undefined || was === is || was.message !== is.message) return undefined
    if (was.lastTransitionTime === is.lastTransitionTime) return kept
    const tellings = now.pods.versions(entity).flatMap(({ object, revision }) => {
      const { lastTransitionTime } = toldOf(object) ?? {}
      return lastTransitionTime === undefined ? [] : [{ lastTransitionTime, revision }]
    })
    const first = tellings.find(({ lastTransitionTime }) => lastTransitionTime === was.lastTransitionTime)
    if (first === undefined) return kept
    const unaware = (choices.get(entity) ?? []).filter((revision) => revision < first.revision)
    return new Set(tellings.map(({ lastTransitionTime }) => lastTransitionTime)).size <= unaware.length ? undefined
      : `${change.key} is told at ${is.lastTransitionTime} what it was told at ${was.lastTransitionTime}`
  }
}

interface Preemption {
  readonly victims: ReadonlyArray<string>
  /** Less urgent pods that were to come to the node, as the scheduler had been shown them. */
  readonly coming: ReadonlyArray<string>
  readonly revision: number
}

/**
 * What was answered is committed: nobody takes back a deletion, and who is let go has another version. Until all were
 * asked the pod waits, whatever happens meanwhile.
 */
export const asksAllVictims = (history: History): (line: Line) => Said => {
  const { now } = history
  const begun = new ByActor<Preemption>()
  const nominated = new ByActor<string>()
  /** The revision up to which its last cycle had been shown pods. */
  const shown = new Map<string, number>()
  const began = (actor: string, uid: string, { node, victims }: Began): void => {
    const revision = shown.get(actor) ?? 0
    const { pods } = history.at(revision)
    const isLess = (other: string): boolean => {
      const [pod, its] = [pods.get(uid), pods.get(other)]
      return pod !== undefined && its?.status.nominatedNodeName !== undefined && priorityOf(its) < priorityOf(pod)
    }
    const coming = [...nominated.of(actor)].flatMap(([other, on]) => on === node && isLess(other) ? [other] : [])
    begun.set(actor, uid, { victims, coming, revision })
  }
  return ({ actor, entity, event }) => {
    switch (event.type) {
      case "process.crashed":
      case "process.stopped":
        for (const known of [begun, nominated]) known.forget(event.process)
        return undefined
      case "scheduling.began":
        shown.set(actor, event.revision)
        return undefined
      case "podNomination.began":
        nominated.set(actor, entity, event.node)
        return undefined
      case "podNomination.ended":
        nominated.take(actor, entity)
        return undefined
      case "preemption.began":
        began(actor, entity, event)
        return undefined
      case "schedulingQueue.popped":
        return begun.get(actor, entity) === undefined ? undefined
          : `${actor} tries ${entity} again while others are being asked to go for it`
      case "preemption.ended": {
        const preemption = begun.take(actor, entity)
        if (event.hasFailed || preemption === undefined) return undefined
        const staying = preemption.victims.find((uid) => {
          const pod = now.pods.get(uid)
          return pod !== undefined && !isGoing(pod)
        })
        if (staying !== undefined) return `${actor} has made room for ${entity}, and ${staying} was not asked to go`
        const held = preemption.coming.find((uid) => now.pods.versions(uid).at(-1)!.revision <= preemption.revision)
        return held === undefined ? kept : `${actor} has made room for ${entity}, and ${held} still waits for that node`
      }
      default:
        return undefined
    }
  }
}
