/** Connects the specification of the node lifecycle controller to the facts of a run. */
import { specification } from "#model/controllers/node-lifecycle/decision.ts"
import { evictingKeys, readyOf, requiredEvictingKey } from "#model/controllers/node-lifecycle/taints.ts"
import type { View, Write, Zone } from "#model/controllers/node-lifecycle/view.ts"
import type { Line } from "#model/events.ts"
import { type ApiObject, keyOf } from "#model/kinds.ts"
import { nodeMonitorPeriod_ms } from "#model/limits.ts"
import { fastestClock } from "#model/limits/hardware.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import { millisOf } from "#model/objects/time.ts"
import { isReady } from "#model/pod/phase.ts"
import type { Work } from "#model/specification.ts"
import {
  inFlight_ms,
  isCounted,
  labelledZone
} from "#properties/kubernetes/controllers/node-lifecycle/committed-nodes.ts"
import { Heartbeats } from "#properties/kubernetes/controllers/node-lifecycle/heartbeats.ts"
import {
  clientOf,
  isByManager,
  observedAt,
  passObserved_ms,
  versionsInView
} from "#properties/kubernetes/controllers/node-lifecycle/views.ts"
import { Zones } from "#properties/kubernetes/controllers/node-lifecycle/zones.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { viewLag_ms } from "#properties/framework/history/bounds.ts"
import { writerOf } from "#properties/framework/history/clients.ts"
import { Clocks } from "#properties/framework/history/clocks.ts"
import type { Request } from "#properties/framework/history/requests.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { latestOf } from "#properties/framework/history/versioned.ts"
import type { Exemption } from "#properties/framework/property/kinds.ts"
import type { Component, Decision, Observer, Postponement } from "#properties/framework/specification/component.ts"

const election = "kube-controller-manager"
/** A live kubelet may miss two renewals. */
const renewalsMissed_max = 3
const none: ReadonlyArray<never> = []

/** Source: probeTimestamp in tryUpdateNodeHealth, node_lifecycle_controller.go, v1.36. */
const heartbeatDelayed: Exemption = {
  name: "heartbeat-delayed",
  reason: "A fault may have delayed the node's last heartbeat on its way to the controller, by up to a grace period."
}

const isTainted = (node: Node): boolean => evictingKeys(node).length > 0
const isCountedAsReady = (node: Node): boolean => readyOf(node) === "True" && isCounted(node)

/** A pod that a live kubelet reports as ready after the Node became Unknown is not among them. */
const podsToMark = ({ nodes, pods }: Stored, node: Node): ReadonlyArray<string> => {
  if (readyOf(node) !== "Unknown") return none
  const { name, uid } = node.metadata
  const { seq } = nodes.since(uid, (a, b) => readyOf(a) === readyOf(b))!
  const before = nodes.before({ entity: uid, seq })?.object
  if (before !== undefined && readyOf(before) !== "True") return none
  const ready = pods.by("node", name).filter(isReady)
  return ready.filter(({ metadata }) => pods.since(metadata.uid, isReady)!.seq < seq).map(keyOf)
}

/** Reads a commit as a write, with the Node as it was before. */
const writeAt = ({ now }: History, line: Line): { readonly write: Write; readonly stored: Node } | undefined => {
  const ofNode = committed(line, "nodes")
  if (ofNode?.type === "object.updated") {
    const { object: node, previous: stored } = ofNode
    if (readyOf(node) === "Unknown" && readyOf(stored) !== "Unknown") {
      return { write: { type: "node.markedUnknown", status: node.status }, stored }
    }
    const { taints = [] } = node.spec
    return equal(taints, stored.spec.taints ?? []) ? undefined : { write: { type: "taints.written", taints }, stored }
  }
  const ofPod = committed(line, "pods")
  if (ofPod?.type !== "object.updated" || !isReady(ofPod.previous) || isReady(ofPod.object)) return undefined
  const { object: pod, previous } = ofPod
  // The pod garbage collector sets the phase.
  if (pod.status.phase !== previous.status.phase) return undefined
  // In an input that names no writers, only the reason tells a kubelet's write apart.
  const hasReason = pod.status.conditions?.some(({ reason, type }) => type === "Ready" && reason !== undefined)
  if (writerOf(line) === undefined && hasReason === true) return undefined
  const last = latestOf(now.nodes.history(pod.spec.nodeName ?? ""))
  const before = previous.status.conditions ?? []
  return last && { write: { type: "pod.markedNotReady", before, after: pod.status.conditions ?? [] }, stored: last }
}

class NodeObserver implements Observer<View, Write> {
  readonly #history: History
  readonly #clocks: Clocks
  readonly #heartbeats = new Heartbeats()
  readonly #zones = new Zones()
  /** The uids of the Nodes that have or need an evicting taint. */
  readonly #unhealthy = new Set<string>()
  /** By uid: the process that gave the Node its evicting taint, and the time up to which it had observed the Nodes. */
  readonly #taintings = new Map<string, { readonly process: string | undefined; readonly observed_ms: number }>()

  constructor(history: History) {
    this.#history = history
    this.#clocks = history.part(Clocks)
  }

  readonly decisionAt = (line: Line): Decision<View, Write> | undefined => {
    const history = this.#history
    const written = writeAt(history, line)
    if (written === undefined || !isByManager(history, line)) return undefined
    const { stored, write } = written
    const now_ms = history.epoch_ms + line.at_ms
    const isToBeCleared = write.type === "taints.written" && this.#mayClear(line, stored)
    const common = { stored, isToBeCleared, podsToMark: none, settings: history.limits, now_ms }
    const someView = (allows: (view: View) => boolean): boolean => {
      if (write.type === "node.markedUnknown") {
        return allows({ ...common, node: stored, silentSince_ms: now_ms - this.#longestSilence_ms(line, stored) })
      }
      const zone = this.#knownZone(line, stored)
      const versions = versionsInView(history, line, "nodes", stored.metadata.name)
      return versions.some(({ object: node }) => node !== undefined && allows({ ...common, node, zone }))
    }
    return { write, subject: stored, isExact: history.requests.at(line)?.sync !== undefined, someView }
  }

  /** The longest that the Node can have been silent on the writer's clock. */
  #longestSilence_ms(line: Line, node: Node): number {
    const { epoch_ms, faultFree, now, processes, requests } = this.#history
    const { creationTimestamp, name } = node.metadata
    const rate = faultFree.doClocksAgree ? 1 : fastestClock
    if (readyOf(node) === "none") {
      const age_ms = epoch_ms + line.at_ms + this.#clocks.skew().ahead_ms - millisOf(creationTimestamp)
      return Math.max(age_ms, (line.at_ms - now.nodes.first(line.entity)!.at_ms) * rate)
    }
    const heartbeat_ms = this.#heartbeats.observed_ms(name, observedAt(this.#history, line, "leases"))
    const leader = processes.leaderOf(election)
    const request = requests.at(line)
    const isLeaders = leader !== undefined && request?.actor === leader.actor && request.at_ms >= leader.since_ms
    return (line.at_ms - Math.max(heartbeat_ms, this.#restarted_ms(line), isLeaders ? leader.since_ms : 0)) * rate
  }

  /** The end of the last full disruption, if the controller must have noticed it and restarted the grace periods. */
  #restarted_ms(line: Line): number {
    const { able, holders, limits } = this.#history
    const { disruption, joined_ms } = this.#zones
    if (disruption === undefined || disruption.to_ms > passObserved_ms(this.#history, line, "nodes")) return 0
    const noticed_ms = disruption.to_ms - 2 * limits.nodeMonitorPeriod_ms - viewLag_ms
    // A new leader and a new zone know of no disruption.
    const known_ms = Math.max(disruption.from_ms, joined_ms, holders.of(election, line.at_ms)?.since_ms ?? Infinity)
    const wasNoticed = known_ms < noticed_ms && !able.wasDelayed(clientOf(this.#history), noticed_ms, line.at_ms)
    return wasNoticed ? disruption.to_ms : 0
  }

  #zoneOf(node: Node): Zone | undefined {
    const { disruption, isDisrupted, recovered_ms } = this.#zones
    const counts = this.#zones.get(labelledZone(node))
    if (counts === undefined) return undefined
    const changed_ms = Math.max(counts.changed_ms, recovered_ms, disruption?.from_ms ?? -Infinity)
    const { notReady, ready, sizeAtDisruption_min } = counts
    const zone = { ready, notReady, isClusterDisrupted: isDisrupted, since_ms: this.#history.epoch_ms + changed_ms }
    return sizeAtDisruption_min < ready + notReady ? { ...zone, sizeAtDisruption: sizeAtDisruption_min } : zone
  }

  /** Undefined unless the writer's last pass must have found the zone as it is now. */
  #knownZone(line: Line, node: Node): Zone | undefined {
    const { epoch_ms, holders, limits, now } = this.#history
    const zone = this.#zoneOf(node)
    const led_ms = holders.of(election, line.at_ms)?.since_ms ?? Infinity
    if (zone === undefined || line.at_ms - led_ms < inFlight_ms) return undefined
    const wasLarge = this.#zones.get(labelledZone(node))!.size_max > limits.largeClusterThreshold
    const moved_ms = now.nodes.since(node.metadata.uid, (a, b) => labelledZone(a) === labelledZone(b))?.at_ms
    const since_ms = Math.max(zone.since_ms - epoch_ms, moved_ms ?? Infinity, led_ms)
    const isKnown = since_ms <= passObserved_ms(this.#history, line, "nodes")
    return isKnown && (zone.isClusterDisrupted || !wasLarge) ? zone : undefined
  }

  /** True unless the writer has tainted the Node itself, and cannot have found a full disruption since. */
  #mayClear(line: Line, stored: Node): boolean {
    const { now, views } = this.#history
    const { uid } = stored.metadata
    const node = now.nodes.get(uid)!
    if (evictingKeys(node).length === evictingKeys(stored).length) return false
    const { process } = views.of(line)
    if (!isTainted(stored)) {
      this.#taintings.set(uid, { process, observed_ms: passObserved_ms(this.#history, line, "nodes") })
      return false
    }
    const tainting = this.#taintings.get(uid)
    if (process === undefined || tainting?.process !== process) return true
    // A pass takes its own writes into account at once, so it can combine versions that never existed together.
    const wasAlwaysReady = ({ metadata }: Node): boolean =>
      now.nodes.since(metadata.uid, isCountedAsReady)!.at_ms <= tainting.observed_ms
    return !now.nodes.all().some((other) => isCountedAsReady(other) && wasAlwaysReady(other))
  }

  readonly subjectsAt = (line: Line): Iterable<string> => {
    const { nodes } = this.#history.now
    const { entity, event } = line
    if (event.type === "elector.acquired") return entity === election ? this.#unhealthy : none
    const pod = committed(line, "pods")?.object
    const name = pod === undefined ? this.#heartbeats.onEvent(line) : pod.spec.nodeName
    const change = committed(line, "nodes")
    if (change === undefined) {
      const node = name === undefined ? undefined : nodes.named(name)
      return node === undefined || (pod !== undefined && readyOf(node) !== "Unknown") ? none : [node.metadata.uid]
    }
    const isUnhealthy = isTainted(change.object) || requiredEvictingKey(change.object) !== undefined
    if (change.type !== "object.deleted" && isUnhealthy) this.#unhealthy.add(entity)
    else this.#unhealthy.delete(entity)
    if (!this.#zones.onEvent(line)) return [entity]
    const silent = [...this.#heartbeats.silent.keys()].flatMap((other) => nodes.named(other)?.metadata.uid ?? [])
    return new Set([entity, ...this.#unhealthy, ...silent])
  }

  readonly lapsed = (): ReadonlyArray<readonly [string, Line]> => {
    const { at_ms, end_ms = at_ms, heartbeats, now } = this.#history
    const silent = this.#heartbeats.lapse(end_ms - renewalsMissed_max * heartbeats.nodeLeaseRenewInterval_ms)
    return [...silent].flatMap(([name, line]) => {
      const node = now.nodes.named(name)
      return node === undefined ? [] : [[node.metadata.uid, line] as const]
    })
  }

  readonly viewOf = (store: Stored, subject: ApiObject): View => {
    const { at_ms, epoch_ms, holders, limits, now, processes, requests } = this.#history
    const { disruption, recovered_ms } = this.#zones
    // The zones have no past, and an earlier store may be from before the disruption.
    const isDisrupted = this.#zones.isDisrupted && (store === now || !store.nodes.all().some(isCountedAsReady))
    const node = subject as Node
    // A recording without the controller manager's Lease may also lack those of the nodes.
    const hasLeases = requests.hasFaults || holders.knows(election)
    const heartbeat = hasLeases ? this.#heartbeats.silent.get(node.metadata.name) : undefined
    const cleared_ms = Math.max(processes.leaderOf(election)?.since_ms ?? 0, isDisrupted ? disruption!.from_ms : 0)
    // Kubernetes tries this removal only once, so only the simulated controller owes it.
    const isToBeCleared =
      requests.isSimulated && isTainted(node) && store.nodes.since(node.metadata.uid, isTainted)!.at_ms < cleared_ms
    return {
      node,
      stored: node,
      silentSince_ms: heartbeat && epoch_ms + Math.max(heartbeat.at_ms, recovered_ms),
      zone: this.#zoneOf(node),
      isToBeCleared,
      podsToMark: podsToMark(store, node),
      settings: limits,
      now_ms: epoch_ms + at_ms
    }
  }

  /**
   * The grace period begins when the controller observes the last heartbeat, and no event reports its cache of Leases.
   * A heartbeat that comes more than a grace period late is too late to prevent the marking.
   */
  readonly waits = ({ metadata }: ApiObject, { name, timer_ms = 0 }: Work): ReadonlyArray<Postponement> => {
    const committed_ms = this.#heartbeats.silent.get(metadata.name)?.at_ms
    if (name !== "marking" || committed_ms === undefined) return none
    const observed_ms = this.#history.able.actedBy_ms(clientOf(this.#history), committed_ms, "leases") - viewLag_ms
    if (observed_ms <= committed_ms) return none
    return [{ exemption: heartbeatDelayed, until_ms: Math.min(observed_ms, committed_ms + timer_ms) }]
  }

  readonly keysOf = ({ event: { key, resource } }: Request): ReadonlyArray<string> => {
    const name = resource === "pods" ? this.#history.now.pods.named(key)?.spec.nodeName : key
    return name === undefined ? none : [name]
  }
}

export const nodeController: Component<View, Write> = {
  name: "the node lifecycle controller",
  part: "node-lifecycle",
  process: "controller-manager",
  queues: ["node-lifecycle", "zone-tainter"],
  of: "nodes",
  reads: ["nodes", "pods", "leases"],
  events: ["leases", "elector.acquired"],
  outputs: ["nodes.updated", "pods.updated"],
  specification,
  // One pass notices the last heartbeat, and another one the end of the grace period.
  reaction_ms: 2 * nodeMonitorPeriod_ms,
  backoff_ms: () => nodeMonitorPeriod_ms,
  observer: (history) => new NodeObserver(history)
}
