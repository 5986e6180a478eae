/**
 * Each write of a scheduler follows model/scheduler/decision.ts in its view. A property names its conditions.
 *
 * The component's watch checks each write once, in the exact or the newest view. Unlike a controller, a scheduler also
 * counts pods that only its later requests show. So a write that fails there is checked again: in the other views that
 * differ in what the conditions read, and then with hindsight.
 */
import { hasClaims } from "#model/controllers/volume-protection.ts"
import type { Pod } from "#model/objects/pod.ts"
import { claimsOf } from "#model/objects/volume-constants.ts"
import { hasAffinity, mustSpread } from "#model/scheduler/binding-rules.ts"
import { isExclusive } from "#model/scheduler/claims.ts"
import { rules } from "#model/scheduler/decision.ts"
import { nodeOf, priorityOf, toleratesCordon } from "#model/scheduler/fit.ts"
import {
  avoidEachOther,
  countsFor,
  isAvoidedBy,
  matchesAffinity,
  usesHostPorts
} from "#model/scheduler/inter-pod-constraints.ts"
import { anyNamespace } from "#model/scheduler/namespaces.ts"
import { hasAntiAffinity, isPlaced, isWaiting, type Requirement, type View, type Write } from "#model/scheduler/view.ts"
import { stateCondition } from "#model/specification.ts"
import type { History } from "#properties/framework/history.ts"
import { refOf } from "#properties/framework/object-ref.ts"
import type { Exemption, Invariants, Property } from "#properties/framework/property.ts"
import type { Mismatch } from "#properties/framework/property/violation.ts"
import type { Need } from "#properties/framework/required-events.ts"
import { inOneLine } from "#properties/framework/specification/mismatches.ts"
import {
  besideCounted,
  inSomeOrder,
  onItsNode,
  type Searcher,
  withNominees
} from "#properties/kubernetes/scheduler/binding-views.ts"
import { scheduler } from "#properties/kubernetes/scheduler/component.ts"
import { Constraints } from "#properties/framework/obstacles/constraints.ts"
import { type Decision, Decisions } from "#properties/kubernetes/scheduler/decisions.ts"
import { decisionRule, type Hindsight, type Judgement } from "#properties/kubernetes/scheduler/hindsight.ts"
import { podsInFlight } from "#properties/kubernetes/scheduler/placement-order.ts"
import { exemptionOfFailure, inSomeView, subjectsOf } from "#properties/kubernetes/scheduler/views.ts"
import { erased } from "#properties/framework/specification/checks.ts"
import { watchOf } from "#properties/framework/specification/watch.ts"
import { WaivedConditions } from "#properties/framework/specification/waived-conditions.ts"
import { isProblem, type Problem, textOf, type UnmetConditions } from "#properties/kubernetes/scheduler/problem.ts"

interface Rule<Type extends Write["type"]> {
  readonly id: string
  readonly says: string
  readonly invariants: Invariants
  /** The resources that it reads beside pods and nodes. */
  readonly needs?: ReadonlyArray<Need>
  readonly conditions: ReadonlyArray<(keyof (typeof rules)[Type] & string) | typeof stateCondition>
  /** False if the conditions have nothing to decide, so that the write is no case. */
  readonly appliesTo?: (decision: Decision, history: History) => boolean
  readonly search: Searcher
}

const writtenFields: Readonly<Record<Write["type"], string>> = {
  "pod.bound": "spec.nodeName",
  "status.written": "status",
  "victim.deleted": "metadata.deletionTimestamp"
}

const unmetConditions = (problems: ReadonlyArray<{ name: string; found: string }>): UnmetConditions => ({
  conditions: problems.map(({ name }) => name),
  found: problems.map(({ found, name }) => `${found} (condition ${name})`).join(", and ")
})

const checked = <Type extends Write["type"]>(type: Type, rule: Rule<Type>): Property => {
  const { appliesTo, id, invariants, needs = [], says, search } = rule
  const conditions: ReadonlyArray<string> = rule.conditions
  const requirements = rules[type] as unknown as Readonly<Record<string, Requirement<Write>>>
  const problemsWith =
    (names: ReadonlyArray<string>) =>
    (view: View, write: Write): UnmetConditions | undefined => {
      if (names.includes(stateCondition) && !isWaiting(view.pod))
        return unmetConditions([
          { name: stateCondition, found: "was reported on, but does not wait for this scheduler" }
        ])
      const problems = names.flatMap((name) => {
        const found = requirements[name]?.problem(view, write)
        return found === undefined ? [] : { name, found }
      })
      return problems.length === 0 ? undefined : unmetConditions(problems)
    }
  const mismatchesOf = ({ pod, write }: Decision, problem: Problem): ReadonlyArray<Mismatch> => {
    const named = typeof problem === "string" ? conditions.slice(0, 1) : problem.conditions
    return named.map((condition) => {
      const expected = inOneLine(requirements[condition]?.requires ?? says)
      return { condition, object: refOf(pod), field: writtenFields[write.type], found: textOf(problem), expected }
    })
  }
  const bearsOnIt = new Set([...conditions, stateCondition, "hasSubject"])
  const property = decisionRule({
    id: `scheduler.${id}`,
    says,
    invariants,
    needs,
    mismatchesOf,
    make: (history) => {
      const decisions = history.part(Decisions)
      const waived = history.part(WaivedConditions)
      const watch = watchOf(history, erased(scheduler), `scheduler.${id}`)
      const { find, isFinal, onDecision } = search(history)
      const judge = (decision: Decision, hindsight: Hindsight | undefined): Judgement => {
        const verdict = hindsight === undefined ? watch.verdictAt(decision.line) : undefined
        if (verdict && "unmet" in verdict && !verdict.unmet.some(({ condition }) => bearsOnIt.has(condition))) {
          return decision.cycle?.isProvisional === true && type === "pod.bound" ? podsInFlight : true
        }
        const required = conditions.filter((name) => !waived.has(`scheduler.${id}`, name))
        let result = find(decision, hindsight, problemsWith(required))
        if (result === true && required.length < conditions.length) {
          result = find(decision, hindsight, problemsWith(conditions.filter((name) => !required.includes(name))))
        }
        if (!isProblem(result)) return result
        const found = describe(decision, textOf(result))
        return typeof result === "string" ? found : { ...result, found }
      }
      const decisionAt = (line: Decision["line"]): Decision | undefined => {
        watch.rethrow()
        const decision = decisions.at(line)
        const applies = decision?.write.type === type && appliesTo?.(decision, history) !== false
        onDecision?.(line, applies ? decision : undefined)
        return applies ? decision : undefined
      }
      return { decisionAt, judge, isFinal }
    }
  })
  return { ...property, conditions: { [type]: conditions } }
}

const describe = ({ write }: Decision, problem: string): string => {
  if (write.type === "pod.bound") return `was bound to ${write.node}, ${problem}`
  return write.type === "victim.deleted" ? `was deleted by the scheduler, ${problem}` : problem
}

const binding = (rule: Rule<"pod.bound">): Property => checked("pod.bound", rule)
const bindingBesideAllPods = (rule: Rule<"pod.bound">): Property => ({ ...binding(rule), acrossNamespaces: true })
const isOnSameNode = (_: Pod, other: Pod, node: string): boolean => nodeOf(other) === node
const ofVolumes: ReadonlyArray<Need> = ["persistentvolumeclaims", "persistentvolumes"]

const nodeFilters: ReadonlyArray<Property> = [
  binding({
    id: "bound-node-exists",
    says: "the scheduler binds a pod only to a node that exists in its view",
    invariants: [65],
    conditions: ["nodeExists"],
    search: onItsNode(() => false, { reportsAbsence: true })
  }),
  binding({
    id: "cordon-respected",
    says: "the scheduler binds a pod to an unschedulable node only if the pod tolerates that",
    invariants: [65],
    conditions: ["respectsCordon"],
    appliesTo: ({ pod }, history) => history.part(Constraints).hasCordonedNode && !toleratesCordon(pod),
    search: onItsNode(() => false)
  }),
  binding({
    id: "taints-respected",
    says: "the scheduler binds a pod only to a node whose NoSchedule and NoExecute taints it tolerates",
    invariants: [65],
    conditions: ["toleratesTaints"],
    appliesTo: (_, history) => history.part(Constraints).hasTaintedNode,
    search: onItsNode(() => false)
  }),
  binding({
    id: "node-affinity-respected",
    says: "the scheduler binds a pod only to a node that matches its nodeSelector and its required node affinity",
    invariants: [65],
    conditions: ["matchesNodeAffinity"],
    appliesTo: ({ pod: { spec } }) =>
      spec.nodeSelector !== undefined ||
      spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution !== undefined,
    search: onItsNode(() => false)
  }),
  binding({
    id: "no-overcommit",
    says: "the scheduler binds a pod only to a node whose allocatable resources suffice for it and the pods there",
    invariants: [53],
    conditions: ["hasCapacity"],
    search: onItsNode(isOnSameNode)
  }),
  binding({
    id: "host-ports-respected",
    says: "the scheduler binds a pod only to a node on which its host ports are free",
    invariants: [65],
    conditions: ["hasFreePorts"],
    appliesTo: ({ pod }) => usesHostPorts(pod),
    search: onItsNode(isOnSameNode)
  })
]

/** A simulated cycle has one view, in which the properties above check the same. */
export const boundNodeIsFeasible: Property = bindingBesideAllPods({
  id: "bound-node-feasible",
  says: "in one view, the node of a binding exists, matches the pod and has capacity for it",
  invariants: [53, 65],
  conditions: ["nodeExists", "respectsCordon", "toleratesTaints", "matchesNodeAffinity", "hasCapacity"],
  search: onItsNode(isOnSameNode, { reportsAbsence: true })
})

const interPodFilters: ReadonlyArray<Property> = [
  binding({
    id: "pod-anti-affinity-respected",
    says: "the scheduler binds no pod to a domain that its required anti-affinity, or that of a pod there, excludes",
    invariants: [66],
    conditions: ["respectsAntiAffinity"],
    appliesTo: ({ pod }, history) =>
      hasAntiAffinity(pod) ||
      history
        .part(Constraints)
        .antiAffineIn(history.now.pods)
        .some((other) => isPlaced(other) && isAvoidedBy(pod, other, anyNamespace)),
    search: besideCounted((pod, other) => avoidEachOther(pod, other, anyNamespace))
  }),
  bindingBesideAllPods({
    id: "pod-affinity-respected",
    says:
      "the scheduler binds a pod only to a domain that has the pods of its required affinity, " +
      "unless none exists yet and the pod matches its own terms",
    invariants: [66],
    conditions: ["respectsAffinity"],
    appliesTo: ({ pod }) => hasAffinity(pod),
    search: inSomeOrder((pod, other) => matchesAffinity(pod, other, anyNamespace))
  }),
  binding({
    id: "topology-spread-respected",
    says:
      "the scheduler binds a pod only to a domain in which it stays within the maxSkew of its " +
      "DoNotSchedule constraints",
    invariants: [66],
    conditions: ["respectsSpread"],
    appliesTo: ({ pod }) => mustSpread(pod),
    search: inSomeOrder(countsFor)
  }),
  binding({
    id: "nomination-respected",
    says: "the scheduler binds a pod only where it also fits beside the nominated pods of equal or higher priority",
    invariants: [67],
    needs: ["faults"],
    conditions: ["respectsNominations"],
    appliesTo: ({ cycle, pod }, history) =>
      (cycle?.nominated?.size ?? 0) > 0 || history.part(Constraints).highestNominee >= priorityOf(pod),
    search: withNominees
  })
]

const volumeFilters: ReadonlyArray<Property> = [
  binding({
    id: "claims-bound-first",
    says: "the scheduler binds a pod only after each of its claims is bound, and not if one is terminating",
    invariants: [61],
    needs: ofVolumes,
    conditions: ["hasBoundClaims"],
    appliesTo: ({ pod }) => hasClaims(pod),
    search: onItsNode(() => false)
  }),
  binding({
    id: "volume-affinity-respected",
    says: "the scheduler binds a pod only to a node that matches the node affinity and the zone of its volumes",
    invariants: [61],
    needs: ofVolumes,
    conditions: ["reachesVolumes"],
    appliesTo: ({ pod }, { now }) =>
      claimsOf(pod).some((key) => {
        const volume = now.persistentvolumes.named(now.persistentvolumeclaims.named(key)?.spec.volumeName ?? "")
        return volume?.spec.nodeAffinity !== undefined || volume?.metadata.labels !== undefined
      }),
    search: onItsNode(() => false)
  }),
  binding({
    id: "read-write-once-pod-respected",
    says: "the scheduler binds no pod whose ReadWriteOncePod claim another pod uses",
    invariants: [61],
    needs: ofVolumes,
    conditions: ["sharesNoExclusiveClaim"],
    appliesTo: ({ pod }, { now }) => claimsOf(pod).some((key) => isExclusive(now.persistentvolumeclaims.named(key))),
    search: besideCounted((pod, other) => claimsOf(other).some((key) => claimsOf(pod).includes(key)))
  }),
  binding({
    id: "volume-limits-respected",
    says: "the scheduler binds a pod only to a node that stays within the volume limits of its CSINode",
    invariants: [65],
    needs: [...ofVolumes, "storageclasses", "csinodes"],
    conditions: ["isWithinVolumeLimits"],
    appliesTo: ({ pod }, { now }) =>
      hasClaims(pod) &&
      now.csinodes.named(nodeOf(pod))?.spec.drivers?.some(({ allocatable }) => allocatable?.count !== undefined) ===
        true,
    search: onItsNode(isOnSameNode)
  })
]

/** A failed or hidden write may have left the pod's status behind what the scheduler knows. */
export const lostWrite: Exemption = { name: "lost-write" }

/** True if a failed or hidden write may have left the pod's status behind what the scheduler knows. */
const mayLackStatus = (hindsight: Hindsight | undefined, pods: ReadonlyArray<Pod>): boolean =>
  hindsight !== undefined && (hindsight.isIncomplete || pods.some((pod) => hindsight.hasLostStatus(pod)))

/** For the writes of a cycle that found no node. They depend on the whole cluster. */
const inAnyCluster: Searcher = (history) => ({
  isFinal: false,
  find: (decision, hindsight, problemIn) => {
    let { write } = decision
    // After a lost write, the earlier deletions may belong to another preemption for the same pod.
    if (write.type === "victim.deleted" && !decision.cycle && mayLackStatus(hindsight, subjectsOf(history, decision))) {
      write = { ...write, earlierVictims: new Set() }
    }
    const result = inSomeView(history, decision, { hindsight }, (view) => problemIn(view, write))
    return (isProblem(result) && exemptionOfFailure(decision)) || result
  }
})

/** A write may repeat an old nomination whose own write was lost. */
const unlessRepeated: Searcher = (history) => {
  const { find } = inAnyCluster(history)
  return {
    isFinal: false,
    find: (decision, hindsight, problemIn) => {
      const result = find(decision, hindsight, problemIn)
      return isProblem(result) && mayLackStatus(hindsight, [decision.pod]) ? lostWrite : result
    }
  }
}

const hasPreemptor = (deletion: Decision, history: History): boolean => subjectsOf(history, deletion).length > 0

const failures: ReadonlyArray<Property> = [
  checked("status.written", {
    id: "unschedulable-only-if-no-node-fits",
    says: "the scheduler reports a pod as Unschedulable only if, in its view, every node fails a filter",
    invariants: [68],
    needs: ["faults"],
    conditions: [stateCondition, "fitsNowhere"],
    appliesTo: ({ write }) => write.type === "status.written" && write.isUnschedulable,
    search: inAnyCluster
  }),
  checked("status.written", {
    id: "nominated-node-feasible",
    says: "the scheduler nominates a pod only to a node on which it fits once the pods of lower priority have left",
    invariants: [67],
    needs: ["faults"],
    conditions: ["nominatesFeasibleNode"],
    appliesTo: ({ write }) => write.type === "status.written" && write.nominatedNode !== undefined,
    search: unlessRepeated
  }),
  checked("victim.deleted", {
    id: "victim-needed",
    says:
      "the scheduler deletes a pod only for one of higher priority that fits nowhere, and that " +
      "needs this pod's place",
    invariants: [67],
    needs: ["faults", "poddisruptionbudgets"],
    conditions: ["mayPreempt", "isNeeded"],
    search: inAnyCluster
  }),
  checked("victim.deleted", {
    id: "cheapest-victims-chosen",
    says:
      "the scheduler preempts on a node where it violates no PodDisruptionBudget if it can, and " +
      "the lowest priorities",
    invariants: [67],
    needs: ["faults", "poddisruptionbudgets"],
    conditions: ["isCheapest"],
    appliesTo: hasPreemptor,
    search: inAnyCluster
  }),
  checked("victim.deleted", {
    id: "victim-marked-first",
    says: "the scheduler deletes a pod only after setting its DisruptionTarget condition",
    invariants: [67],
    needs: ["faults"],
    conditions: ["isMarked"],
    appliesTo: hasPreemptor,
    search: (history) => ({ ...inAnyCluster(history), isFinal: true })
  })
]

export const writesAreAllowed: ReadonlyArray<Property> = [
  ...nodeFilters,
  ...interPodFilters,
  ...volumeFilters,
  ...failures
]
