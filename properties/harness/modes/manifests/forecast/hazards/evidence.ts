/** The hazards where the snapshot shows trouble that the simulated cluster does not have. */
import { controllerOf } from "#model/controller.ts"
import { needsScale } from "#model/controllers/disruption/decision.ts"
import { belongsToNode } from "#model/events/snapshot.ts"
import { isKind } from "#model/kinds.ts"
import { locate } from "#model/kinds/catalogue.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import { covers, type PodDisruptionBudget } from "#model/objects/pod-disruption-budget.ts"
import { millisOf } from "#model/objects/time.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import type { Risks, PlannedUpgrade } from "#harness/modes/manifests/forecast/hazards/hazard.ts"

const claim = "app.drain-finishes"
/** ASSUMED: a kubelet that has not removed a pod this long after its grace period cannot remove it. */
const stuck_ms = 5 * 60_000

/** The simulated kubelet removes such a pod at once. One with a finalizer stays in the run too. */
const ofStuckPods = ({ loaded, nodes }: PlannedUpgrade): Risks => {
  const { epoch_ms: taken_ms = 0, snapshot } = loaded.topology
  const ready = new Set(
    nodes.filter(({ status }) => hasCondition(status, "Ready")).map(({ metadata }) => metadata.name)
  )
  return snapshot.objects
    .filter((object) => isKind(object, "Pod"))
    .filter((pod) => {
      const { deletionTimestamp, finalizers = [] } = pod.metadata
      if (deletionTimestamp === undefined || finalizers.length > 0 || belongsToNode(pod)) return false
      return ready.has(pod.spec.nodeName ?? "") && taken_ms - millisOf(deletionTimestamp) > stuck_ms
    })
    .map((pod) => ({
      subject: nameOf(pod),
      claim,
      reason: "stuck-terminating",
      cause: `It is still Terminating long after its grace period, and the drain of ${pod.spec.nodeName} waits for it.`,
      dependsOn: {
        what: "why its kubelet cannot stop its containers or unmount its volumes",
        check: "Read the pod's Events and the kubelet's log."
      },
      remedy: "Repair that, or delete the pod with --force once its processes have ended."
    }))
}

const ofBudget = (recorded: PodDisruptionBudget, { pods, state }: PlannedUpgrade): Risks => {
  const { generation, name, namespace } = recorded.metadata
  const played = state.get("poddisruptionbudgets", namespace, name)
  // A manifest may have changed the budget.
  if (played === undefined || played.metadata.generation !== generation) return []
  const { currentHealthy, disruptionsAllowed, observedGeneration } = recorded.status
  if (played.status.disruptionsAllowed === 0 || disruptionsAllowed > 0) return []
  const guarded = pods.filter((pod) => covers(played, pod.metadata) && !belongsToNode(pod))
  if (guarded.length === 0) return []
  const subject = nameOf(played)
  const check = `kubectl describe pdb -n ${namespace} ${name} shows its status and Events.`
  if (observedGeneration !== undefined) {
    if (currentHealthy < played.status.currentHealthy) return []
    const cause = "Its status allows no eviction, although the pods of the input would allow one."
    const dependsOn = { what: "why the disruption controller counts differently", check }
    return [{ subject, claim, reason: "budget-status", cause, dependsOn, remedy: "Repair what its status names." }]
  }
  const custom = guarded
    .flatMap((pod) => controllerOf(pod) ?? [])
    .find(({ apiVersion, kind }) => locate(apiVersion, kind, []) === undefined)
  if (custom === undefined || !needsScale(played)) return []
  return [
    {
      subject,
      claim,
      reason: "budget-scale",
      cause: `It needs the scale of ${custom.kind} ${custom.name}. Without one, it allows no eviction.`,
      dependsOn: { what: `whether ${custom.kind} has the subresource scale`, check },
      remedy: "Set minAvailable to a whole number."
    }
  ]
}

export const evidenceHazards = (upgrade: PlannedUpgrade): Risks => [
  ...ofStuckPods(upgrade),
  ...upgrade.loaded.topology.snapshot.objects
    .filter((object) => isKind(object, "PodDisruptionBudget"))
    .flatMap((budget) => ofBudget(budget, upgrade))
]
