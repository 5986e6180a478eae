/** The order of a suite's runs in real time, with a function in place of the program. */
import { setTimeout } from "node:timers/promises"
import { expect, it } from "vitest"
import { SuiteCampaign } from "#properties/harness/component/suite-campaign.ts"
import { suiteUndecided } from "#properties/harness/component/suite-report.ts"
import { Tally } from "#properties/harness/component/tally.ts"
import { BadInput } from "#properties/harness/engine/files/bad-input.ts"
import { casesOf } from "#properties/harness/engine/suite.ts"
import { noProgress } from "#properties/harness/engine/suite/results.ts"

const all = casesOf("endpointslice-controller")
const together = all.slice(0, 3)
const apart = all.filter(({ isAlone }) => isAlone)

const held = {
  violations: [],
  undecided: [],
  cases: {},
  replacedCases: {},
  charts: [],
  reached: { readings: [] },
  progress: noProgress(),
  started_ms: 11_000
}
const violationOf = ({ id }) => ({ id: "broken", kind: "liveness", at_ms: 1, objects: [{ namespace: id }] })
const has = ({ operations }, { id }) => operations.some(({ topic }) => topic === id)

const playSuite = async (cases, play, flags = {}) => {
  const said = []
  const plan = {
    flags,
    cast: { replaced: "endpointslice-controller", clock: "real" },
    suite: { cases },
    seed: flags.seed ?? 1,
    shard: { index: 1, count: 1 },
    selected: new Set(["broken"]),
    optional: new Map(),
    began_ms: performance.now()
  }
  const context = {
    signal: new AbortController().signal,
    say: (text) => said.push(text),
    progress: { update: () => {} },
    out: { pathsFor: () => ({}) }
  }
  const session = { play, context, tally: new Tally(), failedFast: new AbortController() }
  const outcome = await new SuiteCampaign(plan, session).run()
  return { ...outcome, said, statuses: [...outcome.results.values()].map(({ status }) => status) }
}

it("a failure hides no other case, although a run reports only its first", async () => {
  const { statuses } = await playSuite(together, async ({ source }) => {
    const failing = [together[0], together[2]].filter((one) => has(source, one))
    return { ...held, violations: failing.slice(0, 1).map(violationOf) }
  })
  expect(statuses).toEqual(["failed", "passed", "failed"])
})

it("a violation is shown while its run goes on, and --fail-fast ends that run", async () => {
  const play = async (_, signal, { onViolation }) => {
    onViolation(violationOf(together[1]), false)
    return { ...held, isInterrupted: signal.aborted, violations: [violationOf(together[1])] }
  }
  const { said, statuses } = await playSuite(together, play, { failFast: true })
  expect(said).toEqual([expect.stringContaining(together[1].name)])
  expect(statuses).toEqual(["skipped", "failed", "skipped"])
})

it("a violation after a stall of the host counts only if it recurs without one", async () => {
  const stalled = { ...held, hasStalled: true, violations: [violationOf(together[0])] }
  const after = async (...outcomes) => playSuite([together[0]], async () => outcomes.shift() ?? stalled)
  expect((await after(stalled, held)).statuses).toEqual(["passed"])
  expect((await after(stalled, { ...stalled, hasStalled: false })).statuses).toEqual(["failed"])
  expect(suiteUndecided(await after())).toEqual([expect.stringContaining("the host was too busy")])
})

it("a case passes only in a run without a stall, and is inconclusive on a host that always stalls", async () => {
  const stalled = { ...held, hasStalled: true, staleUntil_ms: 19_000 }
  const violated = { ...held, violations: [violationOf(together[0])] }
  const after = async (...outcomes) => playSuite([together[0]], async () => outcomes.shift() ?? stalled)
  expect((await after(stalled, violated)).statuses).toEqual(["failed"])
  expect((await after(stalled, held)).statuses).toEqual(["passed"])
  expect(suiteUndecided(await after())).toEqual([expect.stringContaining("the host was too busy")])
})

it("after a stall during the program's start, the cases begin once it can hide no wrong write", async () => {
  const lengths_ms = []
  const { statuses } = await playSuite([together[0]], async ({ source }) => {
    lengths_ms.push(source.safety_ms)
    return { ...held, staleUntil_ms: 19_000 }
  })
  expect([statuses, lengths_ms]).toEqual([["passed"], [lengths_ms[0], lengths_ms[0] + 5_000]])
})

it("the cases begin later for a program that is slow to start", async () => {
  const lengths_ms = []
  const { statuses } = await playSuite(together, async ({ source }) => {
    lengths_ms.push(source.safety_ms)
    return { ...held, started_ms: 30_000 }
  })
  expect([statuses, lengths_ms]).toEqual([
    ["passed", "passed", "passed"],
    [lengths_ms[0], lengths_ms[0] + 16_000]
  ])
})

it("runs go side by side, or take turns if a second process cannot start", async () => {
  const mostAtOnce = async (isExclusive) => {
    let running = 0
    let most = 0
    const { statuses } = await playSuite(apart, async (_task, _signal, { onStarted }) => {
      if (isExclusive && running > 0) throw new BadInput({ message: "the port is in use" })
      most = Math.max(most, ++running)
      onStarted()
      await setTimeout(600)
      running--
      return held
    })
    expect(statuses).toEqual(apart.map(() => "passed"))
    return most
  }
  expect([await mostAtOnce(false), await mostAtOnce(true)]).toEqual([2, 1])
})

it("a program that never starts is bad input", async () => {
  await expect(playSuite(apart, () => Promise.reject(new BadInput({ message: "no" })))).rejects.toThrow(BadInput)
})

it("the suite plays the same inputs for every seed", async () => {
  const inputs = []
  const play = async ({ source }) => {
    inputs.push(source)
    return held
  }
  for (const seed of [2, 3]) await playSuite(together, play, { seed })
  expect(inputs).toEqual([inputs[0], inputs[0]])
})
