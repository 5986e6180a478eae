/** Connects the scheduler's specification to the facts of a run. */
import { podInitialBackoff_ms, podMaxBackoff_ms, backoffOrderingWindow_ms } from "#model/limits/scheduler.ts"
import { hasDeviceClaims } from "#model/objects/devices.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import { specification } from "#model/scheduler/decision.ts"
import { nodeFor } from "#model/scheduler/due.ts"
import { nodeOf } from "#model/scheduler/fit.ts"
import { hasInterPodConstraints } from "#model/scheduler/inter-pod-constraints.ts"
import { isPending, type View, type Write } from "#model/scheduler/view.ts"
import { isFreedByBinding, omittedWakeUps } from "#model/scheduler/wake-ups.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { slow, viewLag_ms } from "#properties/framework/history/bounds.ts"
import { inventoryResources } from "#properties/framework/obstacles/devices.ts"
import type { Exemption } from "#properties/framework/property.ts"
import { CommittedCluster, type LoggedChange } from "#properties/framework/obstacles/committed-cluster.ts"
import {
  Constraints,
  dependsOnUnknownNamespace,
  unknownNamespace
} from "#properties/framework/obstacles/constraints.ts"
import { ChangedWhileAssumed } from "#properties/kubernetes/scheduler/changed-while-assumed.ts"
import { Decisions } from "#properties/kubernetes/scheduler/decisions.ts"
import { changesInventory, deviceWaits } from "#properties/kubernetes/scheduler/devices/waits.ts"
import { schedulingQueue } from "#properties/kubernetes/scheduler/placements.ts"
import { flush_ms } from "#properties/kubernetes/scheduler/queue.ts"
import { newestView } from "#properties/kubernetes/scheduler/views.ts"
import type { Change, Component, Observer, Postponement } from "#properties/framework/specification/component.ts"

/** The cycles of other pods that make no request, or whose requests a recording does not show. */
const podsAhead: Exemption = { name: "pods-ahead" }
const perPodAhead_ms = 50 // ASSUMED: a cycle, a binding, and its share of the API server.

/** The flush comes at most `flush_ms` after the pod's last attempt, which was before the scheduler saw the change. */
const flushedBy_ms = ({ able, views }: History, changed_ms: number): number => {
  const client = views.isExternal("scheduler") ? "external" : "scheduler"
  const wasDelayed = able.wasDelayed(client, changed_ms, changed_ms + viewLag_ms)
  return (wasDelayed ? Math.max(changed_ms, able.caughtUp_ms(client)) : changed_ms) + slow(flush_ms)
}

const removal_ms = 1_000 // ASSUMED: a deletion without a grace period marks and removes the pod within this time.

/** The pod's removal follows its mark at once, so the removal decides whether the scheduler is woken. */
const isForcedDeletion = ({ at_ms, change }: LoggedChange, log: ReadonlyArray<LoggedChange>): boolean => {
  if (change.kind !== "Pod" || change.after?.metadata.deletionGracePeriodSeconds !== 0) return false
  const { labels, uid } = change.after.metadata
  if (!equal(change.before?.metadata.labels, labels)) return false
  const removal = log.findLast((later) => later.change.after === undefined && later.change.before?.metadata.uid === uid)
  return removal !== undefined && removal.at_ms - at_ms <= removal_ms
}

/**
 * The omitted wake-ups up to that revision. One need not be the change that made the pod fit: the pod still waits for
 * an event of the plugin that rejected it last.
 */
const waitsForFlush = (history: History, pod: Pod, revision: number): ReadonlyArray<Postponement> => {
  if (!hasInterPodConstraints(pod) && history.part(Constraints).antiAffine.size === 0) return []
  const clusters = history.part(CommittedCluster)
  const created = history.now.pods.first(pod.metadata.uid)!
  const ofNodes_ms = history.able.observedUntil_ms("scheduler", "nodes", created.at_ms)
  const ofNamespaces_ms = history.able.observedUntil_ms("scheduler", "namespaces", created.at_ms)
  for (const logged of clusters.log.toReversed()) {
    if (logged.at_ms < Math.min(ofNodes_ms, ofNamespaces_ms)) break
    if (logged.at_ms < (logged.change.kind === "Namespace" ? ofNamespaces_ms : ofNodes_ms)) continue
    if (logged.revision > revision || isForcedDeletion(logged, clusters.log)) continue
    const store = history.at(logged.revision - 1)
    const cluster = clusters.clusterOf(store)
    const version = store.pods.get(pod.metadata.uid) ?? created.object!
    const omitted = omittedWakeUps.find(({ applies }) => applies(version, logged.change, cluster))
    if (omitted !== undefined) return [{ exemption: omitted, until_ms: flushedBy_ms(history, logged.at_ms) }]
  }
  return []
}

const changedWhileAssumed: Exemption = {
  name: "no-wake-up-for-changed-assumed-pod",
  reason: "A pod that changes between its scheduling cycle and its binding wakes none of the pods that it kept out."
}

/** The committed state never shows the assumed version, so the pod may have fitted there before this binding. */
const waitsAfterBinding = (history: History, pod: Pod): ReadonlyArray<Postponement> => {
  const changed = history.part(ChangedWhileAssumed).since(history.now.pods.first(pod.metadata.uid)!.at_ms)
  const others = changed.filter(({ bound }) => bound.metadata.uid !== pod.metadata.uid)
  if (others.length === 0) return []
  const cluster = history.part(CommittedCluster).clusterOf(history.now)
  const freeing = others.find(({ assumed, bound }) => isFreedByBinding(pod, assumed, bound, cluster))
  return freeing ? [{ exemption: changedWhileAssumed, until_ms: flushedBy_ms(history, freeing.at_ms) }] : []
}

const waitsOf = (history: History, pod: Pod, cause: Change | undefined): ReadonlyArray<Postponement> => {
  // The cause is searched for only once the work is overdue, which the end of a recording does not wait for.
  if (cause === undefined && history.end_ms === undefined) return []
  if (dependsOnUnknownNamespace(history, pod)) return [{ exemption: unknownNamespace, until_ms: Infinity }]
  const waits = [...waitsForFlush(history, pod, cause?.revision ?? Infinity), ...waitsAfterBinding(history, pod)]
  for (const { at_ms, exemption } of deviceWaits(history, pod))
    waits.push({ exemption, until_ms: flushedBy_ms(history, at_ms) })
  const ahead = cause === undefined ? 0 : history.part(CommittedCluster).waitingAt(cause.line) - 1
  if (ahead > 0) waits.push({ exemption: podsAhead, until_ms: cause!.line.at_ms + perPodAhead_ms * ahead })
  return waits
}

const observer = (history: History): Observer<View, Write> => {
  const decisions = history.part(Decisions)
  const clusters = history.part(CommittedCluster)
  history.part(ChangedWhileAssumed)
  return {
    decisionAt: (line) => {
      const decision = decisions.at(line)
      if (decision === undefined) return undefined
      const view = newestView(history, decision)
      return {
        write: decision.write,
        subject: view?.pod ?? decision.pod,
        isExact: decision.cycle !== undefined,
        // allowed.ts tries the other possible views.
        someView: (allows) => view !== undefined && allows(view)
      }
    },
    subjectsAt: (line) => {
      if (clusters.concernsAll(line)) return "all"
      if (changesInventory(line)) {
        const waiting = history.now.pods.all().filter((pod) => hasDeviceClaims(pod) && isPending(pod))
        return waiting.map(({ metadata }) => metadata.uid)
      }
      const change = committed(line, "pods")
      const wasUnbound = change && nodeOf(change.type === "object.updated" ? change.previous : change.object) === ""
      return wasUnbound === true ? [line.entity] : []
    },
    isWaiting: (pod) => isPending(pod as Pod),
    viewOf: (store, pod, changes) => clusters.viewOf(store, pod as Pod, changes),
    keysOf: ({ event }) => [event.key],
    relatedTo: (pod) => [nodeFor(clusters.viewOf(history.now, pod as Pod)) ?? []].flat(),
    waits: (pod, work, cause) => ("obstacle" in work && work.obstacle ? [] : waitsOf(history, pod as Pod, cause))
  }
}

export const scheduler: Component<View, Write> = {
  name: "the scheduler",
  part: "scheduler",
  process: "scheduler",
  queues: [schedulingQueue],
  of: "pods",
  reads: ["pods", "nodes", "namespaces", ...inventoryResources],
  acrossNamespaces: true,
  optional: ["namespaces", ...inventoryResources],
  specification,
  explainsItself: true,
  // An attempt that finds no node need not make a request, so each pod is allowed the longest back-off.
  reaction_ms: podMaxBackoff_ms + backoffOrderingWindow_ms,
  backoff_ms: (failures) => Math.min(podMaxBackoff_ms, podInitialBackoff_ms * 2 ** (failures - 1)),
  observer
}
