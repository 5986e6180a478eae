/** Again: a command that is repeated in its directory gives the same verdict. */
import { expect } from "vitest"
import { commandLines, runLine } from "#properties/testing/laws/command-lines.ts"
import { itHolds } from "#properties/testing/laws/play.ts"
import { Scratch, verdictOf } from "#properties/testing/laws/scratch.ts"

itHolds({
  name: "Again",
  kinds: commandLines(),
  sample: { campaign: 0, controller: 0 },
  check: async (line) => {
    using scratch = new Scratch(line.files)
    const first = await runLine(scratch, line)
    const second = await runLine(scratch, line)
    expect(second.status, `${first.told}\nThen ${second.told}`).toBe(first.status)
    return verdictOf(first)
  }
})
