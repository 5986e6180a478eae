/**
 * The terms of the guarantees. A guarantee that called a function of the rules would be wrong whenever that function
 * is. So this directory imports only types from the rest of the model, and a scope passes its limits as numbers.
 */
import type { Observed } from "#model/composition/mover.ts"
import type { Request } from "#model/composition/requests.ts"
import type { StateProperty } from "#model/composition/scope.ts"
import type { WriteGuarantee } from "#model/composition/guard-scopes/widening.ts"
import type { Pod } from "#model/objects/pod.ts"

export const isTrue = (
  conditions: ReadonlyArray<{ readonly type: string; readonly status: string }> | undefined,
  type: string
): boolean => conditions?.some((condition) => condition.type === type && condition.status === "True") === true

export const isLive = (pod: Pod): boolean => pod.metadata.deletionTimestamp === undefined

export const isHealthy = (pod: Pod): boolean => isLive(pod) && isTrue(pod.status.conditions, "Ready")

export const invariant = (
  id: string,
  says: string,
  problem: (objects: Observed) => string | undefined
): StateProperty => ({ id, says, kind: "always", problem: ({ objects }) => problem(objects) })

/** A guarantee about each request with this verb for a pod. `pods` are those that the writer has observed. */
export const ofEachPod = (
  verb: Request["verb"],
  names: { readonly id: string; readonly says: string },
  problem: (pod: Pod, pods: ReadonlyArray<Pod>, objects: Observed) => string | undefined
): WriteGuarantee => ({
  ...names,
  kind: "decision",
  covers: (request) => request.verb === verb && request.target.kind === "Pod",
  problemOf: ({ target }, objects) => problem(target as Pod, objects.pods.all(), objects)
})
