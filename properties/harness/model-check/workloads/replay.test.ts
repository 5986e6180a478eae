import { expect, it } from "vitest"
import { deploymentWith } from "#model/composition/samples.ts"
import { replay } from "#harness/model-check/workloads/replay.ts"

const found = {
  group: { workloads: [deploymentWith({ replicas: 1 })], autoscalers: [] },
  scope: { requires: [] },
  property: { id: "app.rollout-finishes", kind: "eventually" },
  violation: { path: [] }
}
const stuck = { broken: { id: "app.rollout-finishes", kind: "liveness" }, subject: "Deployment default/web" }
const unavailable = { broken: { id: "app.available", kind: "safety" }, subject: "Deployment default/web" }
/** The deployment and the only step have begun. */
const replayedAs = (outcome, given = found) =>
  replay(given, { seed: 1 }, async () => ({ began_ms: [0, 1], ...outcome }))

it("a path counts if the run takes every turn and has a violation", async () => {
  for (const violation of [stuck, unavailable]) {
    expect(await replayedAs({ violations: [violation] })).toMatchObject({ violation, difference: undefined })
  }
  expect(await replayedAs({ violations: [] })).toMatchObject({
    violation: undefined,
    difference: expect.stringContaining("did not violate it")
  })
})

it("after a missed turn, only a workload that stays stuck counts", async () => {
  expect(await replayedAs({ violations: [stuck], missedTurn: "turn 4" })).toMatchObject({ violation: stuck })
  expect(await replayedAs({ violations: [unavailable], missedTurn: "turn 4" })).toMatchObject({
    violation: undefined,
    difference: "turn 4"
  })
})

it("a bound that only the last step expects is confirmed by that step's failure", async () => {
  const given = { ...found, property: { id: "workload.stays-available", kind: "always" } }
  const failed = { broken: { id: "app.step-succeeds", kind: "safety" } }
  expect(await replayedAs({ violations: [failed] }, given)).toMatchObject({ violation: failed })
})
