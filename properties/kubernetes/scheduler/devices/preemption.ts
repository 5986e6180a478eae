/**
 * Preemption frees no device, so it helps a pod only on a node where its claims can be met already.
 * Source: SelectVictimsOnNode in plugins/defaultpreemption, v1.36. DynamicResources has no RemovePod.
 */
import { hasDeviceClaims } from "#model/objects/devices.ts"
import { mayMeetClaims } from "#model/scheduler/devices/satisfiable.ts"
import { nodeOf } from "#model/scheduler/fit.ts"
import type { History } from "#properties/framework/history.ts"
import { inventoryOf, inventoryResources } from "#properties/framework/obstacles/devices.ts"
import type { Property } from "#properties/framework/property.ts"
import { type Decision, Decisions } from "#properties/kubernetes/scheduler/decisions.ts"
import { decisionRule, type Judgement } from "#properties/kubernetes/scheduler/hindsight.ts"
import { exemptionOfFailure, subjectsOf } from "#properties/kubernetes/scheduler/views.ts"

const judge = (history: History, deletion: Decision): Judgement => {
  const { pod: victim, views } = deletion
  const preemptors = subjectsOf(history, deletion)
  const nodes = views.versions("nodes", nodeOf(victim)).filter((node) => node !== undefined)
  if (nodes.length === 0 || preemptors.length === 0 || !preemptors.every(hasDeviceClaims)) return undefined
  // The versions of a pod may name different generated claims.
  const versions = preemptors
    .flatMap((pod) => [pod, ...views.versionsByUid("pods", pod.metadata.uid)])
    .filter((pod) => pod !== undefined)
  const result = views.allow({ deviceclasses: {}, resourceslices: {}, resourceclaims: {} }, (caches) => {
    const inventory = inventoryOf(caches)
    return versions.some((pod) => nodes.some((node) => mayMeetClaims(inventory, pod, node)))
  })
  if (result !== false) return result
  const { name } = preemptors[0]!.metadata
  return (
    exemptionOfFailure(deletion) ??
    `was deleted by the scheduler, but the ResourceClaims of ${name} cannot be met on ${nodeOf(victim)}`
  )
}

export const preemptorHasDevices: Property = decisionRule({
  id: "scheduler.preemptor-has-devices",
  says: "the scheduler preempts for a pod with ResourceClaims only on a node where those can be met",
  invariants: [67],
  needs: ["faults", ...inventoryResources],
  make: (history) => {
    const decisions = history.part(Decisions)
    return {
      decisionAt: (line) => {
        const decision = decisions.at(line)
        return decision?.write.type === "victim.deleted" ? decision : undefined
      },
      judge: (deletion) => judge(history, deletion),
      isFinal: true
    }
  }
})
