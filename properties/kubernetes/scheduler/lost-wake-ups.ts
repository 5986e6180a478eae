/** An unschedulable pod without claims is requeued when a node in its scheduler's cache becomes feasible for it. */
import type { Line } from "#model/events.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { hasAnyClaims } from "#model/scheduler/devices/inventory.ts"
import { selectsNode } from "#model/scheduler/fit.ts"
import { interPodFilters, isFirstOfKind, noNeighbours } from "#model/scheduler/inter-pod-constraints.ts"
import type { NamespaceTest } from "#model/scheduler/namespaces.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { request_ms } from "#properties/framework/history/bounds.ts"
import { about, type Exemption, isViolation, type MonitorResult } from "#properties/framework/property.ts"
import type { Always, CountExemption } from "#properties/framework/property/kinds.ts"
import { podsSince, sameRecord, Snapshots } from "#properties/kubernetes/scheduler/snapshot.ts"

/** Omits the node's topology labels, which a pod gets when it is bound (PodTopologyLabels). */
const usersLabels = (pod: Pod | undefined): Readonly<Record<string, string>> =>
  Object.fromEntries(Object.entries(pod?.metadata.labels ?? {}).filter(([key]) => !key.startsWith("topology.")))

type Nodes = Set<string>
const byNeighbours = ["InterPodAffinity", "PodTopologySpread"] as const
/** Time for informers to observe a change while no fault is active. */
const observed_ms = request_ms

/** If the last pod that matches a pod's own affinity is removed, only the flush requeues that pod. */
const awaitsFlush: Exemption = { name: "awaits-resync" }
/** A node that begins or ceases to match a pod's node affinity changes its topology spread, but requeues nothing. */
const selectionUnnoticed: Exemption = { name: "no-wake-up-for-node-selection" }
/** The scheduler may not have observed the pod's new labels or tolerations yet. */
const changeUnobserved: Exemption = { name: "stale-cache" }

/**
 * Invariant 70. An unschedulable pod has lost a wake-up if a node has since changed and now fits it. Checked at the
 * scheduler's next later instant, since the queue is updated after the cache.
 */
class WakeUps {
  readonly #history: History
  readonly #faultFree: History["faultFree"]
  readonly #now: History["now"]
  readonly #snapshots: Snapshots
  readonly #exempted: CountExemption | undefined
  /** The revision that each pod's last cycle saw. */
  readonly #cycleRevisions = new ByActor<number>()
  /** The namespaces that it saw. A later change of their labels requeues nothing. */
  readonly #cycleNamespaces = new ByActor<NamespaceTest | undefined>()
  /** By actor: pods in flight, with the nodes that changed since they were popped. */
  readonly #inFlight = new Map<string, Map<string, Nodes>>()
  /** By actor: the unschedulable pods. */
  readonly #unschedulable = new Map<string, Set<string>>()
  /** A paused leader and its successor may both be preempting for the same pod. */
  readonly #preempting = new ByActor<true>()
  /** Pods rejected because of other pods. Those may disappear with their node, which requeues nothing. */
  readonly #blockedByPods = new ByActor<true>()
  /**
   * For those pods: nodes that began or ceased to match their node affinity. That changes their topology spread and may
   * make other nodes feasible, but requeues nothing (isSchedulableAfterNodeChange, v1.36).
   */
  readonly #unnoticed = new ByActor<Nodes>()
  /** Before any fault: pods whose labels changed, and when. */
  readonly #relabelled = new Map<string, number>()
  /** Before any fault: nodes that lost a nomination. The queue learns of it from the nominated pod's status. */
  #vacated: ReadonlyArray<{ readonly actor: string; readonly node: string; readonly at_ms: number }> = []
  /** By actor: pods that should be requeued at this instant, with the nodes that may fit them. */
  readonly #suspects = new Map<string, { readonly at_ms: number; readonly pods: Map<string, Nodes> }>()

  constructor(history: History, exempted: CountExemption | undefined) {
    this.#exempted = exempted
    this.#history = history
    this.#faultFree = history.faultFree
    this.#now = history.now
    this.#snapshots = new Snapshots(history)
  }

  line(line: Line): MonitorResult {
    const { actor, at_ms, entity } = line
    const pod = committed(line, "pods")
    if (pod !== undefined) {
      const isOther = pod.type === "object.updated" && this.#faultFree.isSinceStart
        && !sameRecord(usersLabels(pod.previous), usersLabels(pod.object))
      if (isOther) this.#relabelled.set(entity, at_ms)
      return undefined
    }
    this.#seeLabels(actor, at_ms)
    this.#seeVacated(at_ms)
    const result = this.#check(actor, at_ms)
    if (!isViolation(result)) this.#apply(line)
    return result
  }

  #apply(line: Line): void {
    const { actor, at_ms, entity, event } = line
    switch (event.type) {
      case "process.crashed":
      case "process.stopped":
        for (const map of [this.#inFlight, this.#unschedulable, this.#suspects]) map.delete(event.process)
        this.#cycleNamespaces.forget(event.process)
        for (const by of [this.#cycleRevisions, this.#preempting, this.#blockedByPods, this.#unnoticed]) {
          by.forget(event.process)
        }
        break
      case "scheduling.began":
        this.#cycleRevisions.set(actor, event.uid, event.revision)
        this.#cycleNamespaces.set(actor, event.uid, this.#snapshots.namespaces(actor))
        break
      case "schedulingQueue.popped":
        this.#leave(actor, entity)
        this.#inFlightAt(actor).set(entity, new Set())
        break
      case "schedulingQueue.returned":
        if (line.state === "unschedulable") this.#becameUnschedulable(line)
        this.#inFlightAt(actor).delete(entity)
        break
      case "schedulingQueue.woken":
      case "schedulingQueue.flushed":
      case "schedulingQueue.removed":
        this.#leave(actor, entity)
        break
      case "scheduling.placed":
        this.#leave(actor, event.uid)
        break
      // A correction also frees a node, but the queue learns of it when the corrected binding ends.
      case "schedulerNode.changed": {
        const before = this.#snapshots.of(actor).nodes.get(entity)?.node
        this.#nodeChanged(actor, at_ms, entity)
        this.#snapshots.line(line)
        if (before !== undefined) this.#relabelledNode(actor, before, this.#snapshots.of(actor).nodes.get(entity)!.node)
        return
      }
      case "schedulerCache.forgotten":
      case "schedulerCache.removed":
        this.#nodeChanged(actor, at_ms, this.#snapshots.touches(line)!)
        break
      case "schedulerNode.removed":
        for (const uid of this.#unschedulable.get(actor) ?? []) {
          if (this.#blockedByPods.get(actor, uid)) this.#leave(actor, uid)
        }
        break
      case "podNomination.ended":
        if (this.#faultFree.isSinceStart) {
          this.#vacated = [...this.#vacated, { actor, at_ms, node: this.#snapshots.touches(line)! }]
        }
        break
      // A preemptor waits until its victims are deleted, and is then requeued for all events in between.
      case "preemption.began":
        this.#preempting.set(actor, entity, true)
        break
      case "preemption.ended":
        this.#preempting.take(actor, entity)
        break
      default:
    }
    this.#snapshots.line(line)
  }

  /** A pod with new labels may fit where it did not before. */
  #seeLabels(actor: string, at_ms: number): void {
    for (const [uid, since_ms] of this.#relabelled) {
      if (at_ms - since_ms < observed_ms) continue
      this.#relabelled.delete(uid)
      if (this.#unschedulable.get(actor)?.has(uid) !== true) continue
      for (const node of this.#snapshots.of(actor).nodes.keys()) this.#suspect(actor, since_ms, uid, node)
    }
  }

  #seeVacated(now_ms: number): void {
    if (this.#vacated.length === 0 || now_ms - this.#vacated[0]!.at_ms < observed_ms) return
    for (const { actor, at_ms, node } of this.#vacated) {
      if (now_ms - at_ms >= observed_ms) this.#nodeChanged(actor, at_ms, node)
    }
    this.#vacated = this.#vacated.filter(({ at_ms }) => now_ms - at_ms < observed_ms)
  }

  /** Returns the number of pods that were rightly requeued or left unschedulable. */
  #check(actor: string, at_ms: number): MonitorResult {
    const suspect = this.#suspects.get(actor)
    if (suspect === undefined || suspect.at_ms >= at_ms) return undefined
    this.#suspects.delete(actor)
    let exempt = 0
    for (const [uid, nodes] of suspect.pods) {
      const isUnschedulable = this.#unschedulable.get(actor)?.has(uid) === true && !this.#preempting.get(actor, uid)
      const pod = isUnschedulable ? this.#now.pods.get(uid) : undefined
      // A pod that has changed since is evaluated again.
      if (pod === undefined || this.#now.pods.versions(uid).at(-1)!.at_ms > suspect.at_ms) continue
      let exemption: Exemption | undefined
      for (const node of nodes) {
        const reason = this.#snapshots.rejection(this.#snapshots.of(actor), uid, requestsOf(pod.spec), node)
        if (reason !== undefined || this.#mayBeBlocked(actor, pod, node)) continue
        exemption = this.#exemptionOf(actor, pod, node, at_ms)
        if (exemption !== undefined) continue
        return about([pod],
          `${actor} left pod ${pod.metadata.name} unschedulable although ${node} has been feasible since ` +
          `${suspect.at_ms} ms`)
      }
      if (exemption === undefined) continue
      this.#exempted?.(exemption)
      exempt++
    }
    return suspect.pods.size - exempt
  }

  /** Source: isSchedulableAfterPodChange and isSchedulableAfterNodeChange, v1.36. */
  #exemptionOf(actor: string, pod: Pod, node: string, at_ms: number): Exemption | undefined {
    if (isFirstOfKind(pod, this.#snapshots.around(actor, pod, Infinity))) return awaitsFlush
    const unnoticed = [...this.#unnoticed.get(actor, pod.metadata.uid) ?? []]
    if (unnoticed.some((other) => other !== node)) return selectionUnnoticed
    return this.#hasUnobservedChange(actor, pod, at_ms) ? changeUnobserved : undefined
  }

  #relabelledNode(actor: string, before: Node, after: Node): void {
    for (const uid of this.#unschedulable.get(actor) ?? []) {
      const pod = this.#blockedByPods.get(actor, uid) ? this.#now.pods.get(uid) : undefined
      if (pod?.spec.topologySpreadConstraints === undefined) continue
      if (selectsNode(pod, before) === selectsNode(pod, after)) continue
      this.#unnoticed.set(actor, uid, (this.#unnoticed.get(actor, uid) ?? new Set()).add(after.metadata.name))
    }
  }

  /** True if the pod's labels or tolerations changed after its last cycle, which the scheduler may not know yet. */
  #hasUnobservedChange(actor: string, pod: Pod, at_ms: number): boolean {
    const { uid } = pod.metadata
    const seen = this.#history.at(this.#cycleRevisions.get(actor, uid) ?? 0).pods.known(uid)
    if (seen === undefined) return false
    const hasSameLabels = sameRecord(usersLabels(seen), usersLabels(pod))
    if (hasSameLabels && equal(seen.spec.tolerations, pod.spec.tolerations)) return false
    return !this.#faultFree.isSinceStart || at_ms - this.#now.pods.versions(uid).at(-1)!.at_ms < observed_ms
  }

  /**
   * True if other pods may keep the pod off the node. An assumed pod may still be forgotten, and labels or deletion
   * timestamps newer than the last cycle may be unobserved.
   */
  #mayBeBlocked(actor: string, pod: Pod, name: string): boolean {
    if (this.#snapshots.coming(actor, pod, Infinity)(name).length > 0) return true
    const around = this.#snapshots.around(actor, pod, Infinity)
    if (around === noNeighbours) return false
    const node = around.nodes.find(({ metadata }) => metadata.name === name)
    if (node === undefined) return true
    const { pods } = this.#snapshots.of(actor)
    // For an assumed pod, the cache has the version that was placed.
    const observedAt = ({ metadata: { uid } }: Pod): number =>
      pods.get(uid)?.isAssumed === true ? 0 : this.#cycleRevisions.get(actor, pod.metadata.uid) ?? 0
    const isNew = around.placed.some(({ pod: other }) =>
      podsSince(this.#history, other, observedAt(other)).some((was) =>
        (was.metadata.deletionTimestamp === undefined) !== (other.metadata.deletionTimestamp === undefined)
        || !sameRecord(usersLabels(was), usersLabels(other))))
    const certain = around.placed.filter(({ pod: other }) => pods.get(other.metadata.uid)?.isAssumed === false)
    const asAttempted = { ...around, namespaces: this.#cycleNamespaces.get(actor, pod.metadata.uid) }
    return isNew || [around, asAttempted, { ...around, placed: certain }].some((neighbours) =>
      Object.values(interPodFilters).some((of) => of(pod, neighbours)(node) !== undefined))
  }

  #becameUnschedulable({ actor, at_ms, entity, event }: Line): void {
    const isBlockedByPods = event.type === "schedulingQueue.returned"
      && byNeighbours.some((plugin) => event.plugins?.includes(plugin) === true)
    this.#unnoticed.take(actor, entity)
    if (isBlockedByPods) this.#blockedByPods.set(actor, entity, true)
    else this.#blockedByPods.take(actor, entity)
    // Pods with claims can be blocked by more than nodes.
    const pod = this.#now.pods.get(entity)
    if (pod !== undefined && hasAnyClaims(pod)) return
    let unschedulable = this.#unschedulable.get(actor)
    if (unschedulable === undefined) this.#unschedulable.set(actor, unschedulable = new Set())
    unschedulable.add(entity)
    for (const node of this.#inFlightAt(actor).get(entity) ?? []) this.#suspect(actor, at_ms, entity, node)
  }

  #nodeChanged(actor: string, at_ms: number, node: string): void {
    for (const nodes of this.#inFlightAt(actor).values()) nodes.add(node)
    for (const uid of this.#unschedulable.get(actor) ?? []) this.#suspect(actor, at_ms, uid, node)
  }

  #leave(actor: string, uid: string): void {
    this.#unschedulable.get(actor)?.delete(uid)
    this.#inFlight.get(actor)?.delete(uid)
  }

  #suspect(actor: string, at_ms: number, uid: string, node: string): void {
    let suspect = this.#suspects.get(actor)
    if (suspect === undefined) this.#suspects.set(actor, suspect = { at_ms, pods: new Map() })
    const nodes = suspect.pods.get(uid)
    if (nodes === undefined) suspect.pods.set(uid, new Set([node]))
    else nodes.add(node)
  }

  #inFlightAt(actor: string): Map<string, Nodes> {
    let inFlight = this.#inFlight.get(actor)
    if (inFlight === undefined) this.#inFlight.set(actor, inFlight = new Map())
    return inFlight
  }
}

export const noLostWakeUp: Always["make"] = (history, _, exempted) => {
  const wakeUps = new WakeUps(history, exempted)
  return (line) => wakeUps.line(line)
}
