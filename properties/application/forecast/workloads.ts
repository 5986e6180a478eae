/** Names the workload of a pod, also if a snapshot lacks the pod's owner. */
import { controllerOf } from "#model/controller.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { ApplicationState } from "#properties/application/state.ts"
import type { Diagnosis } from "#properties/framework/diagnosis.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"

/** As "Deployment shop/web". A pod without a controller, and a static pod, stand for themselves. */
export const workloadOf = (pod: Pod, state: ApplicationState): string => {
  const root = state.rootOf(pod)
  const owner = root === pod ? controllerOf(pod) : undefined
  if (owner === undefined || owner.kind === "Node") return nameOf(root)
  return `${owner.kind} ${pod.metadata.namespace}/${owner.name}`
}

/** Something that decides a result, and that the snapshot does not show. */
export interface Dependency {
  /** Completes "It depends on". */
  readonly what: string
  /** A sentence that says how to find out. */
  readonly check: string
}

export interface Procedure {
  /** An imperative sentence without its period. */
  readonly says: string
  readonly surge: number
}

/** Why something happened, and the smallest change that may prevent it. Both are sentences. */
export interface Explanation {
  readonly cause: string
  /** Only JSON has it, unless a run verifies it. */
  readonly remedy: string
  /** Another procedure of the upgrade that may prevent it too. The report names it only if a run confirms that. */
  readonly procedure?: Procedure | undefined
  /** Present if the rules show the cause. `remedy` is its remedy, adapted to the platform and to operators. */
  readonly diagnosis?: Diagnosis | undefined
  /** A stable name of the cause. The report gives results with one reason together. */
  readonly reason?: string | undefined
  /** The object that causes it, if that can harm many workloads. */
  readonly blames?: string | undefined
  /** Absent if the result is certain. */
  readonly dependsOn?: Dependency | undefined
}
