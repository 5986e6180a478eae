import { expect, it } from "vitest"
import { rowsIn, type Section, withRows } from "#harness/cli/commands/bugs/track-record.ts"

const bugs: Section = { name: "bugs", intro: "Bugs.", heads: ["bug", "runs"], keyed: 1, keys: ["A", "B", "C"] }
const classes: Section = {
  name: "classes", intro: "Classes.", heads: ["controller", "class", "runs"], keyed: 2,
  keys: ["job | stale", "job | unobserved"]
}
const outline = (record: string) => record.split("\n").filter((line) => /^(#|\| [A-Zj] ?)/.test(line))

it("replaces a row in place and keeps the table's order", () => {
  const record = withRows(withRows("", bugs, [["C", "1"], ["A", "2"]]), bugs, [["B", "3"], ["A", "4"]])
  expect(outline(record)).toEqual(["## Planted bugs", "| A | 4 |", "| B | 3 |", "| C | 1 |"])
})
it("removes the row of a bug that left the catalogue", () => {
  const record = withRows("", bugs, [["A", "1"], ["B", "2"]])
  expect(outline(withRows(record, { ...bugs, keys: ["B"] }, []))).toEqual(["## Planted bugs", "| B | 2 |"])
})
it("orders the sections the same way whichever is written first", () => {
  const [bug, job] = [[["A", "1"]], [["job", "unobserved", "2"], ["job", "stale", "3"]]]
  const record = withRows(withRows("", classes, job), bugs, bug)
  expect(record).toBe(withRows(withRows("", bugs, bug), classes, job))
  expect(outline(withRows(record, classes, [["job", "stale", "4"]]))).toEqual(["## Planted bugs", "| A | 1 |",
    "## Sieve's bug classes", "| job | stale | 4 |", "| job | unobserved | 2 |"])
})
it("preserves the text around a table, and other sections", () => {
  const record = (runs: string) => "# Mine\n\n## Planted bugs\n\nBefore.\n\n| bug | runs |\n|---|---|\n" +
    `| A | ${runs} |\n\nAfter.\n\n## Notes\n\n| A | 0 |\n`
  expect(withRows(record("1"), bugs, [["A", "$&"]])).toBe(record("$&"))
})
it("reads back empty cells and cells with a bar", () => {
  const rows = [["A", "x | y"], ["B", ""]]
  expect(rowsIn(withRows("", bugs, rows), "bugs")).toEqual(rows)
})
