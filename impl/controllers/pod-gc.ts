/**
 * pod-gc: force-deletes pods that no other component will remove. Spec: model/controllers/pod-gc.ts.
 * Deviates: The pod garbage collector deletes pods one by one, not concurrently. A pod is marked Failed only if it is
 * unchanged since it was observed; Kubernetes checks only its UID. (row collection-of-changed-pod)
 */
import { Effect } from "effect"
import { inSync } from "#impl/client/current-sync.ts"
import { reasonOf } from "#impl/client/errors.ts"
import { periodic, type Services } from "#impl/controller.ts"
import { podsByNode } from "#impl/controller/indexes.ts"
import type { Index, Informer } from "#impl/informer.ts"
import type { StateOf } from "#impl/journal.ts"
import { limitOf } from "#impl/limits.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import type { EventOf } from "#model/events.ts"
import * as limits from "#model/limits/controllers/pod-gc.ts"
import { keyOf } from "#model/kinds.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod, PodCondition } from "#model/objects/pod.ts"
import { isOver } from "#model/objects/pod/phase.ts"
import type { charts } from "#model/controllers/pod-gc.ts"
import { millisOf, timeOf } from "#model/objects/time.ts"
import { outOfService } from "#model/objects/volume-constants.ts"

export interface Config {
  readonly terminatedPods_max?: number
}

export interface Parts {
  /** Whether a node that is missing from the cache is checked with a live GET before its pods are deleted. */
  readonly readsLiveNode: boolean
  /** Whether to delete a collectable pod. Always true by default, even if an earlier leader already marked it. */
  readonly mustCollect: (pod: Pod) => boolean
  /** Whether to handle a pod's add event. */
  readonly handlesAdd: (pod: Pod) => boolean
}
export const defaultParts: Parts = { readsLiveNode: true, mustCollect: () => true, handlesAdd: () => true }

type Reason = Extract<EventOf<"podGc">, { readonly type: "podGc.chosen" }>["reason"]

const isUnscheduledTerminating = (pod: Pod): boolean =>
  pod.metadata.deletionTimestamp !== undefined && (pod.spec.nodeName ?? "") === ""

const isOutOfService = ({ spec, status }: Node): boolean =>
  spec.taints?.some(({ key }) => key === outOfService) === true &&
  status.conditions?.find(({ type }) => type === "Ready")?.status !== "True"

/** Indexes that informer events keep up to date, so that an idle pass does not scan all pods. */
class PodIndexes {
  readonly podsByNode = new Map<string, number>()
  readonly unscheduledTerminating = new Map<string, Pod>()
  readonly terminated = new Map<string, Pod>()

  add(pod: Pod): void {
    const node = pod.spec.nodeName ?? ""
    if (node !== "") this.podsByNode.set(node, (this.podsByNode.get(node) ?? 0) + 1)
    if (isUnscheduledTerminating(pod)) this.unscheduledTerminating.set(pod.metadata.uid, pod)
    if (isOver(pod)) this.terminated.set(pod.metadata.uid, pod)
  }

  remove(pod: Pod): void {
    const node = pod.spec.nodeName ?? ""
    const count = this.podsByNode.get(node)
    if (count === 1) this.podsByNode.delete(node)
    else if (count !== undefined) this.podsByNode.set(node, count - 1)
    this.unscheduledTerminating.delete(pod.metadata.uid)
    this.terminated.delete(pod.metadata.uid)
  }
}

const isEvicted = ({ status }: Pod): boolean => status.phase === "Failed" && status.reason === "Evicted"

/** The terminated pods beyond the threshold: evicted ones first, then the oldest. A threshold of 0 disables this. */
export const surplusOf = (terminated: ReadonlyMap<string, Pod>, threshold: number): ReadonlyArray<Pod> =>
  threshold <= 0 || terminated.size <= threshold ? [] : [...terminated.values()]
    .sort((a, b) => Number(isEvicted(b)) - Number(isEvicted(a))
      || millisOf(a.metadata.creationTimestamp) - millisOf(b.metadata.creationTimestamp)
      || (a.metadata.name < b.metadata.name ? -1 : 1))
    .slice(0, terminated.size - threshold)

/** Sets the phase to Failed. Only a pod whose node is gone also gets the DisruptionTarget condition. */
const failedPatch = (pod: Pod, reason: Reason, now_ms: number): object => {
  const observed = pod.metadata.generation === undefined ? {} : { observedGeneration: pod.metadata.generation }
  const condition: PodCondition = { type: "DisruptionTarget", status: "True", reason: "DeletionByPodGC", ...observed,
    message: "PodGC: node no longer exists", lastTransitionTime: timeOf(now_ms) }
  const others = (pod.status.conditions ?? []).filter(({ type }) => type !== condition.type)
  return {
    // A merge patch replaces the whole list, so the precondition protects other clients' conditions.
    metadata: { uid: pod.metadata.uid, resourceVersion: pod.metadata.resourceVersion },
    status: { phase: "Failed", ...observed, ...(reason === "orphaned" ? { conditions: [...others, condition] } : {}) }
  }
}

class Collector {
  readonly #on: Services
  readonly #nodes: Informer<Node>
  readonly #podsOf: Index<Pod>
  readonly #terminated_max: number
  readonly #parts: Parts
  readonly #indexes = new PodIndexes()
  readonly #quarantinedSince_ms = new Map<string, number>()

  constructor(on: Services, terminated_max: number, parts: Parts) {
    this.#on = on
    this.#parts = parts
    this.#terminated_max = terminated_max
    this.#nodes = on.informers.of("nodes")
    const pods = on.informers.of("pods")
    this.#podsOf = podsByNode(pods)
    const indexes = this.#indexes
    pods.addHandlers({
      added: (pod) => parts.handlesAdd(pod) ? indexes.add(pod) : undefined,
      updated: (before, pod) => {
        indexes.remove(before)
        indexes.add(pod)
      },
      deleted: (pod) => indexes.remove(pod)
    })
  }

  /** One pass. Like gc(), it lists its candidates at the start; later ones wait for the next pass. */
  readonly round = Effect.gen({ self: this }, function*() {
    const unscheduled = Array.from(this.#indexes.unscheduledTerminating.values())
    const suspects = this.#suspects()
    const surplus = surplusOf(this.#indexes.terminated, this.#terminated_max)
    const stranded = this.#stranded()
    if (unscheduled.length + stranded.length + suspects.size + surplus.length === 0) return
    const pass = this.#on.informers.syncOf("pod_gc:", ["nodes", "pods"])
    const collect = (pod: Pod, reason: Reason): Effect.Effect<void> =>
      inSync({ ...pass, key: pass.key + keyOf(pod) }, this.#collect(pod, reason))
    for (const pod of surplus) yield* collect(pod, "terminated")
    for (const pod of stranded) yield* collect(pod, "outOfService")
    const orphans: Array<Pod> = []
    for (const [name, pods] of suspects) if (yield* inSync(pass, this.#isMissing(name))) orphans.push(...pods)
    for (const pod of orphans) yield* collect(pod, "orphaned")
    for (const pod of unscheduled) yield* collect(pod, "unscheduledTerminating")
  })

  /** The terminating pods of the nodes that an administrator has declared out of service. */
  #stranded(): ReadonlyArray<Pod> {
    return Array.from(this.#indexes.podsByNode.keys()).flatMap((name) => {
      const node = this.#nodes.get(name)
      if (node === undefined || !isOutOfService(node)) return []
      return this.#podsOf(name).filter(({ metadata }) => metadata.deletionTimestamp !== undefined)
    })
  }

  /** The nodes that were missing for the whole quarantine, with their pods. A live GET then confirms each one. */
  #suspects(): ReadonlyMap<string, ReadonlyArray<Pod>> {
    const now_ms = this.#on.process.monotonic_ms()
    const [indexes, nodes, quarantinedSince_ms] = [this.#indexes, this.#nodes, this.#quarantinedSince_ms]
    for (const name of indexes.podsByNode.keys()) {
      if (nodes.get(name) !== undefined || quarantinedSince_ms.has(name)) continue
      quarantinedSince_ms.set(name, now_ms)
      this.#writeNode(name, { type: "nodeQuarantine.began" }, "quarantined")
    }
    const suspects = new Map<string, ReadonlyArray<Pod>>()
    for (const [name, since_ms] of Array.from(quarantinedSince_ms)) {
      if (nodes.get(name) !== undefined || !indexes.podsByNode.has(name)) {
        quarantinedSince_ms.delete(name)
        this.#writeNode(name, { type: "nodeQuarantine.ended" }, "present")
      } else if (now_ms - since_ms >= limitOf(this.#on.process)("quarantine_ms")) {
        quarantinedSince_ms.delete(name)
        suspects.set(name, this.#podsOf(name).slice())
      }
    }
    return suspects
  }

  /** Checks with a live GET whether the node is gone. If the request fails, the quarantine restarts. */
  #isMissing(name: string): Effect.Effect<boolean> {
    const missingEvent = { type: "nodeQuarantine.checked", isMissing: true } as const
    if (!this.#parts.readsLiveNode) {
      this.#writeNode(name, missingEvent, "missing")
      return Effect.succeed(true)
    }
    return Effect.match(this.#on.client.get("nodes", "", name), {
      onSuccess: () => {
        this.#writeNode(name, { type: "nodeQuarantine.checked", isMissing: false }, "present")
        return false
      },
      onFailure: (error) => {
        const isMissing = error._tag === "NotFound"
        if (isMissing) this.#writeNode(name, { type: "nodeQuarantine.checked", isMissing }, "missing")
        else this.#writeNode(name, { type: "nodeQuarantine.ended" }, "present")
        return isMissing
      }
    })
  }

  /** Marks the pod Failed unless it is terminal, then deletes it with grace period 0, by name as in Kubernetes. */
  #collect(pod: Pod, reason: Reason): Effect.Effect<void> {
    const { name, namespace, uid } = pod.metadata
    if (!this.#parts.mustCollect(pod)) return Effect.void
    const { client, process } = this.#on
    const deletion = Effect.map(
      Effect.suspend(() => client.delete("pods", namespace, name, { gracePeriodSeconds: 0 })),
      () => this.#writePod(uid, { type: "podGc.deleted" }, "deleted"))
    const marking = Effect.map(
      Effect.suspend(() => client.patchStatus("pods", namespace, name, failedPatch(pod, reason, process.wall_ms()))),
      () => this.#writePod(uid, { type: "podGc.markedFailed" }, "toBeDeleted"))
    const chosen = { type: "podGc.chosen", pod: keyOf(pod), node: pod.spec.nodeName ?? "", phase: pod.status.phase,
      reason } as const
    this.#writePod(uid, chosen, isOver(pod) ? "toBeDeleted" : "toBeMarked")
    return Effect.catch(isOver(pod) ? deletion : Effect.andThen(marking, deletion), (error) =>
      Effect.sync(() => this.#writePod(uid, { type: "podGc.failed", reason: reasonOf(error) }, "kept")))
  }

  #writeNode(
    name: string, event: EventOf<"nodeQuarantine">, state: StateOf<typeof charts["pod-gc.node"]>
  ): void {
    this.#on.journal.wrote("pod-gc.node", name, event, state)
  }

  #writePod(uid: string, event: EventOf<"podGc">, state: StateOf<typeof charts["pod-gc.pod"]>): void {
    this.#on.journal.wrote("pod-gc.pod", uid, event, state)
  }
}

export const controller = (config: Config, parts?: Partial<Parts>): Controller =>
  periodic("pod-garbage-collector-controller", limits.podGcPeriod_ms, ["nodes", "pods"], (services) => Effect.sync(() =>
    new Collector(services, limitOf(services.process)("terminatedPods_max", config.terminatedPods_max),
      { ...defaultParts, ...parts })))
