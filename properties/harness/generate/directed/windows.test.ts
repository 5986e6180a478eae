import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { Random } from "#harness/generate/directed/random.ts"
import { Targets } from "#harness/generate/directed/targets.ts"
import { Tried } from "#harness/generate/directed/tried.ts"
import { Windows } from "#harness/generate/directed/windows.ts"
import { run } from "#harness/run.ts"
import { smallRun } from "#properties/testing/small-run.ts"

/** The Job's first pod fails at once, so its controller waits for 10 s from about 22 s. */
const containers = [{ name: "main", image: "job:1", args: ["--run-ms=100", "--exit-code=1"] }]
const spec = { template: { spec: { restartPolicy: "Never", containers } } }
const operations = [{ type: "job.create", id: 1, at_ms: 20_000, name: "batch-0", spec }]
const lines = []
run({ ...smallRun([]), operations, safety_ms: 40_000 }, { properties: [], record: (line) => lines.push(line) })

const landingsAt = (now_ms: number) => {
  const before = lines.filter(({ at_ms }) => at_ms < now_ms)
  const monitors = new Monitors(properties.filter(({ id }) => id.startsWith("job.")))
  monitors.onEvent(before)
  const tried = new Tried()
  return Array.from({ length: 20 }, (_, seed) => {
    const random = new Random(seed, "test")
    const targets = new Targets(random)
    for (const line of before) targets.onEvent(line)
    const windows = new Windows(random, tried, targets)
    windows.poll(now_ms, () => monitors.windows(now_ms))
    return windows.onEvent({ ...before.at(-1), at_ms: now_ms, event: { type: "other" } }) ?? []
  }).flat()
}

it("each kind of step lands on a Job during its back-off", () => {
  const landings = landingsAt(26_000)
  expect(new Set(landings.map(({ step }) => step)).size).toBe(6)
  expect(new Set(landings.map(({ subject }) => `${subject.resource} ${subject.name}`))).toEqual(
    new Set(["jobs batch-0"])
  )
  expect(Math.max(...landings.map(({ delay_ms }) => delay_ms))).toBeLessThan(10_000)
})

it("no step lands while no timer runs", () => {
  expect(landingsAt(19_000)).toEqual([])
})
