import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { readSavedInput, runInputOf } from "#harness/saved/stored.ts"
import { run } from "#harness/run.ts"

it("a claim may wait for its driver only because of a fault", () => {
  const file = "traces/regressions/claim-waits-for-held-driver.json"
  const lines = []
  run(runInputOf(readSavedInput(file).input, file), { properties: [], record: (line) => void lines.push(line) })
  const violationIn = (given) => {
    const monitors = new Monitors(properties.filter(({ id }) => id === "persistent-volume.immediate-claim-bound"))
    return given.flatMap((line) => monitors.onEvent([line]))[0]?.message
  }
  expect(violationIn(lines)).toBeUndefined()
  expect(violationIn(lines.filter(({ event }) => !event.type.startsWith("fault.")))).toContain("expected Bound")
})
