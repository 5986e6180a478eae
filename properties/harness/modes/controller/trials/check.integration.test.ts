/** `plimsoll check -f FILE -- COMMAND` with the example operator, and with small programs that misbehave. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { text } from "node:stream/consumers"
import { afterAll, expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { inProcess, launcher, newDirectory } from "#properties/testing/cli.ts"
import { GOFLAGS } from "#properties/testing/go.ts"
import { itUnlessSampled } from "#properties/testing/sample.ts"
import { controllerJson } from "#properties/testing/controller-json.ts"

const out = newDirectory()
afterAll(() => rmSync(out, { recursive: true }))
const example = (file) => packageFile(`examples/operator/${file}`)
const start = (...args) => spawn(process.execPath, [launcher, "check", "--out", out, "--seed", "1", "--json", ...args],
  { env: { ...process.env, GOFLAGS } })
const check = async (...args) => {
  const child = start(...args)
  const [stdout, stderr, [status]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")])
  return { status, stderr, ...stdout !== "" && controllerJson(stdout) }
}

const operator = ["--go", example("")]
/** Its assertion follows a change, which `merge-steps` hides from the controller. */
const scaling = join(out, "scaling.scenario.yaml")
const scaleTo = (replicas) => ({ patch: { target: "database/orders", type: "merge", patch: { spec: { replicas } } } })
writeFileSync(scaling, JSON.stringify({ manifests: [example("crd.yaml"), example("database.yaml")],
  cluster: { nodes: 1 },
  steps: [scaleTo(2), { wait: { target: "statefulset/orders", until: "object.spec.replicas == 2" } }, scaleTo(1)] }))

it("holds for the example on virtual time, and each trial repeats in any worker", { timeout: 900_000 }, async () => {
  const many = expect.toSatisfy((count) => count > 1)
  const faults = { "merge-steps": 1, failover: 2, pause: many, "clock-skew": 1, "lose-lease": 2, crash: many }
  const flags = ["--faults", Object.keys(faults).join(), "--runs", "6", "--self-check", "--jobs", "2"]
  expect(await check("-f", scaling, ...operator, ...flags))
    .toMatchObject({ status: 0, clock: "virtual", faults, selfCheck: { repeated: 11, divergences: [] } })
})

itUnlessSampled("holds for the example in real time", async () => {
  const flags = ["--clock", "real", "--faults", "merge-steps,crash,lose-lease", "--runs", "3"]
  expect(await check("-f", scaling, ...operator, ...flags, "--", "--lease", "4s"))
    .toMatchObject({ status: 0, clock: "real", faults: { "merge-steps": 1, "lose-lease": 2 },
      report: { sentence: expect.stringMatching(/ of \d+ enumerated faults tried, \d+ of them alone\)$/) } })
})

it("finds the example's bug behind a ten-minute timer", async () => {
  const flags = ["--faults", "crash", "--runs", "1", "--jobs", "1"]
  const buggy = await check("-f", scaling, ...operator, ...flags, "--", "--bug", "backup-again", "--lease", "5m")
  expect(buggy).toMatchObject({ status: 1, findings: [{ property: "operator.nothing-created-twice", steps: [],
    repeated: 1,
    faults: [{ type: "crash", step: 1, request: "create configmaps default/orders-backup-*" }] }] })
  const [{ trace }] = buggy.findings
  expect(readFileSync(trace, "utf8")).toContain('"type":"operator.logged"')
  expect(statSync(trace).mode & 0o777).toBe(0o600)
  const replayed = await inProcess("replay", trace)
  expect(replayed.stdout).toMatch(/^same: /)
  expect(replayed.stderr).toMatch(/npx plimsoll check -f \S+\.scenario\.yaml/)
})

it.each([
  [["--bug", "memory"], 1],
  [[], 0]
])("with %j, a takeover between two creations gives the exit code %i", async (args, status) => {
  const file = join(out, "takeover.scenario.yaml")
  const controllerFaults = [{ type: "takeover", step: 3, request: "create secrets default/orders-credentials" }]
  writeFileSync(file, JSON.stringify({ manifests: [example("crd.yaml"), example("database.yaml")],
    cluster: { nodes: 1 }, controllerFaults,
    steps: [{ delete: "database/orders" }, { apply: { manifests: [example("database.yaml")] } }] }))
  expect(await check("-f", file, ...operator, "--runs=1", "--jobs=1", "--horizon-minutes=1", "--", ...args))
    .toMatchObject({ status, faults: { takeover: 1 } })
})

it("finds the claim that the example leaves behind after scaling down by two, without a scenario", async () => {
  const flags = ["-f", example("crd.yaml"), "-f", example("database.yaml"), "--faults=none", "--fail-fast", "--jobs=1"]
  const { findings } = await check(...flags, ...operator, "--", "--bug", "edge")
  expect(findings).toMatchObject([{ property: "operator.history-independent",
    message: expect.stringMatching(/^Persist/) }])
})

it("says how to pass samples whose kustomization does not render", async () => {
  const samples = join(out, "samples")
  mkdirSync(samples)
  writeFileSync(join(samples, "kustomization.yaml"), "resources: [absent.yaml]")
  writeFileSync(join(samples, "database.yaml"), readFileSync(example("database.yaml")))
  expect(await check("-f", example("crd.yaml"), "-f", samples, "--", "true"))
    .toMatchObject({ status: 64, stderr: expect.stringContaining(`one by one, as in -f ${samples}/database.yaml`) })
})

/** A controller in a few lines. `body` can call `send(method, path, object)`. */
const program = (name, body) => {
  const file = join(out, `${name}.cjs`)
  writeFileSync(file, `const config = require("fs").readFileSync(process.env.KUBECONFIG, "utf8")
const field = (key) => new RegExp(key + ": (.*)").exec(config)[1]
const send = (method, path, object) => new Promise((done) => require("https").request(field("server") + path, {
  method, ca: atob(field("certificate-authority-data")), headers: { authorization: "Bearer " + field("token"),
    "content-type": method === "PATCH" ? "application/merge-patch+json" : "application/json" }
}, (response) => response.resume().on("end", done)).on("error", done).end(JSON.stringify(object)))
const database = "/apis/example.com/v1/namespaces/default/databases/orders"
setInterval(() => {}, 1000)
send("GET", "/api/v1/pods").then(async () => { ${body} })`)
  return ["-f", example("crd.yaml"), "-f", example("database.yaml"), "--quiet-seconds", "0.3", "--shrink-seconds", "0",
    "--sequences", "0",
    "--", process.execPath, file]
}

it.concurrent.each([
  ["operator.keeps-running", 'await send("PATCH", database, { metadata: { labels: { a: "b" } } }); process.exit(3)',
    "the process exited with code 3"],
  ["operator.finalizer-removed", 'await send("PATCH", database, { metadata: { finalizers: ["example.com/x"] } })',
    "with the finalizer example.com/x"],
  ["operator.converges", `for (let i = 0; ; i++) { await new Promise((done) => setTimeout(done, 30))
    await send("PATCH", database, { metadata: { labels: { n: "" + i } } }) }`, "objects were still written"]
])("reports %s without any fault", async (id, body, message) => {
  expect(await check("--faults=none", ...program(id, body)))
    .toMatchObject({ status: 1, findings: [{ property: id, faults: [], message: expect.stringContaining(message) }] })
})

it("is inconclusive if the controller writes nothing, and refuses a command that does not exist", async () => {
  expect(await check("--runs", "0", ...program("idle", ""))).toMatchObject({ status: 5, verdict: "unknown" })
  expect(await check("-f", example("workload.scenario.yaml"), "--", join(out, "absent")))
    .toMatchObject({ status: 64, stderr: expect.stringContaining("cannot run") })
})

it("waits longer if two trials disagree on every child, and is inconclusive if they still do", async () => {
  const flag = JSON.stringify(join(out, "odd"))
  const body = `const fs = require("fs")
    if (fs.existsSync(${flag})) return fs.rmSync(${flag})
    fs.writeFileSync(${flag}, "")
    await send("POST", "/api/v1/namespaces/default/secrets", { metadata: { name: "copy" } })`
  const { quiet_ms, undecided } = await check("--jobs=1", "--faults=none", ...program("uneven", body))
  expect(undecided).toContainEqual(expect.stringContaining("nothing that the controller creates could be compared"))
  expect(quiet_ms).toBeCloseTo(900)
})

it("gives a set-up error with the log and a remedy for a process that does not start", async () => {
  const { status, stderr } = await check(...program("unstarted",
    'console.error("unable to find leader election namespace: not running in-cluster"); process.exit(1)'))
  expect(status).toBe(64)
  expect(stderr).toMatch(/did not start: it exited with code 1\n +unable to find.*\n.*--leader-elect=false/)
})

it.each(["SIGINT", "SIGKILL"])("leaves no process behind after %s", async (signal) => {
  const pidFile = join(out, `${signal}.pid`)
  const child = start("--jobs", "1", ...program(signal, `require("fs").writeFileSync(${JSON.stringify(pidFile)},
    "" + require("child_process").spawn("sleep", ["600"]).pid)`))
  const stdout = text(child.stdout)
  await expect.poll(() => existsSync(pidFile) && readFileSync(pidFile, "utf8"), { timeout: 60_000 }).toMatch(/\d/)
  child.kill(signal)
  expect(await stdout).toMatch(signal === "SIGINT" ? /the campaign was interrupted/ : /^$/)
  const stat = `/proc/${readFileSync(pidFile, "utf8")}/stat`
  await expect.poll(() => !existsSync(stat) || / Z /.test(readFileSync(stat, "utf8")), { timeout: 10_000 }).toBe(true)
})
