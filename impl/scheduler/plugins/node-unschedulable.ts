/**
 * NodeUnschedulable: rejects cordoned nodes unless the pod tolerates them. Source: plugins/nodeunschedulable, v1.36.
 */
import { type Plugin, rejection } from "#impl/scheduler/framework.ts"
import { tolerates } from "#impl/scheduler/node-info.ts"
import type { Taint } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"

const taint: Taint = { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" }
const cordoned = rejection("node(s) were unschedulable", true)
const toleratesCordon = ({ spec }: Pod): boolean => tolerates(spec.tolerations, taint)

export const nodeUnschedulable: Plugin = {
  name: "NodeUnschedulable",
  hintsAtTaints: true,
  filter: ({ pod }) => (node) => node.unschedulable && !toleratesCordon(pod) ? cordoned : undefined,
  queueingHint: (event, { pod, uid }) => {
    switch (event.kind) {
      case "nodeAdded": return !event.node.unschedulable
      case "nodeUpdated": return event.before.spec.unschedulable === true && !event.node.unschedulable
      case "podUpdated": return event.pod.uid === uid && event.hasNewTolerations && toleratesCordon(pod)
      default: return false
    }
  }
}
