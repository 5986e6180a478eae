import { existsSync, readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { allEvidence, allowanceNames, exemptionAliases, isPlayed } from "#harness/dev/strength/allowances/evidence.ts"
import { writtenInputs } from "#harness/dev/strength/allowances/play.ts"
import { writtenNearMisses } from "#harness/dev/strength/allowances/written-near-misses.ts"
import { nearMisses } from "#harness/dev/strength/near-misses.ts"

const all = allEvidence()
const ofKind = (wanted) => all.filter(({ kind }) => kind === wanted)
const repair = "run npm run build -- --cli, and then npm run measure -- allowances --find [SOURCE…]"

it("each exemption and known defect has one row of evidence", () => {
  expect(
    all.map(({ allowance }) => allowance),
    repair
  ).toEqual(allowanceNames())
})

it("each row is of a kind that a test checks", () => {
  expect(all.filter((evidence) => !isPlayed(evidence) && !["test", "real"].includes(evidence.kind))).toEqual([])
})

it("each test that is evidence expects its allowance", () => {
  const expects = ({ allowance, source }) => readFileSync(source, "utf8").includes(`"${allowance}"`)
  expect(ofKind("test").filter((evidence) => !expects(evidence))).toEqual([])
})

it("each input for a real component exists, and each written input is used", () => {
  expect(ofKind("real").filter(({ source }) => !existsSync(source))).toEqual([])
  const used = new Set(ofKind("input").map(({ source }) => source))
  expect(
    writtenInputs()
      .map(({ name }) => name)
      .filter((name) => !used.has(name))
  ).toEqual([])
})

it("an alias names an exemption that is no alias", () => {
  const aliases = exemptionAliases()
  const others = allowanceNames().filter((name) => !aliases.has(name))
  expect(aliases.get("kubelet-paused")).toBe("process-paused")
  expect(others).toEqual(expect.arrayContaining([...aliases.values()]))
})

const withNearMiss = [...nearMisses, ...writtenNearMisses()].map(({ allowance }) => allowance)

it("each near miss names an allowance", () => {
  const names = allowanceNames()
  expect(withNearMiss.filter((name) => !names.includes(name))).toEqual([])
})

it("each exemption and known defect has a near miss", () => {
  expect(
    allowanceNames().filter((name) => !withNearMiss.includes(name)),
    "allowances.ts describes how to add a near miss"
  ).toEqual([])
})
