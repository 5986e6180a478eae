/**
 * node-group: a cluster autoscaler. Adds machines for unschedulable pods and removes unneeded ones. Spec:
 * model/controllers/node-group.ts.
 *
 * Each pass reads everything again: the groups' target sizes from the cloud, the registered machines and the
 * unschedulable pods. A lost cloud response therefore causes a back-off, never a duplicate machine.
 * Deviates: The cluster autoscaler runs inside the cloud-controller-manager instead of as a process with its own Lease.
 * It keeps scaling up while most nodes are not ready, and lowers a group's size only by removing a machine.
 * (row scale-up-pace)
 * Deviates: A completed scale-up resets a node group's back-off; the real autoscaler keeps it for three hours.
 * (row scale-up-pace)
 * Deviates: A pod with a nominated node counts as unschedulable; the autoscaler counts it as running there.
 * (row scale-up-for-nominated-pod)
 * Source: cluster-autoscaler core/static_autoscaler.go RunOnce, clusterstate/clusterstate.go, 2026-08.
 */
import { Effect } from "effect"
import { exponentialBackoff_ms } from "#impl/backoff.ts"
import { inSync } from "#impl/client/current-sync.ts"
import { periodic, type Services } from "#impl/controller.ts"
import { NamespaceLabels } from "#impl/controller/namespace-labels.ts"
import { scaleUpFor, type Simulate, templateOf } from "#impl/controllers/node-group/scale-up.ts"
import {
  defaultScaleDownParts, ScaleDown, type ScaleDownParts, watched
} from "#impl/controllers/node-group/scale-down.ts"
import {
  type Census, censusOf, isDaemon, isUnschedulable, unregisteredOf
} from "#impl/controllers/node-group/census.ts"
import { journalOf, type StateOf } from "#impl/journal.ts"
import { Cloud, type CloudFailed, type Instance, type InstanceGroup } from "#impl/ports/cloud.ts"
import type { CloudController } from "#impl/ports/controllers.ts"
import type { charts } from "#model/controllers/node-group.ts"
import type { EventOf } from "#model/events.ts"
import * as limits from "#model/limits/controllers/node-group.ts"
import type { Pod } from "#model/objects/pod.ts"
import { millisOf } from "#model/objects/time.ts"

export interface Parts extends ScaleDownParts {
  /** The new target size of a group, by default relative to the size that the cloud reports. */
  readonly sizeOf: (group: InstanceGroup, by: number, requestedSize: number | undefined) => number
  /** Whether upcoming machines count as capacity for unschedulable pods. */
  readonly countsUpcoming: boolean
  readonly scaleUpFor: typeof scaleUpFor
}
export const defaultParts: Parts = {
  ...defaultScaleDownParts, sizeOf: ({ size }, by) => size + by, countsUpcoming: true, scaleUpFor
}

type State = StateOf<(typeof charts)["node-group.group"]>
/** This leader's state for one group. */
interface GroupState {
  state: State
  since_ms: number
  failures: number
  requestedSize: number | undefined
}

class Autoscaler {
  readonly #on: Services
  readonly #cloud: Cloud["Service"]
  readonly #simulate: Simulate
  readonly #parts: Parts
  readonly #namespaces: NamespaceLabels
  readonly #groupStates = new Map<string, GroupState>()
  readonly #scaleDown: ScaleDown
  /** When each machine without a Node was first seen, by instance ID. */
  #unregistered: ReadonlyMap<string, number> = new Map()
  /** The IDs of removed machines. The cloud may list them for a few more seconds, while its groups exclude them. */
  readonly #removedIds = new Set<string>()

  constructor(on: Services, cloud: Cloud["Service"], simulate: Simulate, parts: Parts) {
    this.#on = on
    this.#cloud = {
      ...cloud, remove: (id) => Effect.tap(cloud.remove(id), () => Effect.sync(() => this.#removedIds.add(id)))
    }
    this.#namespaces = new NamespaceLabels(on.informers)
    this.#simulate = (nodes, pods) => simulate(nodes, pods, this.#namespaces)
    this.#parts = parts
    this.#scaleDown = new ScaleDown(on, this.#cloud, this.#simulate, parts)
  }

  /** One pass. A failed cloud call ends it. */
  readonly round: Effect.Effect<void> = Effect.ignore(Effect.gen({ self: this }, function*() {
    const { informers } = this.#on
    const listing = informers.syncOf("node-group:", [])
    const groups = yield* inSync(listing, this.#cloud.groups)
    const instances = (yield* inSync(listing, this.#cloud.instances)).filter(({ id }) => !this.#removedIds.has(id))
    for (const pod of informers.of("pods").values()) this.#namespaces.watchFor(pod)
    if (this.#namespaces.informer?.hasSynced() === false) yield* this.#namespaces.informer.synced
    const nodes = [...informers.of("nodes").values()]
    const late = this.#lateOf(unregisteredOf(instances, nodes))
    const census = censusOf(groups, instances, nodes, [...informers.of("pods").values()], late)
    const facts = informers.syncOf("node-group:", watched)
    for (const group of groups) this.#updateGroupState(group, census)
    if (yield* inSync(facts, this.#removeUnprovisioned(census))) return
    if (yield* inSync(facts, this.#scaleUp(census))) return
    yield* this.#scaleDown.evaluate(census)
  }))

  /** The machines that have had no Node for `provision_ms_max`: it never registered, or was deleted. */
  #lateOf(unregistered: ReadonlyArray<Instance>): ReadonlyArray<Instance> {
    const now_ms = this.#on.process.monotonic_ms()
    const before = this.#unregistered
    const since = new Map(unregistered.map(({ id }) => [id, before.get(id) ?? now_ms]))
    this.#unregistered = since
    return unregistered.filter(({ id }) => now_ms - since.get(id)! >= limits.provision_ms_max)
  }

  #stateOf(name: string): GroupState {
    let groupState = this.#groupStates.get(name)
    if (groupState === undefined) {
      this.#groupStates.set(name, groupState = { state: "steady", since_ms: 0, failures: 0, requestedSize: undefined })
    }
    return groupState
  }
  #record(name: string, event: EventOf<"nodeGroup">, state: State): void {
    const groupState = this.#stateOf(name)
    groupState.state = state
    groupState.since_ms = this.#on.process.monotonic_ms()
    journalOf(this.#on.journal, "node-group.group", name)(event, state)
  }
  #failed(name: string, reason: string): void {
    this.#stateOf(name).failures++
    this.#record(name, { type: "nodeGroup.failed", reason }, "backedOff")
  }

  #updateGroupState({ name }: InstanceGroup, { upcoming }: Census): void {
    const groupState = this.#stateOf(name)
    const elapsed_ms = this.#on.process.monotonic_ms() - groupState.since_ms
    if (groupState.state === "backedOff") {
      const backoff_ms = exponentialBackoff_ms(limits.backoff_ms, limits.backoff_ms_max, groupState.failures - 1)
      if (elapsed_ms >= backoff_ms) this.#record(name, { type: "nodeGroup.reopened" }, "steady")
    } else if (groupState.state === "growing") {
      if (upcoming.get(name) === 0) {
        groupState.failures = 0
        this.#record(name, { type: "nodeGroup.completed" }, "steady")
      } else if (elapsed_ms >= limits.provision_ms_max) this.#failed(name, "timeout")
    }
  }

  /** Removes the machines that failed to provision or never registered a Node, which shrinks their groups. */
  #removeUnprovisioned({ failed, groups, late }: Census): Effect.Effect<boolean, CloudFailed> {
    for (const { group } of failed) {
      if (this.#stateOf(group).state !== "backedOff") this.#failed(group, "no machine came")
    }
    const removableLate = groups.flatMap(({ name, size, size_min }) => {
      const remainingSize = size - failed.filter(({ group }) => group === name).length
      return late.filter(({ group }) => group === name).slice(0, Math.max(0, remainingSize - size_min))
    })
    const all = [...failed, ...removableLate]
    return Effect.as(Effect.forEach(all, ({ id }) => this.#cloud.remove(id), { discard: true }), all.length > 0)
  }

  /** Returns true if a scale-up was requested, or is postponed because all unschedulable pods are too new. */
  #scaleUp({ groups, nodes, pods, upcoming }: Census): Effect.Effect<boolean> {
    const { informers, process } = this.#on
    const unschedulablePods = pods.filter((pod) => isUnschedulable(pod) && !isDaemon(pod))
    if (unschedulablePods.length === 0) return Effect.succeed(false)
    // More pods of the same batch may be about to arrive.
    const isYoung = ({ metadata }: Pod): boolean =>
      process.wall_ms() - millisOf(metadata.creationTimestamp) < limits.newPodAge_ms
    if (unschedulablePods.every(isYoung)) return Effect.succeed(true)
    const upcomingNodes = !this.#parts.countsUpcoming ? [] : groups.flatMap((group) =>
      Array.from({ length: upcoming.get(group.name)! }, (_, i) => templateOf(group, `coming-${i}`)))
    const simulation = this.#simulate([...nodes, ...upcomingNodes], pods)
    const unplacedPods = unschedulablePods.filter((pod) => simulation.place(pod) === undefined)
    const eligibleGroups = groups.filter(({ name }) => this.#stateOf(name).state !== "backedOff")
    const scaleUp = this.#parts.scaleUpFor(eligibleGroups, unplacedPods, () => {
      const freshSimulation = this.#simulate([...nodes, ...upcomingNodes], pods)
      for (const pod of unschedulablePods) freshSimulation.place(pod)
      return freshSimulation
    })
    if (scaleUp === undefined) return Effect.succeed(false)
    const { by, group, pods: count } = scaleUp
    const size = this.#parts.sizeOf(group, by, this.#stateOf(group.name).requestedSize)
    this.#stateOf(group.name).requestedSize = size
    for (const kind of watched) informers.of(kind).tell()
    this.#record(group.name, { type: "nodeGroup.asked", size, by, pods: count }, "asking")
    this.#scaleDown.forget()
    return Effect.as(Effect.match(this.#cloud.resize(group.name, size), {
      onSuccess: () => this.#record(group.name, { type: "nodeGroup.accepted" }, "growing"),
      onFailure: ({ reason }) => this.#failed(group.name, reason)
    }), true)
  }
}

const name = "node-group-controller"

export const controller = (simulate: Simulate, replaced: Partial<Parts> = {}): CloudController => ({
  name,
  run: Effect.flatMap(Cloud, (cloud) => periodic(name, limits.scanInterval_ms, watched, (on) =>
    Effect.sync(() => new Autoscaler(on, cloud, simulate, { ...defaultParts, ...replaced }))).run)
})
