/**
 * The plugins of the default profile, in execution order. Source: apis/config/v1/default_plugins.go, v1.36. The queue
 * handles scheduling gates and priority order; preemption is in impl/scheduler/preemption.ts.
 */
import type { Plugin, Snapshot } from "#impl/scheduler/framework.ts"
import type { NodeInfo, PodInfo } from "#impl/scheduler/node-info.ts"
import { dynamicResources } from "#impl/scheduler/plugins/dynamic-resources.ts"
import { imageLocality } from "#impl/scheduler/plugins/image-locality.ts"
import { interPodAffinity } from "#impl/scheduler/plugins/inter-pod-affinity.ts"
import { nodeAffinity } from "#impl/scheduler/plugins/node-affinity.ts"
import { nodeName } from "#impl/scheduler/plugins/node-name.ts"
import { nodePorts } from "#impl/scheduler/plugins/node-ports.ts"
import { nodeResourcesBalancedAllocation } from "#impl/scheduler/plugins/node-resources-balanced-allocation.ts"
import { nodeResourcesFit } from "#impl/scheduler/plugins/node-resources-fit.ts"
import { nodeUnschedulable } from "#impl/scheduler/plugins/node-unschedulable.ts"
import { podTopologySpread } from "#impl/scheduler/plugins/pod-topology-spread.ts"
import { nodeVolumeLimits } from "#impl/scheduler/plugins/node-volume-limits.ts"
import { volumeBinding } from "#impl/scheduler/plugins/volume-binding.ts"
import { volumeRestrictions } from "#impl/scheduler/plugins/volume-restrictions.ts"
import { volumeZone } from "#impl/scheduler/plugins/volume-zone.ts"
import { taintToleration } from "#impl/scheduler/plugins/taint-toleration.ts"

export const defaultPlugins: ReadonlyArray<Plugin> = [
  nodeUnschedulable, nodeName, taintToleration, nodeAffinity, nodePorts, nodeResourcesFit,
  volumeRestrictions, nodeVolumeLimits, volumeBinding, volumeZone, podTopologySpread,
  interPodAffinity, dynamicResources, nodeResourcesBalancedAllocation, imageLocality
]

/** The feasible nodes with the highest sum of scores, in the order given. */
export const best = (
  plugins: ReadonlyArray<Plugin>, pod: PodInfo, feasible: ReadonlyArray<NodeInfo>, snapshot: Snapshot
): ReadonlyArray<NodeInfo> => {
  if (feasible.length < 2) return feasible
  const sums = feasible.map(() => 0)
  for (const { score, weight = 1 } of plugins) {
    const scores = score?.(pod, feasible, snapshot)
    if (scores === undefined) continue
    for (let i = 0; i < sums.length; i++) sums[i]! += weight * scores[i]!
  }
  let highest = sums[0]!
  for (const sum of sums) if (sum > highest) highest = sum
  return feasible.filter((_, i) => sums[i] === highest)
}
