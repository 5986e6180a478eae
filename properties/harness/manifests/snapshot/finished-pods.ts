/** Kubernetes keeps up to 12,500 finished pods. They count towards no limit, and a run needs few of them. */
import { controllerOf } from "#model/controller.ts"
import { covers, type PodDisruptionBudget } from "#model/objects/pod-disruption-budget.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import type { Found } from "#harness/manifests/snapshot/read.ts"

/** Up to this number, restoring them all takes little time. */
const allKept_max = 1_000

export const isFinished = ({ object, resource }: Found): boolean =>
  resource === "pods" && ["Succeeded", "Failed"].includes(String(fieldOf(object, "status.phase")))

/** A finished pod matters to a drain if a budget counts it, a finalizer keeps it or a StatefulSet owns it. */
export const withoutIdleFinishedPods = (found: ReadonlyArray<Found>): ReadonlyArray<Found> => {
  if (found.filter(isFinished).length <= allKept_max) return found
  const budgets = found
    .filter(({ object, resource }) => resource === "poddisruptionbudgets" && "spec" in object)
    .map(({ object }) => object as PodDisruptionBudget)
  const matters = ({ object }: Found): boolean => {
    const { finalizers = [], labels = {}, namespace = "default" } = object.metadata
    if (finalizers.length > 0 || controllerOf(object)?.kind === "StatefulSet") return true
    return budgets.some((budget) => covers(budget, { labels, namespace }))
  }
  return found.filter((candidate) => !isFinished(candidate) || matters(candidate))
}
