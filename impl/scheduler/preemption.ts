/**
 * DefaultPreemption: pure functions that choose a node and victims for an unschedulable pod.
 *
 * Source: plugins/defaultpreemption/default_preemption.go, framework/preemption/preemption.go, v1.36.
 * Deviates: Preemption has no extenders and treats pods of a pod group like any others. No property sees this, because
 * by default kube-scheduler has no extenders, and the feature gate of pod groups is off.
 */
import { reasonsOf, fitErrorMessage } from "#impl/scheduler/condition.ts"
import type { Rejection } from "#impl/scheduler/framework.ts"
import { addPod, copyOf, type NodeInfo, type PodInfo, removePod } from "#impl/scheduler/node-info.ts"
import type { PodFilters, Unplaced } from "#impl/scheduler/placement.ts"
import * as limits from "#model/limits/scheduler.ts"
import { isEmptySelector } from "#model/objects/label-selector.ts"
import { ownValue } from "#model/objects/own.ts"
import type { Pod } from "#model/objects/pod.ts"
import { covers, type PodDisruptionBudget as Budget } from "#model/objects/pod-disruption-budget.ts"
import { millisOf } from "#model/objects/time.ts"

export interface Candidate {
  readonly node: NodeInfo
  /** The most important first. */
  readonly victims: ReadonlyArray<PodInfo>
  /** The number of victims whose deletion violates a PodDisruptionBudget. */
  readonly violations: number
}
export type Preemption =
  | { readonly kind: "chosen"; readonly candidate: Candidate }
  /** `message` goes into the PodScheduled condition. "none" ends an existing nomination; "waits" keeps it. */
  | { readonly kind: "none" | "waits"; readonly message: string }

export interface PreemptionInput {
  readonly podFilters: PodFilters
  readonly placement: Unplaced
  readonly budgets: ReadonlyArray<Budget>
  /** Returns the index at which the search starts, given the number of nodes to search. */
  readonly offset: (nodes: number) => number
  readonly now_ms: number
}

const isTerminatingByPreemption = ({ metadata, status }: Pod): boolean => metadata.deletionTimestamp !== undefined &&
  status.conditions?.find(({ type }) => type === "DisruptionTarget")?.reason === "PreemptionByScheduler"

/** Why the pod may not preempt now. */
const checkEligibility = ({ pod, priority }: PodInfo, rejections: Unplaced["rejections"]): string | undefined => {
  if (pod.spec.preemptionPolicy === "Never") return "not eligible due to preemptionPolicy=Never."
  const { nominatedNodeName: name = "" } = pod.status
  if (name === "") return undefined
  for (const [node, { isUnresolvable }] of rejections) {
    if (node.name !== name || isUnresolvable) continue
    for (const other of node.pods.values()) {
      if (other.priority < priority && isTerminatingByPreemption(other.pod)) {
        return "not eligible due to a terminating pod on the nominated node."
      }
    }
  }
  return undefined
}

/** A pod that has not started counts as starting now. */
const startOf = ({ pod }: PodInfo, now_ms: number): number =>
  pod.status.startTime === undefined ? now_ms : millisOf(pod.status.startTime)
const byImportance = (now_ms: number) => (a: PodInfo, b: PodInfo): number =>
  b.priority - a.priority || startOf(a, now_ms) - startOf(b, now_ms)

/** Splits the victims, in order, by whether they exceed the disruptionsAllowed of a PodDisruptionBudget. */
export const splitByViolation = (
  victims: ReadonlyArray<PodInfo>, budgets: ReadonlyArray<Budget>
): { readonly violating: ReadonlyArray<PodInfo>; readonly others: ReadonlyArray<PodInfo> } => {
  const allowed = budgets.map(({ status }) => status.disruptionsAllowed)
  const violating = new Set<PodInfo>()
  for (const victim of victims) {
    const { metadata } = victim.pod
    // A pod without labels counts against no budget, even one whose selector matches it.
    if (Object.keys(metadata.labels ?? {}).length === 0) continue
    budgets.forEach((budget, i) => {
      // In preemption, an empty selector matches no pod.
      if (!covers(budget, metadata) || isEmptySelector(budget.spec.selector!)) return
      // The API server has already subtracted the pods in disruptedPods.
      if (ownValue(budget.status.disruptedPods, metadata.name) !== undefined) return
      if (--allowed[i]! < 0) violating.add(victim)
    })
  }
  const others = victims.filter((one) => !violating.has(one))
  return { violating: victims.filter((one) => violating.has(one)), others }
}

const noVictims: Rejection = { reasons: ["No preemption victims found for incoming pod"], isUnresolvable: true }
const notHelpful: Rejection = { reasons: ["Preemption is not helpful for scheduling"], isUnresolvable: true }

/** Removes all lower-priority pods, then reprieves as many as possible, the most important first. */
export const victimsOn = (
  node: NodeInfo, { budgets, podFilters, now_ms }: Pick<PreemptionInput, "budgets" | "podFilters" | "now_ms">
): Candidate | Rejection => {
  const lowerPriorityPods = [...node.pods.values()].filter(({ priority }) => priority < podFilters.pod.priority)
  if (lowerPriorityPods.length === 0) return noVictims
  const trialNode = copyOf(node)
  const runFilters = (): Rejection | undefined => podFilters.withNode(node, trialNode).runFilters(trialNode)
  for (const pod of lowerPriorityPods) removePod(trialNode, pod)
  const rejection = runFilters()
  if (rejection !== undefined) return rejection
  const { others, violating } = splitByViolation(lowerPriorityPods.toSorted(byImportance(now_ms)), budgets)
  const reprieve = (pod: PodInfo): boolean => {
    addPod(trialNode, pod)
    if (runFilters() === undefined) return true
    removePod(trialNode, pod)
    return false
  }
  const violatingVictims = violating.filter((pod) => !reprieve(pod))
  const victims = [...violatingVictims, ...others.filter((pod) => !reprieve(pod))]
  return { node, victims: victims.toSorted(byImportance(now_ms)), violations: violatingVictims.length }
}

/**
 * Sort key, lowest first: PodDisruptionBudget violations, highest victim priority, sum of priorities, number of
 * victims, and how long the top-priority victims have run.
 */
const cost = ({ victims, violations }: Candidate, now_ms: number): ReadonlyArray<number> => {
  const top = victims[0]!.priority
  const earliest = Math.min(...victims.filter(({ priority }) => priority === top).map((pod) => startOf(pod, now_ms)))
  // Adding 2^31 makes every priority non-negative, so more victims never look cheaper.
  const sum = victims.reduce((total, { priority }) => total + priority + 2 ** 31, 0)
  return [violations, top, sum, victims.length, -earliest]
}
/** Lexicographic comparison; false for equal costs. */
const isCheaper = (a: ReadonlyArray<number>, b: ReadonlyArray<number>): boolean => {
  const i = a.findIndex((value, place) => value !== b[place])
  return a[i]! < b[i]!
}
export const cheapest = (candidates: ReadonlyArray<Candidate>, now_ms: number): Candidate =>
  candidates.reduce((best, one) => isCheaper(cost(one, now_ms), cost(best, now_ms)) ? one : best)

export const preempt = (input: PreemptionInput): Preemption => {
  const { podFilters, now_ms, offset, placement: { nodes, rejections } } = input
  const reason = checkEligibility(podFilters.pod, rejections)
  if (reason !== undefined) return { kind: "waits", message: `preemption: ${reason}` }
  const potentialNodes = [...rejections].filter(([, { isUnresolvable }]) => !isUnresolvable).map(([node]) => node)
  const candidates_max = Math.min(potentialNodes.length, Math.max(limits.preemptionCandidates_min,
    Math.floor(potentialNodes.length * limits.preemptionCandidatesPercent_min / 100)))
  const start = potentialNodes.length === 0 ? 0 : offset(potentialNodes.length)
  const candidates: Array<Candidate> = []
  const reasons: Array<Rejection> = Array.from({ length: nodes - potentialNodes.length }, () => notHelpful)
  for (let i = 0; i < potentialNodes.length; i++) {
    const result = victimsOn(potentialNodes[(start + i) % potentialNodes.length]!, input)
    if (!("victims" in result)) reasons.push(result)
    else if (candidates.push(result) >= candidates_max && candidates.some(({ violations }) => violations === 0)) break
  }
  return candidates.length > 0 ? { kind: "chosen", candidate: cheapest(candidates, now_ms) }
    : { kind: "none", message: `preemption: ${fitErrorMessage(nodes, reasonsOf(reasons))}` }
}
