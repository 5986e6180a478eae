import { expect, it } from "vitest"
import { surplusOf } from "#impl/controllers/pod-gc.ts"
import { examplePod } from "#properties/testing/example-objects.ts"

const terminated = new Map([
  examplePod({ name: "b", createdAt_ms: 1_000 }, {}, { phase: "Succeeded" }),
  examplePod({ name: "a", createdAt_ms: 1_000 }, {}, { phase: "Failed" }),
  examplePod({ name: "evicted", createdAt_ms: 9_000 }, {}, { phase: "Failed", reason: "Evicted" })
].map((pod) => [pod.metadata.uid, pod]))

it("terminated pods are collected evicted first, then by age and name", () => {
  expect(surplusOf(terminated, 1).map(({ metadata }) => metadata.name)).toEqual(["evicted", "a"])
})

it("a threshold of 0 collects no terminated pod", () => {
  expect(surplusOf(terminated, 0)).toEqual([])
})
