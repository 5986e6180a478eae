/**
 * Every pod is eventually scheduled, unless something outside the scheduler prevents that. The deadline counts only the
 * time in which the scheduler was able to work.
 */
import { hasClaims } from "#model/controllers/volume-protection.ts"
import { hasDeviceClaims } from "#model/objects/devices.ts"
import type { Pod } from "#model/objects/pod.ts"
import { nodeFor } from "#model/scheduler/due.ts"
import { hasDefaultScheduler } from "#model/scheduler/fit.ts"
import { isGated, isPending } from "#model/scheduler/view.ts"
import { firstUncovered } from "#properties/framework/obstacles/coverage.ts"
import {
  inventoryResources,
  lacksDeviceClaim,
  needsForDevices,
  waitsForClaim
} from "#properties/framework/obstacles/devices.ts"
import type { Obstacle } from "#properties/framework/obstacles/obstacle.ts"
import { CommittedCluster } from "#properties/framework/obstacles/committed-cluster.ts"
import { feasiblePodIsRetried } from "#model/invariants/scheduling.ts"
import { sync_ms } from "#properties/framework/history/bounds.ts"
import type { LeadsTo } from "#properties/framework/property.ts"
import { guarantee } from "#properties/framework/specification/guarantee.ts"
import { scheduler } from "#properties/kubernetes/scheduler/component.ts"

const selectsNamespaces = ({ spec: { affinity } }: Pod): boolean =>
  [affinity?.podAffinity, affinity?.podAntiAffinity]
    .flatMap((rules) => rules?.requiredDuringSchedulingIgnoredDuringExecution ?? [])
    .some(({ namespaceSelector }) => namespaceSelector !== undefined)

/** The resources that the filters read for the pod, in all namespaces. */
const inputsOfFilters = (pod: Pod): ReadonlyArray<string> => [
  "nodes",
  "pods",
  ...(selectsNamespaces(pod) ? ["namespaces"] : []),
  ...(hasDeviceClaims(pod) ? inventoryResources : [])
]

/** Why a pending pod may stay without a node. */
export const toScheduling: ReadonlyArray<Obstacle<Pod>> = [
  { name: "other-scheduler", reason: "The pod names another scheduler.", applies: (pod) => !hasDefaultScheduler(pod) },
  {
    name: "scheduling-gate",
    reason: "The scheduler does not attempt a pod that has a scheduling gate.",
    applies: isGated
  },
  // storage/liveness.ts has the guarantee for these.
  {
    name: "waits-for-storage",
    reason: "The pod has claims, and the guarantees of storage say when it must run.",
    applies: hasClaims
  },
  {
    ...waitsForClaim,
    undecidedBy: needsForDevices("resourceclaims"),
    applies: (pod, { now }) => lacksDeviceClaim(now, pod)
  },
  {
    // The NamespaceLifecycle admission plugin refuses the creation of a Binding there.
    name: "namespace-terminating",
    reads: { namespaces: "namespace" },
    applies: ({ metadata }, { now }) => now.namespaces.named(metadata.namespace)?.status.phase === "Terminating"
  },
  {
    // The scheduler's observer reports the commits of nodes and pods that concern it.
    name: "no-feasible-node",
    reason: "No node passes the filters for the pod.",
    uses: [CommittedCluster],
    undecidedBy: (pod, state) => firstUncovered(state, inputsOfFilters(pod)),
    applies: (pod, { changes, history, now }) =>
      nodeFor(history.part(CommittedCluster).viewOf(now, pod, changes)) === undefined
  }
]

export const podIsScheduled: LeadsTo = guarantee({
  id: "scheduler.feasible-pod-scheduled",
  says: "every pod without PVCs that fits on a node is eventually scheduled",
  invariants: [feasiblePodIsRetried],
  by: scheduler,
  lacks: ({ pod }) => (isPending(pod) ? "it has no node" : undefined),
  write: "pod.bound",
  step: "scheduling",
  unless: toScheduling,
  within_ms: sync_ms
})
