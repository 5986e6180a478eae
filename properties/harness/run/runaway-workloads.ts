/**
 * Kubernetes replaces the pods that a kubelet rejects without a back-off (the known defect `rejected-pods-pile-up`), so
 * such a cluster never becomes quiescent. A user deletes the workload, in any phase, and the run is checked to its end.
 */
import { controllerOf } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import type { Operation } from "#model/events/operations.ts"
import type { OwnerReference } from "#model/objects/metadata.ts"
import { RejectedPods } from "#properties/cluster/rejected-pods.ts"
import { committed } from "#properties/history.ts"

/** A deletion can fail, so it is repeated after this many further rejections. */
const repeatAfter = 10 // ASSUMED
/** Above the ids of generated operations. */
const firstId = 2 ** 31

export class RunawayWorkloads {
  /** The rejections beyond the bound, of all workloads. */
  excess = 0
  readonly #rejected = new RejectedPods()
  /** By the workload's uid: its rejections beyond the bound. */
  readonly #excessOf = new Map<string, number>()
  /** By the uid of a ReplicaSet: the Deployment that would replace it. */
  readonly #deployments = new Map<string, OwnerReference>()
  #deletions = 0

  /** Returns the deletions that the event calls for, if any. */
  onEvent(line: Line): ReadonlyArray<Operation> | undefined {
    if (line.actor !== "etcd") return undefined
    const replicaSet = committed(line, "replicasets")?.object
    const deployment = replicaSet && controllerOf(replicaSet)
    if (deployment?.kind === "Deployment") this.#deployments.set(line.entity, deployment)
    const rejection = this.#rejected.onEvent(line)
    if (rejection?.isTooMany !== true) return undefined
    const workload = controllerOf(rejection.pod)!
    const before = this.#excessOf.get(workload.uid) ?? 0
    this.#excessOf.set(workload.uid, before + 1)
    this.excess++
    if (before % repeatAfter !== 0) return undefined
    const owner = this.#deployments.get(workload.uid)
    return (owner === undefined ? [workload] : [owner, workload]).map(({ kind, name }) => ({
      type: "any.delete",
      id: firstId + this.#deletions++,
      at_ms: line.at_ms,
      resource: `${kind.toLowerCase()}s`,
      namespace: rejection.pod.metadata.namespace,
      name
    }))
  }
}
