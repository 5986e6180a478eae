import { expect, it } from "vitest"
import { ComponentCampaign } from "#properties/harness/modes/component/campaign.ts"
import { Stalled } from "#properties/harness/virtual-time/stall.ts"

const stallingIn = (stalled: number): ComponentCampaign => {
  const plan = {
    flags: { runs: 3 },
    cast: { replaced: "scheduler", clock: "virtual" },
    seed: 1,
    shard: { index: 1, count: 1 },
    jobs: 1,
    selected: new Set(["broken"]),
    optional: new Map(),
    began_ms: performance.now()
  }
  const outcome = { violations: [{ id: "broken" }], undecided: [], cases: {}, replacedCases: {}, charts: [] }
  const play = ({ source }) =>
    source.index === stalled ? Promise.reject(new Stalled("spins")) : Promise.resolve(outcome)
  const context = { signal: new AbortController().signal, say: () => {}, progress: { update: () => {} } }
  return new ComponentCampaign(plan, play, context)
}

it("a stall in a later run gives up that run only", async () => {
  const { failures, stalls } = await stallingIn(1).run()
  expect([...stalls]).toEqual([[1, "spins"]])
  expect(failures).toMatchObject([{ indexes: [0, 2] }])
})

it("a stall in the first run ends the campaign, so that it can start again in real time", async () => {
  await expect(stallingIn(0).run()).rejects.toThrow(Stalled)
})
