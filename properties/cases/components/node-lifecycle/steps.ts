/** The steps and counts of the node lifecycle suite. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { after, bind, createPod, type Fields, podSpecWith } from "#harness/generate/sessions/steps.ts"
import { type CaseFault, caseId } from "#properties/cases/case.ts"
import {
  change,
  counted,
  createNode,
  manual,
  own,
  ownWorker,
  patchStatus,
  reserved,
  toleratesReserved
} from "#properties/cases/objects.ts"
import { type Counts, firstBetween, type Timeline, withDeleted } from "#properties/cases/outcomes.ts"

export const node = own("a")
export const one = [ownWorker("a")]
export const forever = ["not-ready", "unreachable"].map((name) => ({
  key: `node.kubernetes.io/${name}`,
  operator: "Exists",
  effect: "NoExecute"
}))

export const podWith = (name: string, tolerations: ReadonlyArray<Fields> = [], nodeName = node): SessionStep =>
  createPod(name, podSpecWith({ nodeName, tolerations: [toleratesReserved, ...tolerations] }))

export const closing = { key: "maintenance", value: "now", effect: "NoExecute" }
export const tolerating = (tolerationSeconds?: number, rest: Fields = {}): Fields => ({
  ...closing,
  tolerationSeconds,
  ...rest
})
export const setTaints = (...taints: ReadonlyArray<Fields>): SessionStep =>
  change("nodes", node, { taints: [reserved, ...taints] })
export const remaining = (count: number): Counts => counted("pods", count)

export const evicted = (name = "pod"): Counts =>
  withDeleted(
    counted("pods", 1, { metadata: { name }, status: { conditions: [{ type: "DisruptionTarget", status: "True" }] } })
  )
export const evictedAfter = (seconds: number, name?: string): Timeline =>
  firstBetween(Math.max(0, seconds - 1) * 1_000, (seconds + 10) * 1_000, evicted(name))
export const isKept = counted("pods", 1, { metadata: { deletionTimestamp: null } })
export const stays = { needsNoWork: true, ends: isKept }

export const withTaint = (key: string, effect: string, count = 1): Counts =>
  counted("nodes", count, { spec: { taints: [{ key: `node.kubernetes.io/${key}`, effect }] } })
export const silent = (name: string, duration_ms: number, at_ms = 0): CaseFault => ({
  type: "process.pause",
  process: `kubelet/${own(name)}`,
  at_ms,
  duration_ms
})
export const brief = forever.map((toleration) => ({ ...toleration, tolerationSeconds: 5 }))

/** The grace period of 50 s, a period of the monitor, and the deadline of its writes. */
export const marked_ms = 80_000

export const unknown = (count = 1): Counts =>
  counted("nodes", count, { status: { conditions: [{ type: "Ready", status: "Unknown" }] } })
export const unreachable = (count = 1): Counts => withTaint("unreachable", "NoExecute", count)
export const podIsReady = (status: string): Counts =>
  counted("pods", 1, { status: { conditions: [{ type: "Ready", status }] } })
export const recovered = [...unknown(0), ...unreachable(0), ...withTaint("unreachable", "NoSchedule", 0)]
/** The last heartbeat came at most 10 s before the silence. */
export const whenMarked = (counts: Counts): Timeline => firstBetween(40_000, marked_ms, counts)

export const inOwnZone = (name: string): SessionStep => createNode(name, { labels: { [zoneLabel]: caseId } })
export const reportsNotReady = (second: number): SessionStep =>
  patchStatus("nodes", node, {
    conditions: [{ type: "Ready", status: "False", lastHeartbeatTime: `2000-01-01T00:00:0${second}Z` }]
  })
export const notReady = (count = 1): Counts => withTaint("not-ready", "NoExecute", count)

export const taint = (key: string, effect: string): Fields => ({ key: `node.kubernetes.io/${key}`, effect })
export const sickNode = [inOwnZone(node), reportsNotReady(1)]
export const beats = (second: number): SessionStep =>
  patchStatus("nodes", node, {
    conditions: [{ type: "Ready", status: "True", lastHeartbeatTime: `2000-01-01T00:00:0${second}Z` }]
  })
export const readyPod = [
  createPod("pod", manual({ tolerations: [{ operator: "Exists" }] })),
  patchStatus("pods", "pod", { conditions: [{ type: "Ready", status: "True" }] })
]
export const bindPod = after(15_000, bind("pod", { metadata: { name: "pod" }, target: { name: node } }))
