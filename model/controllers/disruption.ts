/**
 * disruption: computes how many pods a PodDisruptionBudget allows to be evicted. The chart is its committed lifecycle:
 * both the controller's counts and each eviction write to its status.
 *
 * States: absent, unobserved, allowing, exhausted, terminating, removed (initial: absent). The live states say whether
 *         an eviction would be granted.
 * Time:   none; a granted eviction whose pod is not deleted is forgotten after 2 minutes on the controller's clock.
 * Errors: a rejected request does not change the store.
 * Source: kubernetes apis/policy/validation; pkg/controller/disruption/disruption.go
 *         updatePdbStatus, failSafe; registry/core/pod/storage/eviction.go checkAndDecrement, v1.36.
 */
import { assign, setup } from "xstate"
import { absent, live, removed, terminating } from "#model/api-server/life.ts"
import { nothingRemembered, type ObjectEvent, remember, type Remembered } from "#model/api-server/object-laws.ts"
import { type ChangeRules, ofStatus, stages } from "#model/api-server/stages.ts"
import { areNatural, conditionOf, keepTheirTimes, observesInOrder } from "#model/api-server/status-laws.ts"
import type { PodDisruptionBudget as Budget } from "#model/objects/pod-disruption-budget.ts"

interface Observing {
  readonly observedGeneration?: number
}
type Grants = "unobserved" | "allowing" | "exhausted"
const grantsOf = ({ metadata, status }: Budget): Grants =>
  (status.observedGeneration ?? 0) !== metadata.generation ? "unobserved"
    : (status.disruptionsAllowed ?? 0) > 0 ? "allowing" : "exhausted"

/** disruptionsAllowed is at most currentHealthy minus desiredHealthy, and the DisruptionAllowed condition agrees. */
const isSafe = ({ status }: Budget): boolean => {
  const { conditions, currentHealthy = 0, desiredHealthy = 0, disruptionsAllowed = 0, expectedPods = 0,
    observedGeneration } = status
  const condition = conditionOf(conditions, "DisruptionAllowed")
  return areNatural(currentHealthy, desiredHealthy, disruptionsAllowed, expectedPods)
    && disruptionsAllowed <= Math.max(0, currentHealthy - desiredHealthy)
    && (condition === undefined ? disruptionsAllowed === 0 : (disruptionsAllowed > 0
      ? condition.status === "True" && condition.reason === "SufficientPods"
      : condition.status === "False" && (condition.reason === "InsufficientPods" || condition.reason === "SyncFailed"))
      && (condition as Observing).observedGeneration === observedGeneration)
}
/** Once the current generation is observed, desiredHealthy equals an integer minAvailable. */
const desiredMatchesSpec = ({ metadata, spec: { maxUnavailable, minAvailable }, status }: Budget): boolean =>
  typeof minAvailable !== "number" || maxUnavailable !== undefined || status.observedGeneration !== metadata.generation
    || conditionOf(status.conditions, "DisruptionAllowed")?.reason === "SyncFailed"
    || status.desiredHealthy === minAvailable
const isFresh = ({ status }: Budget): boolean => isSafe({ status } as Budget)
  && status.observedGeneration === undefined && (status.conditions ?? []).length === 0
  && Object.keys(status.disruptedPods ?? {}).length === 0

/** An eviction decrements disruptionsAllowed and records its pod in the same write. */
const permitsAreCounted = ({ status: before }: Budget, { status: now }: Budget): boolean => {
  const were = before.disruptedPods ?? {}
  const taken = Object.keys(now.disruptedPods ?? {})
    .filter((pod) => were[pod] !== now.disruptedPods![pod])
  return taken.length === 0
    || (taken.length === 1 && now.disruptionsAllowed === (before.disruptionsAllowed ?? 0) - 1)
}
const statusRules: ChangeRules<Budget> = [
  ["an eviction must add one pod to status.disruptedPods and lower disruptionsAllowed by one", permitsAreCounted],
  ["status.observedGeneration decreased, or is ahead of metadata.generation", (before, { metadata, status }) =>
    observesInOrder(before.status, status, metadata.generation)],
  ["a condition's lastTransitionTime changed although its status did not", (before, { status }) =>
    keepTheirTimes(before.status.conditions, status.conditions)]
]

const { becomes, createdAs, ends, seenAs } = stages<Budget, Grants>({
  stageOf: grantsOf, isFresh,
  isSound: [["status.disruptionsAllowed contradicts its pod counts or its DisruptionAllowed condition", isSafe]],
  mayBecome: [
    ["status.desiredHealthy differs from spec.minAvailable", (_before, budget) => desiredMatchesSpec(budget)],
    ...ofStatus(statusRules)
  ]
})

const podDisruptionBudget = setup({
  types: { context: {} as Remembered, events: {} as ObjectEvent },
  guards: {
    isCreated: createdAs("unobserved"),
    isSeenUnobserved: seenAs("unobserved"),
    isSeenAllowing: seenAs("allowing"),
    isSeenExhausted: seenAs("exhausted"),
    isUnobserved: becomes("unobserved"),
    isAllowing: becomes("allowing"),
    isExhausted: becomes("exhausted"),
    ...ends
  },
  actions: { remember: assign(({ event }) => remember(event)) }
}).createMachine({
  id: "podDisruptionBudget",
  context: nothingRemembered,
  initial: "absent",
  states: {
    absent: absent({ isCreated: "unobserved" }, {
      isSeenUnobserved: "unobserved", isSeenAllowing: "allowing", isSeenExhausted: "exhausted",
      isSeenTerminating: "terminating"
    }),
    unobserved: live("The status is of an earlier generation, so no eviction is granted.", {
      isUnobserved: "unobserved", isAllowing: "allowing", isExhausted: "exhausted"
    }),
    allowing: live("disruptionsAllowed is positive: more pods are healthy than required.", {
      isAllowing: "allowing", isExhausted: "exhausted", isUnobserved: "unobserved"
    }),
    exhausted: live("disruptionsAllowed is 0: no healthy pod can be spared, or the controller's sync failed.", {
      isExhausted: "exhausted", isAllowing: "allowing", isUnobserved: "unobserved"
    }),
    terminating,
    removed
  }
})

export const charts = { "disruption.podDisruptionBudget": podDisruptionBudget } as const
