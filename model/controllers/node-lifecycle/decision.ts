/**
 * What the node lifecycle controller writes for one Node: its conditions, its taints, and the readiness of its pods.
 *
 * States: idle, unreachable, monitored (initial: idle).
 * Time:   a pass checks every Node each nodeMonitorPeriod. The grace period runs on the leader's monotonic clock. The
 *         chart node-lifecycle.zone has the token bucket for a Node's first NoExecute taint.
 * Errors: the next pass repeats a failed write. Kubernetes does not repeat one of the NoSchedule taints (the known
 *         defect taint-not-retried), nor a removal for isToBeCleared.
 * Source: monitorNodeHealth, tryUpdateNodeHealth, handleDisruption, doNoScheduleTaintingPass, doNoExecuteTaintingPass
 *         and processPod in pkg/controller/nodelifecycle/node_lifecycle_controller.go, v1.36.
 */
import { followsConditions, marksPodOfUnreadyNode, marksSilentNode } from "#model/controllers/node-lifecycle/rules.ts"
import {
  evictingKeys,
  isMirroring,
  readyOf,
  requiredEvictingKey,
  requiredKeys,
  taintTerms
} from "#model/controllers/node-lifecycle/taints.ts"
import { gracePeriod_ms, rate_per_s, type View, type Write } from "#model/controllers/node-lifecycle/view.ts"
import { decisionChart } from "#model/decision-chart.ts"
import type { Specification, Work } from "#model/specification.ts"

function* taintWork(view: View): Generator<Work<Write>> {
  const { isToBeCleared, node, zone } = view
  const write = "taints.written"
  const ready = readyOf(node)
  const expected = requiredKeys(node).join(", ")
  const mirroring = (node.spec.taints ?? []).filter(isMirroring).map(({ key }) => key)
  const found = mirroring.toSorted().join(", ")
  // Deviates: Nothing is due for the NoSchedule taints of a Node without a status. Kubernetes removes them. No verdict
  // rests on this, because every property is checked on the real run new-node-untainted.
  if (ready !== "none" && found !== expected) {
    const detail = `it has the taints [${found}] and should have [${expected}]`
    yield { name: "mirroring", write, field: "spec.taints", detail }
  }
  const keys = evictingKeys(node)
  if (keys.some((key) => isToBeCleared || key !== requiredEvictingKey(node))) {
    yield {
      name: "untainting",
      write,
      detail: `it has Ready=${ready}, and keeps the NoExecute taint ${keys.join(", ")}`
    }
  }
  if (keys.length === 0 && requiredEvictingKey(node) !== undefined && zone !== undefined && rate_per_s(view) > 0) {
    const timer_ms = ((zone.notReady + 1) * 1_000) / rate_per_s(view)
    const detail = `it has Ready=${ready}, but no NoExecute taint`
    yield { name: "tainting", write, from_ms: zone.since_ms + timer_ms, timer_ms, detail }
  }
}

function* due(view: View): Generator<Work<Write>> {
  const { node, podsToMark, silentSince_ms } = view
  if (readyOf(node) !== "Unknown" && silentSince_ms !== undefined) {
    const timer_ms = gracePeriod_ms(view)
    const detail = `it has Ready=${readyOf(node)} and no heartbeat, expected Unknown`
    yield { name: "marking", write: "node.markedUnknown", from_ms: silentSince_ms + timer_ms, timer_ms, detail }
  }
  if (readyOf(node) === "Unknown" && podsToMark.length > 0) {
    const detail = `it is Unknown, but its pod ${podsToMark[0]} is still ready`
    yield { name: "podMarking", write: "pod.markedNotReady", detail }
  }
  yield* taintWork(view)
}

const onAnyNode = { "taints.written": { followsConditions }, "pod.markedNotReady": { marksPodOfUnreadyNode } }

const chart = decisionChart<View, Write>({
  view: {
    node: "The Node in the informer cache, or a newer version from a response.",
    stored: `The version that a write of the Node replaces. The controller reads it from the API server before it
      changes taints, and each write has its resourceVersion as a precondition.`,
    silentSince_ms: `When the controller last observed a heartbeat, first observed the Node, or found that a full
      disruption had ended, whichever is latest. For a Node without a Ready condition, its creationTimestamp takes the
      place of the first observation. It may be absent while heartbeats arrive.`,
    zone: `The Node's zone at the last pass: the numbers of its counted Nodes that have Ready=True (ready) and that do
      not (notReady), whether there is a full disruption (isClusterDisrupted), and when one of these last changed
      (since_ms). If the zone's size has changed since it became partly disrupted, sizeAtDisruption is the size then.
      Absent before the first pass has ended, and for a zone without a counted Node.`,
    isToBeCleared: `True from when the controller first observes the Node, or finds that a full disruption has begun,
      until it has removed the Node's evicting taints.`,
    podsToMark: `The keys of the Node's pods that have Ready=True, and already had it when the Node went from Ready=True
      to Unknown. A new leader finds them too.`,
    settings: "The flags --node-monitor-grace-period, the two eviction rates and the two thresholds.",
    now_ms: "The Unix time on the controller's clock."
  },
  writes: {
    "node.markedUnknown": "Updates the Node's status to event.status.",
    "taints.written": `Patches spec.taints to event.taints. It adds a taint if stored has none with that key and effect,
      and removes one in the same sense.`,
    "pod.markedNotReady": "Updates the status of a pod on the Node. Its conditions go from event.before to event.after."
  },
  work: {
    marking: "From the grace period after silentSince_ms on, unless the Node has Ready=Unknown.",
    podMarking: "While the Node has Ready=Unknown and podsToMark is not empty.",
    mirroring: "While the Node has a Ready condition, and the keys of its mirroring taints are not the required keys.",
    untainting: `While the Node has an evicting taint that does not match it, or any evicting taint if isToBeCleared is
      true. If the Node needs the other evicting taint, the controller adds that one first, without a token.`,
    tainting: `While the Node has Ready=False or Unknown and no evicting taint, zone is present, and the zone's rate is
      not 0. The Node waits for a token, so this is due at the latest (zone.notReady + 1) / rate seconds after
      zone.since_ms.`
  },
  terms: {
    ...taintTerms,
    heartbeat: `A change of the lastHeartbeatTime of the Node's Ready condition, or an increase of spec.renewTime of the
      Lease with the Node's name in the namespace kube-node-lease.`,
    "the grace period": "settings.nodeMonitorGracePeriod_ms, or 60 s for a Node without a Ready condition.",
    zone: `The Nodes with the same values of the labels failure-domain.beta.kubernetes.io/region and …/zone, or else of
      topology.kubernetes.io/region and …/zone.`,
    counted: "A Node without the label node.kubernetes.io/exclude-disruption.",
    "full disruption": "No counted Node of any zone has Ready=True.",
    "the zone's rate": `0 in a full disruption. If zone.ready is positive, and zone.notReady is at least 3 and at least
      the share settings.unhealthyZoneThreshold of both: settings.secondaryNodeEvictionRate_per_s if the zone's size
      exceeds settings.largeClusterThreshold, and otherwise 0. That size is zone.sizeAtDisruption, or else the sum of
      both. In any other case settings.nodeEvictionRate_per_s.`
  },
  states: {
    unreachable: {
      when: { requires: "stored has Ready=Unknown", holds: ({ stored }) => readyOf(stored) === "Unknown" },
      description: "The Node's heartbeats have stopped. The controller marks its pods and keeps its taints up to date.",
      allows: onAnyNode
    },
    monitored: {
      description: "The controller waits for the Node's heartbeats, and keeps its taints up to date.",
      allows: { "node.markedUnknown": { marksSilentNode }, ...onAnyNode }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
