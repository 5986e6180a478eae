/** Users create and delete PodDisruptionBudgets, and evict pods. */
import { Effect } from "effect"
import * as fc from "fast-check"
import { Client } from "#impl/client.ts"
import type { OperationOf } from "#model/events/operations.ts"
import type { PodDisruptionBudgetSpec } from "#model/objects/pod-disruption-budget.ts"
import { sendRequest, namespace, resolve, selectorLabel } from "#harness/generate/operations/objects.ts"
import { type Act, fields, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"

const likelihood = 0.25 // ASSUMED: the same as for Jobs and Deployments
/** Few workloads, so that evicted pods usually have a budget. */
const covered = ["web-0", "web-1", "shop-0"] as const
const budgetName = fc.constantFrom("budget-0", "budget-1")

type Demand = Pick<PodDisruptionBudgetSpec, "maxUnavailable" | "minAvailable">
/** Most values allow at least one eviction. */
const demand = fc.constantFrom<Demand>({ maxUnavailable: 1 }, { maxUnavailable: 1 }, { maxUnavailable: 2 },
  { maxUnavailable: 2 }, { maxUnavailable: "50%" }, { minAvailable: 1 }, { minAvailable: 1 }, { minAvailable: "50%" },
  { maxUnavailable: 0 }, {})
/** Sometimes two budgets select the same pods, or one budget selects pods of several controllers. */
const selector = fc.constantFrom<PodDisruptionBudgetSpec["selector"]>(
  ...[...covered, ...covered].map((name) => ({ matchLabels: { [selectorLabel]: name } })), {})
const policy = fc.constantFrom<PodDisruptionBudgetSpec["unhealthyPodEvictionPolicy"]>(undefined, undefined,
  "AlwaysAllow", "IfHealthyBudget")

const spec: fc.Arbitrary<PodDisruptionBudgetSpec> = fc.tuple(demand, selector, policy).map(
  ([requested, chosen, unhealthyPodEvictionPolicy]) => ({
    ...requested, selector: chosen!, ...(unhealthyPodEvictionPolicy === undefined ? {} : { unhealthyPodEvictionPolicy })
  }))

const plainer = (operation: OperationOf<"budget.create">): ReadonlyArray<OperationOf<"budget.create">> => {
  const { selector: chosen, ...rest } = operation.spec
  const plainest: PodDisruptionBudgetSpec = { minAvailable: 1, selector: chosen! }
  const { unhealthyPodEvictionPolicy, ...without } = rest
  return [plainest, ...(unhealthyPodEvictionPolicy === undefined ? [] : [{ ...without, selector: chosen! }])]
    .filter((one) => JSON.stringify(one).length < JSON.stringify(operation.spec).length)
    .map((simpler) => ({ ...operation, spec: simpler }))
}

const evict = (pod: string): Act => sendRequest((client) => client.evict(namespace, pod))
/** Evicts all pods of a workload concurrently. Each eviction succeeds or fails by itself. */
const evictAll = (set: string): Act => Effect.gen(function*() {
  const { items } = yield* (yield* Client).list("pods", { namespace, labelSelector: `${selectorLabel}=${set}` })
  yield* Effect.forEach(items, ({ metadata }) => Effect.result(evict(metadata.name)),
    { concurrency: "unbounded", discard: true })
})

export const budgetOperation: OperationKinds<"budget.create" | "budget.delete" | "pod.evict"> = {
  "budget.create": {
    weight: 4, likelihood,
    generate: () => fields("budget.create", { name: budgetName, spec }),
    act: ({ name, spec: requested }) => sendRequest((client) => client.create("poddisruptionbudgets",
      { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { name, namespace }, spec: requested })),
    simpler: plainer
  },
  "budget.delete": {
    weight: 1, needs: "operation:budget.create",
    generate: () => fields("budget.delete", { name: budgetName }),
    act: ({ name }) => sendRequest((client) => client.delete("poddisruptionbudgets", namespace, name))
  },
  "pod.evict": {
    weight: 12, needs: "operation:budget.create",
    generate: () => fields("pod.evict", { name: fc.tuple(fc.constantFrom(...covered), fc.constantFrom("", "", "/0",
      "/1"))
      .map(([set, place]) => `${set}${place}`) }),
    act: ({ name }) => name.includes("/") ? Effect.flatMap(resolve(name), evict) : evictAll(name)
  }
}
