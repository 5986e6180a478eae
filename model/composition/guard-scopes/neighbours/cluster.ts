/** The wrong writes that the scheduler, the kubelet and the controllers of the cluster try. */
import { patched, time } from "#model/composition/requests.ts"
import * as disruptionRules from "#model/controllers/disruption/decision.ts"
import * as endpointSliceRules from "#model/controllers/endpoint-slice/decision.ts"
import type { View as SliceView, Write as SliceWrite } from "#model/controllers/endpoint-slice/view.ts"
import * as nodeRules from "#model/controllers/node-lifecycle/decision.ts"
import * as evictionRules from "#model/controllers/node-lifecycle/eviction/decision.ts"
import type { View as NodeView, Write as NodeWrite } from "#model/controllers/node-lifecycle/view.ts"
import { withoutOwner, wrongCounts } from "#model/composition/guard-scopes/neighbours/fields.ts"
import type { Neighbours } from "#model/composition/guard-scopes/widening.ts"
import * as kubeletRules from "#model/kubelet/status/decision.ts"
import type { View as KubeletView, Write as KubeletWrite } from "#model/kubelet/status/view.ts"
import { unreachableKey } from "#model/objects/taints.ts"
import * as schedulerRules from "#model/scheduler/decision.ts"

/** Its candidates already have each node. Without the preference for the highest score, the filters decide. */
export const scheduler: Neighbours = { specification: schedulerRules.specification }

/** Its candidates already have the deletion of each pod on a tainted node. */
export const taintEviction: Neighbours = { specification: evictionRules.specification }

export const kubelet: Neighbours<KubeletView, KubeletWrite> = {
  specification: kubeletRules.specification,
  *ofWrite(write) {
    const { status } = write
    const { conditions = [] } = status
    yield { ...write, status: { ...status, phase: "Pending" } }
    yield { ...write, status: { ...status, phase: "Succeeded" } }
    for (const [index, condition] of conditions.entries()) {
      yield { ...write, status: { ...status, conditions: conditions.with(index, { ...condition, status: "False" }) } }
    }
  }
}

export const disruption: Neighbours<disruptionRules.View, disruptionRules.Write> = {
  specification: disruptionRules.specification,
  ofWrite: (write) => wrongCounts(write.after.status).map((status) => ({ ...write, after: { ...write.after, status } }))
}

export const endpointSlice: Neighbours<SliceView, SliceWrite> = {
  specification: endpointSliceRules.specification,
  *ofWrite(write) {
    const { slice } = write
    yield { ...write, slice: withoutOwner(slice) }
    yield { ...write, slice: patched(slice, { metadata: { labels: {} } }) }
    const [first, ...others] = slice.endpoints ?? []
    if (first === undefined) return
    const inverted = { ...first, conditions: { ...first.conditions, ready: first.conditions.ready !== true } }
    for (const replacement of [[], [first, first], [inverted], [{ ...first, zone: "other" }]]) {
      yield { ...write, slice: { ...slice, endpoints: [...replacement, ...others] } }
    }
  }
}

export const nodeLifecycle: Neighbours<NodeView, NodeWrite> = {
  specification: nodeRules.specification,
  /** One taint less, or one more. */
  *inView({ node }) {
    const { taints = [] } = node.spec
    for (const taint of taints) yield { type: "taints.written", taints: taints.filter((other) => other !== taint) }
    if (taints.some(({ key }) => key === unreachableKey)) return
    for (const effect of ["NoSchedule", "NoExecute"] as const) {
      yield { type: "taints.written", taints: [...taints, { key: unreachableKey, effect, timeAdded: time }] }
    }
  },
  *ofWrite(write) {
    if (write.type === "node.markedUnknown") yield { ...write, status: { ...write.status, allocatable: {} } }
  }
}
