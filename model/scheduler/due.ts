/** The work that the scheduler owes: it binds a waiting pod that fits on a node. */
import { hasClaims } from "#model/controllers/volume-protection.ts"
import type { Node } from "#model/objects/node.ts"
import { mayPreempt } from "#model/scheduler/failure-rules.ts"
import { Feasibility } from "#model/scheduler/feasibility.ts"
import { isAllowedOn, priorityOf } from "#model/scheduler/fit.ts"
import {
  type Cluster,
  isWaiting,
  nominationOf,
  type Unconfirmed,
  type View,
  type Write
} from "#model/scheduler/view.ts"
import type { Work } from "#model/specification.ts"

/** What the searches in one cluster share. */
interface Search {
  /** By priority: the places that may be held against a pod. */
  readonly held: Map<number, ReadonlyArray<Unconfirmed>>
  /** The node that the last search found. It is tried first, which spares a scan of the full nodes for each pod. */
  found?: Node
}
const searches = new WeakMap<Cluster, Search>()

/**
 * The places that the scheduler may hold for unbound pods. It assumes a pod with claims for as long as their binding
 * takes. It nominates a preemptor in memory first, and does not repeat a failed write of that nomination. A
 * preemptor that begins to terminate is not attempted again, and keeps its nomination until it is removed.
 * Source: PreBind of VolumeBinding; handleSchedulingFailure and skipPodSchedule in schedule_one.go, v1.36.
 */
const heldPlaces = ({ cluster, lowestPriority = -Infinity, pod: subject }: View): ReadonlyArray<Unconfirmed> => {
  const { nodes, unbound } = cluster
  const priority = priorityOf(subject)
  const terminating = nodes.flatMap((node) =>
    cluster
      .podsOn(node.metadata.name)
      .filter(({ metadata }) => metadata.deletionTimestamp !== undefined)
      .map((pod) => ({ pod, node }))
  )
  const lowest = terminating.reduce((least, { pod }) => Math.min(least, priorityOf(pod)), Infinity)
  return unbound.flatMap((pod): ReadonlyArray<Unconfirmed> => {
    if (hasClaims(pod) && isWaiting(pod)) return [{ pod, node: undefined }]
    const mayHavePreempted = priorityOf(pod) >= priority && priorityOf(pod) > lowestPriority
    if (mayHavePreempted && pod.metadata.deletionTimestamp !== undefined) return [{ pod, node: undefined }]
    const names = new Set<string>()
    if (nominationOf(pod) !== "" && (priorityOf(pod) >= priority || hasClaims(pod))) names.add(nominationOf(pod))
    if (priorityOf(pod) >= priority && priorityOf(pod) > lowest) {
      for (const { node, pod: victim } of terminating) {
        if (mayPreempt(pod, victim) && isAllowedOn(pod, node)) names.add(node.metadata.name)
      }
    }
    return Array.from(names, (node) => ({ pod, node }))
  })
}

/** A node on which a pod without claims fits, whichever places the scheduler holds for other pods. */
export const nodeFor = (view: View): Node | undefined => {
  const { changedNodes, cluster } = view
  if (changedNodes?.size === 0) return undefined
  const search: Search = searches.get(cluster) ?? { held: new Map() }
  searches.set(cluster, search)
  const alone = new Feasibility(view)
  let held: ReadonlyArray<Unconfirmed> | undefined
  const fits = (node: Node | undefined): boolean => {
    if (node === undefined || alone.mayReject(node)) return false
    held ??= heldAgainst(view, search)
    return held.length === 0 || !new Feasibility({ ...view, unconfirmed: held }).mayReject(node)
  }
  if (fits(search.found)) return search.found
  const node = (changedNodes ? Array.from(changedNodes, (name) => cluster.node(name)) : cluster.nodes).find(fits)
  if (node !== undefined) search.found = node
  return node
}

const heldAgainst = (view: View, { held }: Search): ReadonlyArray<Unconfirmed> => {
  const { pod } = view
  const priority = priorityOf(pod)
  if (!held.has(priority)) held.set(priority, heldPlaces(view))
  return held.get(priority)!.filter((other) => other.pod.metadata.uid !== pod.metadata.uid)
}

/**
 * Deviates: The binding of a pod with claims is never due. The guarantees of storage cover such pods. No property sees
 * this, because these rules only check the simulator, and do not decide what it does.
 */
export const due = (view: View): ReadonlyArray<Work<Write>> => {
  const node = isWaiting(view.pod) && !hasClaims(view.pod) ? nodeFor(view) : undefined
  if (node === undefined) return []
  return [{ name: "binding", write: "pod.bound", detail: `it fits ${node.metadata.name}, but has no node` }]
}
