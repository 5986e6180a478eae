/** A scheduler filters out no feasible node: it reports a pod as unschedulable only if none fits. Invariant 68. */
import type { Pod } from "#model/objects/pod.ts"
import type { History } from "#properties/history.ts"
import type { Exemption, Property } from "#properties/property.ts"
import { namespaceSelector, selectsNamespaces } from "#properties/scheduler/outside/affinity.ts"
import { clusterChanges, ClusterView } from "#properties/scheduler/outside/cluster-view.ts"
import { Constraints } from "#properties/scheduler/outside/constraints.ts"
import {
  type Decision,
  failureAt,
  hadNamesake,
  inSomeVersion,
  recreatedPod
} from "#properties/scheduler/outside/decisions.ts"
import { decisionRule, type Hindsight, type Unconfirmed } from "#properties/scheduler/outside/hindsight.ts"

/** The pods that the scheduler may have counted for an attempt of the pod. None without hindsight. */
export const unconfirmedFor = (pod: Pod, hindsight: Hindsight | undefined): ReadonlyArray<Unconfirmed> =>
  hindsight === undefined
    ? []
    : [...hindsight.assumed, ...hindsight.nominatedBefore(pod)].filter(
        (other) => other.pod.metadata.uid !== pod.metadata.uid
      )

/** True if a namespaceSelector may have decided on the pod. */
export const dependsOnNamespaces = (history: History, pod: Pod): boolean =>
  selectsNamespaces(pod) ||
  [...history.part(Constraints).antiAffine].some((uid) => {
    const other = history.now.pods.known(uid)
    return other !== undefined && selectsNamespaces(other)
  })

/** Returns the name of a node that is feasible in every view, as if the `ignored` pods had not been placed. */
export const feasibleNodeOf = (
  history: History,
  failure: Decision,
  hindsight: Hindsight | undefined,
  ignored: ReadonlySet<string> = new Set()
): true | string | Exemption => {
  const { views } = failure
  const ignores = ({ metadata }: Pod): boolean => ignored.has(metadata.uid)
  const result = inSomeVersion(failure, (pod) => {
    const unconfirmed = unconfirmedFor(pod, hindsight).filter((other) => !ignores(other.pod))
    return views.allow(clusterChanges(history, failure, pod), (view) => {
      const cluster = new ClusterView({ history, views, pod, unconfirmed }, view, ignores)
      return cluster.nodes.find((node) => !cluster.mayReject(node))?.metadata.name ?? true
    })
  })
  if (typeof result !== "string") return result
  if (hadNamesake(failure)) return recreatedPod
  return dependsOnNamespaces(history, failure.pod) ? namespaceSelector : result
}

export const unschedulableIsJustified: Property = decisionRule({
  id: "scheduler.unschedulable-only-if-no-node-fits",
  says: "the scheduler reports a pod as Unschedulable only if, in its view, every node fails a filter",
  invariants: [68],
  needs: ["faults"],
  make: (history) => {
    history.part(Constraints)
    return {
      decisionAt: (line) => failureAt(history, line),
      judge: (failure, hindsight) => {
        const node = feasibleNodeOf(history, failure, hindsight)
        return typeof node === "string" ? `was reported as Unschedulable, but it fits on ${node}` : node
      }
    }
  }
})
