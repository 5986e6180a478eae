import { expect, it } from "vitest"
import { History } from "#properties/framework/history.ts"
import { autoscalerMessageFlaps } from "#properties/known-defects/autoscaler-message-flaps.ts"
import { Commits, lined } from "#properties/testing/history.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"

const explains = (...statuses) => {
  const commits = new Commits()
  const metadata = { namespace: "default", name: "web", uid: "h" }
  const writes = statuses.map((status, index) =>
    commits.put(index, "horizontalpodautoscalers", { kind: "HorizontalPodAutoscaler", metadata, spec: {}, status })
  )
  const history = new History()
  for (const line of lined(writes)) history.onEvent(line)
  return autoscalerMessageFlaps.cause({ id: "cluster.quiesces", objects: [{ uid: "h" }] }, history)
}

const saying = (message, reason = "FailedGetResourceMetric") => ({
  desiredReplicas: 4,
  conditions: [{ type: "ScalingActive", status: "False", reason, message }]
})

it("the cause is absent if another field or another condition's message changes", () => {
  expect(explains(saying("a"), saying("b"))).toBe(true)
  expectNearMiss("autoscaler-message-flaps", explains(saying("a"), { ...saying("b"), desiredReplicas: 5 })).toBe(false)
  expect(explains(saying("a", "ScalingDisabled"), saying("b", "ScalingDisabled"))).toBe(false)
  expect(explains(saying("a"), saying("a"))).toBe(false)
})
