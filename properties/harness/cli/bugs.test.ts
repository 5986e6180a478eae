/** plimsoll bugs in each of its modes, run in this process. */
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Effect } from "effect"
import { Command } from "effect/cli"
import { afterAll, expect, it, vi } from "vitest"
import { joined } from "#harness/cli/commands/bugs/search-workers.ts"
import { refreshed, saveBugRow } from "#harness/cli/commands/bugs/tables.ts"
import { bugs } from "#harness/cli/bugs.ts"
import { report, summaryOf } from "#harness/cli/commands/bugs/planted-bugs.ts"
import { rowsIn } from "#harness/cli/commands/bugs/track-record.ts"
import { packageFile } from "#harness/package-files.ts"
import { bugs as catalogue } from "#harness/bugs/catalogue.ts"

const directory = mkdtempSync(join(tmpdir(), "plimsoll-bugs-"))
afterAll(() => rmSync(directory, { recursive: true }))

const run = async (...args: ReadonlyArray<string>) => {
  const log = vi.spyOn(console, "log").mockImplementation(() => {})
  try {
    const error = await Effect.runPromise(Command.runWith(bugs, { version: "0" })(args).pipe(
      Effect.match({ onFailure: (error) => error, onSuccess: () => undefined }), Effect.provide(NodeServices.layer)))
    return { error, text: log.mock.calls.join("\n") }
  } finally {
    log.mockRestore()
  }
}

it("--list gives each bug's id, mechanism and source", async () => {
  const { id, mechanism, source } = catalogue.find((bug) => bug.id === "API-01")!
  const listed = JSON.parse((await run("--list", "--json")).text)
  expect(listed).toHaveLength(catalogue.length)
  expect(listed).toContainEqual({ id, mechanism, source })
  expect((await run("--list", "--only", "api-01")).text)
    .toContain(`${id}  ${mechanism} (${source})\n\n1 planted`)
})

it("--list --classes gives the defects of a controller", async () => {
  const listed = JSON.parse((await run("--list", "--classes", "--only", "job", "--json")).text)
  expect(listed.map((defect) => defect.class).toSorted()).toEqual(["intermediate", "stale", "unobserved"])
})

it.each([
  [["--classes", "--only", "job,jobs"], "--only jobs: there is no such controller"],
  [["--only", "API-01,X-1"], "--only X-1: there is no such planted bug"],
  [["--from-outside", "--only", "API-01"], "--from-outside takes bugs of the scheduler and the controllers"],
  [["--from-outside", "--classes"], "--from-outside does not search"],
  [["--keep"], "--keep needs --markdown"],
  [["--jobs", "0"], "--jobs 0: must be at least 1"],
  [["--keep", "--markdown", join(directory, "none.md")], "no such file"]
])("%j is bad input", async (args, message) => {
  expect((await run(...args)).error).toMatchObject({ _tag: "BadInput", message: expect.stringContaining(message) })
})

it("--from-outside names the property that detects a bug without its component's journal", async () => {
  const { error, text } = await run("--from-outside", "--only", "SCH-03", "--json")
  expect(error).toBeUndefined()
  expect(JSON.parse(text)).toMatchObject([{ bug: "SCH-03", id: "scheduler.feasible-pod-scheduled", falseAlarms: [] }])
})

it("a search that misses says so in its JSON, its table and its exit code", async () => {
  const file = join(directory, "missed.md")
  const common = ["--find-seconds", "0", "--json", "--markdown", file, "--out", directory]
  const classes = await run("--classes", "--only", "job", ...common)
  const planted = await run("--together", "--only", "API-01", ...common)
  expect([classes.error, planted.error]).toMatchObject([{ code: 1 }, { code: 1 }])
  expect(JSON.parse(classes.text)).toMatchObject(Array.from({ length: 3 }, () => ({ controller: "job", runs: 0 })))
  expect(JSON.parse(planted.text)).toMatchObject([{ bug: "API-01", runs: 0, falseAlarms: [] }])
  const text = readFileSync(file, "utf8")
  expect([...rowsIn(text, "bugs"), ...rowsIn(text, "classes")].map((row) => row[3]))
    .toEqual(["not found", "**not found**", "**not found**", "**not found**"])
})

it("a search adds up its workers' CPU time, and counts a side effect apart from a finding", () => {
  const size = { operations: 30, faults: 0, choices: 0 }
  const found = (run, id, isNamed) =>
    ({ run, isNamed, before: size, after: size, shrinkSeconds: 0, broken: { kind: "safety", id, message: "m" } })
  const side = { runs: 4, seconds: 2, found: found(1, "a.other", false), sideEffect: { run: 1, id: "a.other" } }
  const own = joined([side, { runs: 3, seconds: 1.5, found: found(6, "a.own", true) }])
  expect(own).toMatchObject({ runs: 6, seconds: 3.5, found: { run: 6 }, sideEffect: { run: 1 } })
  const results = [own, joined([side, { runs: 5, seconds: 2 }])].map((one) => ({ ...one, bug: "X", falseAlarms: [] }))
  expect(report(results[0], false)).toMatch(/^found .*run 6, 3.5 s of CPU\n.*a.own[^]*side effect in run 1: a.other/)
  expect(report(results[0], true)).toMatch(/^MISSED.*limit: 25/)
  expect(report(results[1], false)).toMatch(/^MISSED.*not found in 9 runs, 4.0 s of CPU\n.*side effect in run 1/)
  expect(summaryOf(results, false))
    .toBe("1 of 2 planted bugs found, without false alarms; 1 more by a side effect only; 7.5 s of CPU")
  const named = [{ ...results[0], bug: "STO-02" }, { ...results[1], bug: "API-01" }]
  expect(summaryOf(named, false)).toContain("(simplified: 1 of 1, others: 0 of 1)")
})

it("a measured row replaces its own row only, and updates the count of bugs found", () => {
  const file = join(directory, "counted.md")
  writeFileSync(file, "## Planted bugs\n\nThe search found 0 of the 0 bugs that were measured.\n")
  for (const bug of catalogue.slice(0, 3)) saveBugRow(file, bug, ["`a.own`", "3", "1.5", "9", "none"])
  saveBugRow(file, catalogue[1], ["not found; side effect: `a.other`", "80", "60.0", "", "none"])
  const text = readFileSync(file, "utf8")
  expect(rowsIn(text, "bugs").map((row) => row[5])).toEqual(["1.5", "60.0", "1.5"])
  expect(text).toContain("The search found 2 of the 3 bugs that were measured.")
})

it("--keep updates a track record of release 0.1.0 and preserves its measurements", async () => {
  const file = join(directory, "old.md")
  copyFileSync(packageFile("traces/fixtures/track-record-0.1.0.md"), file)
  const before = readFileSync(file, "utf8")
  expect(JSON.parse((await run("--keep", "--markdown", file, "--json")).text)).toEqual({ file, isChanged: true })
  const after = readFileSync(file, "utf8")
  for (const name of ["bugs", "classes"] as const) {
    const measured = (text: string) => rowsIn(text, name).map((row) => [row[0], ...row.slice(4)])
    expect(measured(before)).toHaveLength(3)
    expect(measured(after)).toEqual(measured(before))
  }
  const id = "informer.initial-list-fresh"
  expect(rowsIn(after, "bugs").map((row) => row[3]).slice(1)).toEqual([`\`${id}\``, "`leader-election.elector`"])
  expect(after.match(/^#.*/gm)).toEqual(before.match(/^#.*/gm))
  expect(rowsIn(after, "regressions").length).toBeGreaterThan(40)
  expect((await run("--keep", "--markdown", file)).text).toBe(`${file} is up to date`)
})

it("--keep replaces the id of a merged property", () => {
  const record = "## Planted bugs\n\n| Bug |\n|---|\n" +
    "| SIE-18 | | | not found; side effect: `stateful-set.new-pod-follows-partition` | 482 | 60.0 | | none |\n"
  const [row] = rowsIn(refreshed(record, "record.md"), "bugs")
  expect(row?.[3]).toBe("not found; side effect: `stateful-set.ordered-creation`")
})

it("traces/bugs/README.md is up to date and has every planted bug", () => {
  const file = packageFile("traces/bugs/README.md")
  const text = readFileSync(file, "utf8")
  expect(text, "run npx plimsoll bugs --keep --markdown traces/bugs/README.md").toBe(refreshed(text, file))
  expect(rowsIn(text, "bugs")).toHaveLength(catalogue.length)
})
