/** Checks on synthetic events whether a client's rate limit leaves capacity for a whole batch. */
import { expect, it } from "vitest"
import { batchIsConcurrent } from "#properties/kubernetes/controller/batches.ts"
import { broken, type Given } from "#properties/testing/history.ts"
import { always, type Always } from "#properties/framework/property.ts"

const property = always("test.at-once", "at once", [], batchIsConcurrent, ["request.sent", "sync."]) as Always
const actor = "controller-manager/0"
const sends = (at_ms: number, number: number): Given => [at_ms, actor, { type: "request.sent" }, `1.${number}`]

it("a batch may be delayed after many requests, even if an older request is sent in the same instant", () => {
  const halfAfter = (last: number) => broken(property, [sends(0, 1), sends(9_990, last),
    [10_000, actor, { type: "sync.batchStarted", size: 2 }, "replicaset:default/web"], sends(10_000, 3),
    sends(10_050, last + 2)])
  expect(halfAfter(60)).toBeUndefined()
  expect(halfAfter(2)).toContain("sent 1 concurrent requests for replicaset:default/web, expected the batch of 2")
})

it("a batch may be delayed while a steady load keeps the bucket empty, but not after a pause", () => {
  const steady = Array.from({ length: 40 }, (_, index) => sends(51 * (index + 1), 31 + index))
  const halfAt = (at_ms: number) => broken(property, [sends(0, 30), ...steady,
    [at_ms, actor, { type: "sync.batchStarted", size: 2 }, "replicaset:default/web"], sends(at_ms, 71),
    sends(at_ms + 50, 72)])
  expect(halfAt(2_095)).toBeUndefined()
  expect(halfAt(2_200)).toContain("sent 1 concurrent requests")
})
