/**
 * Kubernetes replaces some pods without end, so that the cluster never becomes quiescent:
 * - those that a kubelet rejects (the known defect `rejected-pods-pile-up`);
 * - those whose template names a Node that is gone, each of which the pod garbage collector removes;
 * - the last outdated pod of some StatefulSets (the known defect `old-pod-recreated`);
 * - a mirror pod that the scheduler preempts, which frees nothing because its static pod runs on.
 *
 * A user deletes such a workload or manifest, in any phase, and the run is checked to its end.
 */
import { controllerOf } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import type { Operation } from "#model/events/operations.ts"
import { quarantine_ms } from "#model/limits/controllers/pod-gc.ts"
import type { OwnerReference } from "#model/objects/metadata.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isPreemptedMirror } from "#properties/kubernetes/cluster/hot-loops.ts"
import { RejectedPods } from "#properties/kubernetes/cluster/rejected-pods.ts"
import { becomesMarked } from "#properties/kubernetes/controllers/pod-gc/collectable.ts"
import { RefusedStatuses } from "#properties/kubernetes/controllers/stateful-set/refused-statuses.ts"
import { committed } from "#properties/framework/history.ts"

/** A deletion can fail, so it is repeated after this many further rejections. */
const repeatAfter = 10 // ASSUMED
/** The pod garbage collector removes a workload's pods this often before a user deletes it. */
const collections_max = 2 // ASSUMED: the pods that ran on the Node, and their replacements.
/** A user deletes a StatefulSet each time its status has been refused this often. */
const refusals_max = 100 // ASSUMED: enough to violate cluster.no-hot-loop.
/** A user removes the manifest of a static pod each time its mirror pod has been preempted this often. */
const preemptions_max = 40 // ASSUMED: enough to write it more often than cluster.no-hot-loop allows for another pod.
/** Above the ids of generated operations. */
const firstId = 2 ** 31

interface Collections {
  readonly count: number
  readonly last_ms: number
}

export class RunawayWorkloads {
  /** The rejections beyond the bound, of all workloads. */
  excess = 0
  readonly #rejected = new RejectedPods()
  /** By the workload's uid: its rejections beyond the bound. */
  readonly #excessOf = new Map<string, number>()
  /** The uids of the pods that were created with a nodeName. */
  readonly #pinned = new Set<string>()
  /** By the workload's uid: the passes in which the pod garbage collector has marked such pods. */
  readonly #collectionsOf = new Map<string, Collections>()
  readonly #refused = new RefusedStatuses()
  /** By the uid of a ReplicaSet: the Deployment that would replace it. */
  readonly #deployments = new Map<string, OwnerReference>()
  /** By the key of a mirror pod. */
  readonly #preemptions = new Map<string, number>()
  #deletions = 0

  /** Returns the deletions that the event calls for, if any. */
  onEvent(line: Line): ReadonlyArray<Operation> | undefined {
    const refusals = this.#refused.onEvent(line)
    if (refusals !== undefined && refusals.count % refusals_max === 0) {
      const { name, namespace } = refusals.set.metadata
      return [this.#deletion(line, { kind: "StatefulSet", name }, namespace)]
    }
    if (line.actor !== "etcd") return undefined
    if (isPreemptedMirror(line)) return this.#afterPreemption(line)
    const replicaSet = committed(line, "replicasets")?.object
    const deployment = replicaSet && controllerOf(replicaSet)
    if (deployment?.kind === "Deployment") this.#deployments.set(line.entity, deployment)
    const pod = this.#rejectedTooOften(line) ?? this.#collectedTooOften(line)
    if (pod === undefined) return undefined
    const workload = controllerOf(pod)!
    const owner = this.#deployments.get(workload.uid)
    const workloads = owner === undefined ? [workload] : [owner, workload]
    return workloads.map((reference) => this.#deletion(line, reference, pod.metadata.namespace))
  }

  #afterPreemption(line: Line): ReadonlyArray<Operation> | undefined {
    const { key, object } = committed(line, "pods")!
    const count = (this.#preemptions.get(key) ?? 0) + 1
    this.#preemptions.set(key, count)
    if (count % preemptions_max !== 0) return undefined
    const node = object.spec.nodeName!
    const name = object.metadata.name.slice(0, -`-${node}`.length)
    return [{ type: "manifest.remove", id: firstId + this.#deletions++, at_ms: line.at_ms, name, node }]
  }

  #deletion({ at_ms }: Line, { kind, name }: Pick<OwnerReference, "kind" | "name">, namespace: string): Operation {
    const id = firstId + this.#deletions++
    return { type: "any.delete", id, at_ms, resource: `${kind.toLowerCase()}s`, namespace, name }
  }

  #rejectedTooOften(line: Line): Pod | undefined {
    const rejection = this.#rejected.onEvent(line)
    if (rejection?.isTooMany !== true) return undefined
    const { uid } = controllerOf(rejection.pod)!
    const before = this.#excessOf.get(uid) ?? 0
    this.#excessOf.set(uid, before + 1)
    this.excess++
    return before % repeatAfter === 0 ? rejection.pod : undefined
  }

  #collectedTooOften(line: Line): Pod | undefined {
    const change = committed(line, "pods")
    if (change === undefined) return undefined
    const pod = change.object
    if (change.type === "object.created" && pod.spec.nodeName !== undefined) this.#pinned.add(line.entity)
    if (change.type === "object.deleted") this.#pinned.delete(line.entity)
    const workload = controllerOf(pod)
    if (workload === undefined || !this.#pinned.has(line.entity) || becomesMarked(line) === undefined) return undefined
    const { count, last_ms } = this.#collectionsOf.get(workload.uid) ?? { count: 0, last_ms: -Infinity }
    if (line.at_ms - last_ms < quarantine_ms) return undefined
    this.#collectionsOf.set(workload.uid, { count: count + 1, last_ms: line.at_ms })
    return count + 1 >= collections_max ? pod : undefined
  }
}
