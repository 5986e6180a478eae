/** The optional profile "scores": a binding goes to a node with the highest score, in some view of the scheduler. */
import { feasibleNodes_min } from "#model/limits/scheduler.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import { type Preference, preferenceRules } from "#model/scheduler/binding-rules.ts"
import { hasAnyClaims } from "#model/scheduler/devices/inventory.ts"
import { matchesSelector, nodeOf } from "#model/scheduler/fit.ts"
import { onNode, type View } from "#model/scheduler/view.ts"
import type { History } from "#properties/framework/history.ts"
import { nodeChanges } from "#properties/framework/obstacles/placement-changes.ts"
import { type Exemption, type Property, withTraits } from "#properties/framework/property.ts"
import { lostWrite } from "#properties/kubernetes/scheduler/allowed.ts"
import { type Decision, Decisions } from "#properties/kubernetes/scheduler/decisions.ts"
import { decisionRule, type Hindsight, type Judgement } from "#properties/kubernetes/scheduler/hindsight.ts"
import { podsInFlight, subsetsOf } from "#properties/kubernetes/scheduler/placement-order.ts"
import { inSomeView, type Search } from "#properties/kubernetes/scheduler/views.ts"

/** The default spread constraints also count the other pods of a Service, which the rules do not compute. */
const spreadByService = { name: "spread-by-service" }

/** Pods that are nominated to nodes may have made some of them infeasible. */
const nominatedPods = { name: "nominated-pods" }

const unconfirmed_max = 6 // ASSUMED: each doubles the work.

const scoredChanges = {
  differs: (before: Node, after: Node) =>
    nodeChanges.differs!(before, after) || !equal(before.status.images, after.status.images)
}

/** Why the properties cannot compute the scores that the scheduler saw, if they cannot. */
const exemptionOf = (history: History, { pod }: Decision, hindsight: Hindsight): Exemption | undefined => {
  if (hindsight.nominatedBefore(pod).length > 0) return nominatedPods
  // The default spread constraints also count the other pods of a Service.
  const isInService = history.now.services
    .by("namespace", pod.metadata.namespace)
    .some(({ spec }) => spec.selector !== undefined && matchesSelector({ matchLabels: spec.selector }, pod))
  return isInService ? spreadByService : undefined
}

const judge = (history: History, binding: Decision, hindsight: Hindsight | undefined): Judgement => {
  const { line } = binding
  const name = nodeOf(binding.pod)
  // A nominated node is tried first, and the volumes of a claim restrict and score nodes too.
  const wasNominated = history.now.pods
    .versions(line.entity)
    .some(({ object }) => object?.status.nominatedNodeName === name)
  const nodeCount = history.now.nodes.all().length
  if (wasNominated || hasAnyClaims(binding.pod) || nodeCount < 2 || nodeCount >= feasibleNodes_min) return undefined
  const assumed = hindsight?.assumed ?? []
  if (assumed.length > unconfirmed_max || assumed.some(({ node }) => node === undefined)) return podsInFlight
  if (hindsight?.hasLostStatus(binding.pod) === true) return lostWrite
  const preference: Preference = { type: "node.preferred", node: name }
  const problemIn = (view: View): string | undefined => preferenceRules.hasHighestScore.problem(view, preference)
  const search: Search = { nodes: scoredChanges }
  const placements = assumed.map((other) => onNode(other.pod, other.node!))
  let result = inSomeView(history, binding, search, problemIn)
  for (const counted of placements.length === 0 ? [] : subsetsOf(placements)) {
    if (typeof result !== "string") break
    const other = inSomeView(history, binding, { ...search, order: { placements, counted } }, problemIn)
    if (typeof other !== "string") result = other
  }
  if (typeof result === "string") result = `was bound to ${name} ${result}`
  return (typeof result === "string" && hindsight && exemptionOf(history, binding, hindsight)) || result
}

export const bestNodeIsChosen: Property = withTraits(
  decisionRule({
    id: "scheduler.best-node-chosen",
    says: "the scheduler binds a pod to a feasible node with the highest score of kube-scheduler's default profile",
    invariants: [],
    needs: ["faults", "services"],
    make: (history) => {
      const decisions = history.part(Decisions)
      return {
        decisionAt: (line) => (decisions.at(line)?.write.type === "pod.bound" ? decisions.at(line) : undefined),
        judge: (...given) => judge(history, ...given)
      }
    }
  }),
  { profile: "scores", releasedBy: ["pods/status", "pods/binding"] }
)
