import { existsSync, readFileSync } from "node:fs"
import { runInNewContext } from "node:vm"
import { describe, expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { countersName, instrument } from "#harness/dev/strength/branch-coverage/instrument.ts"
import { count, merge } from "#harness/dev/strength/branch-coverage/measurement.ts"
import { reasons } from "#harness/dev/strength/branch-coverage/reasons.ts"
import { section, summary, uncovered, withSection } from "#harness/dev/strength/branch-coverage/report.ts"

const source = `const sign = (n: number, zero: number = 0): number => {
  if (n < 0) return -1
  return n > 0 && n < Infinity ? 1 : zero
}
const unused = (flag?: boolean) => flag ?? false
`
/** Each call stands for one process. */
const measured = (text, ...calls) => {
  const file = instrument(text, "impl/sign.ts")
  const processes = calls.map((call) => runInNewContext(`${file.code};${call};${countersName}`))
  return { campaigns: [], ...count(new Map([["impl/sign.ts", file]]), processes) }
}

describe("branch coverage", () => {
  it("lists what no process reached, an absent else included", () => {
    expect(uncovered(measured(source, "sign(-1)"), [])).toContain("impl/sign.ts:2 (sign) false: n < 0 [no reason]")
    const both = measured(source, "sign(-1, 0)", "sign(0, 0)")
    expect(summary(both)).toBe("4 of 9 branches (44.4 %) and 1 of 2 functions (50.0 %)")
    expect(uncovered(both, [["sign#sign", "rare", "why"]]).split("\n")).toEqual([
      "impl/sign.ts:1 (sign) default: 0 [rare]",
      "impl/sign.ts:3 (sign) true: n > 0 && n < Infinity [rare]",
      "impl/sign.ts:3 (sign) operand: n < Infinity [rare]",
      "impl/sign.ts:5 (unused) operand: flag [no reason]",
      "impl/sign.ts:5 (unused) operand: false [no reason]",
      "impl/sign.ts:5 (unused) function: flag ?? false",
      ""
    ])
  })
  it("adds the counts of an earlier campaign after lines have moved", () => {
    const total = merge(measured(source, "sign(1)"), measured(`const first = 1 || 2\n${source}`, "sign(-1)"))
    expect(total.branches.filter(({ hits }) => hits === 0).map(({ line }) => line)).toEqual([1, 4, 6, 6])
  })
  it("replaces only its own section of a page, and names what has no reason", () => {
    const text = section(measured(source, "sign(-1)"), [["sign#sign", "rare", "No run passes a positive number."]])
    expect(text).toContain("| [sign](../impl/sign.ts) | 5 | No run passes a positive number. |")
    expect(text).toContain("| [sign](../impl/sign.ts) | 2 | `unused` |")
    const page = withSection(`${withSection("# Title\n", "outdated")}\n## Other\n`, text)
    expect(page).toBe(`${withSection("# Title\n", text)}\n## Other\n`)
    expect(page).not.toContain("outdated")
  })
  it("has reasons only for files and functions that exist", () => {
    expect(reasons.map(([place]) => place).filter((place) => {
      const [name, functions = ""] = place.split("#")
      const file = packageFile(`impl/${name}.ts`)
      return !existsSync(file) || functions.split(",").some((one) => !readFileSync(file, "utf8").includes(one))
    })).toEqual([])
  })
})
