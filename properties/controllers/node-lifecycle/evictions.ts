/**
 * When and how the taint eviction controller evicts a pod. Invariant 75.
 * Source: processPodOnNode, addConditionAndDeletePod; taint_eviction.go, v1.36.
 */
import { Iterable } from "effect"
import { keyOf } from "#model/kinds.ts"
import { fastestClock } from "#model/limits/hardware.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { noExecuteTaints, toleratedSeconds } from "#model/objects/taints.ts"
import { unexpired } from "#properties/controller/expiry.ts"
import { recentOutage } from "#properties/controller/staleness.ts"
import {
  episodeOf, hasDisruptionTarget, inFlight_ms
} from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import type { Stored } from "#properties/history/store.ts"
import { always, type Checked, type Context, type Property } from "#properties/property.ts"

/** A check that runs for days retains only an hour of history. */
const longestToleration_s = 3_000 // ASSUMED
const writeInFlight = { name: "write-in-flight", atMost_ms: inFlight_ms }
/** Kubernetes evicts by name. */
const nameReused = { name: "name-reused" }

const hadNamesake = (versions: Iterable<{ readonly object: Node | Pod | undefined }>, uid: string): boolean =>
  Iterable.some(versions, ({ object }) => object !== undefined && object.metadata.uid !== uid)

/** Since when the node has had no taint that limits the pod's stay; undefined if it has one. */
const mayStaySince_ms = ({ nodes }: Stored, node: Node, { spec }: Pod): number | undefined => {
  const mayStay = (one: Node): boolean => toleratedSeconds(noExecuteTaints(one), spec.tolerations) === undefined
  return mayStay(node) ? nodes.since(node.metadata.uid, mayStay)?.at_ms : undefined
}

const checkEvictionTime = (pod: Pod, { at_ms, history, now }: Context): Checked => {
  const node = now.nodes.named(pod.spec.nodeName!)!
  const { name, uid } = node.metadata
  const { taintedSince_ms, taints, untaintedSince_ms } = episodeOf(now, node)
  const stays_ms = taints.length === 0 ? untaintedSince_ms : mayStaySince_ms(now, node, pod)
  if (stays_ms !== undefined && at_ms - stays_ms >= inFlight_ms) {
    return recentOutage(history, at_ms) ?? `was evicted at ${at_ms} ms, but has tolerated ${name} since ${stays_ms} ms`
  }
  if (taints.length === 0) return writeInFlight
  const seconds = Math.min(...taints.map((taint) => toleratedSeconds([taint], pod.spec.tolerations) ?? Infinity))
  if (seconds === Infinity) {
    // The pod may recently have been due for eviction, from this Node or an earlier one with its name.
    return stays_ms !== now.nodes.first(uid)?.at_ms || hadNamesake(now.nodes.history(name), uid) ? writeInFlight
      : `was evicted at ${at_ms} ms, but tolerates the taints of ${name} without a limit`
  }
  if ((at_ms - taintedSince_ms) * fastestClock >= seconds * 1000) return true
  if (seconds > longestToleration_s) return { name: "history-too-short" }
  if (at_ms - untaintedSince_ms < inFlight_ms) return writeInFlight
  // A paused API server may have delayed a write that was meant for an earlier taint.
  return recentOutage(history, at_ms)
    ?? `tolerates ${seconds} s, but was evicted at ${at_ms} ms from a node tainted since ${taintedSince_ms} ms`
}

/** The reasons of other disruptors. A pod may already have a condition from one of them. */
const otherReasons: ReadonlyArray<string | undefined> = ["PreemptionByScheduler", "EvictionByEvictionAPI",
  "DeletionByPodGC", "TerminationByKubelet"]
const isDisrupted = ({ status }: Pod): boolean => status.conditions?.some(({ message, reason, ...condition }) =>
  condition.type === "DisruptionTarget" && condition.status === "True" && (otherReasons.includes(reason)
    || (reason === "DeletionByTaintManager" && message === "Taint manager: deleting due to NoExecute taint"))) === true
const hasOwner = ({ metadata }: Pod): boolean => (metadata.ownerReferences ?? []).length > 0
const wasEver = ({ pods }: Stored, { metadata }: Pod, test: (pod: Pod) => boolean): boolean =>
  pods.versions(metadata.uid).some(({ object }) => object !== undefined && test(object))
const podKeyOf = ({ key }: { readonly key: string }): string => key.slice("/registry/pods/".length)

export const evictions: ReadonlyArray<Property> = [
  always({
    id: "node-lifecycle.no-eviction-before-toleration-expires", invariants: [75],
    says: "no pod is evicted for a taint before its tolerationSeconds have passed",
    each: "pods.updated", needs: ["nodes", "leases", "times"],
    while: (pod, { now, previous }) => hasDisruptionTarget(pod) && !hasDisruptionTarget(previous)
      && now.nodes.named(pod.spec.nodeName ?? "") !== undefined,
    unless: [{ ...nameReused, atMost_ms: inFlight_ms, when: (pod, { at_ms, now: { pods } }) =>
      at_ms - pods.first(pod.metadata.uid)!.at_ms < inFlight_ms
      && hadNamesake(pods.history(keyOf(pod)), pod.metadata.uid) }],
    check: (pod, context) => checkEvictionTime(pod, context)
  }),
  always({
    id: "node-lifecycle.disruption-condition-before-eviction", invariants: [75],
    says: "a pod that is evicted for a taint gets a DisruptionTarget condition before it is deleted",
    each: "write.requested", needs: ["pods", "namespaces"],
    // In the controller manager, only taint eviction gracefully deletes a never-owned pod by name in a live namespace.
    while: (write, { now }) => {
      if (write.verb !== "delete" || write.resource !== "pods" || write.agent !== "kube-controller-manager"
        || write.uid !== "" || write.grace !== undefined) return false
      const pod = now.pods.named(podKeyOf(write))
      const namespace = pod && now.namespaces.named(pod.metadata.namespace)
      return namespace !== undefined && namespace.metadata.deletionTimestamp === undefined
        && !wasEver(now, pod!, hasOwner)
    },
    check: (write, { at_ms, history, now }) => {
      const key = podKeyOf(write)
      if (wasEver(now, now.pods.named(key)!, isDisrupted)) return true
      const mayBeAnothers = Iterable.some(unexpired(history, now.pods.history(key), at_ms), ({ object }) =>
        object !== undefined && wasEver(now, object, (pod) => hasOwner(pod) || isDisrupted(pod)))
      return mayBeAnothers ? nameReused : `was asked to delete ${key} without a DisruptionTarget condition`
    }
  }),
  always({
    id: "node-lifecycle.eviction-end-justified",
    says: "the controller reports a taint eviction as finished only when the pod is terminating or removed",
    trust: "stated",
    each: ["taintEviction.done", "taintEviction.failed"], needs: ["pods"],
    check: (event, { entity, now }) => {
      if (event.type === "taintEviction.failed") {
        return event.reason !== "NotFound" || `reported that evicting ${entity} failed with NotFound, expected done`
      }
      const pod = now.pods.get(entity)
      const isTrue = pod === undefined ? event.outcome === "deleted" || event.outcome === "not found"
        : event.outcome === "deleted" && pod.metadata.deletionTimestamp !== undefined
      return isTrue || `reported "${event.outcome}" for the eviction of ${entity}, which is `
        + (pod === undefined ? "removed" : pod.metadata.deletionTimestamp === undefined ? "live" : "terminating")
    }
  })
]
