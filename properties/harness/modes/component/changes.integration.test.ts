/** `check --without --go --from` on a repository with the scheduler of probe/, and the coverage of examples/go-job. */
import { cpSync, mkdirSync, readdirSync, readFileSync, realpathSync, rmSync, statSync, writeFileSync } from "node:fs"
import { join, relative } from "node:path"
import { Effect } from "effect"
import { afterAll, beforeAll, expect, it, vi } from "vitest"
import { listBlocks } from "#harness/external/go/coverage.ts"
import { packageFile } from "#harness/package-files.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { commitAll } from "#properties/testing/git-repository.ts"
import { GOFLAGS } from "#properties/testing/go.ts"
import { itUnlessSampled } from "#properties/testing/sample.ts"
import { smallRun } from "#properties/testing/small-run.ts"
import { formatVersion } from "#traces/format.ts"

const directory = newDirectory()
const repository = join(directory, "repository")
const saved = join(directory, "saved.ndjson")
const probe = packageFile("properties/harness/modes/component/probe")
const source = readFileSync(join(probe, "main.go"), "utf8")
const lineOf = (text: string): number => source.slice(0, source.indexOf(text)).split("\n").length

beforeAll(() => {
  vi.stubEnv("GOFLAGS", GOFLAGS)
  cpSync(probe, repository, { recursive: true })
  commitAll(repository)
  const small = smallRun([])
  const [worker] = small.topology.workers
  const spec = { ...small.operations[0].template, nodeSelector: { "kubernetes.io/hostname": "worker-2" } }
  const workers = [worker, { ...worker, name: "worker-2" }]
  const input = {
    ...small,
    safety_ms: 20_000,
    topology: { ...small.topology, store: "abstract", leaderElect: false, workers },
    operations: [
      { ...small.operations[0], at_ms: 15_000 },
      { type: "pod.create", id: 2, at_ms: 17_000, name: "pinned", spec }
    ]
  }
  const header = { plimsoll: "trace", format: formatVersion, version: "0.0.0", why: "a test", input }
  writeFileSync(saved, `${JSON.stringify(header)}\n${JSON.stringify({ plimsoll: "end", lines: 0 })}\n`)
})
afterAll(() => {
  vi.unstubAllEnvs()
  rmSync(directory, { recursive: true })
})

const check = async (...words: ReadonlyArray<string>) => {
  const { status, stderr, stdout } = await inProcess("check", "--out", join(directory, "out"), "--json", ...words)
  expect(stdout, stderr).not.toBe("")
  return { status, ...JSON.parse(stdout) }
}

/** Without the argument "careful", both versions bind the pinned pod to the wrong node. */
const checkChange = (changed: string, ...args: ReadonlyArray<string>) => {
  writeFileSync(join(repository, "main.go"), changed)
  const flags = ["--go", repository, "--from", "HEAD", "--fail-on", "new", "--only", "scheduler.bound-node-feasible"]
  return check("--without", "scheduler", "-f", saved, ...flags, "--", ...args)
}
const neverRuns = (text: string): string => text.replace("panic(err)", "panic(err.Error())")

it("fails on a violation that the change brings, and writes the log beside its trace", async () => {
  const mistaken = source.replace('node == "" || !isCareful {', 'println("binding", pod.Name); true {')
  const { coverage, report, status } = await checkChange(neverRuns(mistaken), "careful")
  expect(status).toBe(1)
  expect(report.findings).toMatchObject([{ isExisting: false, steps: [expect.stringContaining("apply Pod pinned")] }])
  expect(coverage.changedLines).toMatchObject({ total: 2, unreached: [{ line: lineOf("panic(err)") }] })
  const log = report.findings[0].trace.replace(/ndjson$/, "log")
  expect(readFileSync(log, "utf8")).toMatch(/^ +\d+\.\d{3} s {2}binding pinned$/m)
  expect(statSync(log).mode & 0o777).toBe(0o600)
})

it("allows a violation that the older version has too", async () => {
  const { report, status } = await checkChange(source.replace('node == ""', "len(node) == 0"))
  expect([status, report.findings]).toMatchObject([0, [{ isExisting: true }]])
})

it("does not say that a change held if it never ran", async () => {
  const { report, status } = await checkChange(neverRuns(source), "careful")
  expect([status, report.findings]).toEqual([5, []])
})

it("counts the statements of a package that the pattern names, although it leaves out the main package", async () => {
  const module = join(directory, "module")
  for (const name of ["cmd", "lib"]) mkdirSync(join(module, name), { recursive: true })
  writeFileSync(join(module, "go.mod"), "module m\n\ngo 1.24\n")
  writeFileSync(join(module, "cmd/main.go"), 'package main\nimport "m/lib"\nfunc main() { lib.Run() }\n')
  writeFileSync(join(module, "lib/lib.go"), "package lib\nfunc Run() { println() }\n")
  const binary = join(module, "binary")
  const pattern = relative(process.cwd(), join(realpathSync(module), "lib/..."))
  expect((await inProcess("build", join(module, "cmd"), "--cover-packages", pattern, "-o", binary)).status).toBe(0)
  const blocks = await Effect.runPromise(listBlocks([binary]))
  expect(blocks).toContainEqual(expect.objectContaining({ file: "m/lib/lib.go", function: "Run" }))
})

it.each([
  [["--from", "no-such-branch"], "git has no such revision"],
  [["--from", "HEAD", "--clock", "real"], "--from needs virtual time"],
  [["--fail-on", "new"], "--fail-on new needs --from"],
  [["--cover-packages", "./absent/..."], "matches no package"]
])("refuses %j", async (words, message) => {
  const flags = ["--without", "scheduler", "--go", repository, "--out", join(directory, "out")]
  expect(await inProcess("check", ...flags, ...words)).toMatchObject({
    status: 64,
    stderr: expect.stringContaining(message)
  })
})

itUnlessSampled("a campaign plays the corpus and variations, saves what is new, and gives its coverage", async () => {
  const corpus = join(directory, "corpus")
  const flags = [
    "--seed",
    "1",
    "--runs",
    "10",
    "--case",
    "counting",
    "--jobs",
    "1",
    "--shrink-seconds",
    "0",
    "--corpus",
    corpus
  ]
  const program = ["--go", packageFile("examples/go-job"), "--spec-url", "https://example.com/spec"]
  const { conformancePage, coverage, runs } = await check("--without", "job", ...program, ...flags)
  expect(new Set(runs.map(({ origin }) => origin))).toEqual(new Set(["generated", "corpus", "variation"]))
  expect(readdirSync(corpus).length).toBeGreaterThan(1)
  const [{ covered, name, statements }] = coverage.packages
  expect(name).toBe("example.com/job")
  expect(covered / statements).toBeGreaterThan(0.5)
  expect(covered).toBeLessThan(statements)
  const page = readFileSync(conformancePage, "utf8")
  expect(page).toMatch(new RegExp(`example.com/job</code></td>\\s*<td>${statements}</td>\\s*<td>${covered}</td>`))
  expect(page).not.toContain(directory)
})
