/** The back-off of a node group, compared with the cluster autoscaler's. */
import { expect, it } from "vitest"
import { backoff_ms } from "#model/limits/controllers/node-group.ts"
import { firstRejected } from "#properties/testing/scripted-cluster.ts"

it("a failure during a back-off restarts it without doubling it", () => {
  const failed = { type: "nodeGroup.failed", reason: "timeout" }
  const reopenedAt = (clock_ms: number) =>
    firstRejected("node-group.group", [[0, failed], [1_000, failed], [clock_ms, { type: "nodeGroup.reopened" }]])
  expect([reopenedAt(1_000 + backoff_ms), reopenedAt(backoff_ms)]).toEqual([-1, 2])
})
