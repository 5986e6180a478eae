/**
 * The default components that the search has. Each joins the movers of a user's design once a reachable state gives it
 * work, so a design pays only for those that can act on it.
 */
import type { Mover, NoCandidate, Observed, Sync } from "#model/composition/mover.ts"
import type { Stored } from "#model/composition/requests.ts"
import { daemonSetMover } from "#model/controllers/daemon-set/steps.ts"
import { deploymentMover } from "#model/controllers/deployment/steps.ts"
import { disruptionMover } from "#model/controllers/disruption/steps.ts"
import { endpointSliceMover } from "#model/controllers/endpoint-slice/steps.ts"
import { jobMover } from "#model/controllers/job/steps.ts"
import { nodeLifecycleMover, taintEvictionMover } from "#model/controllers/node-lifecycle/steps.ts"
import { isEvicting, isMirroring, readyOf, requiredKeys } from "#model/controllers/node-lifecycle/taints.ts"
import { podGcMover } from "#model/controllers/pod-gc/steps.ts"
import { type ReplicaSetOptions, replicaSetMover } from "#model/controllers/replica-set/steps.ts"
import { statefulSetMover } from "#model/controllers/stateful-set/steps.ts"
import { claimingSyncs, isOwner } from "#model/composition/whole-cluster/adoption.ts"
import { markedUnschedulable } from "#model/composition/whole-cluster/api-server.ts"
import { garbageCollectorMovers, isCollected } from "#model/composition/whole-cluster/garbage-collector.ts"
import {
  awaitsReferences,
  claimProtectionMover,
  hasClaims,
  withClaimsFirst,
  withoutClaimVolumes
} from "#model/composition/whole-cluster/references.ts"
import type { ApiObject } from "#model/kinds.ts"
import { kubeletMovers, nodeStatusMover } from "#model/kubelet/steps.ts"
import type { Pod } from "#model/objects/pod.ts"
import { noExecuteTaints, toleratedSeconds } from "#model/objects/taints.ts"
import { isActive } from "#model/pod/phase.ts"
import { schedulerMover } from "#model/scheduler/steps.ts"
import { isWaiting } from "#model/scheduler/view.ts"

/** What the search has found out about a design so far. */
export interface Usage {
  /** The kinds whose whole status the design reads. */
  readonly statuses: ReadonlySet<string>
  /** The resources with an object that is a dependent, or that waits for its dependents. */
  readonly collected: ReadonlySet<string>
  /** True if a Deployment has the strategy Recreate. */
  readonly recreates: boolean
  /** True if a Service exists, so that EndpointSlices refer to pods by their names. */
  readonly namesPods: boolean
}

export interface Component {
  /** Its name in model/default-components.ts, or "scheduler" or "kubelet". */
  readonly name: string
  /** The name of its movers. */
  readonly mover: string
  /** Its movers are added even if the scope has others of that name. */
  readonly isSupplement?: boolean
  /** The kind whose status it may store in part. */
  readonly kind?: string
  readonly hasWork: (object: Stored, objects: Observed) => boolean
  readonly movers: (usage: Usage) => ReadonlyArray<Mover>
}

const ofKind =
  (wanted: string): Component["hasWork"] =>
  ({ kind }) =>
    kind === wanted

const workloadController = (name: string, kind: string, make: (hasStatus: boolean) => Mover): Component => ({
  name,
  mover: `the ${kind} controller`,
  kind,
  hasWork: ofKind(kind),
  movers: ({ statuses }) => [{ ...make(statuses.has(kind)), hasStatus: statuses.has(kind) }]
})

const replicaSetMovers = ({ namesPods, recreates, statuses }: Usage): ReadonlyArray<Mover> => {
  const hasStatus = statuses.has("ReplicaSet")
  const read: ReplicaSetOptions["reported"] = recreates ? ["availableReplicas", "replicas"] : ["availableReplicas"]
  return [{ ...replicaSetMover({ reported: hasStatus ? undefined : read, namesPods }), hasStatus }]
}

const isIntolerant = (objects: Observed, pod: Pod): boolean => {
  const node = pod.spec.nodeName === undefined ? undefined : objects.nodes.named(pod.spec.nodeName)
  return node !== undefined && isActive(pod) && toleratedSeconds(noExecuteTaints(node), pod.spec.tolerations) === 0
}

/** `taintEvictionMover` ends tolerations one after the other. A pod without a toleration waits for nothing. */
const immediateEvictionMover: Mover = {
  name: taintEvictionMover.name,
  of: "pods",
  syncs: (objects, target: Pod) => (isIntolerant(objects, target) ? [{ requests: [{ verb: "delete", target }] }] : [])
}

const hasEvictingTaint = (object: Stored): boolean => object.kind === "Node" && noExecuteTaints(object).length > 0

const needsNodeController = (object: Stored): boolean => {
  if (object.kind !== "Node") return object.kind === "Machine"
  const hasOwnTaint = (object.spec.taints ?? []).some((taint) => isMirroring(taint) || isEvicting(taint))
  return hasOwnTaint || requiredKeys(object).length > 0 || readyOf(object) !== "True"
}

export const components: ReadonlyArray<Component> = [
  workloadController("deployment", "Deployment", deploymentMover),
  {
    name: "replicaset",
    mover: "the ReplicaSet controller",
    kind: "ReplicaSet",
    hasWork: ({ kind }) => kind === "ReplicaSet" || kind === "Deployment",
    movers: replicaSetMovers
  },
  workloadController("statefulset", "StatefulSet", statefulSetMover),
  workloadController("daemonset", "DaemonSet", daemonSetMover),
  { name: "job", mover: jobMover.name, hasWork: ofKind("Job"), movers: () => [jobMover] },
  {
    name: "scheduler",
    mover: "the scheduler",
    hasWork: (object, objects) => object.kind === "Pod" && isWaiting(object) && objects.nodes.all().length > 0,
    movers: () => [schedulerMover(false)]
  },
  {
    name: "kubelet",
    mover: "the kubelet",
    hasWork: (object) => object.kind === "Pod" && Boolean(object.spec.nodeName),
    movers: () => kubeletMovers
  },
  {
    name: "kubelet",
    mover: "the kubelet",
    isSupplement: true,
    hasWork: (object) => object.kind === "Node" && readyOf(object) !== "True",
    movers: () => [nodeStatusMover]
  },
  {
    name: "endpointslice",
    mover: endpointSliceMover.name,
    hasWork: ofKind("Service"),
    movers: () => [endpointSliceMover]
  },
  {
    name: "disruption",
    mover: disruptionMover.name,
    hasWork: ofKind("PodDisruptionBudget"),
    movers: () => [disruptionMover]
  },
  {
    name: "node-lifecycle",
    mover: nodeLifecycleMover.name,
    hasWork: needsNodeController,
    movers: () => [nodeLifecycleMover]
  },
  {
    name: "taint-eviction",
    mover: taintEvictionMover.name,
    hasWork: hasEvictingTaint,
    movers: () => [taintEvictionMover]
  },
  {
    name: "taint-eviction",
    mover: taintEvictionMover.name,
    isSupplement: true,
    hasWork: (object, objects) => object.kind === "Pod" && isIntolerant(objects, object),
    movers: () => [immediateEvictionMover]
  },
  {
    name: "pod-garbage-collector",
    mover: podGcMover.name,
    hasWork: (object, objects) =>
      object.kind === "Pod" && Boolean(object.spec.nodeName) && !objects.nodes.named(object.spec.nodeName!),
    movers: () => [podGcMover]
  },
  {
    name: "garbage-collector",
    mover: "the garbage collector",
    hasWork: (object, objects) => isCollected(objects, object as ApiObject),
    movers: ({ collected }) => garbageCollectorMovers([...collected])
  },
  {
    name: "persistentvolumeclaim-protection",
    mover: claimProtectionMover.name,
    hasWork: ofKind("PersistentVolumeClaim"),
    movers: () => [claimProtectionMover]
  }
]

/** The scheduler says of a pod that it has found no node for it. It does not try a pod whose binding it awaits. */
const schedulerSyncs = (mover: Mover, objects: Observed, pod: Pod): Iterable<Sync> => {
  if (!isWaiting(pod)) return []
  const bindings = hasClaims(objects, pod) ? [...mover.syncs(objects, withoutClaimVolumes(pod) as never)] : []
  if (bindings.length > 0 || objects.unobserved("pods").some(({ author }) => author === mover.name)) return bindings
  const object = markedUnschedulable(pod)
  return [{ requests: [{ verb: "update", target: pod, object }] }]
}

const wholeSyncs = (mover: Mover, objects: Observed, subject: Stored): Iterable<Sync> => {
  if (subject.kind === "Pod" && mover.name === "the scheduler") return schedulerSyncs(mover, objects, subject)
  if (subject.kind === "Pod" && mover.name === "the kubelet" && awaitsReferences(objects, subject)) return []
  const claiming = isOwner(subject) ? claimingSyncs(objects, subject) : undefined
  if (claiming !== undefined) return claiming
  const syncs = [...mover.syncs(objects, subject as never)]
  return subject.kind === "StatefulSet" ? syncs.flatMap((sync) => withClaimsFirst(objects, subject, sync)) : syncs
}

/**
 * Lets a built-in mover meet the other objects of a design. `onUnsearched` learns of work that the mover's rules call
 * for, and for which the search has no step.
 */
export const inWholeCluster = (mover: Mover, onUnsearched: (reason: string) => void): Mover => ({
  ...mover,
  ...(mover.without && { without: (condition) => inWholeCluster(mover.without!(condition), onUnsearched) }),
  syncs: (objects, subject) => {
    try {
      return wholeSyncs(mover, objects, subject)
    } catch (error) {
      if ((error as NoCandidate).isNoCandidate !== true) throw error
      onUnsearched((error as Error).message)
      return []
    }
  }
})
