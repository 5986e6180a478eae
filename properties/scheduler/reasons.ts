/**
 * Why a scheduler does what it does with a pod: what takes it off the queue is true, and what may be taken is.
 *
 * Source: scheduling_queue.go, backoff_queue.go (PopFromBackoffQ), v1.36.
 */
import type { Line } from "#model/events.ts"
import { isOver } from "#model/pod/phase.ts"
import type { History } from "#properties/history.ts"
import { ByActor } from "#properties/by-actor.ts"
import { kept, type Said } from "#properties/property.ts"
import { nodeOf } from "#properties/scheduler/fit.ts"

/** "a pod leaves the queue, or is passed over, only for a reason that is true". */
export const leavesTruly = ({ now }: History): (line: Line) => string | undefined => {
  const counted = new ByActor<true>()
  // Of those that are gone anything may have been seen last.
  const isBound = (uid: string): boolean => {
    const pod = now.pods.get(uid)
    return pod === undefined || nodeOf(pod) !== ""
  }
  const isGoing = (uid: string): boolean => {
    const pod = now.pods.get(uid)
    return pod === undefined || pod.metadata.deletionTimestamp !== undefined || isOver(pod)
  }
  return ({ actor, entity, event }) => {
    switch (event.type) {
      case "process.crashed":
      case "process.stopped":
        counted.forget(event.process)
        return undefined
      case "schedulerCache.assumed":
      case "schedulerCache.confirmed":
      case "schedulerCache.corrected":
        counted.set(actor, entity, true)
        return undefined
      case "schedulerCache.forgotten":
      case "schedulerCache.removed":
        counted.take(actor, entity)
        return undefined
      case "schedulingQueue.removed": {
        if (now.pods.known(entity) === undefined) return undefined
        const isTrue = event.reason === "bound" && isBound(entity) || event.reason === "deleted" && isGoing(entity)
        return isTrue ? undefined : `${actor} takes ${entity} off its queue as "${event.reason}", which it is not`
      }
      case "scheduling.skipped": {
        if (now.pods.known(event.uid) === undefined) return undefined
        const isTrue = event.reason === "deleting" && isGoing(event.uid) ||
          event.reason === "assumed" && counted.get(actor, event.uid) === true
        return isTrue ? undefined : `${actor} passes ${event.uid} over as "${event.reason}", which it is not`
      }
      default:
        return undefined
    }
  }
}

/** "a gated pod is not tried". Gates only ever go: a scheduler whose news are old sees as many or more. */
export const gatedIsNotTried = ({ now }: History) => ({ actor, entity }: Line): string | undefined => {
  const pod = now.pods.get(entity)
  const isGated = (pod?.spec.schedulingGates?.length ?? 0) > 0
  return isGated ? `${actor} tries ${pod!.metadata.name}, which is gated` : undefined
}

/** "who is to go is passed over": as far as the scheduler had been shown that when its cycle began. */
export const goingIsPassedOver = (history: History): (line: Line) => Said => {
  const shown = new Map<string, number>()
  return ({ actor, event }) => {
    if (event.type === "scheduling.began") return void shown.set(actor, event.revision)
    if (event.type === "scheduling.skipped") return event.reason === "deleting" ? kept : undefined
    if (event.type !== "scheduling.placed" && event.type !== "scheduling.failed") return undefined
    const pod = history.at(shown.get(actor) ?? 0).pods.get(event.uid)
    return pod?.metadata.deletionTimestamp === undefined ? undefined
      : `${actor} looks for a node for ${pod.metadata.name}, which is to go`
  }
}

/** "a pod returns to the queue with the plugins that refused it": an error is a failed binding, or no node at all. */
export const returnsWithItsPlugins = (): (line: Line) => string | undefined => {
  const failed = new Map<string, { readonly uid: string; readonly nodes: number; readonly plugins: string }>()
  return ({ actor, entity, event }) => {
    if (event.type === "scheduling.began") failed.delete(actor)
    else if (event.type === "scheduling.failed") {
      failed.set(actor, { uid: event.uid, nodes: event.nodes, plugins: Object.keys(event.refused).sort().join(", ") })
    }
    if (event.type !== "schedulingQueue.returned") return undefined
    const said = [...event.plugins].sort().join(", ")
    const last = failed.get(actor)
    const were = last?.uid !== entity || last.nodes === 0 ? "" : last.plugins
    const isTrue = said === were && (event.reason === "unschedulable" || !event.woken)
    return isTrue ? undefined : `${actor} returns ${entity} as refused by "${said}"; it was refused by "${were}"`
  }
}

/** "a pod is forgotten only when its binding has ended": until then it may take effect. */
export const forgottenAfterItsBinding = (): (line: Line) => string | undefined => {
  const binding = new ByActor<string>()
  return ({ actor, entity, event }) => {
    switch (event.type) {
      case "podBinding.began":
        binding.set(actor, entity, event.node)
        return undefined
      case "podBinding.succeeded":
      case "podBinding.failed":
        binding.take(actor, entity)
        return undefined
      case "process.crashed":
      case "process.stopped":
        binding.forget(event.process)
        return undefined
      case "schedulerCache.forgotten": {
        const node = binding.get(actor, entity)
        return node === undefined ? undefined : `${actor} forgets ${entity} while it is being bound to ${node}`
      }
      default:
        return undefined
    }
  }
}

/** A cycle's time, and what the machine does before. */
const take_ms = 1_000 // ASSUMED

interface Idle {
  readonly waiting: Set<string>
  isLeading: boolean
  isBusy: boolean
  since_ms: number | undefined
}

/**
 * "a leading scheduler with nothing else to do takes whoever may be taken": active pods, and those that back off but
 * for an error. A process that is paused does nothing.
 */
export const neverIdle = (): (line: Line) => string | undefined => {
  const schedulers = new Map<string, Idle>()
  const of = (actor: string): Idle => {
    let idle = schedulers.get(actor)
    if (idle === undefined) {
      schedulers.set(actor, idle = { waiting: new Set(), isLeading: false, isBusy: false, since_ms: undefined })
    }
    return idle
  }
  return ({ actor, at_ms, entity, event, state }) => {
    switch (event.type) {
      case "process.crashed":
      case "process.stopped":
        schedulers.delete(event.process)
        return undefined
      case "process.paused":
      case "process.resumed": {
        const idle = schedulers.get(event.process)
        if (idle?.since_ms !== undefined) idle.since_ms = event.type === "process.paused" ? Infinity : at_ms
        return undefined
      }
      case "schedulerProcess.led":
        of(actor).isLeading = true
        break
      // Who was asked to stop begins nothing more.
      case "elector.stopped":
      case "elector.lost":
        if (!schedulers.has(actor)) return undefined
        of(actor).isLeading = false
        break
      case "scheduling.placed":
      case "scheduling.failed":
      case "scheduling.skipped":
        of(actor).isBusy = false
        break
      default:
        if (!event.type.startsWith("schedulingQueue.")) return undefined
    }
    const idle = of(actor)
    const waited_ms = idle.since_ms === undefined ? 0 : at_ms - idle.since_ms
    if (event.type.startsWith("schedulingQueue.")) {
      const isError = event.type === "schedulingQueue.returned" && event.reason === "error"
      if (state === "active" || state === "backoff" && !isError) idle.waiting.add(entity)
      else idle.waiting.delete(entity)
      if (event.type === "schedulingQueue.popped") idle.isBusy = true
    }
    if (!idle.isLeading || idle.isBusy || idle.waiting.size === 0) idle.since_ms = undefined
    else idle.since_ms ??= at_ms
    return waited_ms <= take_ms ? undefined
      : `${actor} did nothing for ${Math.round(waited_ms)} ms with pods to be placed`
  }
}
