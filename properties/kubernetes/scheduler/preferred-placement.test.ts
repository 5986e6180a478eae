import { expect, it } from "vitest"
import { spreadScores } from "#model/scheduler/preferred-placement.ts"
import { objectOf } from "#properties/testing/outcomes.ts"

it("a default spread constraint adds nothing for a node without its key", () => {
  const zone = { "topology.kubernetes.io/zone": "a" }
  const nodes = [
    objectOf("Node", "a", {}, { labels: { ...zone, "kubernetes.io/hostname": "a" } }),
    objectOf("Node", "b", {}, { labels: zone })
  ]
  // The sums are 2 + 4 and 4.
  expect(spreadScores(objectOf("Pod", "new"), nodes, { nodes, placed: [], spreadSet: "web" })).toEqual([66, 100])
})
