/**
 * node-group/scale-down: drains Nodes that have been underutilized for a while and whose pods fit elsewhere, and
 * removes their machines, one at a time.
 * Source: cluster-autoscaler core/scaledown (eligibility, planner, actuation), simulator/drain.go, 2026-08.
 * Deviates: The cluster autoscaler removes one Node at a time, empty ones included. The pods to evict are read from the
 * API server instead of a cache. (row scale-down-pace)
 * Deviates: In a scale-down, pods in kube-system get no special treatment. (row scale-down-of-system-pods)
 * Deviates: The autoscaler's taint carries no timestamp. (row scale-down-taint-value)
 * Deviates: A scale-up resets the timers of unneeded Nodes, where the real autoscaler only delays removals. Not-ready
 * Nodes are never removed, pods are evicted sequentially, and there is no soft taint and no delay after a failed
 * scale-down. (row scale-down-pace)
 * Deviates: The cluster autoscaler never evicts DaemonSet pods. The real one tries to on a Node that has other pods
 * too. (row scale-down-pace)
 */
import { Effect } from "effect"
import { inSync } from "#impl/client/current-sync.ts"
import { reasonOf } from "#impl/client/errors.ts"
import { controllerOf, type Services } from "#impl/controller.ts"
import { type Census, hasTaint, isDaemon, isOver } from "#impl/controllers/node-group/census.ts"
import type { Simulate } from "#impl/controllers/node-group/scale-up.ts"
import { journalOf } from "#impl/journal.ts"
import type { Cloud, Instance } from "#impl/ports/cloud.ts"
import * as limits from "#model/limits/controllers/node-group.ts"
import type { Node, Taint } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { covers } from "#model/objects/pod-disruption-budget.ts"
import { heldRequestsOf } from "#model/objects/pod/resize.ts"
import { amountsOf } from "#model/objects/requests.ts"

/** The resources that the autoscaler watches. */
export const watched = ["nodes", "pods", "poddisruptionbudgets"] as const
const taint: Taint = { key: limits.toBeDeletedTaint, value: "", effect: "NoSchedule" }

/** The higher of the node's CPU and memory utilization, by requests. */
const utilizationOf = (node: Node, pods: ReadonlyArray<Pod>): number => {
  const allocatable = amountsOf(node.status.allocatable!)
  return Math.max(...["cpu", "memory"].map((resource) =>
    pods.reduce((sum, pod) => sum + heldRequestsOf(pod)[resource]!, 0) / allocatable[resource]!))
}

/** The pod as its controller would re-create it, without a nodeName. */
const withoutNodeName = ({ spec: { nodeName: _, ...spec }, ...pod }: Pod): Pod => ({ ...pod, spec })

export interface ScaleDownParts {
  /** Whether the pod may be evicted. By default, only if it has a controller to replace it. */
  readonly mayLeave: (pod: Pod) => boolean
}
export const defaultScaleDownParts: ScaleDownParts = { mayLeave: (pod) => controllerOf(pod) !== undefined }

export class ScaleDown {
  readonly #on: Services
  readonly #cloud: Cloud["Service"]
  readonly #simulate: Simulate
  readonly #parts: ScaleDownParts
  readonly #idleSince_ms = new Map<string, number>()
  #isDraining = false
  #notBefore_ms = 0

  constructor(on: Services, cloud: Cloud["Service"], simulate: Simulate, parts: ScaleDownParts) {
    this.#on = on
    this.#parts = parts
    this.#cloud = cloud
    this.#simulate = simulate
  }

  /** Resets the unneeded timers and delays scale-down after a scale-up, since idle nodes may be needed soon. */
  forget(): void {
    this.#notBefore_ms = this.#on.process.monotonic_ms() + limits.delayAfterAdd_ms
    for (const name of this.#idleSince_ms.keys()) this.#needed(name)
  }
  #needed(name: string): void {
    if (this.#idleSince_ms.delete(name)) this.#record(name)({ type: "idleNode.needed" }, "needed")
  }
  /** Records the informers' revisions in the journal, ahead of a decision that is based on them. */
  #recordRevisions(): void {
    for (const kind of watched) this.#on.informers.of(kind).tell()
  }
  #inSync(name: string, effect: Effect.Effect<void, string>): Effect.Effect<void, string> {
    return inSync(this.#on.informers.syncOf(`node-drain:${name}`, watched), effect)
  }
  #record(name: string) {
    return journalOf(this.#on.journal, "node-group.node", name)
  }

  evaluate(census: Census): Effect.Effect<void> {
    if (this.#isDraining) return Effect.void
    // Remove leftover taints: the drain was abandoned, or an earlier leader started it.
    const taintedNodes =
      census.nodes.filter((node) => hasTaint(node, taint.key) && census.instances.has(node.metadata.name))
    return taintedNodes.length === 0 ? Effect.sync(() => this.#choose(census))
      : Effect.forEach(taintedNodes, ({ metadata }) =>
        Effect.ignore(this.#inSync(metadata.name, this.#setTaint(metadata.name, false))), { discard: true })
  }

  #choose(census: Census): void {
    const now_ms = this.#on.process.monotonic_ms()
    if (now_ms < this.#notBefore_ms) return
    const idle = new Map(census.ready.flatMap((node) => {
      const instance = this.#removableInstance(node, census)
      return instance === undefined ? [] : [[node.metadata.name, instance] as const]
    }))
    for (const name of this.#idleSince_ms.keys()) if (!idle.has(name)) this.#needed(name)
    for (const name of idle.keys()) {
      if (this.#idleSince_ms.has(name)) continue
      this.#idleSince_ms.set(name, now_ms)
      this.#recordRevisions()
      this.#record(name)({ type: "idleNode.seen" }, "idle")
    }
    const chosen = [...idle].find(([name]) => now_ms - this.#idleSince_ms.get(name)! >= limits.unneeded_ms)
    if (chosen !== undefined) this.#on.process.fork(this.#removeNode(...chosen))
  }

  /** Whether the pod will be replaced and no PodDisruptionBudget blocks its eviction. */
  #isEvictable(pod: Pod): boolean {
    return this.#parts.mayLeave(pod) && ![...this.#on.informers.of("poddisruptionbudgets").values()]
      .some((budget) => budget.status.disruptionsAllowed === 0 && covers(budget, pod.metadata))
  }

  /** Returns the node's instance if the node can be removed. */
  #removableInstance(node: Node, { groups, instances, pods: all, ready }: Census): Instance | undefined {
    const { name } = node.metadata
    const instance = instances.get(name)
    const hasSpare = groups.some((one) => one.name === instance?.group && one.size > one.size_min)
    const pods = all.filter(({ spec }) => spec.nodeName === name)
    if (!hasSpare || utilizationOf(node, pods) >= limits.utilization_max) return undefined
    const moving = pods.filter((pod) => !isDaemon(pod))
    if (!moving.every((pod) => this.#isEvictable(pod))) return undefined
    const others = this.#simulate(ready.filter((one) => one !== node), all)
    return moving.every((pod) => others.place(withoutNodeName(pod)) !== undefined) ? instance : undefined
  }

  #removeNode(name: string, { id }: Instance): Effect.Effect<void> {
    this.#isDraining = true
    this.#idleSince_ms.delete(name)
    this.#recordRevisions()
    this.#record(name)({ type: "idleNode.drained" }, "draining")
    return Effect.map(Effect.match(this.#inSync(name, this.#drain(name, id)), {
      onSuccess: () => this.#record(name)({ type: "idleNode.returned" }, "needed"),
      onFailure: (reason) => this.#record(name)({ type: "idleNode.kept", reason }, "needed")
    }), () => {
      this.#isDraining = false
    })
  }

  /** Lists the pods that must leave the node from the API server, since the informer may not have observed all. */
  #podsOn(name: string): Effect.Effect<ReadonlyArray<Pod>, string> {
    const listed = Effect.suspend(() => this.#on.client.list("pods", { fieldSelector: `spec.nodeName=${name}` }))
    return Effect.mapBoth(listed, {
      onSuccess: ({ items }) => items.filter((pod) => !isOver(pod) && !isDaemon(pod)), onFailure: reasonOf
    })
  }

  #drain(name: string, id: string): Effect.Effect<void, string> {
    const { process } = this.#on
    return Effect.gen({ self: this }, function*() {
      yield* this.#setTaint(name, true)
      yield* Effect.sleep(limits.taintSettles_ms)
      const until_ms = process.monotonic_ms() + limits.eviction_ms_max
      const pods = yield* this.#podsOn(name)
      if (!pods.every((pod) => this.#parts.mayLeave(pod))) return yield* Effect.fail("a pod that nobody would replace")
      for (const pod of pods) yield* this.#evict(pod, until_ms)
      const terminationDeadline_ms = process.monotonic_ms() + limits.grace_ms_max
      const uids = new Set(pods.map(({ metadata }) => metadata.uid))
      while ((yield* this.#podsOn(name)).some(({ metadata }) => uids.has(metadata.uid))) {
        if (process.monotonic_ms() >= terminationDeadline_ms) return yield* Effect.fail("pods did not stop")
        yield* Effect.sleep(limits.taintSettles_ms)
      }
      yield* Effect.mapError(this.#cloud.remove(id), ({ reason }) => reason)
    })
  }

  /** Evicts the pod, retrying until `until_ms`, for example while a PodDisruptionBudget blocks the eviction. */
  #evict({ metadata: { name, namespace } }: Pod, until_ms: number): Effect.Effect<void, string> {
    const { client, process } = this.#on
    return Effect.gen(function*() {
      for (;;) {
        const reason = yield* Effect.match(client.evict(namespace, name), {
          onSuccess: () => "NotFound", onFailure: reasonOf
        })
        if (reason === "NotFound") return
        if (process.monotonic_ms() + limits.evictionRetry_ms >= until_ms) return yield* Effect.fail(reason)
        yield* Effect.sleep(limits.evictionRetry_ms)
      }
    })
  }

  /** Adds or removes the taint. Other clients write taints too, so the patch has a resourceVersion precondition. */
  #setTaint(name: string, isTainted: boolean): Effect.Effect<void, string> {
    const { client } = this.#on
    const patchTaints = Effect.flatMap(Effect.suspend(() => client.get("nodes", "", name)), (node) => {
      const others = (node.spec.taints ?? []).filter(({ key }) => key !== taint.key)
      const { resourceVersion } = node.metadata
      return client.patch("nodes", "", name,
        { metadata: { resourceVersion }, spec: { taints: isTainted ? [...others, taint] : others } })
    })
    const withRetry = Effect.catchTag(patchTaints, "Conflict", () => patchTaints)
    return Effect.mapError(Effect.asVoid(withRetry), reasonOf)
  }
}
