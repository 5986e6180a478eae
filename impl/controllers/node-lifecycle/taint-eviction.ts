/**
 * node-lifecycle/taint-eviction: evicts the pods that do not, or no longer, tolerate a NoExecute taint of their node.
 * Spec: model/controllers/node-lifecycle.ts.
 *
 * tolerationSeconds counts from this process's first observation of the taint. As in Kubernetes, a pod is deleted by
 * name, without a UID precondition.
 * Deviates: The timers of taint eviction are keyed by UID instead of by name, and terminating pods are left alone.
 * (row node-monitor-races)
 * Deviates: After five failed attempts an eviction is retried every 15 s; Kubernetes waits for the next event of the
 * pod or its node. No verdict rests on this, because every property is checked on the real run eviction-abandoned.
 */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import { type ApiError, reasonOf } from "#impl/client/errors.ts"
import type { Host } from "#impl/controllers/node-lifecycle/zone-evictor.ts"
import type { Journal, StateOf } from "#impl/journal.ts"
import type { Mailbox, Process, Timer } from "#impl/ports.ts"
import type { EventOf } from "#model/events.ts"
import { evictionAgain_ms, evictionRetry_ms, evictionTries_max } from "#model/limits/controllers/node-lifecycle.ts"
import type { charts } from "#model/controllers/node-lifecycle.ts"
import { keyOf } from "#model/kinds.ts"
import { withCondition } from "#model/objects/conditions.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node, Taint } from "#model/objects/node.ts"
import type { Pod, PodCondition } from "#model/objects/pod.ts"
import { noExecuteTaints, toleratedSeconds, toleratesTaint } from "#model/objects/taints.ts"
import { timeOf } from "#model/objects/time.ts"

type State = StateOf<(typeof charts)["node-lifecycle.evictionTimer"]>

interface Eviction {
  readonly key: string
  readonly uid: string
  readonly namespace: string
  readonly name: string
  readonly node: string
  /** Set until the toleration expires. */
  timer: Timer | undefined
  /** Stays true until the pod or the node's taint is removed, so that the pod is evicted only once. */
  isDone: boolean
}

/** Override points for planted bugs. */
export interface EvictionParts {
  /** Whether to cancel a running timer when the pod tolerates all the node's `taints` indefinitely. */
  readonly cancelsTimer: (taints: ReadonlyArray<Taint>) => boolean
  /** The key of a pod's eviction. By default the UID, since a later pod may reuse the name. */
  readonly keyOf: (pod: Pod) => string
  /** Whether to forget an eviction when its pod is deleted. */
  readonly forgets: (isDone: boolean) => boolean
}
export const defaultEvictionParts: EvictionParts = {
  cancelsTimer: () => true, keyOf: ({ metadata }) => metadata.uid, forgets: () => true
}

export class TaintEviction {
  readonly #client: Client["Service"]
  readonly #process: Process["Service"]
  readonly #journal: Journal["Service"]
  readonly #podsOn: (node: string) => ReadonlyArray<Pod>
  readonly #parts: EvictionParts
  readonly #inSync: Host["inSync"]
  readonly #due: Mailbox<Eviction>
  /** The NoExecute taints, by node name. */
  readonly #taints = new Map<string, ReadonlyArray<Taint>>()
  readonly #evictions = new Map<string, Eviction>()

  constructor(
    client: Client["Service"], process: Process["Service"], journal: Journal["Service"],
    podsOn: (node: string) => ReadonlyArray<Pod>, parts: EvictionParts, inSync: Host["inSync"]
  ) {
    this.#inSync = inSync
    this.#client = client
    this.#process = process
    this.#journal = journal
    this.#podsOn = podsOn
    this.#parts = parts
    this.#due = process.mailbox<Eviction>()
  }

  /** Re-evaluates the node's pods if its taints changed (NodeUpdated) or the Node is new (handleNodeUpdate). */
  nodeChanged(node: Node): void {
    const { name } = node.metadata
    const taints = noExecuteTaints(node)
    if (equal(this.#taints.get(name), taints)) return
    this.#taints.set(name, taints)
    for (const pod of this.#podsOn(name)) this.#consider(pod, taints)
  }

  /** The node's pods keep their timers, as in Kubernetes: the pod garbage collector deletes them first. */
  nodeGone(name: string): void {
    this.#taints.delete(name)
  }

  podChanged(pod: Pod): void {
    const taints = this.#taints.get(pod.spec.nodeName ?? "") ?? []
    if (taints.length > 0) this.#consider(pod, taints)
  }

  podGone(pod: Pod): void {
    const key = this.#parts.keyOf(pod)
    if (this.#parts.forgets(this.#evictions.get(key)?.isDone === true)) this.#cancel(key)
  }

  /** Evicts the pod with this key once more, if its eviction is done and has not been cancelled since. */
  repeat(key: string): void {
    for (const eviction of this.#evictions.values()) {
      if (!eviction.isDone || keyOf({ metadata: eviction }) !== key) continue
      eviction.isDone = false
      this.#start(eviction, "time over")
    }
  }

  #consider(pod: Pod, taints: ReadonlyArray<Taint>): void {
    const { uid } = pod.metadata
    const key = this.#parts.keyOf(pod)
    const existing = this.#evictions.get(key)
    if (pod.metadata.deletionTimestamp !== undefined && existing === undefined) return
    const seconds = toleratedSeconds(taints, pod.spec.tolerations)
    if (seconds === undefined) return this.#parts.cancelsTimer(taints) ? this.#cancel(key) : undefined
    // A running timer is kept as long as every taint is tolerated, even if only for 0 s (processPodOnNode).
    const isTolerated = (taint: Taint): boolean =>
      pod.spec.tolerations?.some((one) => toleratesTaint(one, taint)) === true
    if (existing !== undefined && (existing.timer === undefined || taints.every(isTolerated))) return
    existing?.timer?.cancel()
    const eviction: Eviction = existing ?? {
      key, uid, namespace: pod.metadata.namespace, name: pod.metadata.name, node: pod.spec.nodeName ?? "",
      timer: undefined, isDone: false
    }
    this.#evictions.set(key, eviction)
    if (seconds === 0) return this.#start(eviction, "not tolerated")
    this.#wrote(uid, { type: "taintEviction.scheduled", pod: keyOf(pod), node: eviction.node, seconds }, "waiting")
    eviction.timer = this.#process.after(seconds * 1000, () => this.#start(eviction, "time over"))
  }

  #start(eviction: Eviction, why: "time over" | "not tolerated"): void {
    eviction.timer = undefined
    this.#wrote(eviction.uid, { type: "taintEviction.started", pod: keyOf({ metadata: eviction }),
      node: eviction.node, why }, "evicting")
    this.#due.send(eviction)
  }

  #cancel(key: string): void {
    const existing = this.#evictions.get(key)
    if (existing === undefined) return
    existing.timer?.cancel()
    this.#evictions.delete(key)
    if (!existing.isDone) this.#wrote(existing.uid, { type: "taintEviction.cancelled" }, "none")
  }

  /** Runs the evictions that are due, each in its own fiber. */
  readonly run: Effect.Effect<never> = Effect.gen({ self: this }, function*() {
    for (;;) {
      const eviction = yield* this.#due.take
      yield* Effect.forkChild(this.#evict(eviction))
    }
  })

  #evict(eviction: Eviction): Effect.Effect<void> {
    const { key, uid } = eviction
    const isCancelled = (): boolean => this.#evictions.get(key) !== eviction
    return Effect.gen({ self: this }, function*() {
      for (let tries = 1; !isCancelled(); tries++) {
        const attempt = this.#inSync(`taint-eviction:${keyOf({ metadata: eviction })}`, this.#markAndDelete(eviction))
        const outcome = yield* Effect.match(attempt, {
          onFailure: (error) => error, onSuccess: () => "deleted" as const
        })
        if (isCancelled()) return
        if (outcome === "deleted" || outcome._tag === "NotFound") {
          eviction.isDone = true
          const result = outcome === "deleted" ? outcome : "not found"
          return this.#wrote(uid, { type: "taintEviction.done", outcome: result }, "none")
        }
        const isLast = tries % evictionTries_max === 0
        if (isLast) this.#wrote(uid, { type: "taintEviction.failed", reason: reasonOf(outcome) }, "evicting")
        yield* Effect.sleep(isLast ? evictionAgain_ms : evictionRetry_ms)
      }
    })
  }

  /** addConditionAndDeletePod: acts on the pod that currently has this name, regardless of its UID. */
  #markAndDelete({ namespace, name }: Eviction): Effect.Effect<void, ApiError> {
    return Effect.gen({ self: this }, function*() {
      const { metadata: { generation, resourceVersion }, status } = yield* this.#client.get("pods", namespace, name)
      // An equal condition is not written again, so it keeps its generation (UpdatePodCondition).
      const earlier = status.conditions?.find(({ reason }) => reason === "DeletionByTaintManager")
      const observedGeneration = earlier?.observedGeneration ?? generation
      const target: PodCondition = {
        type: "DisruptionTarget", status: "True", reason: "DeletionByTaintManager",
        message: "Taint manager: deleting due to NoExecute taint", lastTransitionTime: timeOf(this.#process.wall_ms()),
        ...observedGeneration !== undefined && { observedGeneration }
      }
      yield* this.#client.patchStatus("pods", namespace, name,
        { metadata: { resourceVersion }, status: { conditions: withCondition(status.conditions ?? [], target) } })
      yield* this.#client.delete("pods", namespace, name)
    })
  }

  #wrote(uid: string, event: EventOf<"taintEviction">, state: State): void {
    this.#journal.wrote("node-lifecycle.evictionTimer", uid, event, state)
  }
}
