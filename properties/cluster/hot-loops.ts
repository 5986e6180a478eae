/**
 * No hot loops: while users are idle, a component writes one object only a bounded number of times a minute, whatever
 * fails, plus once for each change to another object (a status may follow a hundred pods). Creations have no object
 * yet, and Leases are rewritten on purpose.
 *
 * Exemptions:
 * - Two leaders of one component with different clocks overwrite each other until the old one stops, which another
 * property checks. Each write of one permits one of the other.
 * - A component that lost a watch acts on a stale cache until it relists, and other components undo its writes, such as
 * a mirror pod of a deleted Node. The same holds for a silent watch on a server whose etcd member is paused.
 * - The attempts of a scheduler at one write of an unbound pod count once.
 * - A request that the server has postponed with Retry-After counts once. The client's chart checks the wait.
 * - The scheduler preempts a mirror pod as any other (pkg/scheduler has no case for them, v1.36). Its static pod runs
 * on, and the kubelet creates the mirror pod again. Each such deletion counts as a user's operation on that pod.
 * - A new Node is written twenty times per sync while the cache is stale (cloud-provider UpdateNodeSpecBackoff).
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { Line } from "#model/events.ts"
import { relayOf } from "#model/events/replaceable.ts"
import type { ApiObject } from "#model/kinds.ts"
import { isMirror } from "#model/objects/pod/static.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { committed, type History, isChange } from "#properties/framework/history.ts"
import { always, satisfied, type Property, type MonitorResult } from "#properties/framework/property.ts"
import { relist_ms, request_ms } from "#properties/framework/history/bounds.ts"
import { kindOfWriter, writerOf } from "#properties/framework/history/clients.ts"
import { resourcesIn } from "#properties/framework/history/store.ts"

/**
 * The allowed rate, and also the burst size. A key that keeps failing is tried 14 times in its first minute (5 ms,
 * doubling).
 */
const perMinute = 60 // ASSUMED: 100 runs keep to 24; an eviction whose writes fail is tried five times each 5 s.

/** The cost of a Node conflict for the cloud controller manager, so that a first minute's 14 syncs fit the bound. */
const conflictOverNode = 1 / 5 // ASSUMED: 14 syncs of 20 attempts then count as 56 writes.

/** kube-scheduler's attempts to patch a pod's status if the server fails (PatchPodStatus, retry.DefaultBackoff). */
export const patchAttempts = 4

/** A token bucket that is refilled by time and by changes to other objects. */
interface Bucket {
  tokens: number
  at_ms: number
  others: number
  /** The number of user operations so far. Each one refills all buckets. */
  operations: number
}

const componentOf = (actor: string): string => actor.slice(0, actor.indexOf("/"))

const isUnboundPod = ({ now }: History, object: string): boolean =>
  object.startsWith("pods/") && !now.pods.named(object.slice("pods/".length))?.spec.nodeName

/** True if the kubelet writes a mirror pod for a deleted Node that is still in its informer cache. */
const isForDeletedNode = (history: History, actor: string, key: string): boolean => {
  const owner = history.now.pods.named(key)?.metadata.ownerReferences?.find(({ kind }) => kind === "Node")
  return owner !== undefined && history.now.nodes.get(owner.uid) === undefined
    && history.view(actor, "nodes").get(owner.uid) !== undefined
}
/** True if one of the actor's informers has had no watch for longer than renewing one takes. */
const lacksWatch = ({ at_ms, informers }: History, actor: string): boolean => informers.of(actor).some((entity) =>
  informers.withoutWatch(actor, entity).some(({ from_ms, to_ms }) => from_ms < at_ms - request_ms && at_ms <= to_ms))

/**
 * The object that a delayed component has created for a deleted owner. The garbage collector deletes it again, which
 * triggers the next sync. A creation does not confirm the owner (pkg/controller/daemon snapshot, deleteHistory, v1.36).
 */
const staleCreationsAt = ({ able, now }: History, line: Line): ReadonlyArray<string> => {
  const { at_ms, event } = line
  if (event.type !== "object.created" || !able.wasDelayed(kindOfWriter(event.writer ?? ""), at_ms, at_ms)) return []
  const { ownerReferences: owners = [] } = (event.object as ApiObject).metadata
  const exists = (uid: string): boolean => resourcesIn(now).some((resource) => now[resource].get(uid) !== undefined)
  const isStale = owners.length > 0 && !owners.some(({ uid }) => exists(uid))
  return isStale ? [event.key.slice("/registry/".length)] : []
}

const preemptedMirror = {
  name: "preempted-mirror-pod",
  reason: "A kubelet creates a mirror pod again each time the scheduler has preempted it."
}

/** True for the commit with which a scheduler deletes a mirror pod. */
export const isPreemptedMirror = (line: Line): boolean => {
  const change = committed(line, "pods")
  if (change?.type !== "object.updated" || !isMirror(change.object)) return false
  const isMarked = hasDeletionTimestamp(change.object) && !hasDeletionTimestamp(change.previous)
  return isMarked && writerOf(line)?.endsWith("kube-scheduler") === true
}

/** The part of a failed attempt that does not count. `contended` has the processes whose writes a fault precedes. */
const refundOf = (history: History, line: Line, object: string, contended: ReadonlyMap<number, string>): number => {
  const { actor, event } = line
  if (event.type !== "request.answered") return 1
  if (event.code === 409 && [...contended.values()].includes(actor)) return 1
  if (event.code === 409 && object.startsWith("nodes/") && actor.split("/").includes("cloud-controller-manager")) {
    return 1 - conflictOverNode
  }
  const isScheduler = actor === relayOf("scheduler") || componentOf(actor) === "scheduler"
  if (event.code >= 500 && isScheduler && isUnboundPod(history, object)) return 1 - 1 / patchAttempts
  return 0
}

const isBounded = (history: History): (line: Line) => MonitorResult => {
  const buckets = new ByActor<Bucket>()
  const changes = new Map<string, number>()
  let all = 0
  let operations = 0
  /** By the key of a mirror pod: how often the scheduler has preempted one of that name. */
  const preempted = new Map<string, number>()
  /** The object of each request in flight. */
  const sent = new ByActor<string>()
  /** How often each process of a component has written an object, by component and object. */
  const written = new Map<string, Map<string, number>>()
  const byRivals = (actor: string, object: string): number => {
    let count = 0
    for (const [other, writes] of written.get(`${componentOf(actor)} ${object}`) ?? []) {
      if (other !== actor) count += writes
    }
    return count
  }
  /** By object: when a component without a watch last wrote it. */
  const writtenStale_ms = new Map<string, number>()
  /** By fault: the process whose writes another client now precedes with its own. That client is a user who acts. */
  const contended = new Map<number, string>()
  const countWrite = (actor: string, object: string): void => {
    const name = `${componentOf(actor)} ${object}`
    let writers = written.get(name)
    if (writers === undefined) written.set(name, writers = new Map())
    writers.set(actor, (writers.get(actor) ?? 0) + 1)
  }
  return (line) => {
    const { actor, at_ms, entity, event } = line
    if (isChange(event)) {
      if (event.resource === "leases") return undefined
      if (isPreemptedMirror(line)) preempted.set(event.key, (preempted.get(event.key) ?? 0) + 1)
      for (const object of staleCreationsAt(history, line)) writtenStale_ms.set(object, at_ms)
      all++
      changes.set(event.key, (changes.get(event.key) ?? 0) + 1)
      return undefined
    }
    if (event.type === "operation.invoked" || event.type === "step.began") operations++
    else if (event.type === "fault.ended") contended.delete(event.fault.id)
    else if (event.type === "fault.injected") {
      const { fault } = event
      if (fault.type === "request.fail" && fault.outcome === "conflict") contended.set(fault.id, fault.process)
    } else if (event.type === "process.crashed" || event.type === "process.stopped") {
      for (const memory of [buckets, sent]) memory.forget(event.process)
    } else if (event.type === "request.answered" || event.type === "request.postponed") {
      const object = sent.take(actor, entity)
      if (object === undefined) return undefined
      if (event.type === "request.answered" && event.revision !== undefined) countWrite(actor, object)
      else buckets.get(actor, object)!.tokens += refundOf(history, line, object, contended)
    }
    if (event.type !== "request.sent" || event.verb === "create" || actor.startsWith("user/")) return undefined
    const object = `${event.resource}/${event.key}`
    sent.set(actor, entity, object)
    const others = all - (changes.get(`/registry/${object}`) ?? 0) + byRivals(actor, object)
    const before = buckets.get(actor, object)
    const refills = operations + (preempted.get(`/registry/${object}`) ?? 0)
    const filled = before === undefined || before.operations !== refills ? perMinute
      : before.tokens + (at_ms - before.at_ms) * perMinute / 60_000 + others - before.others
    const isStale = lacksWatch(history, actor)
      || (event.resource === "pods" && isForDeletedNode(history, actor, event.key))
    if (isStale) writtenStale_ms.set(object, at_ms)
    const isExempt = at_ms - (writtenStale_ms.get(object) ?? -Infinity) < relist_ms
    const tokens = isExempt ? perMinute : Math.min(perMinute, filled) - 1
    if (tokens < 0) {
      return `${actor} writes ${object} more than ${perMinute} times a minute, although nothing else changes`
    }
    buckets.set(actor, object, { tokens, at_ms, others, operations: refills })
    if (isExempt) return { name: "stale-cache" }
    return refills > operations ? preemptedMirror : satisfied
  }
}

export const hotLoops: ReadonlyArray<Property> = [
  always("cluster.no-hot-loop",
    `a component writes one object at most ${perMinute} times a minute, unless users act or other objects change`,
    [112], isBounded, ["request.sent", "request.postponed", "request.answered", "operation.invoked", "step.began",
      "object.", "fault.injected", "fault.ended", "process.crashed", "process.stopped"], { renewals: "none" })
]
