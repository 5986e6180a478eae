/** The nodes to which a cycle may bind its pod. */
import { hasAnyClaims } from "#model/scheduler/devices/inventory.ts"
import { isWaiting, type View } from "#model/scheduler/view.ts"
import { unmetBy } from "#model/specification.ts"
import type { Outcome } from "#harness/spec/decision-vectors/outcomes/outcome.ts"
import { schedulerViews } from "#harness/spec/decision-vectors/scheduler-views.ts"

export const schedulerOutcome: Outcome<View> = {
  keys: {
    isWaiting: "If false, the scheduler sends no request about view.pod, and the other keys are absent.",
    feasible: `The scheduler binds view.pod to one of these nodes. If there is none, it reports the pod as
      Unschedulable. The pod has no PVCs.`,
    best: "Those of them that the profile scores allows."
  },
  views: schedulerViews,
  of: (view, chart) => {
    const { cluster, pod, unconfirmed } = view
    if (!isWaiting(pod)) return { isWaiting: false }
    if (hasAnyClaims(pod) || unconfirmed.length > 0) return undefined
    const allows = (type: string, node: string): boolean => {
      const write = { type, node }
      return unmetBy(chart, view, write).length === 0
    }
    const feasible = cluster.nodes.map(({ metadata }) => metadata.name).filter((node) => allows("pod.bound", node))
    return { isWaiting: true, feasible, best: feasible.filter((node) => allows("node.preferred", node)) }
  }
}
