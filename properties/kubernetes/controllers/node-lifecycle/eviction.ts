/** Connects the specification of the taint eviction controller to the facts of a run. */
import {
  evictionReason,
  specification,
  type Timer,
  type View,
  type Write
} from "#model/controllers/node-lifecycle/eviction/decision.ts"
import type { Line } from "#model/events.ts"
import { type ApiObject, keyOf } from "#model/kinds.ts"
import { evictionAgain_ms } from "#model/limits/controllers/node-lifecycle.ts"
import { fastestClock } from "#model/limits/hardware.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod, PodCondition } from "#model/objects/pod.ts"
import { noExecuteTaints, toleratedSeconds } from "#model/objects/taints.ts"
import { millisOf } from "#model/objects/time.ts"
import { beginsDeletion } from "#properties/kubernetes/controller/decisions.ts"
import { boundSince_ms, inFlight_ms } from "#properties/kubernetes/controllers/node-lifecycle/committed-nodes.ts"
import { clientOf, isByManager, versionsInView } from "#properties/kubernetes/controllers/node-lifecycle/views.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { viewLag_ms } from "#properties/framework/history/bounds.ts"
import { writerOf } from "#properties/framework/history/clients.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import type { Version } from "#properties/framework/history/versioned.ts"
import type { Component, Decision, Observer } from "#properties/framework/specification/component.ts"

const queue = "taint-eviction"
/** A check that runs for days retains only an hour of history. */
const longestTimer_ms = 3_000_000 // ASSUMED
const none: ReadonlyArray<never> = []

const disruptionOf = ({ status }: Pod): PodCondition | undefined =>
  status.conditions?.find((condition) => condition.type === "DisruptionTarget" && condition.status === "True")

/** Every version of every pod that has had this pod's name, which is what Kubernetes keeps a timer by. */
const namesakesOf = ({ pods }: Stored, pod: Pod): ReadonlyArray<Pod> =>
  [...pods.history(keyOf(pod))].flatMap(({ object }) => object ?? [])

/** A recording orders its watches by revision, so it can show a commit seconds after the Node got its taints. */
const taintedAt_ms = ({ epoch_ms, requests }: History, node: Node, at_ms: number): number => {
  if (requests.hasFaults) return at_ms
  const added_ms = noExecuteTaints(node).map(({ timeAdded }) =>
    timeAdded === undefined ? at_ms - inFlight_ms : millisOf(timeAdded) - epoch_ms
  )
  return Math.min(at_ms, ...added_ms)
}

/**
 * The timers that a controller can be running for the pod when it has observed that version of the Node. A period in
 * which the pod could stay ends the earlier timers only if the controller cannot have missed it.
 */
const possibleTimers = (history: History, store: Stored, pod: Pod, seq: number): ReadonlyArray<Timer> => {
  const { able, requests } = history
  const missed_ms = requests.hasFaults ? viewLag_ms : inFlight_ms
  const tolerations = [...new Set(namesakesOf(store, pod).map(({ spec }) => spec.tolerations))]
  const timers: Array<Timer> = []
  let until_ms = -Infinity
  let oldest: Version<Node> | undefined
  for (const version of store.nodes.history(pod.spec.nodeName ?? "")) {
    const { at_ms, object: node } = version
    if (version.seq > seq || node === undefined) continue
    const limits = tolerations.flatMap((tolerated) => toleratedSeconds(noExecuteTaints(node), tolerated) ?? [])
    if (limits.length > 0) until_ms = at_ms
    else if (until_ms - at_ms > missed_ms && !able.wasDelayed(clientOf(history), at_ms, until_ms)) return timers
    const started_ms = taintedAt_ms(history, node, at_ms)
    for (const seconds of new Set(limits)) timers.push({ started_ms, duration_ms: seconds * 1_000 })
    oldest = limits.length > 0 ? version : undefined
  }
  // A recording may have begun after the taint was added.
  return oldest === undefined || requests.hasFaults ? timers : [...timers, { started_ms: 0, duration_ms: 0 }]
}

/** The timer that ends first, on the fastest clock. */
const earliestTimer = (history: History, pod: Pod, seq: number): Timer | undefined => {
  const { epoch_ms, faultFree, now, requests } = history
  const hadNamesake = namesakesOf(now, pod).some(({ metadata }) => metadata.uid !== pod.metadata.uid)
  const bound_ms = hadNamesake || !requests.hasFaults ? -Infinity : boundSince_ms(now, pod)
  // The times of other inputs are those at which the commits were received.
  const rate = requests.isSimulated && faultFree.doClocksAgree ? 1 : fastestClock
  const timers = possibleTimers(history, now, pod, seq).map(({ duration_ms, started_ms }) => ({
    started_ms: epoch_ms + Math.max(started_ms, bound_ms),
    duration_ms: Math.min(duration_ms, longestTimer_ms) / rate
  }))
  return timers.sort((a, b) => a.started_ms + a.duration_ms - b.started_ms - b.duration_ms)[0]
}

/** The longest timer, from the last time at which it can have started. */
const latestTimer = (history: History, store: Stored, pod: Pod, node: Node): Timer | undefined => {
  const isLimited = (other: Node): boolean =>
    toleratedSeconds(noExecuteTaints(other), pod.spec.tolerations) !== undefined
  if (!isLimited(node)) return undefined
  const isSame = ({ spec: a }: Pod, { spec: b }: Pod): boolean =>
    a.nodeName === b.nodeName && equal(a.tolerations, b.tolerations)
  const starts = [store.nodes.since(node.metadata.uid, isLimited)!, store.pods.since(pod.metadata.uid, isSame)!]
  return {
    started_ms: history.epoch_ms + Math.max(...starts.map(({ at_ms }) => at_ms)),
    duration_ms: Math.max(...possibleTimers(history, store, pod, Infinity).map(({ duration_ms }) => duration_ms))
  }
}

/** In a controller manager, only taint eviction gracefully deletes a pod that no controller has owned. */
const isOnlyEvictable = ({ now }: History, line: Line, pod: Pod): boolean => {
  const namespace = now.namespaces.named(pod.metadata.namespace)
  return (
    writerOf(line) !== undefined &&
    (pod.metadata.deletionGracePeriodSeconds ?? 0) > 0 &&
    namespace !== undefined &&
    namespace.metadata.deletionTimestamp === undefined &&
    namesakesOf(now, pod).every(({ metadata }) => (metadata.ownerReferences ?? []).length === 0)
  )
}

const writeAt = (history: History, line: Line): Write | undefined => {
  const change = committed(line, "pods")
  if (change === undefined || !isByManager(history, line)) return undefined
  const sync = history.requests.at(line)?.sync
  if (sync !== undefined && sync.queue !== queue) return undefined
  if (beginsDeletion(history, line)) {
    return sync !== undefined || isOnlyEvictable(history, line, change.object) ? { type: "pod.deleted" } : undefined
  }
  const condition = disruptionOf(change.object)
  if (change.type !== "object.updated" || condition === undefined) return undefined
  const isNew = condition.reason !== disruptionOf(change.previous)?.reason
  return isNew && (sync !== undefined || condition.reason === evictionReason)
    ? { type: "pod.marked", condition }
    : undefined
}

/**
 * A Node's deletion cancels no timer, so the version that the controller saw last still counts. A relist may have
 * skipped the versions that were committed while a fault delayed it.
 * Source: handleNodeUpdate in pkg/controller/tainteviction/taint_eviction.go, v1.36.
 */
const lastSeenBefore = (history: History, name: string, deletion: Version<Node>): ReadonlyArray<Version<Node>> => {
  const versions: Array<Version<Node>> = []
  for (const version of history.now.nodes.history(name)) {
    if (version.seq >= deletion.seq || version.object === undefined) continue
    versions.push(version)
    if (!history.able.wasDelayed(clientOf(history), version.at_ms, version.at_ms + viewLag_ms)) break
  }
  return versions
}

const decisionAt = (history: History, line: Line): Decision<View, Write> | undefined => {
  const write = writeAt(history, line)
  if (write === undefined) return undefined
  const subject = committed(line, "pods")!.object
  const pods = versionsInView(history, line, "pods", keyOf(subject)).flatMap(({ object }) => object ?? [])
  const isMarked = pods.some((pod) => disruptionOf(pod) !== undefined)
  const now_ms = history.epoch_ms + line.at_ms
  const someView = (allows: (view: View) => boolean): boolean =>
    pods.some((pod) => {
      const name = pod.spec.nodeName ?? ""
      const versions = versionsInView(history, line, "nodes", name)
      // A recording may lack the Node.
      if (versions.length === 0) return !history.requests.hasFaults
      return versions
        .flatMap((version) => (version.object === undefined ? lastSeenBefore(history, name, version) : [version]))
        .some(({ object, seq }) =>
          allows({ pod, taints: noExecuteTaints(object!), timer: earliestTimer(history, pod, seq), isMarked, now_ms })
        )
    })
  return { write, subject, isExact: history.requests.at(line)?.sync !== undefined, someView }
}

const subjectsAt = ({ now }: History, line: Line): ReadonlyArray<string> => {
  const pod = committed(line, "pods")?.object
  if (pod !== undefined) {
    const node = now.nodes.named(pod.spec.nodeName ?? "")
    return node === undefined || noExecuteTaints(node).length === 0 ? none : [line.entity]
  }
  const change = committed(line, "nodes")
  const before = change?.type === "object.updated" ? noExecuteTaints(change.previous) : none
  if (change === undefined || equal(before, noExecuteTaints(change.object))) return none
  return now.pods.by("node", change.object.metadata.name).map(({ metadata }) => metadata.uid)
}

const observer = (history: History): Observer<View, Write> => ({
  decisionAt: (line) => decisionAt(history, line),
  subjectsAt: (line) => subjectsAt(history, line),
  viewOf: (store, subject: ApiObject) => {
    const pod = subject as Pod
    const node = store.nodes.named(pod.spec.nodeName ?? "")
    const taints = node === undefined ? none : noExecuteTaints(node)
    const timer = node && latestTimer(history, store, pod, node)
    return { pod, taints, timer, isMarked: false, now_ms: history.epoch_ms + history.at_ms }
  },
  keysOf: ({ event: { key, resource } }) => (resource === "pods" ? [key] : none),
  relatedTo: (pod) => [history.now.nodes.named((pod as Pod).spec.nodeName ?? "") ?? []].flat()
})

export const evictionController: Component<View, Write> = {
  name: "the taint eviction controller",
  part: "node-lifecycle",
  process: "controller-manager",
  queues: [queue],
  of: "pods",
  reads: ["pods", "nodes"],
  outputs: ["pods.updated", "pods.deleted"],
  specification,
  reaction_ms: 0,
  backoff_ms: () => evictionAgain_ms,
  observer
}
