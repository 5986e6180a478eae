/** Chooses the movers that a scope needs, and how much of each status they store. */
import type { Mover } from "#model/composition/mover.ts"
import type { Stored } from "#model/composition/requests.ts"
import { daemonSetMover } from "#model/controllers/daemon-set/steps.ts"
import { isRolling } from "#model/controllers/deployment/sets.ts"
import { deploymentMover } from "#model/controllers/deployment/steps.ts"
import { disruptionMover, drainMover } from "#model/controllers/disruption/steps.ts"
import { endpointSliceMover } from "#model/controllers/endpoint-slice/steps.ts"
import { jobMover } from "#model/controllers/job/steps.ts"
import { nodeLifecycleMover, taintEvictionMover } from "#model/controllers/node-lifecycle/steps.ts"
import { podGcMover } from "#model/controllers/pod-gc/steps.ts"
import { type ReplicaSetOptions, replicaSetMover } from "#model/controllers/replica-set/steps.ts"
import { statefulSetMover } from "#model/controllers/stateful-set/steps.ts"
import { machineMover } from "#model/hardware/steps.ts"
import { kubeletMovers, nodeStatusMover } from "#model/kubelet/steps.ts"
import { noExecuteTaints } from "#model/objects/taints.ts"
import { schedulerMover } from "#model/scheduler/steps.ts"

export interface MoverOptions {
  /** The kinds whose whole status is written, even if the scope reads none of it, such as "Deployment". */
  readonly statuses?: ReadonlyArray<string>
  /** Adds the machines, which the change `loseMachine` needs. */
  readonly losesMachines?: boolean
  /** Evicts the pods of each node with `spec.unschedulable`. */
  readonly drainsNodes?: boolean
  /** True if the scheduler is known to have the default spread constraints. */
  readonly spreadsByDefault?: boolean
}

/** The Deployment controller decides by the available pods of a ReplicaSet, and for Recreate also by all its pods. */
const reportedFor = (
  objects: ReadonlyArray<Stored>,
  statuses: ReadonlyArray<string>
): ReplicaSetOptions["reported"] => {
  if (statuses.includes("ReplicaSet") || statuses.includes("Deployment")) return undefined
  const recreates = objects.some((object) => object.kind === "Deployment" && !isRolling(object))
  return recreates ? ["availableReplicas", "replicas"] : ["availableReplicas"]
}

/** Returns the scheduler, the kubelets, and the controllers of these objects. */
export const moversFor = (objects: ReadonlyArray<Stored>, options: MoverOptions = {}): ReadonlyArray<Mover> => {
  const { drainsNodes = false, losesMachines = false, spreadsByDefault = false, statuses = [] } = options
  const has = (kind: Stored["kind"]): boolean => objects.some((object) => object.kind === kind)
  const withStatusOf = (kind: string, make: (hasStatus: boolean) => Mover): Mover => {
    const hasStatus = statuses.includes(kind)
    return { ...make(hasStatus), hasStatus }
  }
  const movers: Array<Mover> = []
  if (has("Deployment")) {
    const reported = reportedFor(objects, statuses)
    movers.push(withStatusOf("Deployment", deploymentMover), {
      ...replicaSetMover({ reported, namesPods: has("Service") }),
      hasStatus: reported === undefined
    })
  }
  if (has("StatefulSet")) movers.push(withStatusOf("StatefulSet", statefulSetMover))
  if (has("DaemonSet")) movers.push(withStatusOf("DaemonSet", daemonSetMover))
  if (has("Job")) movers.push(jobMover)
  movers.push(schedulerMover(spreadsByDefault), ...kubeletMovers)
  if (has("Service")) movers.push(endpointSliceMover)
  if (has("PodDisruptionBudget")) movers.push(disruptionMover)
  if (drainsNodes) movers.push(drainMover)
  if (losesMachines) movers.push(machineMover, nodeLifecycleMover, nodeStatusMover, podGcMover)
  const hasEvictingTaint = objects.some((object) => object.kind === "Node" && noExecuteTaints(object).length > 0)
  if (losesMachines || hasEvictingTaint) movers.push(taintEvictionMover)
  return movers
}
