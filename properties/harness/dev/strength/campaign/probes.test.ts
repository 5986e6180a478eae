/** A probe must fire in each run that its bug breaks, and must change no run. */
import { expect, it } from "vitest"
import { plantedInputs } from "#harness/cli/commands/regressions.ts"
import { Probes } from "#harness/dev/strength/campaign/probe.ts"
import { writtenProbes } from "#harness/dev/strength/campaign/written-probes.ts"
import { bugs } from "#harness/bugs/catalogue.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { run } from "#harness/run.ts"
import { encodeLine } from "#traces/format.ts"

const inputs = new Map([...plantedInputs().values()].map(({ bug, input }) => [bug, decodeRunInput(input)]))
const probes = new Probes(bugs, writtenProbes)

const eventsOf = (input, observer = {}) => {
  const events = []
  run(
    { ...input, core_ms: 0, healed_ms: 20_000 },
    { properties: [], patient: true, ...observer, record: (line) => events.push(line) }
  )
  return events
}

it.each(bugs.map((bug) => [bug.id, bug]))("the probe of %s fires in the bug's saved input", (id, bug) => {
  eventsOf(inputs.get(id), probes.observer)
  const fired = probes.takeFired()
  expect(fired).toContain(bug)
  expect(fired.length).toBeLessThan(bugs.length / 3)
})

it.each(["NET-03", "RAFT-05", "SIE-17", "KLT-16", "SCH-01"])("the probes do not change the run of %s", (id) => {
  const [plain, probed] = [{}, probes.observer].map((observer) => eventsOf(inputs.get(id), observer).map(encodeLine))
  probes.takeFired()
  expect(probed.join("\n") === plain.join("\n")).toBe(true)
})

it("has no probe for a bug that the catalogue lacks", () => {
  expect(Object.keys(writtenProbes).filter((id) => !bugs.some((bug) => bug.id === id))).toEqual([])
})
