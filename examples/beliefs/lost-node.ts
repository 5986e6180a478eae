// A false belief about a failure, which the README refutes.
import { leadsTo } from "plimsoll"

export const lostNodeIsEmptied = leadsTo({
  id: "belief.lost-node-is-emptied",
  says: "a ReplicaSet's pod on a lost node is evicted within a minute",
  each: "pods",
  needs: ["nodes"],
  within_ms: 60_000,
  while: ({ metadata, spec: { nodeName = "" } }, { now }) =>
    metadata.ownerReferences?.[0]?.kind === "ReplicaSet" &&
    metadata.deletionTimestamp === undefined &&
    now.nodes.named(nodeName)?.status.conditions?.find(({ type }) => type === "Ready")?.status === "Unknown"
})
