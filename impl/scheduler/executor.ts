/**
 * Executes a preemption concurrently with the scheduling cycles. Spec: model/scheduler/preemption.ts.
 *
 * Source: framework/preemption/executor.go prepareCandidateAsync, v1.36.
 * Deviates: Preemption victims are deleted by UID; Kubernetes deletes by name. If one deletion fails, the others
 * continue; Kubernetes cancels them. (row choice-of-victims)
 * Deviates: A victim that is waiting for its volumes to be bound is deleted like any other. Kubernetes cancels its
 * binding and requeues it. (row unbound-victim-deleted)
 */
import { Effect, Result } from "effect"
import type { Client } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import type { PodInfo } from "#impl/scheduler/node-info.ts"
import type { Nominator } from "#impl/scheduler/nominator.ts"
import type { Candidate } from "#impl/scheduler/preemption.ts"
import { withRetries } from "#impl/scheduler/retries.ts"
import type { Pod, PodCondition } from "#model/objects/pod.ts"
import { timeOf } from "#model/objects/time.ts"

type Api = typeof Client.Service

const disruptionCondition = (scheduler: string, now_ms: number): PodCondition => ({
  type: "DisruptionTarget", status: "True", reason: "PreemptionByScheduler",
  message: `${scheduler}: preempting to accommodate a higher priority pod`, lastTransitionTime: timeOf(now_ms)
})

const hasDisruptionCondition = ({ pod }: PodInfo, { message }: PodCondition): boolean =>
  pod.status.conditions?.some((one) => one.message === message) === true

/** If the name has been reused, the UID mismatch makes a patch Invalid and a deletion a Conflict. */
const goneErrors: ReadonlyArray<ApiError["_tag"]> = ["NotFound", "Conflict", "Invalid"]
/** Returns false instead of failing if the pod is gone or was replaced. */
const unlessGone = (request: Effect.Effect<unknown, ApiError>): Effect.Effect<boolean, ApiError> =>
  Effect.matchEffect(request, {
    onSuccess: () => Effect.succeed(true),
    onFailure: (error) => goneErrors.includes(error._tag) ? Effect.succeed(false) : Effect.fail(error)
  })

/** Adds the DisruptionTarget condition to the victim, then deletes it with its grace period. */
const deleteVictim = Effect.fnUntraced(function*(
  client: Api, victim: PodInfo, condition: PodCondition, onDeleted?: (victim: Pod) => void
) {
  const { generation, name, namespace, uid } = victim.pod.metadata
  const patch = { metadata: { uid }, status: { conditions: [{ ...condition, observedGeneration: generation }] } }
  const exists = hasDisruptionCondition(victim, condition) ||
    (yield* unlessGone(withRetries(() => client.patchStatus("pods", namespace, name, patch, "strategic"))))
  if (exists && (yield* unlessGone(client.delete("pods", namespace, name, { preconditions: { uid } })))) {
    onDeleted?.(victim.pod)
  }
})

const isNominated = ({ status }: PodInfo["pod"]): boolean => status.nominatedNodeName !== undefined

/** Clears the nominations of lower-priority pods for the node, so that they can be scheduled elsewhere at once. */
const clearLowerNominations = (client: Api, preemptor: PodInfo, nominated: ReadonlyArray<PodInfo>) => Effect.forEach(
  nominated.filter(({ pod, priority }) => priority < preemptor.priority && isNominated(pod)),
  ({ pod }) => {
    const { name, namespace, resourceVersion, uid } = pod.metadata
    return Effect.asVoid(unlessGone(client.patchStatus("pods", namespace, name,
      { metadata: { resourceVersion, uid }, status: { nominatedNodeName: null } })))
  })

/** Returns true if all requests succeeded. The last victim is deleted only after all the others. */
export const execute = (
  client: Api, nominator: Nominator, preemptor: PodInfo, { node, victims }: Candidate, now_ms: number,
  onDeleted?: (victim: Pod) => void
): Effect.Effect<boolean> => {
  const condition = disruptionCondition(preemptor.pod.spec.schedulerName, now_ms)
  const victimsToDelete = victims.filter(({ pod }) => pod.metadata.deletionTimestamp === undefined)
  const last = victimsToDelete.at(-1)
  return Effect.match(Effect.gen(function*() {
    const clearing = yield* Effect.result(clearLowerNominations(client, preemptor, nominator.on(node.name)))
    const deletions = yield* Effect.forEach(victimsToDelete.slice(0, -1), (victim) =>
      Effect.result(deleteVictim(client, victim, condition, onDeleted)), { concurrency: "unbounded" })
    const failed = deletions.find(Result.isFailure)
    if (failed !== undefined) return yield* Effect.fail(failed.failure)
    if (last !== undefined) yield* deleteVictim(client, last, condition, onDeleted)
    return clearing._tag === "Success"
  }), { onSuccess: (hasCleared) => hasCleared, onFailure: () => false })
}
