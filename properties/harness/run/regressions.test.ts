/** Each input that once caused a violation now holds, and still reaches the events that it was saved for. */
import { describe, expect, it } from "vitest"
import { judging } from "#harness/options/checks.ts"
import { regressions } from "#harness/cli/commands/regressions.ts"
import { run } from "#harness/run.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { ExpectedEvents } from "#traces/regression.ts"

const all = regressions()

describe("regressions", () => {
  it("exist", () => {
    expect(all.size).toBeGreaterThan(0)
  })
  const aimed = [...all].filter(([, { aim }]) => aim !== "hint")
  it.each(aimed)("%s holds, and reaches its events", (_file, { broke, input, reaches }) => {
    const { options } = judging()
    const isKnown = broke.kind === "crash" || broke.kind === "conformance" ||
      options.properties.some(({ id }) => id === broke.id)
    expect(isKnown ? undefined : `there is no property ${broke.id}`).toBeUndefined()
    const sights = new ExpectedEvents(reaches)
    const { broken, undecided } = run(decodeRunInput(input), { ...options, record: (line) => sights.onEvent(line) })
    expect(broken === undefined ? undefined : `${broken.id}: ${broken.message}`).toBeUndefined()
    expect(undecided).toEqual([])
    expect(sights.missing).toBeUndefined()
  })
})
