import { expect, test } from "vitest"
import { emptyNodeInfo, podInfo, readNode } from "#impl/scheduler/node-info.ts"
import { podTopologySpread } from "#impl/scheduler/plugins/pod-topology-spread.ts"
import { exampleNode, examplePod } from "#properties/testing/example-objects.ts"

const pod = podInfo(examplePod({ name: "p" },
  { topologySpreadConstraints: [{ maxSkew: 1, topologyKey: "zone", whenUnsatisfiable: "DoNotSchedule" }] }))
const tainted = (key: string) =>
  exampleNode({ name: "n", labels: { zone: "a" } }, { taints: [{ key, effect: "NoSchedule" }] })

test.each([["a", false], ["b", true]])("taints are compared by value: a, then %s, requeues: %s", (key, wakes) => {
  const node = emptyNodeInfo("n")
  readNode(node, tainted(key))
  expect(podTopologySpread.queueingHint?.({ kind: "nodeUpdated", node, before: tainted("a") }, pod)).toBe(wakes)
})
