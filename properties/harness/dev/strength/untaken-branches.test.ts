import { expect, it } from "vitest"
import { areas, isIn } from "#harness/dev/strength/untaken-branches/areas.ts"
import { blockIn, readProfiles } from "#harness/dev/strength/untaken-branches/blocks.ts"
import { accountFor, openBlocks, parseReasons, storedReasons } from "#harness/dev/strength/untaken-branches/reasons.ts"
import { suites } from "#properties/cases/suites.ts"

const file = "k8s.io/kubernetes/pkg/controller/endpoint/sync.go"
const source = ["func (e *Controller) sync() {", "if a {", "}", "if b {", "}", "}"]
const profile = (...ran) =>
  ran.map((count, index) => `${file}:${2 * index + 2}.6,${2 * index + 3}.2 1 ${count}`).join("\n")
const accountOf = (profiles, ...rows) =>
  accountFor(
    readProfiles(profiles).map((line) => blockIn(source, line)),
    parseReasons(["header", ...rows].join("\n"))
  )

it("a block is open unless some profile has run it, or its function has a reason left for it", () => {
  const oneReason = "endpoint/sync.go\tsync\timpossible\t1"
  expect(openBlocks(accountOf([profile(0, 0)]))).toBe(2)
  expect(openBlocks(accountOf([profile(1, 0), profile(0, 1)]))).toBe(0)
  expect(accountOf([profile(1, 0)], oneReason)).toEqual({ counts: new Map([["impossible", 1]]), open: [] })
  expect(accountOf([profile(0, 0)], oneReason).open).toMatchObject([{ open: 1, blocks: [{ line: 2 }, { line: 4 }] }])
  expect(openBlocks(accountOf([profile(0, 0)], "endpoint/\t*\tunused\tall"))).toBe(0)
  expect(openBlocks(accountOf([profile(0, 0)], "endpoint/sync.go\tother\tunused\tall"))).toBe(2)
})

it("the stored reasons are known ones, and each area has a suite", () => {
  expect(Object.keys(areas).flatMap(storedReasons).length).toBeGreaterThan(0)
  expect(() => parseReasons("header\na.go\tf\thard\t1")).toThrow("bad reason")
  const components = suites.map(({ component }) => component)
  expect(Object.values(areas).filter(({ component }) => !components.includes(component))).toEqual([])
  expect([isIn(areas.endpoints, file), isIn(areas["endpoint-slice"], file)]).toEqual([true, false])
})
