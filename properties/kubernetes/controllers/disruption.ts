/**
 * Properties of the disruption controller and of evictions. A "permit" is a pod's entry in status.disruptedPods.
 *
 * Evicting a pod that is not ready, is already terminating, or is covered by no PodDisruptionBudget or by several needs
 * no permit. Deletions, preemption, taints and kubelets bypass budgets.
 * Source: pkg/registry/core/pod/storage/eviction.go, v1.36; invariants 103, 104.
 */
import { targetOf } from "#model/controllers/disruption/stale-condition/decision.ts"
import { keyOf } from "#model/kinds.ts"
import { ownValue } from "#model/objects/own.ts"
import { covers, type PodDisruptionBudget as Budget } from "#model/objects/pod-disruption-budget.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive, isReady } from "#model/pod/phase.ts"
import { isLongPast } from "#properties/kubernetes/controller/expiry.ts"
import { budgetController, conditionController } from "#properties/kubernetes/controllers/disruption/component.ts"
import { request_ms, sync_ms } from "#properties/framework/history/bounds.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { backTo } from "#properties/framework/history/versioned.ts"
import {
  about,
  always,
  type Exemption,
  type Property,
  sharing,
  sometimes,
  type Traits
} from "#properties/framework/property.ts"
import { allowed, prompt, settled } from "#properties/framework/specification/checks.ts"

const isEvicted = (pod: Pod): boolean =>
  targetOf(pod)?.status === "True" && targetOf(pod)!.reason === "EvictionByEvictionAPI"

const budgetsOf = (now: Stored, { metadata }: Pod): ReadonlyArray<Budget> =>
  now.poddisruptionbudgets.by("namespace", metadata.namespace).filter((budget) => covers(budget, metadata))

const newlyCovered: Exemption = {
  name: "newly-covered",
  reason: "An eviction looks for budgets before it writes the pod, and a budget may begin to cover the pod in between."
}

const evictionIsRecorded = always({
  id: "disruption.eviction-consumes-budget",
  says: "evicting a Ready pod that a PodDisruptionBudget covers records the pod in disruptedPods first",
  invariants: [103, 104],
  each: "pods.updated",
  needs: ["poddisruptionbudgets", "times"],
  while: (pod, { now, previous }) =>
    isEvicted(pod) &&
    !isEvicted(previous) &&
    isActive(previous) &&
    isReady(previous) &&
    previous.status.phase === "Running" &&
    budgetsOf(now, previous).length === 1,
  check: (pod, { at_ms, history, line, now, previous }) => {
    const budget = budgetsOf(now, previous)[0]!
    const evictions = history.requests
      .of(line)
      .filter((request) => request.event.subresource === "eviction" && !isLongPast(history, request.at_ms, at_ms))
    // Not every trace shows when the eviction was requested.
    const began_ms = Math.min(
      history.origins.requestedAt_ms(line) - request_ms,
      ...evictions.map((request) => request.at_ms)
    )
    const budgetsSince = (from_ms: number): ReadonlyArray<Budget | undefined> =>
      Array.from(
        backTo(now.poddisruptionbudgets.history(keyOf(budget)), (version) => version.at_ms < from_ms),
        ({ object }) => object
      )
    if (budgetsSince(began_ms - sync_ms).some((state) => ownValue(state?.status.disruptedPods, pod.metadata.name)))
      return true
    const pods = [...backTo(now.pods.history(keyOf(pod)), (version) => version.at_ms < began_ms)]
    const wasCovered = budgetsSince(began_ms).every((state) =>
      pods.every(({ object }) => state && object && covers(state, object.metadata))
    )
    if (!wasCovered || now.poddisruptionbudgets.first(budget.metadata.uid)!.at_ms >= began_ms) return newlyCovered
    return about([pod, budget], `was evicted without an entry in the disruptedPods of ${budget.metadata.name}`)
  }
})

const newEntries = (budget: Budget, previous: Budget): ReadonlyArray<string> =>
  Object.keys(budget.status.disruptedPods ?? {}).filter((pod) => !ownValue(previous.status.disruptedPods, pod))

const evictionsAreBounded = always({
  id: "disruption.disruptions-allowed-bounded",
  says: "a PodDisruptionBudget allows an eviction only while currentHealthy exceeds desiredHealthy",
  invariants: [103, 104],
  each: "poddisruptionbudgets.updated",
  while: (budget, { previous }) => newEntries(budget, previous).length > 0,
  check: (budget, { previous }) => {
    const { currentHealthy = 0, desiredHealthy = 0, disruptionsAllowed = 0, observedGeneration } = previous.status
    const taken = newEntries(budget, previous)
    return (
      (Math.min(disruptionsAllowed, currentHealthy - desiredHealthy) >= taken.length &&
        observedGeneration === previous.metadata.generation) ||
      `allowed evicting ${taken.join()} with currentHealthy ${currentHealthy}, desiredHealthy ${desiredHealthy}, ` +
        `disruptionsAllowed ${disruptionsAllowed} and observedGeneration ${observedGeneration}`
    )
  }
})

const traits: Traits = { releasedBy: ["poddisruptionbudgets/status"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  evictionIsRecorded,
  evictionsAreBounded,
  allowed(budgetController, {
    id: "disruption.status-matches-recent-pods",
    aliases: ["disruption.disrupted-pod-entry-kept", "disruption.sync-failure-justified"],
    says: "a PodDisruptionBudget's counts and disruptedPods follow from its pods, or it reports why it has no counts",
    invariants: [103, 104],
    conditions: { "status.written": "all" }
  }),
  prompt(budgetController, {
    id: "disruption.generation-observed",
    aliases: ["disruption.disrupted-pod-entry-removed"],
    says: "a PodDisruptionBudget's status follows its spec, its pods and the expiry of an entry within seconds",
    invariants: [104],
    work: { status: "status.written", expiry: "status.written" }
  }),
  settled(budgetController, {
    id: "disruption.status-converges",
    says: "at quiescence a PodDisruptionBudget's status matches its pods",
    invariants: [103]
  }),
  allowed(conditionController, {
    id: "disruption.stale-condition-not-cleared-early",
    says: "the disruption controller resets a pod's DisruptionTarget condition only after two minutes",
    conditions: { "condition.reset": "all" }
  }),
  prompt(conditionController, {
    id: "disruption.stale-condition-cleared",
    says: "the DisruptionTarget condition of a pod that is not deleted is reset within seconds after two minutes",
    work: { reset: "condition.reset" }
  })
])

export const situations: ReadonlyArray<Property> = [
  sometimes({
    id: "disruption.budget-exhausted",
    says: "evictions exhaust a PodDisruptionBudget",
    each: "poddisruptionbudgets.updated",
    while: ({ status }, { previous }) =>
      status.disruptionsAllowed === 0 &&
      (previous.status.disruptionsAllowed ?? 0) > 0 &&
      Object.keys(status.disruptedPods ?? {}).length > 0
  }),
  sometimes({
    id: "disruption.budget-recovered",
    says: "a PodDisruptionBudget's disruptionsAllowed rises from 0",
    each: "poddisruptionbudgets.updated",
    while: ({ status }, { previous }) =>
      (status.disruptionsAllowed ?? 0) > 0 &&
      previous.status.observedGeneration !== undefined &&
      previous.status.disruptionsAllowed === 0
  })
]
