/**
 * No hot loops: while users are idle, a component writes one object only a bounded number of times a minute, whatever
 * fails, plus once for each change to another object (a status may follow a hundred pods). Creations have no object
 * yet, and Leases are rewritten on purpose.
 *
 * Kubernetes has loops too, in which two processes undo each other's writes because they disagree about the cluster. So
 * the count starts again when another process changes the object, if that disagreement has a cause. A process that
 * loops alone is never exempt, and neither are two that fight in a healthy cluster.
 *
 * The attempts that a client library makes at one write count for less than a write each; see `refundOf`.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { Line } from "#model/events.ts"
import { relayOf } from "#model/events/replaceable.ts"
import { isMirror } from "#model/objects/pod/static.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { committed, type History, isChange } from "#properties/framework/history.ts"
import { always, satisfied, type Property, type MonitorResult, type Exemption } from "#properties/framework/property.ts"
import { writerOf, kindOfProcess, kindOfWriter } from "#properties/framework/history/clients.ts"
import { relist_ms } from "#properties/framework/history/bounds.ts"

/**
 * The allowed rate, and also the burst size. A key that keeps failing is tried 14 times in its first minute (5 ms,
 * doubling).
 */
const perMinute = 60 // ASSUMED: 100 runs keep to 24; an eviction that fails makes ten writes each 15 s.

/** The cost of a Node conflict for the cloud controller manager, so that a first minute's 14 syncs fit the bound. */
const conflictOverNode = 1 / 5 // ASSUMED: 14 syncs of 20 attempts then count as 56 writes.

/** kube-scheduler's attempts to patch a pod's status if the server fails (PatchPodStatus, retry.DefaultBackoff). */
export const patchAttempts = 4

/**
 * The attach-detach controller has no back-off for a Node's status. Its reconciler runs every 100 ms, and tries a
 * failed patch twice in each pass (pkg/controller/volume/attachdetach/reconciler, v1.36).
 */
const nodePatchesPerSecond = 20

interface SentWrite {
  readonly object: string
  readonly patchesNodeStatus: boolean
}

/** A token bucket that is refilled by time and by changes to other objects. */
interface Bucket {
  tokens: number
  at_ms: number
  others: number
  /** The seq of the last write that found it full. */
  seq: number
}

const componentOf = (actor: string): string => actor.slice(0, actor.indexOf("/"))

const isUnboundPod = ({ now }: History, object: string): boolean =>
  object.startsWith("pods/") && !now.pods.named(object.slice("pods/".length))?.spec.nodeName

const staleCache = { name: "stale-cache" }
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

/** The part of a failed attempt that does not count. The client's chart checks the wait after a Retry-After. */
const refundOf = (history: History, line: Line, { object, patchesNodeStatus }: SentWrite): number => {
  const { actor, event } = line
  if (event.type !== "request.answered") return 1
  if (event.code === 409 && object.startsWith("nodes/") && actor.split("/").includes("cloud-controller-manager")) {
    return 1 - conflictOverNode
  }
  const isScheduler = actor === relayOf("scheduler") || componentOf(actor) === "scheduler"
  if (event.code >= 500 && isScheduler && isUnboundPod(history, object)) return 1 - 1 / patchAttempts
  const attachDetach = "persistentvolume-attach-detach-controller"
  const isAttachDetach = actor === relayOf(attachDetach) && history.views.isExternal(attachDetach)
  if (event.code >= 500 && isAttachDetach && patchesNodeStatus) return 1 - 1 / nodePatchesPerSecond
  return 0
}

/** The process whose request made the commit, or "" for any other client. Older traces name no request. */
const processOf = ({ requests }: History, line: Line): string => {
  if ("request" in line.event && typeof line.event.request === "string") return line.event.request.split(" ")[0]!
  const writer = writerOf(line)
  if (writer === "kubectl") return ""
  const isOfWriter = (actor: string): boolean => writer === undefined || kindOfProcess(actor) === kindOfWriter(writer)
  return requests.of(line).findLast(({ actor }) => isOfWriter(actor))?.actor ?? ""
}

/** Stands for the process of a preemption. It is no actor, so the scheduler's own count starts again too. */
const mirrorPreemption = "preemption"

/**
 * Why two processes may disagree about the cluster. A fault leaves stale caches, and two leaders if their clocks
 * differ. The scheduler takes a mirror pod for a pod that it can preempt (pkg/scheduler has no case for them, v1.36).
 */
const disagreementOf = ({ able, at_ms, faultFree }: History, actor: string, other: string): Exemption | undefined => {
  if (other === mirrorPreemption) return preemptedMirror
  const areRivals = componentOf(actor) === componentOf(other) && !faultFree.doClocksAgree
  const kinds = [kindOfProcess(actor), other === "" ? "external" : kindOfProcess(other)] as const
  return areRivals || kinds.some((kind) => able.wasDelayed(kind, at_ms - relist_ms, at_ms)) ? staleCache : undefined
}

const isBounded = (history: History): (line: Line) => MonitorResult => {
  const buckets = new ByActor<Bucket>()
  const changes = new Map<string, number>()
  let all = 0
  /** The seq of the last user operation, which refills all buckets. */
  let operated = -1
  /** The requests in flight. */
  const sent = new ByActor<SentWrite>()
  /** By object and process: the seq of its last change. */
  const lastChanges = new ByActor<number>()

  const noteChange = (line: Line, object: string): void => {
    all++
    changes.set(object, (changes.get(object) ?? 0) + 1)
    lastChanges.set(object, isPreemptedMirror(line) ? mirrorPreemption : processOf(history, line), line.seq)
  }

  const countWrite = ({ actor, at_ms, seq }: Line, object: string): MonitorResult => {
    const others = all - (changes.get(object) ?? 0)
    const full: Bucket = { tokens: perMinute - 1, at_ms, others, seq }
    const before = buckets.get(actor, object)
    buckets.set(actor, object, full)
    if (before === undefined || operated > before.seq) return satisfied
    const tokens = before.tokens + (at_ms - before.at_ms) * perMinute / 60_000 + others - before.others - 1
    if (tokens >= 0) {
      if (tokens < full.tokens) buckets.set(actor, object, { ...full, tokens, seq: before.seq })
      return satisfied
    }
    for (const [other, changed] of lastChanges.of(object)) {
      const exemption = other !== actor && changed > before.seq ? disagreementOf(history, actor, other) : undefined
      if (exemption !== undefined) return exemption
    }
    buckets.set(actor, object, before)
    return `${actor} writes ${object} more than ${perMinute} times a minute, although nothing else changes`
  }

  return (line) => {
    const { actor, entity, event } = line
    if (isChange(event)) {
      if (event.resource !== "leases") noteChange(line, event.key.slice("/registry/".length))
    } else if (event.type === "operation.invoked" || event.type === "step.began") operated = line.seq
    else if (event.type === "process.crashed" || event.type === "process.stopped") {
      for (const memory of [buckets, sent]) memory.forget(event.process)
    } else if (event.type === "request.answered" || event.type === "request.postponed") {
      const write = sent.take(actor, entity)
      if (write !== undefined) buckets.get(actor, write.object)!.tokens += refundOf(history, line, write)
    }
    if (event.type !== "request.sent" || event.verb === "create" || actor.startsWith("user/")) return undefined
    const object = `${event.resource}/${event.key}`
    const patchesNodeStatus = event.verb === "patch" && event.resource === "nodes" && event.subresource === "status"
    sent.set(actor, entity, { object, patchesNodeStatus })
    return countWrite(line, object)
  }
}

export const hotLoops: ReadonlyArray<Property> = [
  always("cluster.no-hot-loop",
    `a component writes one object at most ${perMinute} times a minute, unless users act or other objects change`,
    [112], isBounded, ["request.sent", "request.postponed", "request.answered", "operation.invoked", "step.began",
      "object.", "fault.injected", "process.crashed", "process.stopped"], { renewals: "none" })
]
