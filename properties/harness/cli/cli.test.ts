/** The command as a user meets it: mistakes get one clear sentence and exit 64, nothing is lost on Ctrl-C. */
import { spawn, spawnSync } from "node:child_process"
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, openSync, readFileSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { gzipSync } from "node:zlib"
import { beforeAll, describe, expect, it } from "vitest"
import { stale } from "#harness/cli/draw.ts"
import { inProcess, launcher as main, plimsoll, plimsollWith } from "#properties/testing/cli.ts"
import { packageFile } from "#harness/package-files.ts"
import { campaignDataIn } from "#properties/testing/campaign-page.ts"
import { formatVersion } from "#traces/format.ts"

const golden = packageFile("traces/golden.ndjson")
const results = (of: string) => readdirSync(of).filter((file) => file.startsWith("results-"))
const until = async (isSo: () => boolean): Promise<void> => {
  while (!isSo()) await new Promise((resolve) => setTimeout(resolve, 100))
}
let directory = ""
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "plimsoll-"))
})

describe("a user's mistake", () => {
  const mistakes: ReadonlyArray<readonly [string, () => ReadonlyArray<string>, RegExp]> = [
    ["an unknown flag", () => ["check", "--sed", "1"], /Unrecognized flag: --sed/],
    ["an unknown command", () => ["chek"], /Unknown subcommand "chek"/],
    ["a number that is none", () => ["check", "--runs", "many"], /runs/],
    ["a number out of range", () => ["check", "--jobs", "0"], /--jobs 0: must be at least 1/],
    ["a missing file", () => ["replay", join(directory, "none.ndjson")], /there is no such file/],
    ["a file that is no trace", () => ["show", packageFile("LICENSE")], /LICENSE: this is text .*or a trace/],
    ["a directory instead of a file", () => ["replay", directory], /it is a directory/],
    ["half of a recorded workload", () => ["check", "--nodes", "x.csv"], /--nodes and --pods go together/],
    ["a flag that needs another", () => ["check", "--machines", "3"], /--machines needs --nodes/],
    ["a planted bug that is none", () => ["bugs", "--only", "X-1"], /there is no such planted bug/],
    ["an unknown bug to plant", () => ["check", "--bug", "X-1"], /no such planted bug; `plimsoll bugs --list`/],
    ["too many jobs", () => ["check", "--jobs", "1000000"], /--jobs: 1,000,000 jobs exceed the limit of 256/],
    ["an unwritable JUnit file", () => ["check", "--out", directory, "--junit", "/dev/null/x"], /cannot write \/dev/],
    ["a scope that is none", () => ["model-check", "--scope", "x"], /there is no such scope/],
    ["a place that cannot be written", () => ["check", "--runs", "1", "--out", "/dev/null/x"],
      /cannot write to \/dev\/null\/x/]
  ]
  it.each(mistakes)("%s: exit 64 and a sentence", async (_, args, sentence) => {
    const { status, stderr } = await inProcess(...args())
    expect(stderr).toMatch(sentence)
    expect(stderr).not.toMatch(/\n\s+at /)
    expect(status).toBe(64)
  })
  it("ends the process with that code and that sentence", () => {
    expect(plimsoll("check", "--sed", "1"))
      .toMatchObject({ status: 64, stderr: expect.stringContaining("Unrecognized flag: --sed") })
    expect(plimsoll("check", "--jobs", "0"))
      .toEqual({ status: 64, stdout: "", stderr: "plimsoll: --jobs 0: must be at least 1\n" })
  })
  it("a bad row: file, line, column, and what was expected", async () => {
    const nodes = join(directory, "nodes.csv")
    const pods = join(directory, "pods.csv")
    writeFileSync(nodes, "sn,cpu_milli,memory_mib,gpu,model\nn-0,32000,lots,0,\n")
    writeFileSync(pods, "name,cpu_milli,memory_mib,num_gpu,gpu_milli,gpu_spec,qos,pod_phase,creation_time," +
      "deletion_time,scheduled_time\n")
    const { status, stderr } = await inProcess("check", "--nodes", nodes, "--pods", pods, "--out", directory)
    expect(stderr).toContain(`${nodes}:2: column memory_mib: expected a whole number`)
    expect(status).toBe(64)
  })
})

describe("a checkout", () => {
  it("without its packages says what to do, in a sentence", () => {
    const bare = mkdtempSync(join(tmpdir(), "plimsoll-bare-"))
    mkdirSync(join(bare, "properties"))
    const root = fileURLToPath(new URL("../../../", import.meta.url))
    for (const file of ["package.json", "properties/plimsoll.js", "properties/main.ts"]) {
      copyFileSync(root + file, join(bare, file))
    }
    const { status, stderr } = spawnSync(process.execPath, [join(bare, "properties/plimsoll.js")], { encoding: "utf8" })
    expect(stderr).toMatch(/^plimsoll: the dependencies are not installed: run "npm ci" in .*\n$/)
    expect(status).toBe(64)
  })
})

describe("a trace", () => {
  it("of a violating run replays byte for byte, is explained, and gets the same verdict", async () => {
    const recorded = golden
    const replayed = plimsoll("replay", recorded)
    expect(replayed.stderr).toBe("")
    expect(replayed.stdout).toMatch(/^same: \d+ events, byte for byte \(violated [\w.-]+\)/)
    expect((await inProcess("show", recorded, "--why")).stdout).toContain("✗")
    expect((await inProcess("judge", recorded, "--out", directory)).status).toBeGreaterThan(0)
  })
  it("of another format version, truncated or changed is rejected or detected", async () => {
    const recorded = readFileSync(golden, "utf8")
    const file = join(directory, "trace.ndjson")
    const given = (text: string) => {
      writeFileSync(file, text)
      return inProcess("replay", file)
    }
    expect(await given(recorded.replace(/"format":\d+/, "\"format\":99")))
      .toMatchObject({ status: 64, stderr: expect.stringContaining("format 99") })
    expect(await given(recorded.slice(0, recorded.length - 40))).toMatchObject({ status: 64 })
    const changed = await given(recorded.replace("\"seq\":0,\"at_ms\":0,", "\"seq\":0,\"at_ms\":1,"))
    expect(changed.status).toBe(4)
    expect(changed.stdout).toContain("differs: the replay diverges at event 0")
  })
})

describe("hostile and unusual input", () => {
  const [header, ...rest] = readFileSync(golden, "utf8").split("\n")
  const withHeader = (change) => [JSON.stringify(change(JSON.parse(header))), ...rest].join("\n")

  it("reaches the terminal as text, never as an escape sequence", () => {
    const input = withHeader((one) => ({ ...one, why: "a\u001b]0;title\u0007\u009b2J\u202eb" }))
    const { stdout } = plimsollWith({ input, env: { FORCE_COLOR: "1" } }, "show", "-", "--last", "1")
    expect(stdout).toContain("a\\u001b]0;title\\u0007\\u009b2J\\u202eb")
    expect(stdout).toContain("\u001b[31mSafety violation: informer.initial-list-fresh\u001b[39m")
    expect(JSON.parse(plimsollWith({ input }, "show", "-", "--last", "1", "--json").stdout).header.why)
      .toBe("a\u001b]0;title\u0007\u009b2J\u202eb")
  })
  it("is rejected if the run is too large, with the limit", () => {
    const input = withHeader((one) => {
      one.input.topology.workers = Array(20_001).fill(one.input.topology.workers[0])
      return one
    })
    expect(plimsollWith({ input }, "replay", "-")).toMatchObject(
      { status: 64, stderr: "plimsoll: standard input: 20,001 nodes exceed the limit of 20,000\n" })
  })
  it("replays gzipped, in UTF-16 and with CRLF line ends", () => {
    const input = gzipSync(Buffer.from(`\ufeff${readFileSync(golden, "utf8").replaceAll("\n", "\r\n")}`, "utf16le"))
    expect(plimsollWith({ input }, "replay", "-")).toMatchObject({ status: 0, stdout: expect.stringMatching(/^same/) })
  })
  it.each([["replay"], ["check", "--crash-each-write", "job", "--input"]])("names a manifest: %s", async (...args) => {
    expect(await inProcess(...args, packageFile("traces/fixtures/inputs/job.yaml")))
      .toMatchObject({ status: 64, stderr: expect.stringContaining("job.yaml: this is a manifest") })
  })
  it("fails before the campaign if stdout cannot be written", () => {
    const out = mkdtempSync(join(tmpdir(), "plimsoll-"))
    const { status, stderr } = plimsollWith({ stdio: ["ignore", openSync(golden, "r"), "pipe"] }, "check", "--out", out)
    expect([status, stderr, results(out)]).toEqual([64, expect.stringContaining("cannot write to standard output"), []])
  })
})

describe("check --bug", () => {
  // The manual's integration test also shrinks it, which takes longer than finding it.
  it("finds the planted bug, and writes a trace that has it too", async () => {
    const { status, stdout } = await inProcess("check", "--bug", "API-01", "--shrink-seconds", "0",
      "--jobs", "1", "--json", "--out", directory)
    const [{ property, trace }] = JSON.parse(stdout).report.findings
    expect([status, property]).toEqual([1, "informer.initial-list-fresh"])
    expect((await inProcess("replay", trace, "--to", trace)).stdout).toMatch(/^violated informer.initial-list-fresh/)
  })
  it("is inconclusive if no run exposes the bug", async () => {
    expect(await inProcess("check", "--bug", "raft-05", "--runs", "1", "--seed", "3", "--out",
      directory)).toMatchObject({ status: 5,
      stdout: expect.stringContaining("inconclusive: no run exposed the planted bug RAFT-05") })
  })
})

describe("an input without lines", () => {
  it("is run by replay, and recorded by replay --to", async () => {
    const whole = readFileSync(golden, "utf8")
    const file = join(directory, "no-lines.ndjson")
    writeFileSync(file, `${whole.split("\n")[0]!}\n{"plimsoll":"end","lines":0}\n`)
    expect(await inProcess("replay", file))
      .toMatchObject({ status: 0, stdout: expect.stringContaining("violated informer.initial-list-fresh") })
    expect(await inProcess("replay", file, "--to", file)).toMatchObject({ status: 0 })
    // The golden trace may have an earlier format.
    const inCurrentFormat = whole.replace(/"format":\d+/, `"format":${formatVersion}`).replace(/"property":".*?",/, "")
    expect(readFileSync(file, "utf8")).toBe(inCurrentFormat)
  })
})

describe("check", () => {
  it("is inconclusive if no run has the component of the only selected property", async () => {
    const { status, stdout } = await inProcess("check", "--seed", "1", "--runs", "1", "--jobs", "1", "--no-examples",
      "--about", "etcd", "--only", "cron-job.policy-respected", "--out", directory)
    expect([status, stdout]).toEqual([5, expect.stringContaining("cron-job.policy-respected was never exercised")])
  })
  it("reports what it checked, and the same seed gives the same report", async () => {
    const once = await inProcess("check", "--seed", "3", "--runs", "1", "--no-examples", "--json", "--out", directory)
    const twice = plimsoll("check", "--seed", "3", "--runs", "1", "--no-examples", "--json", "--out", directory)
    const { wall_ms: _, times: __, ...first } = JSON.parse(once.stdout) as Record<string, unknown>
    const { wall_ms: ___, times: ____, ...second } = JSON.parse(twice.stdout) as Record<string, unknown>
    expect(first).toEqual(second)
    expect(first["lines"]).toBeGreaterThan(100)
  })
  it.each(["SIGINT", "SIGTERM"])("stops its workers and keeps its results on %s", async (signal) => {
    const out = mkdtempSync(join(tmpdir(), "plimsoll-interrupted-"))
    const child = spawn(process.execPath, [main, "check", "--seed", "3", "--minutes", "5", "--json", "--out", out])
    let text = ""
    child.stdout.on("data", (chunk: Buffer) => text += chunk.toString())
    // Whenever the signal comes once it has begun, the summary must come too.
    await until(() => results(out).length > 0)
    child.kill(signal)
    const status = await new Promise((resolve) => child.on("close", resolve))
    const summary = JSON.parse(text) as { readonly isAborted: boolean; readonly runs: number; readonly verdict: string }
    expect(summary.isAborted).toBe(true)
    expect(status).toBe(summary.runs === 0 ? 5 : { held: 0, unknown: 5 }[summary.verdict] ?? -1)
  })
})

describe("the chart diagrams", () => {
  it("say what the charts say", async () => {
    expect(await stale(), "run npm run generate -- charts").toEqual([])
  })
})

describe("a campaign in shares", () => {
  const shares = [join(tmpdir(), "unset"), join(tmpdir(), "unset")]
  beforeAll(async () => {
    for (const i of [0, 1]) {
      shares[i] = mkdtempSync(join(tmpdir(), "plimsoll-share-"))
      const { status } = await inProcess("check", "--seed", "3", "--runs", "4", "--no-examples", "--jobs", "1",
        "--shard", `${i + 1}/2`, "--out", shares[i]!)
      expect(status).toBe(0)
    }
  })
  const merge = (...args: ReadonlyArray<string>) => inProcess("merge", ...args, "--out", directory)

  it("merges into one campaign, with optional JUnit output", async () => {
    const file = join(directory, "junit.xml")
    const { status, stdout } = await merge(...shares, "--json", "--junit", file)
    expect(JSON.parse(stdout)).toMatchObject({ verdict: "held", runs: 4, seed: 3, unfinished: [] })
    expect(JSON.parse(stdout).report.findings).toEqual([])
    const { cases, coverage, faults, index } = JSON.parse(stdout)
    const shown = campaignDataIn(index)
    expect(shown).toMatchObject({ verdict: { word: "held" }, runs: 4, faults })
    const counts = shown.charts.flatMap((chart) => chart.counts).filter((n) => n !== null)
    expect({ reached: counts.filter((n) => n > 0).length, reachable: counts.length }).toEqual(coverage.transitions)
    expect(shown.properties.find(({ id }) => id === "pod.phase-monotonic").count)
      .toBe(cases["pod.phase-monotonic"].premises)
    expect(status).toBe(0)
    const xml = readFileSync(file, "utf8")
    expect(xml).toMatch(/<testsuites tests="\d+" failures="0" errors="0"[^>]*>\s*<testsuite [^>]* skipped="\d+"/)
    expect(xml).toContain("<testcase classname=\"plimsoll.merge\" name=\"the check is conclusive\"/>")
  })
  it("with a missing or unfinished shard is inconclusive", async () => {
    const missing = await merge(shares[0]!)
    expect([missing.status, missing.stdout]).toEqual([5, expect.stringContaining("shard 2/2 is missing")])
    const cut = mkdtempSync(join(tmpdir(), "plimsoll-cut-"))
    const [name] = results(shares[1]!)
    const text = readFileSync(join(shares[1]!, name!), "utf8")
    // Killed while it wrote the line of its second run.
    const lines = text.split("\n")
    const first = lines.findIndex((line) => line.includes("\"ran\""))
    writeFileSync(join(cut, name!), `${lines.slice(0, first + 1).join("\n")}\n${lines[first + 1]!.slice(0, 50)}`)
    const half = await merge(shares[0]!, cut, "--json")
    expect([half.status, JSON.parse(half.stdout)]).toMatchObject([5,
      { runs: 3, verdict: "unknown", unfinished: ["shard 2/2 did not finish"] }])
  })
  it("may have been run by machines of different size", async () => {
    const two = mkdtempSync(join(tmpdir(), "plimsoll-two-"))
    plimsoll("check", "--seed", "3", "--runs", "4", "--no-examples", "--jobs", "2", "--shard", "2/2", "--out", two)
    expect(results(two)).toEqual(["results-2-of-2.1-of-1.ndjson"])
    expect(JSON.parse((await merge(shares[0]!, two, "--json")).stdout)).toMatchObject({ verdict: "held", runs: 4 })
  })
  it("rejects results of different campaigns", async () => {
    const other = mkdtempSync(join(tmpdir(), "plimsoll-other-"))
    const [name] = results(shares[1]!)
    writeFileSync(join(other, name!), readFileSync(join(shares[1]!, name!), "utf8").replace("\"seed\":3", "\"seed\":4"))
    expect(await merge(shares[0]!, other))
      .toMatchObject({ status: 64, stderr: expect.stringContaining("another campaign") })
    expect(await merge(mkdtempSync(join(tmpdir(), "plimsoll-none-")))).toMatchObject({ status: 64 })
    expect(await inProcess("check", "--shard", "3/2", "--seed", "1")).toMatchObject({ status: 64,
      stderr: expect.stringContaining("--shard 3/2: expected I/N") })
    expect(await inProcess("check", "--shard", "1/2")).toMatchObject({ status: 64 })
  })
  it("loses nothing that was over when it is killed", async () => {
    const out = mkdtempSync(join(tmpdir(), "plimsoll-killed-"))
    const child = spawn(process.execPath, [main, "check", "--seed", "3", "--minutes", "5", "--no-examples",
      "--jobs", "1", "--out", out])
    const written = (): number => results(out).map((file) =>
      readFileSync(join(out, file), "utf8").split("\n").filter((line) => line.includes("\"ran\"")).length)
      .reduce((a, b) => a + b, 0)
    await until(() => written() >= 4)
    child.kill("SIGKILL")
    await new Promise((resolve) => child.on("close", resolve))
    const { status, stdout } = await merge(out, "--json")
    const summary = JSON.parse(stdout) as { readonly runs: number; readonly unfinished: unknown }
    expect([status, summary.unfinished]).toEqual([5, ["worker 1/1 did not finish"]])
    expect(summary.runs).toBeGreaterThanOrEqual(3)
  })
  it("ends its processes when the one that shares it is killed", async () => {
    const out = mkdtempSync(join(tmpdir(), "plimsoll-orphans-"))
    const parent = spawn(process.execPath, [main, "check", "--seed", "3", "--minutes", "5", "--no-examples",
      "--jobs", "2", "--out", out], { stdio: "ignore" })
    await until(() => results(out).some((file) => readFileSync(join(out, file), "utf8").includes("\"ran\"")))
    const statesOf = (...selection) => spawnSync("ps", ["-o", "pid=,state=", ...selection], { encoding: "utf8" }).stdout
    const children = () => statesOf("--ppid", `${parent.pid}`).match(/\d+/g) ?? []
    await until(() => children().length >= 2)
    const workers = children()
    parent.kill("SIGKILL")
    await until(() => !/[RSD]/.test(statesOf("-p", workers.join())))
  })
})

describe("a user's own scope", () => {
  const scope = (limit: number) => `
    export const mine = {
      name: "mine", says: "pods end",
      components: {}, channels: {}, always: { "one is less than ${limit}": () => 1 < ${limit} }
    }`
  it("is searched, and its violations are reported", async () => {
    // A process loads a module once, so each text has its own file.
    const [file, violated] = [join(directory, "scope.ts"), join(directory, "violated.ts")]
    writeFileSync(file, scope(2))
    const searched = await inProcess("model-check", "--file", file)
    expect(searched).toMatchObject({ status: 0, stdout: expect.stringContaining("mine") })
    writeFileSync(violated, scope(1))
    expect(await inProcess("model-check", "--file", violated, "--out", directory))
      .toMatchObject({ status: 1, stdout: expect.stringContaining(join(directory, "mine.one-is-less-than-1.html")) })
  })
  it("gives a clear error if the module has none", async () => {
    const [file, broken] = [join(directory, "no-scope.ts"), join(directory, "broken.ts")]
    writeFileSync(file, "export const x = 1\n")
    expect(await inProcess("model-check", "--file", file)).toMatchObject({ status: 64,
      stderr: expect.stringContaining("exports no scope") })
    writeFileSync(broken, "export const x = \n")
    expect(await inProcess("model-check", "--file", broken)).toMatchObject({ status: 64,
      stderr: expect.stringContaining("cannot be loaded") })
    expect(await inProcess("model-check", "--file", join(directory, "nowhere.ts"))).toMatchObject({ status: 64 })
  })
})
