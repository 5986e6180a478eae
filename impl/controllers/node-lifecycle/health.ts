/**
 * node-lifecycle/health: the controller's state for one node, including its last heartbeat. Spec:
 * model/controllers/node-lifecycle.ts.
 *
 * A heartbeat is a change of the node's status or Lease, observed by this process and timed by its own clock.
 * Deviates: Any change of a Lease's `renewTime` counts as a heartbeat. Kubernetes requires it to increase, so a node
 * whose clock was set back flaps until the clock catches up. No verdict rests on this, because every property is
 * checked on the real run clock-set-back.
 * Deviates: A node becomes Unknown only if an earlier pass also found it late, so a pause of the controller alone marks
 * no node. (row node-monitor-races)
 */
import { conditionOf, type Ready, readyOf } from "#impl/controllers/node-lifecycle/taints.ts"
import { excludeDisruptionLabel, nodeStartupGracePeriod_ms } from "#model/limits/controllers/node-lifecycle.ts"
import { nodeMonitorPeriod_ms } from "#model/limits.ts"
import type { Heartbeats } from "#model/objects/heartbeats.ts"
import type { Lease } from "#model/objects/lease.ts"
import type { Node } from "#model/objects/node.ts"
import { millisOf } from "#model/objects/time.ts"

/** GetZoneKey: the region and the zone, each preferably from its label before 1.17. */
export const zoneKeyOf = ({ metadata: { labels = {} } }: Node): string => {
  const [region = "", zone = ""] = ["region", "zone"].map((part) =>
    labels[`failure-domain.beta.kubernetes.io/${part}`] ?? labels[`topology.kubernetes.io/${part}`])
  return region === "" ? zone : `${region}/${zone}`
}

export class Health {
  readonly name: string
  readonly leaseKey: string
  /** The zone that the Node's labels named at the last monitor pass. */
  zone: string
  /** The newest version from the informer or from a write's response. */
  node: Node
  ready: Ready
  /** Whether Ready was False before its last change. */
  wasUnready = false
  /** The last heartbeat, on the controller's clock. */
  probeAt_ms: number
  /** When the heartbeat was first found late; Infinity if it is not late. */
  lateAt_ms = Infinity
  lease: Lease | undefined
  /** Set while the conditions are being written as Unknown. The resulting update is not a heartbeat. */
  unknownReason: "NodeStatusUnknown" | "NodeStatusNeverUpdated" | undefined
  /** If set, the reason to remove the node's NoExecute taints regardless of its Ready condition. */
  clear: "seen" | "disruption" | undefined
  /** Whether the NoSchedule taints differ from what the conditions require. */
  hasTaintWork = false
  /** Whether a monitor pass has found NoExecute taints to remove or to swap. */
  owesNoExecute = false
  /** The Node was deleted or replaced, so operations still in flight for it record no more events. */
  isGone = false
  /** The last attempt to mark the node's pods not ready failed. */
  markingFailed = false
  /** The UIDs of ready pods that were first observed while the node had Ready=False, and are not marked yet. */
  readonly arrivals = new Set<string>()
  taint: "clean" | "queued" | "notReadyTaint" | "unreachableTaint" = "clean"

  /** The Node's creation on the controller's clock, if the grace period counts from that. */
  readonly #createdAt_ms: number | undefined
  readonly #heartbeats: Heartbeats

  constructor(node: Node, now_ms: number, wall_ms: number, heartbeats: Heartbeats) {
    this.#heartbeats = heartbeats
    this.node = node
    this.name = node.metadata.name
    this.leaseKey = `kube-node-lease/${this.name}`
    this.zone = zoneKeyOf(node)
    this.ready = readyOf(node)
    // A Node that has never posted a status is silent since its creation, whichever leader saw that.
    this.#createdAt_ms = this.ready !== "none" ? undefined
      : now_ms - Math.max(0, wall_ms - millisOf(node.metadata.creationTimestamp))
    this.probeAt_ms = this.#createdAt_ms ?? now_ms
  }

  /** Accepts a version of the Node. Returns true if it is newer than the known one. */
  observe(node: Node, now_ms: number): boolean {
    if (node.metadata.uid !== this.node.metadata.uid) return false
    if (Number(node.metadata.resourceVersion) <= Number(this.node.metadata.resourceVersion)) return false
    const before = conditionOf(this.node, "Ready")
    const after = conditionOf(node, "Ready")
    this.node = node
    this.ready = readyOf(node)
    // A kubelet never reports Unknown, so such an update is not a heartbeat.
    if (this.ready !== "Unknown" && before?.lastHeartbeatTime !== after?.lastHeartbeatTime) this.probeAt_ms = now_ms
    return true
  }

  observeLease(lease: Lease | undefined, now_ms: number, isRenewed: (before: Lease, after: Lease) => boolean): void {
    if (lease === undefined || (this.lease !== undefined && !isRenewed(this.lease, lease))) return
    this.lease = lease
    this.probeAt_ms = now_ms
  }

  get countsForZone(): boolean {
    return this.node.metadata.labels?.[excludeDisruptionLabel] === undefined
  }

  get grace_ms(): number {
    return this.ready === "none" ? nodeStartupGracePeriod_ms : this.#heartbeats.nodeMonitorGracePeriod_ms
  }

  /** The startup grace period does not grow with the heartbeat interval, so it may end first. */
  isLate(now_ms: number): boolean {
    if (this.lateAt_ms < Infinity && this.probeAt_ms < this.lateAt_ms) return true
    return now_ms - this.probeAt_ms > Math.min(this.#heartbeats.lateHeartbeat_ms, this.grace_ms)
  }

  /** Whether to set the node to Unknown: it was found late, and the rest of the grace period has passed since. */
  isExpired(now_ms: number): boolean {
    if (this.ready === "Unknown" || this.lateAt_ms === Infinity || now_ms - this.probeAt_ms <= this.grace_ms) {
      return false
    }
    return this.probeAt_ms === this.#createdAt_ms
      || now_ms - this.lateAt_ms >= this.grace_ms - this.#heartbeats.lateHeartbeat_ms - nodeMonitorPeriod_ms
  }
}
