/**
 * NodeResourcesBalancedAllocation: scores how the pod changes the balance of CPU and memory use on a node. A pod
 * without requests is skipped, so that such pods do not pile up on one node.
 * Source: plugins/noderesources/balanced_allocation.go, v1.36.
 */
import type { Plugin } from "#impl/scheduler/framework.ts"
import type { NodeInfo } from "#impl/scheduler/node-info.ts"
import * as limits from "#model/limits/scheduler.ts"
import type { Amounts } from "#model/objects/requests.ts"

const half = limits.nodeScore_max / 2
const noRequests: Amounts = {}

/** 100 if equal fractions of CPU and memory are requested; 50 if one is fully requested and the other not at all. */
const balance = ({ allocatable, used }: NodeInfo, addedRequests: Amounts): number => {
  const { cpu = 0, memory = 0 } = allocatable
  // The standard deviation of one fraction is 0; that of two is half their difference.
  if (cpu === 0 || memory === 0) return limits.nodeScore_max
  const cpuFraction = Math.min(1, ((used["cpu"] ?? 0) + (addedRequests["cpu"] ?? 0)) / cpu)
  const memoryFraction = Math.min(1, ((used["memory"] ?? 0) + (addedRequests["memory"] ?? 0)) / memory)
  return Math.floor((1 - Math.abs((cpuFraction - memoryFraction) / 2)) * limits.nodeScore_max)
}

export const nodeResourcesBalancedAllocation: Plugin = {
  name: "NodeResourcesBalancedAllocation",
  score: ({ requests }, feasible) => (requests["cpu"] ?? 0) + (requests["memory"] ?? 0) === 0 ? undefined
    : feasible.map((node) => half + Math.floor((half + balance(node, requests) - balance(node, noRequests)) / 2)),
  weight: limits.balancedAllocationWeight
}
