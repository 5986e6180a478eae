/**
 * TaintToleration: rejects nodes with untolerated NoSchedule or NoExecute taints, and scores down those with
 * untolerated PreferNoSchedule taints.
 * Source: plugins/tainttoleration, v1.36.
 */
import { normalizeScores, type Plugin, rejection } from "#impl/scheduler/framework.ts"
import { type NodeInfo, type PodInfo, tolerates, toleratesAll } from "#impl/scheduler/node-info.ts"
import * as limits from "#model/limits/scheduler.ts"

const untolerated = rejection("node(s) had untolerated taint(s)", true)

const countUntoleratedSoftTaints = ({ pod }: PodInfo, { softTaints }: NodeInfo): number => {
  let count = 0
  for (const taint of softTaints) if (!tolerates(pod.spec.tolerations, taint)) count++
  return count
}

export const taintToleration: Plugin = {
  name: "TaintToleration",
  hintsAtTaints: true,
  filter: ({ pod }) => ({ hardTaints }) => toleratesAll(pod, hardTaints) ? undefined : untolerated,
  score: (pod, feasible) => feasible.some(({ softTaints }) => softTaints.length > 0)
    ? normalizeScores(feasible.map((node) => countUntoleratedSoftTaints(pod, node)), true) : undefined,
  weight: limits.taintTolerationWeight,
  queueingHint: (event, { pod, uid }) => {
    switch (event.kind) {
      case "nodeAdded": return toleratesAll(pod, event.node.hardTaints)
      case "nodeUpdated": {
        const before = (event.before.spec.taints ?? []).filter(({ effect }) => effect !== "PreferNoSchedule")
        return toleratesAll(pod, event.node.hardTaints) && !toleratesAll(pod, before)
      }
      case "podUpdated": return event.pod.uid === uid && event.hasNewTolerations
      default: return false
    }
  }
}
