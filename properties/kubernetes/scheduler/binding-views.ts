/** Which views of a binding are tried for which filter. Views that differ only in what it does not read count once. */
import type { Line } from "#model/events.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { bindingRules } from "#model/scheduler/binding-rules.ts"
import { nodeOf } from "#model/scheduler/fit.ts"
import { isPlaced, nominationOf, type View, type Write } from "#model/scheduler/view.ts"
import type { History } from "#properties/framework/history.ts"
import { nodeChanges } from "#properties/framework/obstacles/placement-changes.ts"
import type { Commit, Read } from "#properties/framework/history/possible-views.ts"
import type { Exemption } from "#properties/framework/property.ts"
import { Constraints } from "#properties/framework/obstacles/constraints.ts"
import { countedBindings, type Decision } from "#properties/kubernetes/scheduler/decisions.ts"
import type { Hindsight } from "#properties/kubernetes/scheduler/hindsight.ts"
import { type Placement, someOrderAllows } from "#properties/kubernetes/scheduler/placement-order.ts"
import { inSomeView, type Search, unconfirmedPlacements } from "#properties/kubernetes/scheduler/views.ts"
import { isProblem, type Problem } from "#properties/kubernetes/scheduler/problem.ts"

type Result = true | Problem | Exemption
type ProblemIn = (view: View, write: Write) => Problem | undefined

/** Searches, in one run, for a view in which a write has no problem. */
export type Searcher = (history: History) => {
  readonly find: (decision: Decision, hindsight: Hindsight | undefined, problemIn: ProblemIn) => Result
  /** True if hindsight can exempt nothing. */
  readonly isFinal: boolean
  /** Receives each change of a pod, with its decision if the property applies to that. */
  readonly onDecision?: (line: Line, decision: Decision | undefined) => void
}

/** True if the other pod can change the filter's result for the pod on that node. */
type Matters = (pod: Pod, other: Pod, node: string) => boolean

/** A view without the node allows nothing. If every view lacks it, scheduler.bound-node-exists alone reports that. */
const withNode = (history: History, binding: Decision, search: Search, problemIn: ProblemIn): Result => {
  const node = nodeOf(binding.pod)
  const { cycle, views } = binding
  if (cycle ? cycle.caches.nodes.named(node) === undefined : !views.versions("nodes", node).some(Boolean)) return true
  const problemOf = (view: View): Problem | undefined =>
    bindingRules.nodeExists.problem(view, { type: "pod.bound", node }) ?? problemIn(view, binding.write)
  return inSomeView(history, binding, search, problemOf)
}

const changesOfNode = ({ pod }: Decision): Read<Node> => ({
  ...nodeChanges,
  only: ({ metadata }) => metadata.name === nodeOf(pod)
})

const countedBeside = (history: History, binding: Decision, matters: Matters): Search => ({
  pods: (pod) => ({
    only: (other) => isPlaced(other) && matters(pod, other, nodeOf(binding.pod)),
    knows: countedBindings(history, binding)
  })
})

/** For a filter that reads one node, and that further pods can only make fail. */
export const onItsNode =
  (matters: Matters, { reportsAbsence = false } = {}): Searcher =>
  (history) => ({
    isFinal: true,
    find: (binding, _, problemIn) => {
      const search = {
        ...countedBeside(history, binding, matters),
        nodes: changesOfNode(binding),
        ignoresNamespaces: true
      }
      if (!reportsAbsence) return withNode(history, binding, search, problemIn)
      return inSomeView(history, binding, search, (view) => problemIn(view, binding.write))
    }
  })

/** For a filter that pods on other nodes can make fail too. */
export const besideCounted =
  (matters: Matters): Searcher =>
  (history) => ({
    isFinal: true,
    find: (binding, _, problemIn) => withNode(history, binding, countedBeside(history, binding, matters), problemIn)
  })

/** A scheduler knows a nomination from the moment that it makes it, and attempts no pod before the pod exists. */
export const withNominees: Searcher = (history) => ({
  isFinal: false,
  find: (binding, hindsight, problemIn) => {
    const node = nodeOf(binding.pod)
    const nominees = history.part(Constraints).nominees.get(node)
    const created = history.now.pods.first(binding.pod.metadata.uid)!.seq
    const pods = (): Read<Pod> => ({
      only: (other) => nodeOf(other) === node || nominationOf(other) === node,
      differs: () => true,
      knows: (commit: Commit<Pod>) =>
        nominees?.has(commit.uid) === true && commit.seq < created && binding.views.ownRequests(commit).length > 0
    })
    return withNode(history, binding, { hindsight, nodes: changesOfNode(binding), pods }, problemIn)
  }
})

/** For a filter that another pod can make pass as well as fail, so that the order of the decisions matters. */
export const inSomeOrder =
  (matters: (pod: Pod, other: Pod) => boolean): Searcher =>
  (history) => {
    /** By uid: the bindings of the pods that have the constraint. */
    const bindings = new Map<string, Decision>()
    const podsOf = (placements: ReadonlyArray<Placement>): ReadonlyArray<Pod> => placements.map(({ pod }) => pod)
    /** A known cycle's view has the earlier placements already. */
    const committedBefore = (binding: Decision): ReadonlyArray<Placement> => {
      if (binding.cycle !== undefined) return []
      const isCounted = countedBindings(history, binding)
      const commits = binding.views.uncertain("pods")
      return commits
        .filter((commit) => isCounted(commit) && matters(binding.pod, commit.object))
        .map(({ object, uid }) => ({ pod: object, binding: bindings.get(uid) }))
    }
    const find = (binding: Decision, hindsight: Hindsight | undefined, problemIn: ProblemIn): Result => {
      const check = (one: Decision, all: ReadonlyArray<Placement>, counted: ReadonlyArray<Placement>): Result => {
        const pods = (pod: Pod): Read<Pod> => ({ only: (other) => isPlaced(other) && matters(pod, other) })
        return withNode(history, one, { pods, order: { placements: podsOf(all), counted: podsOf(counted) } }, problemIn)
      }
      const earlier = committedBefore(binding)
      const result = check(binding, earlier, earlier)
      if (!isProblem(result) || hindsight === undefined) return result
      const unconfirmed = unconfirmedPlacements(binding, hindsight).filter(({ pod }) => matters(binding.pod, pod))
      return someOrderAllows(binding, earlier, unconfirmed, check) || result
    }
    const onDecision = ({ entity, event }: Line, decision: Decision | undefined): void => {
      if (event.type === "object.deleted") bindings.delete(entity)
      else if (decision !== undefined && decision.cycle === undefined) bindings.set(entity, decision)
    }
    return { isFinal: false, find, onDecision }
  }
