/** The healed phase lasts 100 s, and an obligation that is open from the start may need longer. */
import { expect, it } from "vitest"
import { Monitors } from "#harness/checks/monitors.ts"
import { run } from "#harness/run.ts"
import { eventually, leadsTo } from "#properties/framework/property.ts"
import { lined } from "#properties/testing/history.ts"
import { smallRun } from "#properties/testing/small-run.ts"

const healed_ms = 10_000
const outcomeOf = ({ within_ms, met_ms = Infinity, settled_ms = 0 }) => {
  const slow = leadsTo("test.slow", "is met", [], (history) => ({
    open: () => (history.at_ms < met_ms ? [{ entity: "work", since_ms: 0, within_ms }] : [])
  }))
  const settles = eventually("test.settles", "settles", [], (history) => ({
    holds: () => (history.at_ms < settled_ms ? "it has not" : 1)
  }))
  const input = { ...smallRun([]), safety_ms: healed_ms, healed_ms: 100_000 }
  const { broken, counts, verdict } = run(input, { properties: [slow, settles] })
  return [broken?.id ?? verdict, counts.virtual_ms - healed_ms]
}

it("a run goes on until an obligation is overdue", () => {
  expect(outcomeOf({ within_ms: 250_000 })).toEqual(["test.slow", 250_000])
})

it("a run goes on until an obligation is met, and the cluster has settled after that", () => {
  const [verdict, lasted_ms] = outcomeOf({ within_ms: 250_000, met_ms: 200_000, settled_ms: 230_000 })
  expect([verdict, lasted_ms]).toEqual(["held", 220_000])
})

it("a state that stays wrong after the obligation is met is a violation", () => {
  expect(outcomeOf({ within_ms: 250_000, met_ms: 200_000, settled_ms: Infinity })[0]).toBe("test.settles")
})

it("a run is inconclusive after four times the length of the phase", () => {
  expect(outcomeOf({ within_ms: 500_000 })).toEqual(["unknown", 400_000])
})

it("a run does not wait for a deadline that starts again in the added time", () => {
  const exemption = { name: "progress" }
  const restarting = leadsTo("test.restarting", "is met", [], (history) => ({
    open: () => {
      const until_ms = history.at_ms - (history.at_ms % 200_000)
      return [{ entity: "work", since_ms: 0, within_ms: 250_000, exempt: [{ exemption, until_ms }] }]
    }
  }))
  const { counts, verdict } = run(
    { ...smallRun([]), safety_ms: healed_ms, healed_ms: 100_000 },
    { properties: [restarting] }
  )
  expect(verdict).toBe("held")
  expect(counts.virtual_ms).toBeGreaterThanOrEqual(200_000)
})

it("an external scheduler is recovering until its clock has run for one sync after an outage", () => {
  const monitors = new Monitors([eventually("test.holds", "holds", [], () => ({ holds: () => 1 }))])
  const server = { process: "api-server/0" }
  monitors.onEvent(
    lined([
      [0, "world", { type: "run.started", workers: [], replaced: "scheduler" }],
      [0, "world", { type: "process.started", process: "scheduler/external" }],
      [0, "world", { type: "operator.started" }],
      [50_000, "machine/cp-0", { type: "process.stopped", ...server }],
      [130_000, "machine/cp-0", { type: "process.started", ...server }]
    ])
  )
  expect([200_000, 400_000].map((now_ms) => monitors.isExternalRecovering(now_ms))).toEqual([true, false])
})
