import { describe, expect, it } from "vitest"
import { reasons } from "#harness/checks/conformance/unreached-reasons.ts"
import { judging } from "#harness/options/checks.ts"
import { coverageFacts } from "#harness/search/report/facts.ts"
import { withSection } from "#harness/dev/strength/branch-coverage/report.ts"
import { transitionsSection } from "#harness/dev/strength/branch-coverage/transitions.ts"

const { coverage } = judging()
const names = reasons.flatMap(({ chart, transitions }) => transitions.map((one) => `${chart}  ${one}`))
const [{ why }] = reasons

describe("the reasons for transitions that are not taken", () => {
  it("name only transitions that exist, each once", () => {
    const existing = new Set(coverage.untaken())
    expect(names.filter((name) => !existing.has(name))).toEqual([])
    expect(names.filter((name, i) => names.indexOf(name) !== i)).toEqual([])
  })
  it("stand beside their transitions in a verbose summary", () => {
    const text = (verbose) => coverageFacts(coverage, verbose).flat().join(" ").replace(/\s+/g, " ")
    expect(text(true)).toContain(`${names[0].replace("  ", ": ")} (${why})`)
    expect(text(false)).not.toContain(why)
  })
  it("are published for what no campaign took, after the transitions that have none", () => {
    const text = transitionsSection([{ "a  x --e--> y": 2, "a  old --e--> y": 0 },
      { "a  x --e--> y": 0, "a  y --e--> x": 0, [names[0]]: 0, [names[1]]: 1 }])
    expect(text)
      .toContain("**2 of 4 statechart transitions**.\nNot taken, with a reason: 1. Not taken, without one: 1.")
    expect(text.split("\n").filter((line) => line.includes("-->` |") || line.includes("` | "))).toEqual([
      "| a | `y --e--> x` | **No reason is recorded.** |", `| ${names[0].replace("  ", " | `")}\` | ${why} |`])
    const page = withSection(withSection(withSection("# Title\n", "outdated", "transitions"), "kept"), text,
      "transitions")
    expect([page.includes("outdated"), page.includes("kept"), page.includes(text)]).toEqual([false, true, true])
  })
})
