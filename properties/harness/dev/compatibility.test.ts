/**
 * The files that earlier releases stored (traces/fixtures/releases/) still open.
 *
 * To add a release, list it in `releases`, and store a file of each format that it wrote in that directory. Add its new
 * property ids to property-ids.txt there.
 */
import { cpSync, readdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { readText } from "#harness/report/outcome.ts"
import { replay } from "#harness/cli/commands/replay-trace.ts"
import { show } from "#harness/cli/commands/show/trace.ts"
import { readStored, runInputOf } from "#harness/saved/stored.ts"
import { campaignDataIn } from "#properties/testing/campaign-page.ts"
import { inProcess, newDirectory, printedBy } from "#properties/testing/cli.ts"
import { fixtures } from "#properties/testing/invocations.ts"
import { loadCorpus, openCorpus } from "#harness/search/corpus-directory.ts"
import { packageFile } from "#harness/package-files.ts"
import * as library from "#properties/library.ts"
import releasedNames from "#properties/framework/released-names.json" with { type: "json" }

const releases = [
  { version: "0.3.0", commit: "f3bad7f3" },
  { version: "0.4.0", commit: "2e1a0499" },
  { version: "0.5.0", commit: "7246c98d" },
  { version: "0.6.0", commit: "b3d64a60" },
  { version: "0.7.0", commit: "b57f95ce" },
  { version: "0.8.0", commit: "979c6b29" },
  { version: "0.9.0", commit: "957e1766" },
  { version: "0.10.0", commit: "cab877b9" },
  { version: "0.11.0", commit: "22656d77" }
]

const releaseFile = (commit, file) => packageFile(`traces/fixtures/releases/${commit}/${file}`)
const release = (file) => releaseFile("e592f54f", file)
const early = (file) => packageFile(`traces/fixtures/releases/36e60f8f/${file}`)
const replayed = (file, flags) => printedBy(() => replay({ file, json: false, ...flags }))
const newTrace = () => join(newDirectory(), "trace.ndjson")

it("every property id that a stored file may have is still known", () => {
  const known = new Set(library.properties.flatMap(({ aliases = [], id }) => [id, ...aliases]))
  const released = readText(packageFile("traces/fixtures/releases/property-ids.txt")).trimEnd().split("\n")
  expect(released.filter((id) => !known.has(id))).toEqual([])
})

describe("files of release 0.1.0", () => {
  it("a trace is read whole, and replays", async () => {
    const file = release("trace.ndjson.gz")
    const stored = readText(file).trimEnd().split("\n").slice(1, -1).map((line) => JSON.parse(line))
    expect(readStored(file).lines).toEqual(stored)
    expect(JSON.parse((await inProcess("show", file, "--json")).stdout).lines).toHaveLength(stored.length)
    expect(await inProcess("replay", file)).toMatchObject({ status: 0 })
  })
  it.each([["recording", 0], ["trace", 1]])("judge gives the %s the exit code %i", async (name, status) => {
    expect(await inProcess("judge", release(`${name}.ndjson.gz`), "--out", newDirectory())).toMatchObject({ status })
  })
  it.each(["bug.json", "regression.json"])("%s names its property by id, and runs", async (file) => {
    const { broke } = readStored(release(file))
    expect(releasedNames[broke.id]).toContain(broke.property)
    const { stdout } = await replayed(release(file), { to: newTrace(), json: true })
    expect(JSON.parse(stdout)).toMatchObject(file === "bug.json" ? { id: broke.id } : { verdict: "held" })
  })
  it("campaign results keep their violations and their counts", async () => {
    const out = newDirectory()
    const summary = JSON.parse((await inProcess("merge", release("violated"), "--out", out, "--json")).stdout)
    expect(summary.report.findings[0]).toMatchObject({ property: "informer.initial-list-fresh" })
    const held = JSON.parse((await inProcess("merge", release("held"), "--out", out, "--json")).stdout)
    // That release counted no premises, and its charts were different.
    const { charts, properties } = campaignDataIn(held.index)
    expect([charts, properties.find(({ kind }) => kind === "always").count]).toEqual([undefined, undefined])
    const reached = Object.keys(held.sometimes).filter((id) => held.sometimes[id] > 0)
    expect([held.runs, reached.length > 10]).toEqual([2, true])
    expect(reached.filter((id) => !Object.hasOwn(releasedNames, id))).toEqual([])
  })
})

const isRecent = ({ version }) => ["0.8.0", "0.9.0", "0.10.0", "0.11.0"].includes(version)

describe.each(releases.filter((one) => !isRecent(one)))("files of release $version", ({ commit }) => {
  const given = (file) => releaseFile(commit, file)
  const written = (file) => given(`written/${file}`)
  const jsonOf = async (...args) => JSON.parse((await inProcess(...args, "--json", "--out", newDirectory())).stdout)

  it.each(["session", "violation"])("the %s trace is read whole, and replays", async (name) => {
    const file = written(`${name}.ndjson.gz`)
    const stored = readText(file).trimEnd().split("\n").slice(1, -1).map((line) => JSON.parse(line))
    expect(readStored(file).lines).toEqual(stored)
    expect(JSON.parse((await inProcess("show", file, "--json")).stdout).lines).toHaveLength(stored.length)
    expect(await inProcess("replay", file)).toMatchObject({ status: 0 })
  })
  it.each(["without-events.ndjson.gz", "regression.json"])("%s replays to a trace with events", async (file) => {
    const trace = newTrace()
    expect(await inProcess("replay", written(file), "--to", trace)).toMatchObject({ status: 0 })
    expect(readStored(trace).lines.length).toBeGreaterThan(100)
  })
  it("a request log gives the session with its last write", async () => {
    const trace = newTrace()
    await inProcess("replay", written("session.requests.ndjson.gz"), "--to", trace)
    const secrets = readStored(trace).lines.filter(({ event }) => event.object?.kind === "Secret")
    expect(secrets.map(({ event }) => event.object.metadata.name)).toContain("first")
  })
  it("campaign results keep their violations and their counts", async () => {
    expect(await jsonOf("merge", written("held"))).toMatchObject({ verdict: "held", runs: 2 })
    const flags = ["--shrink-seconds", "0", "--properties", given("no-node.expectations.yaml")]
    const { report } = await jsonOf("merge", written("violated"), ...flags)
    expect(report.findings).toMatchObject([{ property: "expect.no-node" }])
  })
  it("a corpus entry is read", () => {
    const directory = newDirectory()
    cpSync(written("corpus"), directory, { recursive: true })
    expect(loadCorpus(openCorpus(directory), expect.fail)).toHaveLength(1)
  })
  it("the scenario of a counterexample violates the same property", async () => {
    const { report } = await jsonOf("run", written("app.drain-finishes.scenario.yaml"))
    expect(report.findings).toMatchObject([{ property: "app.drain-finishes" }])
  })
  it("plimsoll.yaml names the manifests, the cluster and the expectations, and waives the finding", async () => {
    const report = await jsonOf("check", "--config", given("plimsoll.yaml"), "--jobs", "1")
    expect(report.verdict).toBe("held")
    expect(JSON.stringify(report)).toContain("The budget blocks every drain on purpose.")
  })
  it("a recording holds", async () => {
    expect(await jsonOf("judge", written("recording.ndjson.gz"))).toMatchObject({ verdict: "held" })
  })
})

// Their request logs have the format of 0.7.0, and traces/regressions/ has saved inputs of theirs.
describe.each(releases.filter(isRecent))("files of release $version", ({ commit }) => {
  const written = (file) => releaseFile(commit, `written/${file}`)
  const merged = async (...args) =>
    JSON.parse((await inProcess("merge", ...args, "--json", "--out", newDirectory())).stdout)

  it("a trace is read whole, and replays", async () => {
    const file = written("violation.ndjson.gz")
    const stored = readText(file).trimEnd().split("\n").slice(1, -1).map((line) => JSON.parse(line))
    expect(readStored(file).lines).toEqual(stored)
    expect(await inProcess("replay", file)).toMatchObject({ status: 0 })
  })
  it("campaign results keep their violations and their counts", async () => {
    expect(await merged(written("held"))).toMatchObject({ verdict: "held", runs: 2 })
    const flags = ["--shrink-seconds", "0", "--properties", releaseFile("b57f95ce", "no-node.expectations.yaml")]
    const { report } = await merged(written("violated"), ...flags)
    expect(report.findings).toMatchObject([{ property: "expect.no-node" }])
  })
})

it.each(["b3d64a60", "b57f95ce"])("a store's history of release %s violates the same property", async (commit) => {
  const file = releaseFile(commit, "written/store-history.ndjson")
  const { status, stdout } = await inProcess("judge", file, "--out", newDirectory())
  expect([status, stdout]).toEqual([1, expect.stringContaining("store.write-conditional")])
})

it("a snapshot of release 0.7.0 gives a forecast", async () => {
  const flags = ["--runs", "0", "--faults", "none", "--out", newDirectory()]
  const file = releaseFile("b57f95ce", "written/snapshot.ndjson.gz")
  const { status, stdout } = await inProcess("check", "-f", file, ...flags)
  expect([status, stdout]).toEqual([0, expect.stringContaining("the upgrade finishes")])
})

describe("files of release 0.2.0", () => {
  const written = (file) => join(fixtures, "written", file)

  it.each(["session", "resilience", "violation"])("the %s trace is shown whole, and replays", async (name) => {
    const file = written(`${name}.ndjson.gz`)
    const stored = readText(file).trimEnd().split("\n").slice(1, -1).map((line) => JSON.parse(line))
    const { lines } = JSON.parse((await inProcess("show", file, "--json")).stdout)
    expect(lines.map(({ event }) => event.type)).toEqual(stored.map(({ event }) => event.type))
    expect(readStored(file).lines).toEqual(stored)
    expect(await inProcess("replay", file)).toMatchObject({ status: 0 })
  })
  it("a request log gives the session with its last write", async () => {
    const trace = newTrace()
    await inProcess("replay", written("session.requests.ndjson.gz"), "--to", trace)
    const names = readStored(trace).lines.map(({ event }) => event.object?.metadata?.name)
    expect(names).toContain("settings")
  })
  it("the scenario of a counterexample violates the same property", async () => {
    const { stdout } =
      await inProcess("run", written("app.drain-finishes.scenario.yaml"), "--json", "--out", newDirectory())
    expect(JSON.parse(stdout).report.findings).toMatchObject([{ property: "app.drain-finishes" }])
  })
  it("every entry of a corpus is read", () => {
    const directory = newDirectory()
    cpSync(written("corpus"), directory, { recursive: true })
    expect(loadCorpus(openCorpus(directory), expect.fail)).toHaveLength(2)
  })
})

describe("a trace of another simulator version", () => {
  const [header, ...events] = readText(packageFile("traces/golden.ndjson")).replace("\"at_ms\":0,\"clock_ms\":0",
    "\"at_ms\":0,\"clock_ms\":1").split("\n")
  const replayedWith = (change) => {
    const file = newTrace()
    writeFileSync(file, [JSON.stringify({ ...JSON.parse(header), simulator: 0, ...change }), ...events].join("\n"))
    return replayed(file)
  }

  it("is compared by its verdict", async () => {
    expect(await replayedWith({})).toMatchObject({ status: 0,
      stdout: expect.stringMatching(/simulator version 0.*same verdict: violated informer.initial-list-fresh\n$/s) })
  })
  it("is inconclusive if its violation does not recur", async () => {
    expect(await replayedWith({ bug: undefined }))
      .toMatchObject({ status: 5, stdout: expect.stringContaining("different verdict") })
  })
  it("exits with the code of a new violation", async () => {
    expect(await replayedWith({ broke: undefined })).toMatchObject({ status: 1 })
  })
})

it("a trace whose violation no longer occurs is compared by its verdict, and not called nondeterministic", async () => {
  const [header, ...events] = readText(packageFile("traces/golden.ndjson")).split("\n")
  const { broke, ...rest } = JSON.parse(header)
  const file = newTrace()
  writeFileSync(file, [JSON.stringify({ ...rest, broke: { ...broke, id: "cluster.no-panic" } }), ...events].join("\n"))
  expect(await replayed(file)).toMatchObject({ status: 1,
    stdout: expect.stringContaining("past the end of the trace") })
})

describe("files of the early shape", () => {
  const traces = readdirSync(early("")).filter((file) => file.endsWith(".ndjson.gz"))

  it("are all there", () => {
    expect(traces).toHaveLength(7)
  })
  it.each(traces)("show prints %s whole", async (file) => {
    const shown = (flags) => printedBy(() => show({ file: early(file), ...flags }))
    const stored = readText(early(file)).trimEnd().split("\n").slice(1, -1).map((line) => JSON.parse(line))
    expect(JSON.parse((await shown({ json: true })).stdout).lines).toEqual(stored)
    expect((await shown({})).stdout.match(/^ +\d+ +[\d.]+ s /gm)).toHaveLength(stored.length)
    expect((await shown({ why: true })).status).toBe(0)
  })
  it.each(traces)("replay reruns the input of %s", async (file) => {
    const { status, stdout } = await replayed(early(file), { json: true })
    const outcome = JSON.parse(stdout)
    expect(outcome).toMatchObject({ same: false, sameSimulator: false })
    // Faults at fixed times may miss their moment in today's simulator, and then the run holds.
    expect([status, outcome.id])
      .toEqual(outcome.sameVerdict ? [0, readStored(early(file)).header.broke?.id] : [5, undefined])
  })
  it.each([
    ["held", 0, undefined], ["api-01", 1, "informer.initial-list-fresh"], ["raft-07", 3, "etcd.one-vote-per-term"],
    ["etcd-18", 1, "cluster.revisions-follow-real-time"], ["sch-03", 2, "scheduler.failed-binding-requeued"],
    // The violated property reads events that have no counterpart; the deadline fell before the faults were healed.
    ["ctl-19", 5, undefined], ["nod-02", 5, undefined]
  ])("judge reads %s through the migration, and says what it cannot check", async (name, exitCode, id) => {
    const { status, stdout } = await inProcess("judge", early(`${name}.ndjson.gz`), "--json", "--out", newDirectory())
    const { inputs: [input], verdicts } = JSON.parse(stdout)
    const violated = verdicts.filter(({ kind, verdict }) => verdict === "broken" && kind !== "chart")
    expect([status, violated.map((one) => one.id)]).toEqual([exitCode, id === undefined ? [] : [id]])
    expect(verdicts.find((one) => one.id === "scheduler.cycle").reason).toContain("early shape")
    expect(input.records).toBe(readStored(early(`${name}.ndjson.gz`)).lines.length)
    expect(input.checked).toBeGreaterThan(0.9 * input.records)
  })
  it("a container's program becomes its image and arguments", () => {
    const { input } = readStored(early("nod-02.ndjson.gz")).header
    const containers = runInputOf(input, "").operations.flatMap(({ template }) => template?.containers ?? [])
    expect(containers).toContainEqual({ name: "main", image: "web/crasher:1", args: ["--run-ms=53"] })
  })
  it("a regression still runs", async () => {
    const { stdout } = await replayed(early("regression.json"), { to: newTrace() })
    expect(stdout).toMatch(/^held: wrote/)
  })
})

describe.each(["cab877b9", "22656d77"])("a trace of release %s with kubectl steps", (commit) => {
  const traceOf = (name) => releaseFile(commit, `written/kubectl-${name}.ndjson.gz`)
  const edited = (name, edit) => {
    const [header, ...events] = readText(traceOf(name)).split("\n")
    const file = newTrace()
    writeFileSync(file, [edit(header).replace(/"simulator":\d+/, '"simulator":0'), ...events].join("\n"))
    return file
  }

  it.each([["held", undefined], ["violated", "app.step-succeeds"]])("keeps the verdict %s", async (name, id) => {
    // Another seed gives other UIDs and another timing, as another simulator may.
    for (const file of [traceOf(name), ...id ? [edited(name, (text) => text.replace('"seed":1', '"seed":2'))] : []]) {
      const { status, stdout } = await replayed(file, { json: true })
      const outcome = JSON.parse(stdout)
      expect([status, outcome.same ? id : outcome.id]).toEqual([0, id])
    }
  })
  it("loses the failure of a wait if the object no longer has the recorded state", async () => {
    const { status, stdout } = await replayed(edited("violated", (text) => text.replaceAll("missing/web", "web")))
    expect([status, stdout]).toEqual([5, expect.stringContaining("does not reproduce the violation")])
  })
})

it("a shard of release 0.11.0 cannot show which version of the properties it checked", async () => {
  const flags = ["--properties", releaseFile("22656d77", "few.expectations.yaml"), "--out", newDirectory()]
  const { status, stdout } = await inProcess("merge", releaseFile("22656d77", "written/manifests"), ...flags)
  expect([status, stdout]).toEqual([5, expect.stringContaining("too old to show")])
})
