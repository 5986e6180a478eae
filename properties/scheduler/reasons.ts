/**
 * A scheduler removes or skips a pod only for a true reason, and pops every eligible pod.
 *
 * Source: scheduling_queue.go, backoff_queue.go (PopFromBackoffQ), v1.36.
 */
import type { Line } from "#model/events.ts"
import { isOver } from "#model/pod/phase.ts"
import type { History } from "#properties/history.ts"
import { ByActor } from "#properties/by-actor.ts"
import { kept, type Said } from "#properties/property.ts"
import { hasDefaultScheduler, nodeOf } from "#properties/scheduler/fit.ts"

/** A pod is removed from the queue, or skipped, only for a reason that is true. */
export const dequeuesWithReason = ({ now }: History): (line: Line) => string | undefined => {
  const counted = new ByActor<true>()
  // For a deleted pod, the scheduler may have last observed any state.
  const isBound = (uid: string): boolean => {
    const pod = now.pods.get(uid)
    return pod === undefined || nodeOf(pod) !== ""
  }
  const isEnding = (uid: string): boolean => {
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
        const isTrue = event.reason === "bound" && isBound(entity) || event.reason === "deleted" && isEnding(entity)
        return isTrue ? undefined
          : `${actor} dequeued pod ${entity} with reason "${event.reason}", which does not apply`
      }
      case "scheduling.skipped": {
        if (now.pods.known(event.uid) === undefined) return undefined
        const isTrue = event.reason === "deleting" && isEnding(event.uid) ||
          event.reason === "assumed" && counted.get(actor, event.uid) === true
        return isTrue ? undefined
          : `${actor} skipped pod ${event.uid} with reason "${event.reason}", which does not apply`
      }
      default:
        return undefined
    }
  }
}

/** Gates are only ever removed, so a stale cache has at least as many. A schedulerName never changes. */
export const gatedIsNotTried = ({ now }: History) => ({ actor, entity }: Line): string | undefined => {
  const pod = now.pods.get(entity)
  if (pod !== undefined && !hasDefaultScheduler(pod)) {
    return `${actor} popped pod ${pod.metadata.name}, whose schedulerName is ${pod.spec.schedulerName}`
  }
  const isGated = (pod?.spec.schedulingGates?.length ?? 0) > 0
  return isGated ? `${actor} popped pod ${pod!.metadata.name}, which has scheduling gates` : undefined
}

/** A pod is skipped if the scheduler had observed it as terminating when its cycle began. */
export const terminatingIsSkipped = (history: History): (line: Line) => Said => {
  const shown = new Map<string, number>()
  return ({ actor, event }) => {
    if (event.type === "scheduling.began") return void shown.set(actor, event.revision)
    if (event.type === "scheduling.skipped") return event.reason === "deleting" ? kept : undefined
    if (event.type !== "scheduling.placed" && event.type !== "scheduling.failed") return undefined
    const pod = history.at(shown.get(actor) ?? 0).pods.get(event.uid)
    return pod?.metadata.deletionTimestamp === undefined ? undefined
      : `${actor} attempted to schedule pod ${pod.metadata.name}, which is terminating`
  }
}

/** A pod is requeued with the plugins that rejected it. An error means a failed binding or no nodes at all. */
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
    return isTrue ? undefined : `${actor} requeued pod ${entity} as rejected by "${said}"; expected "${were}"`
  }
}

/** A binding may take effect until it has ended, unless the pod is deleted (handleAssumedPodDeletion, v1.36). */
export const forgottenAfterItsBinding = ({ now }: History): (line: Line) => string | undefined => {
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
        const pod = now.pods.get(entity)
        if (pod === undefined || pod.metadata.deletionTimestamp !== undefined) return undefined
        return node === undefined ? undefined : `${actor} forgot pod ${entity} while it was being bound to ${node}`
      }
      default:
        return undefined
    }
  }
}

/** The time of a cycle, and of the machine's work before it. */
const take_ms = 1_000 // ASSUMED

interface Idle {
  readonly waiting: Set<string>
  isLeading: boolean
  isBusy: boolean
  since_ms: number | undefined
}

/**
 * An idle leading scheduler pops any eligible pod: one that is active, or in backoff for a reason other than an error.
 * A paused process is exempt.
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
      // A scheduler that is stopping begins no new work.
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
      : `${actor} was idle for ${Math.round(waited_ms)} ms with eligible pods in its queue`
  }
}
