/**
 * The pods/eviction subresource: a deletion that must be allowed by the pod's PodDisruptionBudget. Spec:
 * model/controllers/disruption.ts.
 *
 * An eviction decrements disruptionsAllowed by a conditional write, so two evictions never share one disruption. If it
 * fails afterwards, the disruption stays used until the disruption controller expires the pod's entry.
 * Source: kubernetes registry/core/pod/storage/eviction.go, v1.36.
 * Deviates: The client's resourceVersion precondition also applies to an unready pod whose budget is not charged.
 * Kubernetes replaces it with the version that it has read. (row eviction-of-stale-version)
 */
import { Effect, Result } from "effect"
import type { ServerContext } from "#impl/api-server/context.ts"
import { remove, checkDeletePreconditions } from "#impl/api-server/removals.ts"
import { ApiFailed, badRequest, budgetViolation, forbiddenTo, notFound, plainError } from "#impl/api-server/status.ts"
import { change, update } from "#impl/api-server/writes.ts"
import type { Preconditions, Request } from "#impl/ports/api.ts"
import * as limits from "#model/limits/api-server.ts"
import { withCondition } from "#model/objects/conditions.ts"
import type { Pod, PodCondition } from "#model/objects/pod.ts"
import { isActive, isReady } from "#model/objects/pod/phase.ts"
import {
  covers, type PodDisruptionBudget as Budget, withDisruptionAllowed
} from "#model/objects/pod-disruption-budget.ts"
import { isStatus, type Status } from "#model/objects/status.ts"
import { timeOf } from "#model/objects/time.ts"

type EvictionRequest = Extract<Request, { readonly subresource: "eviction" }>
interface Eviction {
  readonly context: ServerContext
  readonly request: EvictionRequest
  readonly deadline_ms: number
  readonly dryRun: boolean
  /** The client's preconditions on the pod. */
  readonly preconditions: Preconditions
}

const fail = (status: Status): Effect.Effect<never, ApiFailed> => Effect.fail(new ApiFailed({ status }))

/** Retries on conflict, up to `attempts_max` attempts. */
const retryOnConflict = <A>(
  { context: { draws }, request: { name, namespace } }: Eviction,
  attempt: (number: number) => Effect.Effect<A, ApiFailed>, attempts_max = limits.evictionAttempts_max
): Effect.Effect<A, ApiFailed> => Effect.gen(function* () {
  for (let number = 1; ; number++) {
    const result = yield* Effect.result(attempt(number))
    if (Result.isSuccess(result)) return result.success
    if (result.failure.status.reason !== "Conflict" || number === attempts_max) return yield* result.failure
    const jitter = 1 + limits.evictionJitter * draws.unit("api-server/eviction", `${namespace}/${name}`)
    yield* Effect.sleep(limits.evictionRetry_ms * jitter)
  }
})

const beingProcessed = (budget: string): Status =>
  budgetViolation(`The disruption budget ${budget} is still being processed by the server.`,
    limits.evictionRetryAfter_s)

const noDisruptionsMessage = ({ metadata: { name }, status }: Budget): string => {
  const { conditions = [], currentHealthy, desiredHealthy } = status
  const condition = conditions.find(({ type }) => type === "DisruptionAllowed")
  const message = condition?.status === "False" ? condition.message : ""
  const messagePrefix = `The disruption budget ${name} does not allow evicting pods currently`
  if (message !== "" && condition?.reason === "SyncFailed") return `${messagePrefix} because it failed sync: ${message}`
  if (currentHealthy <= desiredHealthy) {
    return `The disruption budget ${name} needs ${desiredHealthy} healthy pods and has ${currentHealthy} currently`
  }
  return message === "" ? messagePrefix : `${messagePrefix} (${condition?.reason}): ${message}`
}

/** The budget with one allowed disruption fewer, or the rejection. */
const chargeBudget = (budget: Budget, pod: string, now_ms: number): Budget | Status => {
  const { metadata: { generation, name }, status } = budget
  const { disruptedPods = {}, disruptionsAllowed, observedGeneration = 0 } = status
  if (observedGeneration < generation) return beingProcessed(name)
  if (Object.keys(disruptedPods).length > limits.disruptedPods_max) {
    return forbiddenTo("poddisruptionbudgets", name,
      "DisruptedPods map too big - too many evictions not confirmed by PDB controller")
  }
  if (disruptionsAllowed === 0) return budgetViolation(noDisruptionsMessage(budget))
  const remaining = disruptionsAllowed - 1
  const after = { ...status, disruptionsAllowed: remaining, disruptedPods: { ...disruptedPods, [pod]: timeOf(now_ms) } }
  return { ...budget, status: remaining > 0 ? after : withDisruptionAllowed(after, now_ms) }
}

/** Charges the eviction to the budget's current version. */
const chargeWithRetries = (eviction: Eviction, found: Budget, pod: string): Effect.Effect<void, ApiFailed> =>
  retryOnConflict(eviction, (number) => Effect.gen(function* () {
    const { context, deadline_ms, dryRun } = eviction
    const { name, namespace } = found.metadata
    const budget = number === 1 ? found
      : (yield* context.storage.get("poddisruptionbudgets", namespace, name, deadline_ms)) as Budget
    const after = chargeBudget(budget, pod, context.process.wall_ms())
    if (isStatus(after)) return yield* fail(after)
    if (dryRun) return
    yield* update(context, { verb: "update", resource: "poddisruptionbudgets", subresource: "status", namespace, name,
      object: after }, deadline_ms)
  }))

/**
 * Charges the pod's budget, unless the pod is not ready and the budget allows that; then it returns the budget's name.
 */
const checkBudget = (eviction: Eviction, pod: Pod): Effect.Effect<string | undefined, ApiFailed> =>
  Effect.gen(function* () {
    const { context, deadline_ms } = eviction
    const budgets = (yield* context.storage.list("poddisruptionbudgets", deadline_ms) as
      Effect.Effect<ReadonlyArray<Budget>, ApiFailed>).filter((one) => covers(one, pod.metadata))
    if (budgets.length > 1) {
      return yield* fail(plainError(
        "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support."))
    }
    const [budget] = budgets
    if (budget === undefined) return undefined
    const { metadata: { name }, spec: { unhealthyPodEvictionPolicy }, status } = budget
    const isBudgetMet = status.desiredHealthy > 0 && status.currentHealthy >= status.desiredHealthy
    if (!isReady(pod) && (unhealthyPodEvictionPolicy === "AlwaysAllow" || isBudgetMet)) return name
    yield* chargeWithRetries(eviction, budget, pod.metadata.name)
    return undefined
  })

const withDisruptionTarget = (pod: Pod, now_ms: number): Pod => {
  const condition: PodCondition = {
    type: "DisruptionTarget", status: "True", reason: "EvictionByEvictionAPI", message: "Eviction API: evicting",
    lastProbeTime: null, lastTransitionTime: timeOf(now_ms)
  }
  return { ...pod, status: { ...pod.status, conditions: withCondition(pod.status.conditions ?? [], condition) } }
}

/** Adds the DisruptionTarget condition and deletes the pod. With `expectedPod`, only that version is deleted. */
const markAndDelete = (eviction: Eviction, expectedPod?: Pod): Effect.Effect<void, ApiFailed> =>
  Effect.gen(function* () {
  const { context, deadline_ms, dryRun, request: { name, namespace, object: { deleteOptions = {} } } } = eviction
  const { gracePeriodSeconds, propagationPolicy } = deleteOptions as Pick<
    Extract<Request, { readonly verb: "delete" }>, "gracePeriodSeconds" | "propagationPolicy">
  let { preconditions } = eviction
  if (expectedPod !== undefined) preconditions =
    { resourceVersion: expectedPod.metadata.resourceVersion, ...preconditions }
  if (!dryRun) {
    const target = { resource: "pods", namespace, name, part: "status", dryRun, deadline_ms } as const
    const { revision } = yield* change(context, target, (existing) => existing === undefined ? notFound("pods", name)
      : checkDeletePreconditions(context, "pods", existing, preconditions)
        ?? withDisruptionTarget(existing as Pod, context.process.wall_ms()))
    const { resourceVersion } = preconditions
    if (resourceVersion !== undefined) preconditions = { ...preconditions, resourceVersion: `${revision}` }
  }
  yield* remove(context, { verb: "delete", resource: "pods", namespace, name, dryRun, preconditions,
    ...(gracePeriodSeconds === undefined ? {} : { gracePeriodSeconds }),
    ...(propagationPolicy === undefined ? {} : { propagationPolicy }) }, deadline_ms)
})

export const evict = (
  context: ServerContext, request: EvictionRequest, deadline_ms: number
): Effect.Effect<void, ApiFailed> => Effect.gen(function* () {
  const { name, namespace, object: { deleteOptions = {}, metadata = {} } } = request
  if (metadata.name !== name) return yield* fail(badRequest("name in URL does not match name in Eviction object"))
  const { preconditions = {} } = deleteOptions
  const eviction: Eviction = { context, request, deadline_ms, preconditions,
    dryRun: request.dryRun === true || (deleteOptions.dryRun ?? []).length > 0 }
  const isVersioned = preconditions.resourceVersion !== undefined
  /** Undefined if the pod was deleted without consulting a budget. */
  const pod = yield* retryOnConflict(eviction, () => Effect.gen(function* () {
    const found = (yield* context.storage.get("pods", namespace, name, deadline_ms)) as Pod
    if (isActive(found) && found.status.phase !== "Pending") return found
    // A Pending pod may have become ready meanwhile, hence the precondition.
    yield* markAndDelete(eviction, isActive(found) ? found : undefined)
    return undefined
  }), isVersioned ? 1 : limits.evictionAttempts_max)
  if (pod === undefined) return
  const unchargedBudget = yield* checkBudget(eviction, pod)
  yield* markAndDelete(eviction, unchargedBudget === undefined ? undefined : pod).pipe(Effect.mapError((failure) =>
    unchargedBudget !== undefined && !isVersioned && failure.status.reason === "Conflict"
      ? new ApiFailed({ status: beingProcessed(unchargedBudget) }) : failure))
})
