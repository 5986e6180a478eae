/**
 * Checks when controllers sync: only a failed sync is retried, and every sync has a trigger.
 *
 * Source: replica_set.go processNextWorkItem, addPod, updatePod, deletePod, getPodReplicaSets, and the sync when the
 * next pod becomes available, v1.36; the other controllers have the same.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import { type ApiObject, keyOf, kinds } from "#model/kinds.ts"
import { expectationsTimeout_ms } from "#model/limits/controller.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { type Controller, isCollectors, keyIn, objectsOf, ownersAffected } from
  "#properties/kubernetes/controller/description.ts"
import { PendingExpectations } from "#properties/kubernetes/controller/waiting.ts"
import { request_ms } from "#properties/framework/history/bounds.ts"
import { type History, isChange } from "#properties/framework/history.ts"
import { resourcesIn } from "#properties/framework/history/store.ts"
import { always, type Always, satisfied, needing, type MonitorResult } from "#properties/framework/property.ts"

/** The sync may have ended at a read that failed, which it does not report. */
const readMayHaveFailed = { name: "read-may-have-failed" }

/** How far the sync got between a worker taking the key and marking it done. */
type Progress = "silent" | "begun" | "failed" | "done"

/**
 * A sync is retried exactly when it failed. Applies to queues that have emitted a sync event. The garbage collector
 * also retries if its live read before the sync fails, or if no informer has observed the object.
 */
export const retriesFailedSyncs = (): (line: Line) => MonitorResult => {
  const syncs = new ByActor<Progress>()
  const queues = new Set<string>()
  const queueOf = (entity: string): string => entity.slice(0, entity.indexOf(":"))
  /** The objects that the garbage collector knows only from ownerReferences. */
  const virtual = new ByActor<true>()
  const mayFail = (actor: string, entity: string, progress: Progress | undefined): boolean => isCollectors(entity)
    && (progress === "silent" || virtual.get(actor, entity.slice(entity.indexOf(":") + 1)) === true)
  return ({ actor, entity, event }) => {
    switch (event.type) {
      case "process.crashed":
      case "process.stopped":
        syncs.forget(event.process)
        virtual.forget(event.process)
        return undefined
      case "garbageOwner.supposed":
        virtual.set(actor, entity, true)
        return undefined
      case "garbageOwner.observed":
        virtual.take(actor, entity)
        return undefined
      case "key.taken":
        syncs.set(actor, entity, "silent")
        return undefined
      case "sync.began":
        queues.add(queueOf(entity))
        syncs.set(actor, entity, "begun")
        return undefined
      case "sync.stale":
        syncs.set(actor, entity, "failed")
        return undefined
      case "sync.ended":
        syncs.set(actor, entity, event.outcome)
        return undefined
      case "retry.postponed": {
        const progress = syncs.take(actor, entity)
        if (progress === "failed") return satisfied
        return !queues.has(queueOf(entity)) || mayFail(actor, entity, progress) ? undefined
          : `${actor} requeued ${entity} with backoff, but its sync was ${progress}, not failed`
      }
      case "key.done": {
        const progress = syncs.take(actor, entity)
        if (progress === "failed") return `${actor} did not requeue ${entity} after its sync failed`
        return progress === "begun" ? `${actor} marked ${entity} done before its sync ended` : undefined
      }
      default:
        return undefined
    }
  }
}

/** Allows for watch latency and for timers that fire late behind other work. */
const observed_ms = 2 * request_ms

/** A sync may fail without a failed write if a live read shows that its object was deleted. */
export const syncFailureJustified = always({
  id: "controller.sync-failure-justified",
  says: "before any fault, a sync fails only if one of its writes failed or its object was deleted",
  trust: { unchecked: "that its plan has custom actions, whose reads may fail: clients emit events for failed "
    + "writes but not for reads" },
  invariants: [107], each: "sync.ended", recalls: ["sync.began", "sync.planned", "sync.failed"],
  needs: ["objects", "faults"],
  while: ({ outcome }, { history }) => outcome === "failed" && history.faultFree.isSinceStart,
  check: (_, { entity, last, now }) => {
    const began = last("sync.began")
    const planned = last("sync.planned")
    if (began === undefined || (last("sync.failed")?.seq ?? -1) > began.seq) return true
    if (planned?.event.acts === true && planned.seq > began.seq) return readMayHaveFailed
    const version = resourcesIn(now).map((resource) => objectsOf(now, resource).versions(began.event.uid).at(-1))
      .find((one) => one !== undefined)
    const wasDeleted = version !== undefined && (version.object === undefined || hasDeletionTimestamp(version.object))
    return (wasDeleted && version.at_ms >= began.at_ms - observed_ms)
      || `failed a sync of ${entity}, although none of its writes failed and its object was not deleted`
  }
})

/** An object is enqueued only after it or a dependent changed, or when a timer fires. */
const hasTrigger = (controller: Controller) => (history: History) => {
  const { due_ms, of, owns, queue, selects } = controller
  const waits = history.part(PendingExpectations)
  /** By key: the last change, and the timers that may have been set. */
  const changed_ms = new Map<string, number>()
  const timers = new Map<string, Set<number>>()
  let listed_ms = -Infinity
  const arm = (key: string, at_ms: number | undefined): void => {
    if (at_ms !== undefined) timers.set(key, (timers.get(key) ?? new Set()).add(at_ms))
  }
  /** A new minReadySeconds moves the timers of the pods that exist. */
  const onOwnerChange = (owner: ApiObject, at_ms: number): void => {
    changed_ms.set(keyOf(owner), at_ms)
    if (due_ms === undefined || history.now[of].versions(owner.metadata.uid).at(-2)?.object?.metadata.generation
      === owner.metadata.generation) return
    for (const owned of objectsOf(history.now, owns).by("owner", owner.metadata.uid)) {
      const wall_ms = due_ms(owner, owned)
      if (wall_ms !== undefined) arm(keyOf(owner), wall_ms - history.epoch_ms)
    }
  }
  const onChange = (line: Line, versions: ReadonlyArray<ApiObject>): void => {
    for (const owner of ownersAffected(controller, history, line)) {
      changed_ms.set(keyOf(owner), line.at_ms)
      for (const owned of versions) {
        const wall_ms = due_ms?.(owner, owned)
        if (wall_ms !== undefined) arm(keyOf(owner), wall_ms - history.epoch_ms)
      }
    }
    for (const owned of versions) {
      const { name, namespace } = { namespace: owned.metadata.namespace, ...controllerOf(owned) }
      // The owner may be deleted already, and still be in the controller's cache.
      if (name !== undefined) changed_ms.set(`${namespace}/${name}`, line.at_ms)
      if (selects === undefined || name !== undefined) continue
      for (const owner of objectsOf(history.now, of).by("namespace", namespace ?? "")) {
        if (selects(owner, owned)) changed_ms.set(keyOf(owner), line.at_ms)
      }
    }
  }
  return (line: Line): MonitorResult => {
    const { actor, at_ms, entity, event } = line
    if (!history.faultFree.isSinceStart) return undefined
    // Without an election, controllers may start before any API server answers their first lists.
    const isFirstList = event.type === "reflector.listed" && actor.startsWith("controller-manager/")
      && (entity === of || entity === owns) && history.informers.last(actor, entity)?.by === "initial"
    if (isFirstList || event.type === "controllerManager.controllerStarted") listed_ms = at_ms
    if (isChange(event)) {
      const versions = [event.object, ...event.type === "object.updated" ? [event.previous] : []] as Array<ApiObject>
      if (event.resource === of) onOwnerChange(versions[0]!, at_ms)
      else if (event.resource === owns) onChange(line, versions)
    }
    const key = keyIn(queue, entity)
    if (key === undefined) return undefined
    // The retry timer fires even if a sync has succeeded since.
    if (event.type === "retry.postponed") arm(key, at_ms + history.backoffs.of(queue, key))
    // The controller syncs again when its expectations expire.
    const expected = event.type === "sync.ended" ? waits.since(actor, entity) : undefined
    arm(key, expected && expected.at_ms + expectationsTimeout_ms)
    if (event.type !== "key.added") return undefined
    // The handlers of a list run before it is reported.
    const isListing = [of, owns].some((resource) => history.informers.last(actor, resource) === undefined)
    return isListing || at_ms - Math.max(changed_ms.get(key) ?? -Infinity, listed_ms) <= observed_ms
      || [...timers.get(key) ?? []].some((timer_ms) => Math.abs(at_ms - timer_ms) <= observed_ms) ? satisfied
      : `${actor} enqueued ${key} without a change or a timer`
  }
}

export const noSpuriousSync = (controller: Controller): Always => {
  const { component, name, of, owns } = controller
  return needing([of, owns, "controllers", "informers", "queues", "faults"], always(`${component}.no-spurious-sync`,
    `before any fault, ${name} is synced only after it or one of its ${kinds[owns].kind}s changed, or a timer fired`,
    [107],
    hasTrigger(controller),
    [`${of}.`, `${owns}.`, "key.added", "retry.postponed", "sync.ended", "controllerManager.controllerStarted",
      "reflector.listed"], {
      trust: { taken: "that it set expectations, or failed: both are compared with the informers and its chart" }
    }))
}
