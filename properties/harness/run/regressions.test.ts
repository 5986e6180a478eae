/** Does what was mended stay mended? Each input that once broke something holds, and still gets to where it broke. */
import { describe, expect, it } from "vitest"
import { judging } from "#properties/harness/cli/checks.ts"
import { regressions } from "#properties/harness/cli/regressions.ts"
import { run } from "#properties/harness/run.ts"
import { decodeRunInput } from "#properties/harness/generators/run-input.ts"
import { Sights } from "#traces/regression.ts"

const all = regressions()

describe("regressions", () => {
  it("are there", () => {
    expect(all.size).toBeGreaterThan(0)
  })
  const aimed = [...all].filter(([, { aim }]) => aim !== "hint")
  it.each(aimed)("%s holds, and reaches the situation", (_file, { broke, input, reaches }) => {
    const { options } = judging()
    const isKnown = broke.kind === "crash" || broke.kind === "conformance" ||
      options.properties.some(({ id }) => id === broke.id)
    expect(isKnown ? undefined : `there is no property ${broke.id}`).toBeUndefined()
    const sights = new Sights(reaches)
    const { broken } = run(decodeRunInput(input), { ...options, record: (line) => sights.hear(line) })
    expect(broken === undefined ? undefined : `${broken.property}: ${broken.message}`).toBeUndefined()
    expect(sights.missing).toBeUndefined()
  })
})
