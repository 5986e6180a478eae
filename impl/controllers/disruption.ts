/**
 * disruption: computes how many pods of a PodDisruptionBudget may be evicted. Spec: model/controllers/disruption.ts.
 *
 * Evictions write the same status. Both writers use a resourceVersion precondition and read again after a conflict, so
 * a stale count never overwrites a granted eviction.
 * Source: pkg/controller/disruption/disruption.go, v1.36.
 * Deviates: A pod that several budgets cover always wakes the first one in the cache. getPdbForPod picks any of them
 * for each event. (row budget-of-shared-pod)
 */
import { Effect } from "effect"
import { type ApiError, messageOf } from "#impl/client/errors.ts"
import { controller as make, type Seen, type Services, together } from "#impl/controller.ts"
import type * as kit from "#impl/controller.ts"
import type { Sync } from "#impl/controller/sync.ts"
import { needsScale, computeStatus } from "#impl/controllers/disruption/counts.ts"
import { type Discover, scaleOf, type Uncounted } from "#impl/controllers/disruption/scales.ts"
import { limitOf } from "#impl/limits.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import { keyOf } from "#model/kinds.ts"
import { definitions } from "#model/kinds/catalogue.ts"
import * as limits from "#model/limits/controllers/disruption.ts"
import { asDefinition, isEstablished } from "#model/objects/custom-resource-definition.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod, PodCondition } from "#model/objects/pod.ts"
import { isActive } from "#model/objects/pod/phase.ts"
import {
  type PodDisruptionBudget as Budget, withDisruptionAllowed
} from "#model/objects/pod-disruption-budget.ts"
import { millisOf, timeOf } from "#model/objects/time.ts"
import * as selection from "#impl/controllers/disruption/selection.ts"

type Status = Budget["status"]

export interface Parts extends kit.Parts {
  /** Writes the computed status. */
  readonly report: (
    sync: Sync<"poddisruptionbudgets">, status: Status, client: Services["client"]
  ) => Effect.Effect<unknown, ApiError>
  /** The scale of an owner that the store lacks or that is not simulated, as in a cluster from a snapshot. */
  readonly assumedScale: (uid: string) => number | undefined
}
type OwnParts = Pick<Parts, "assumedScale" | "report">
type SyncInput = Seen<"poddisruptionbudgets", never, OwnParts>

const act = (served: ReadonlyArray<string>) => (
  sync: Sync<"poddisruptionbudgets">, { object: budget, parts, view, wall_ms }: SyncInput,
  { client, informers, process }: Services
): Effect.Effect<number | undefined, ApiError> => {
  const discover: Discover = () =>
    served.includes(definitions) ? [...informers.of(definitions).values()].map(asDefinition).filter(isEstablished) : []
  let began = false
  const report = (status: Status): Effect.Effect<unknown, ApiError> => Effect.suspend(() => {
    if (equal(status, budget.status)) return Effect.void
    if (!began) sync.plan([], true, true)
    began = true
    return parts.report(sync, status, client)
  })
  /** Sets disruptionsAllowed to 0 when the sync fails with anything but a conflict. */
  const failSafe = (error: ApiError | Uncounted): Effect.Effect<undefined, ApiError> =>
    error._tag === "Conflict" ? Effect.fail(error)
      : Effect.as(report(withDisruptionAllowed({ ...budget.status, disruptionsAllowed: 0 }, wall_ms,
        error._tag === "Uncounted" ? error.message : messageOf(error))), undefined)
  return Effect.gen(function* () {
    const pods = selection.podsOf(view, budget)
    const expected = needsScale(budget) ? yield* scaleOf(pods, view, client, discover, parts.assumedScale)
      : pods.length
    const { again_ms, status } = computeStatus(budget, pods, expected, wall_ms, limitOf(process))
    yield* report(status)
    return again_ms
  }).pipe(Effect.catch(failSafe))
}

const name = "disruption-controller"

const budgets = (served: ReadonlyArray<string>) => make<"poddisruptionbudgets", never, OwnParts>(name, {
  queue: "disruption", of: "poddisruptionbudgets", workers: limits.workers,
  also: {
    // A pod wakes only one of the budgets that cover its new state (getPdbForPod), and a change of a scale wakes none.
    pods: (pod, view) => selection.budgetsOf(view, pod.metadata).slice(0, 1).map(keyOf),
    replicasets: () => [],
    deployments: () => []
  },
  parts: { report: (sync, status) => sync.put(status), assumedScale: () => undefined }, act: act(served)
})

/** The DisruptionTarget condition of a pod that is still active, unless the kubelet set it and will act on it. */
const disruptionTargetOf = (pod: Pod): PodCondition | undefined =>
  !isActive(pod) ? undefined : pod.status.conditions?.find(({ reason, status, type }) =>
      type === "DisruptionTarget" && status === "True" && reason !== "TerminationByKubelet")

const staleConditions = make<"pods">(name, {
  queue: "stale_pod_disruption", of: "pods", wakes: (pod) =>
    disruptionTargetOf(pod) !== undefined, workers: limits.workers,
  parts: {}, act: (_, { object: pod, wall_ms }, { client, process }) => Effect.suspend(() => {
    const condition = disruptionTargetOf(pod)
    if (condition === undefined) return Effect.succeed(undefined)
    const changed_ms = condition.lastTransitionTime ? millisOf(condition.lastTransitionTime) : 0
    const staleIn_ms = changed_ms + limitOf(process)("staleCondition_ms") - wall_ms
    if (staleIn_ms > 0) return Effect.succeed(staleIn_ms)
    const conditions = pod.status.conditions!.map((one): PodCondition => one !== condition ? one : {
      type: one.type, status: "False", observedGeneration: pod.metadata.generation, lastProbeTime: null,
      lastTransitionTime: timeOf(wall_ms)
    })
    return Effect.as(client.updateStatus("pods", { ...pod, status: { ...pod.status, conditions } }), undefined)
  })
})

export const controller = (replaced: Partial<Parts> = {}, served: ReadonlyArray<string> = []): Controller =>
  together(budgets(served)(replaced), staleConditions())
