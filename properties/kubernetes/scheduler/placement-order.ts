/**
 * A scheduler decides on one pod after the other, but binds them concurrently, so they may commit in any order. This
 * searches for an order of recent decisions in which each one is allowed.
 */
import type { Pod } from "#model/objects/pod.ts"
import { onNode, type Unconfirmed } from "#model/scheduler/view.ts"
import type { Exemption } from "#properties/framework/property.ts"
import type { Decision } from "#properties/kubernetes/scheduler/decisions.ts"
import { isProblem, type Problem } from "#properties/kubernetes/scheduler/problem.ts"

export interface Placement {
  /** The pod with its node. */
  readonly pod: Pod
  /** Absent if the pod may be placed at any point of the order. */
  readonly binding?: Decision | undefined
}

/** Checks a binding if, of all `placements`, the `counted` ones were decided before it. */
type Check = (
  binding: Decision,
  placements: ReadonlyArray<Placement>,
  counted: ReadonlyArray<Placement>
) => true | Problem | Exemption

/** The scheduler may have counted a pod on a node that no request shows, or the orders are too many to try. */
export const podsInFlight: Exemption = { name: "pods-in-flight" }
const checks_max = 1_000 // ASSUMED: all orders of seven pods.

/** Yields every subset, the empty one first. */
export function* subsetsOf<T>(items: ReadonlyArray<T>): Generator<ReadonlyArray<T>> {
  const [first, ...rest] = items
  if (first === undefined) return yield []
  for (const subset of subsetsOf(rest)) {
    yield subset
    yield [first, ...subset]
  }
}

/** `earlier` has the committed placements, newest first. The `unconfirmed` ones are not checked themselves. */
export const someOrderAllows = (
  binding: Decision,
  earlier: ReadonlyArray<Placement>,
  unconfirmed: ReadonlyArray<Unconfirmed>,
  check: Check
): boolean | Exemption => {
  const ordered = [{ pod: binding.pod, binding }, ...earlier]
  const others = unconfirmed.filter(({ pod }) => ordered.every((one) => one.pod.metadata.uid !== pod.metadata.uid))
  const optional = others.flatMap(({ node, pod }) => (node === undefined ? [] : { pod: onNode(pod, node) }))
  const all = [...ordered, ...optional]
  let checks = 0
  let isUndecided = optional.length < others.length
  const isAllowedAfter = ({ binding: decision }: Placement, before: ReadonlyArray<Placement>): boolean => {
    if (decision === undefined) return true
    for (const subset of subsetsOf(optional)) {
      const result = ++checks > checks_max ? podsInFlight : check(decision, all, [...before, ...subset])
      isUndecided ||= result !== true && !isProblem(result)
      if (result === true || checks > checks_max) return result === true
    }
    return false
  }
  const deadEnds = new Set<string>()
  // Only the pods that must make way for the binding are reordered. The others have been checked as they committed.
  const canOrder = (placements: ReadonlyArray<Placement>): boolean => {
    const key = placements.map((placement) => ordered.indexOf(placement)).join()
    if (placements.every((placement, index) => placement === earlier.at(index - placements.length))) return true
    if (deadEnds.has(key) || checks > checks_max) return false
    deadEnds.add(key)
    return placements.some((last) => {
      const before = placements.filter((placement) => placement !== last)
      return isAllowedAfter(last, before) && canOrder(before)
    })
  }
  return canOrder(ordered) || (isUndecided && podsInFlight)
}
