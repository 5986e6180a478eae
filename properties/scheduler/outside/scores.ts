/** The optional profile "scores": a binding goes to a node with the highest score, in some view of the scheduler. */
import { hasClaims } from "#model/controllers/volume-protection.ts"
import { feasibleNodes_min } from "#model/limits/scheduler.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { ideal } from "#model/scheduler/cycle.ts"
import { matchesSelector, nodeOf } from "#model/scheduler/fit.ts"
import { spreadSetOf } from "#model/scheduler/preferred-placement.ts"
import type { History } from "#properties/history.ts"
import { type Exemption, type Property, withTraits } from "#properties/property.ts"
import { namespaceSelector } from "#properties/scheduler/outside/affinity.ts"
import { Constraints } from "#properties/scheduler/outside/constraints.ts"
import {
  bindingAt,
  type Decision,
  inSomeVersion,
  isPlaced,
  nodeChanges,
  podChanges
} from "#properties/scheduler/outside/decisions.ts"
import { decisionRule, type Hindsight, type Judgement } from "#properties/scheduler/outside/hindsight.ts"
import { onNode, podsInFlight, subsetsOf } from "#properties/scheduler/outside/placement-order.ts"
import { dependsOnNamespaces } from "#properties/scheduler/outside/unschedulable.ts"

const unconfirmed_max = 6 // ASSUMED: each doubles the work.

const scoredChanges = {
  differs: (before: Node, after: Node) =>
    nodeChanges.differs!(before, after) || !equal(before.status.images, after.status.images)
}

/** The default spread constraints can be switched off (defaultingType: List), so a ranking without them counts too. */
const checkRank = (pod: Pod, name: string, nodes: ReadonlyArray<Node>, others: ReadonlyArray<Pod>): true | string => {
  const results = [...new Set([spreadSetOf(pod), undefined])].map((spreadSet) => {
    const { scores } = ideal(pod, nodes, others, spreadSet)
    const chosen = scores.get(name) ?? -Infinity
    const better = [...scores].find(([, score]) => score > chosen)
    return better === undefined || `was bound to ${name} with the score ${chosen}, but ${better[0]} has ${better[1]}`
  })
  return results.includes(true) || results[0]!
}

/** Why the properties cannot compute the scores that the scheduler saw, if they cannot. */
const exemptionOf = (history: History, { pod }: Decision, hindsight: Hindsight): Exemption | undefined => {
  if (hindsight.nominatedBefore(pod).length > 0) return { name: "nominated-pods" }
  if (dependsOnNamespaces(history, pod)) return namespaceSelector
  // The default spread constraints also count the other pods of a Service.
  const isInService = history.now.services
    .by("namespace", pod.metadata.namespace)
    .some(({ spec }) => spec.selector !== undefined && matchesSelector({ matchLabels: spec.selector }, pod))
  return isInService ? { name: "spread-by-service" } : undefined
}

const judge = (history: History, binding: Decision, hindsight: Hindsight | undefined): Judgement => {
  const { line, views } = binding
  const name = nodeOf(binding.pod)
  // A nominated node is tried first, and the volumes of a claim restrict and score nodes too.
  const wasNominated = history.now.pods
    .versions(line.entity)
    .some(({ object }) => object?.status.nominatedNodeName === name)
  const nodeCount = history.now.nodes.all().length
  if (wasNominated || hasClaims(binding.pod) || nodeCount < 2 || nodeCount >= feasibleNodes_min) return undefined
  const assumed = hindsight?.assumed ?? []
  if (assumed.length > unconfirmed_max || assumed.some(({ node }) => node === undefined)) return podsInFlight
  if (hindsight?.hasLostStatus(binding.pod) === true) return { name: "lost-write" }
  const uids = new Set(assumed.map(({ pod }) => pod.metadata.uid))
  const result = inSomeVersion(binding, (pod) =>
    views.allow({ nodes: scoredChanges, pods: podChanges(history, binding, pod) }, ({ nodes, pods }) => {
      const bound = pods.all().filter(isPlaced)
      const first = checkRank(pod, name, nodes.all(), bound)
      if (first === true || assumed.length === 0) return first
      const confirmed = bound.filter(({ metadata }) => !uids.has(metadata.uid))
      const subsets = [...subsetsOf(assumed.map((other) => onNode(other.pod, other.node!)))]
      return subsets.some((subset) => checkRank(pod, name, nodes.all(), [...confirmed, ...subset]) === true) || first
    })
  )
  return (typeof result === "string" && hindsight && exemptionOf(history, binding, hindsight)) || result
}

export const bestNodeIsChosen: Property = withTraits(
  decisionRule({
    id: "scheduler.best-node-chosen",
    says: "the scheduler binds a pod to a feasible node with the highest score of kube-scheduler's default profile",
    invariants: [],
    needs: ["faults", "services"],
    make: (history) => {
      history.part(Constraints)
      return { decisionAt: (line) => bindingAt(history, line), judge: (...given) => judge(history, ...given) }
    }
  }),
  { profile: "scores", releasedBy: ["pods/status", "pods/binding"] }
)
