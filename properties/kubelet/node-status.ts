/**
 * kubelet/node-status: the Node status that a kubelet reports, with Kubernetes' reasons and messages, and the Lease
 * that serves as its heartbeat.
 * Source: pkg/kubelet/nodestatus/setters.go, kubelet_node_status.go, component-helpers/apimachinery/lease, v1.36.
 */
import type { Line } from "#model/events.ts"
import { epoch_ms, nodeLeaseDuration_s, nodeLeaseRenewInterval_ms } from "#model/limits.ts"
import {
  daemonEndpoints, nodeInfo, nodeLeaseJitter, nodeStatusReportFrequency_ms, nodeStatusReportJitter,
  nodeStatusUpdateFrequency_ms
} from "#model/limits/kubelet.ts"
import { equal } from "#model/objects/equality.ts"
import type { Lease } from "#model/objects/lease.ts"
import type { Node, NodeCondition } from "#model/objects/node.ts"
import { millisOf } from "#model/objects/time.ts"
import { readyOf } from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import { committed, type History } from "#properties/history.ts"
import { always, eventually, kept, ours, type Property } from "#properties/property.ts"

type Words = readonly [reason: string, message: string]
const noNetwork = "container runtime network not ready: NetworkReady=false " +
  "reason:NetworkPluginNotReady message:Network plugin returns error: cni plugin not initialized"
/** The reasons and messages that a kubelet sets, by condition type and status. Only controllers set Unknown. */
const words: Readonly<Record<string, ReadonlyArray<Words>>> = {
  "MemoryPressure True": [["KubeletHasInsufficientMemory", "kubelet has insufficient memory available"]],
  "MemoryPressure False": [["KubeletHasSufficientMemory", "kubelet has sufficient memory available"]],
  "DiskPressure True": [["KubeletHasDiskPressure", "kubelet has disk pressure"]],
  "DiskPressure False": [["KubeletHasNoDiskPressure", "kubelet has no disk pressure"]],
  "PIDPressure True": [["KubeletHasInsufficientPID", "kubelet has insufficient PID available"]],
  "PIDPressure False": [["KubeletHasSufficientPID", "kubelet has sufficient PID available"]],
  "Ready True": [["KubeletReady", "kubelet is posting ready status"]],
  "Ready False": ["node is shutting down", "container runtime status check may not have completed yet",
    "container runtime is down", noNetwork].map((message): Words => ["KubeletNotReady", message])
}

/** The duration of a request, and the resolution of a timestamp. */
const slack_ms = 5_000 // ASSUMED
const stamp_ms = 1_000

/** The bounds of the period of an unchanged status. */
const period_ms_min = nodeStatusReportFrequency_ms * (1 - nodeStatusReportJitter)
const period_ms_max = nodeStatusReportFrequency_ms * (1 + nodeStatusReportJitter)

const isWorded = ({ message = "", reason = "", status, type }: NodeCondition): boolean =>
  words[`${type} ${status}`]?.some(([why, what]) => why === reason && what === message) !== false

/** Checks a condition's timestamps. Valid only before any fault. */
const hasValidTimes = (one: NodeCondition, before: NodeCondition | undefined, at_ms: number): boolean => {
  const { lastHeartbeatTime, lastTransitionTime } = one
  if (words[`${one.type} ${one.status}`] === undefined) return true
  if (before === undefined || before.lastHeartbeatTime === lastHeartbeatTime) return true
  // A cloud provider shuts down unneeded machines.
  const isLost = one.type === "Ready" && one.status === "False" && before.status === "True"
  if (isLost && one.message !== "node is shutting down") return false
  const since = before.status === one.status ? before.lastTransitionTime : lastHeartbeatTime
  return Math.abs(millisOf(lastHeartbeatTime!) - epoch_ms - at_ms) <= slack_ms
    // The kubelet may not have observed that a controller set the condition to Unknown.
    && (lastTransitionTime === since || before.status === "Unknown")
}

/** Checks the fields that follow one rule on all nodes. hardware/survival.ts checks bootID and machineID. */
const isDescribed = ({ metadata: { name }, status }: Node): boolean => {
  const { addresses = [], allocatable, capacity, nodeInfo: info } = status
  if (info === undefined || info.bootID === "") return true
  const { bootID: _boot, machineID: _machine, systemUUID, ...rest } = info
  return equal(rest, nodeInfo) && systemUUID === name && equal(status.daemonEndpoints, daemonEndpoints)
    && capacity !== undefined && equal(allocatable, capacity) && Object.keys(capacity).length > 0
    && addresses.some(({ address, type }) => type === "Hostname" && address === name)
    && addresses.some(({ address, type }) => type === "InternalIP" && /^\d+(\.\d+){3}$/.test(address))
}

/** The status without its heartbeat times. */
const contentOf = ({ status: { conditions = [], ...rest } }: Node): object =>
  ({ ...rest, conditions: conditions.map(({ lastHeartbeatTime: _at, ...one }) => one) })
const reportedAt_ms = ({ status }: Node): number =>
  millisOf(status.conditions?.find(({ type }) => type === "Ready")?.lastHeartbeatTime ?? "1970-01-01T00:00:00Z")
/** An unchanged status is reported periodically, but once more after registration, and two reports may cross. */
const isTooOften = (before: Node, after: Node, first: Node | undefined): boolean => {
  const since_ms = reportedAt_ms(after) - reportedAt_ms(before)
  return since_ms > stamp_ms && since_ms < period_ms_min - stamp_ms
    && equal(contentOf(before), contentOf(after))
    && first !== undefined && reportedAt_ms(first) !== reportedAt_ms(before)
}

const reportsItsNode = ({ calm, now }: History) => (line: Line): string | number | undefined => {
  const change = committed(line, "nodes")
  if (change === undefined || change.type === "object.deleted") return undefined
  const { metadata: { name }, status: { conditions = [] } } = change.object
  if (!isDescribed(change.object)) {
    return `Node ${name} has wrong system info, resources or addresses: ${JSON.stringify(change.object.status)}`
  }
  const isNews = change.type !== "object.updated" || !calm.isUntouched
    || !isTooOften(change.previous, change.object, now.nodes.first(line.entity)?.object)
  if (!isNews) return `Node ${name} reported an unchanged status again within ${period_ms_min} ms`
  const before = change.type === "object.updated" ? change.previous.status.conditions ?? [] : []
  const wrong = conditions.find((one) => !isWorded(one)
    || (calm.isUntouched && !hasValidTimes(one, before.find(({ type }) => type === one.type), line.at_ms)))
  return wrong === undefined ? kept
    : `Node ${name} has a condition with a wrong reason, message or timestamp: ${JSON.stringify(wrong)}`
}

const isReadyInTheEnd = eventually("kubelet.healthy-node-ready",
  "at quiescence a Node is Ready if its kubelet and container runtime are running", [],
  ({ now, processes }: History) => ({
    holds: () => {
      for (const node of now.nodes.all()) {
        const { deletionTimestamp, name } = node.metadata
        const doesRun = ["kubelet", "container-runtime"].every((one) =>
          processes.get(`${one}/${name}`)?.state === "running")
        if (doesRun && deletionTimestamp === undefined && readyOf(node) !== "True") {
          return `Node ${name} is not ready, although its kubelet and container runtime are running`
        }
      }
      return undefined
    }
  }))

const leases = "kube-node-lease"
const renewsItsLease = ({ calm, now }: History) => (line: Line): string | number | undefined => {
  const change = committed(line, "leases")
  if (change === undefined || change.type === "object.deleted") return undefined
  const { metadata: { name, namespace, ownerReferences = [] }, spec } = change.object as Lease
  if (namespace !== leases) return undefined
  // A Lease has no owner after its Node was deleted with --cascade=orphan.
  const isOwned = ownerReferences.length === 1 || change.type === "object.updated"
  const isItsOwn = spec.holderIdentity === name && spec.leaseDurationSeconds === nodeLeaseDuration_s && isOwned
    && ownerReferences.every((owner) => owner.kind === "Node" && owner.apiVersion === "v1" && owner.name === name
      && now.nodes.known(owner.uid)?.metadata.name === name)
  if (!isItsOwn) return `the Lease of ${name} has a wrong holder, duration or owner: ${JSON.stringify(change.object)}`
  // The garbage collector may also update the Lease during a deletion.
  const isRenewed = change.type !== "object.updated" || change.previous.spec.renewTime !== spec.renewTime
  if (!calm.isUntouched || !isRenewed) return kept
  const renewed_ms = millisOf(spec.renewTime!)
  if (Math.abs(renewed_ms - epoch_ms - line.at_ms) > slack_ms) {
    return `the Lease of ${name} has renewTime ${spec.renewTime}, more than ${slack_ms} ms from the time of the write`
  }
  const since_ms = change.type === "object.updated" ? renewed_ms - millisOf(change.previous.spec.renewTime!)
    : nodeLeaseRenewInterval_ms
  const longest_ms = nodeLeaseRenewInterval_ms * (1 + nodeLeaseJitter) + slack_ms
  if (since_ms < nodeLeaseRenewInterval_ms || since_ms > longest_ms) {
    return `the Lease of ${name} was renewed after ${since_ms} ms; ` +
      `expected ${nodeLeaseRenewInterval_ms} to ${longest_ms} ms`
  }
  const heartbeat = now.nodes.named(name)?.status.conditions?.find(({ type }) => type === "Ready")?.lastHeartbeatTime
  const silent_ms = heartbeat === undefined || heartbeat === null ? 0 : renewed_ms - millisOf(heartbeat)
  return silent_ms <= period_ms_max + nodeStatusUpdateFrequency_ms + slack_ms ? kept
    : `Node ${name} has not reported its status for ${silent_ms} ms; ` +
      `expected a report at least every ${period_ms_max} ms`
}

export const nodeStatus: ReadonlyArray<Property> = [
  ours(always("kubelet.node-status-correct",
    "a Node's status matches what its kubelet reports, with Kubernetes' reasons and messages",
    [], reportsItsNode, ["nodes."])),
  ours(always("kubelet.lease-renewed", "a kubelet holds its own node Lease and renews it every 10 s",
    [], renewsItsLease, ["leases."])),
  isReadyInTheEnd
]
