/**
 * What the controller must do for a Node, given the committed objects. liveness.ts sets the deadlines.
 * Source: monitorNodeHealth, doNoScheduleTaintingPass and doNoExecuteTaintingPass in node_lifecycle_controller.go;
 * processPodOnNode in taint_eviction.go; v1.36.
 */
import { nodeStartupGracePeriod_ms } from "#model/limits/controllers/node-lifecycle.ts"
import type { Heartbeats } from "#model/objects/heartbeats.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { noExecuteTaints, notReadyKey, toleratedSeconds, unreachableKey } from "#model/objects/taints.ts"
import { isOver } from "#model/pod/phase.ts"
import {
  boundSince_ms, evictingKeys, heartbeats_ms, readyOf, readySince_ms, requiredKeys, requiredSince_ms, runningTimer_ms,
  unmarkedPods, checkTaints, inZoneSince_ms, labelledZone
} from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import type { Zones } from "#properties/controllers/node-lifecycle/zones.ts"
import type { History } from "#properties/history.ts"

export interface Due {
  /** What is found and what is expected, to follow the Node's name. */
  readonly detail: string
  readonly since_ms: number
  /** The timers that must run out first, on the controller's clock. */
  readonly timers_ms?: number
}
export interface Duty {
  /** True for an update of a Node that gives the controller this duty. It only counts the cases. */
  readonly begins: (node: Node, previous: Node) => boolean
  /** Returns the part of it that is not done yet. */
  readonly due: (node: Node, history: History, zones: Zones) => ReadonlyArray<Due>
}

const becomes = (...statuses: ReadonlyArray<string>): Duty["begins"] => (node, previous) =>
  statuses.includes(readyOf(node)) && readyOf(previous) !== readyOf(node)
const isUnhealthy = (node: Node): boolean => readyOf(node) === "False" || readyOf(node) === "Unknown"
const evictablePods = ({ now }: History, { metadata }: Node): ReadonlyArray<Pod> =>
  now.pods.by("node", metadata.name).filter((pod) => pod.metadata.deletionTimestamp === undefined && !isOver(pod))

/** A live kubelet may miss two renewals. */
export const tolerated_ms = ({ nodeLeaseRenewInterval_ms }: Heartbeats): number => 3 * nodeLeaseRenewInterval_ms

export const markUnknown: Duty = {
  begins: becomes("Unknown"),
  due: (node, { at_ms, heartbeats, limits, now }, { recovered_ms }) => {
    const ready = readyOf(node)
    if (ready === "Unknown") return []
    const [heartbeat_ms] = heartbeats_ms(now, node)
    return at_ms - heartbeat_ms < tolerated_ms(heartbeats) ? [] : [{
      detail: `has Ready=${ready} and no heartbeat since ${heartbeat_ms} ms, expected Unknown`,
      since_ms: Math.max(heartbeat_ms, recovered_ms),
      timers_ms: ready === "none" ? nodeStartupGracePeriod_ms : limits.nodeMonitorGracePeriod_ms
    }]
  }
}

export const markPodsNotReady: Duty = {
  begins: becomes("Unknown"),
  due: (node, { now }) => unmarkedPods(now, node).map(({ metadata }) =>
    ({ detail: `is Unknown, but its pod ${metadata.name} is still ready`, since_ms: readySince_ms(now, node) }))
}

export const syncNoScheduleTaints: Duty = {
  begins: (node, previous) => requiredKeys(node).join() !== requiredKeys(previous).join(),
  due: (node, history) => {
    const detail = readyOf(node) === "none" ? undefined : checkTaints(node)
    return detail === undefined ? [] : [{ detail, since_ms: requiredSince_ms(history.now, node) }]
  }
}

export const hasStaleTaint = (node: Node): boolean =>
  evictingKeys(node).some((key) => !requiredKeys(node).includes(key))
/** Applies whichever client added the taint: markNodeAsReachable, SwapNodeControllerTaint. */
export const removeStaleTaint: Duty = {
  begins: (node, previous) => hasStaleTaint(node) && !hasStaleTaint(previous),
  due: (node, { now }) => !hasStaleTaint(node) ? [] : [{
    detail: `has Ready=${readyOf(node)}, but the NoExecute taints ${evictingKeys(node).join(", ")}`,
    since_ms: now.nodes.since(node.metadata.uid, hasStaleTaint)!.at_ms
  }]
}

/** The node waits for a token of its zone, and gets none while the zone's rate is 0. */
export const addNoExecuteTaint: Duty = {
  begins: becomes("False", "Unknown"),
  due: (node, { now }, zones) => {
    const zone = isUnhealthy(node) && evictingKeys(node).length === 0 ? zones.get(labelledZone(node)) : undefined
    if (zone?.evictingSince_ms === undefined) return []
    const untainted_ms = now.nodes.since(node.metadata.uid, (one) => evictingKeys(one).length === 0)!.at_ms
    return [{ detail: `has Ready=${readyOf(node)}, but no NoExecute taint`, timers_ms: zone.wait_ms,
      since_ms: Math.max(readySince_ms(now, node), untainted_ms, zone.evictingSince_ms, zone.countedAt_ms) }]
  }
}

/** Pods that tolerate either taint without a limit stay, and so do all pods while their zone's rate is 0. */
export const evictFromUnhealthyNode: Duty = {
  begins: becomes("False", "Unknown"),
  due: (node, history, zones) => {
    const { now } = history
    const zone = isUnhealthy(node) ? zones.get(labelledZone(node)) : undefined
    if (zone?.evictingSince_ms === undefined) return []
    const since_ms = Math.max(readySince_ms(now, node), zone.evictingSince_ms, inZoneSince_ms(now, node))
    return evictablePods(history, node).flatMap((pod) => {
      const seconds = Math.max(...[notReadyKey, unreachableKey].map((key) =>
        toleratedSeconds([{ key, effect: "NoExecute" }], pod.spec.tolerations) ?? Infinity))
      return seconds === Infinity ? [] : [{
        detail: `has Ready=${readyOf(node)} and still has ${pod.metadata.name}, which tolerates that for ${seconds} s`,
        since_ms: Math.max(since_ms, boundSince_ms(now, pod)),
        timers_ms: zone.wait_ms + Math.max(seconds * 1000, runningTimer_ms(now, node, pod))
      }]
    })
  }
}

/** Applies to a taint from any client, even on a healthy node. */
export const evictIntolerantPods: Duty = {
  begins: (node, previous) => noExecuteTaints(node).length > 0 && noExecuteTaints(previous).length === 0,
  due: (node, history) => noExecuteTaints(node).length === 0 ? [] : evictablePods(history, node).flatMap((pod) => {
    const { now } = history
    const mustLeave = (one: Node): boolean => toleratedSeconds(noExecuteTaints(one), pod.spec.tolerations) === 0
    return !mustLeave(node) ? [] : [{
      detail: `still has ${pod.metadata.name}, which does not tolerate its NoExecute taints`,
      since_ms: Math.max(now.nodes.since(node.metadata.uid, mustLeave)!.at_ms, boundSince_ms(now, pod)),
      timers_ms: runningTimer_ms(now, node, pod)
    }]
  })
}
