/** Runs `plimsoll record` as a process: signals, output and exit codes. */
import { spawn } from "node:child_process"
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { delimiter, join } from "node:path"
import { fileURLToPath } from "node:url"
import { gunzipSync } from "node:zlib"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { TestServer } from "#properties/testing/mock-api-server.ts"

const main = fileURLToPath(new URL("../../plimsoll.js", import.meta.url))
const server = new TestServer()
let directory = ""
let kubeconfig = ""
beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "plimsoll-record-"))
  kubeconfig = join(directory, "config")
  writeFileSync(kubeconfig, `
current-context: here
contexts: [{name: here, context: {cluster: c, user: u}}]
clusters: [{name: c, cluster: {server: "${await server.start()}/"}}]
users: [{name: u, user: {}}]
`)
})
afterAll(() => server.stop())

/** Only the test's own kubeconfig, home directory and server can be reached. */
const environment = () => ({ NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE, HOME: directory,
  KUBECONFIG: [join(directory, "missing"), kubeconfig].join(delimiter) })

/** Not spawnSync: the server is in this process. */
const plimsoll = (...args: ReadonlyArray<string>) => {
  const child = spawn(process.execPath, [main, "record", ...args], { env: environment() })
  const output = { stdout: "", stderr: "" }
  child.stdout.on("data", (chunk: Buffer) => output.stdout += chunk.toString())
  child.stderr.on("data", (chunk: Buffer) => output.stderr += chunk.toString())
  const ended = new Promise<{ readonly status: number | null; readonly stdout: string; readonly stderr: string }>(
    (resolve) => child.on("close", (status) => resolve({ status, ...output })))
  return { child, ended }
}

describe("record", () => {
  it("completes the file on SIGTERM and prints a summary", async () => {
    server.put("pods", "a")
    const out = join(directory, "run.ndjson.gz")
    const { child, ended } = plimsoll("-n", "shop", "--resources", "pods", "--out", out)
    while (server.watches("pods") === 0) await new Promise((resolve) => setTimeout(resolve, 5))
    child.kill("SIGTERM")
    const { status, stderr, stdout } = await ended
    expect(stderr).toMatch(/^Recording 1 resource from namespace shop of here \(http:.*, v1.36.3\). Press Ctrl-C/)
    expect(stdout).toMatch(/^Recorded +1 resource from namespace shop of here for [\d.]+ s\n.*\nFile .*\(\d lines\)/)
    expect(status).toBe(0)
    const lines = gunzipSync(readFileSync(out)).toString("utf8").trimEnd().split("\n")
    expect(JSON.parse(lines.at(-1)!)).toMatchObject({ type: "END" })
  })
  it("reports a full disk", async () => {
    const { ended } = plimsoll("--kubeconfig", kubeconfig, "--resources", "pods", "--out", "/dev/full")
    const { status, stderr } = await ended
    expect(stderr).toMatch(/plimsoll: cannot write \/dev\/full any more: the disk is full; .* is kept\n$/)
    expect(status).toBe(64)
  })
  it("reports why nothing could be listed", async () => {
    server.refuse("nodes", { code: 403, times: Infinity })
    const out = join(directory, "none.ndjson")
    const { status, stderr } = await plimsoll("--kubeconfig", kubeconfig, "--resources", "nodes", "--out", out).ended
    expect(stderr).toMatch(/plimsoll: nothing was recorded: nodes: no nodes now \(403\)\n$/)
    expect([status, readFileSync(out, "utf8")]).toEqual([64, ""])
  })
})

describe("a mistake", () => {
  const mistakes: ReadonlyArray<readonly [string, () => ReadonlyArray<string>, RegExp]> = [
    ["a kubeconfig that is not there", () => ["--kubeconfig", join(directory, "no")],
      /cannot read the kubeconfig .*no: there is no such file/],
    ["a duration without a unit", () => ["--kubeconfig", kubeconfig, "--for", "5"], /--for 5: expected a duration/]
  ]
  it.each(mistakes)("%s: exit 64 and a sentence", async (_, args, sentence) => {
    const { status, stderr } = await plimsoll("--out", join(directory, "x"), ...args()).ended
    expect(stderr).toMatch(sentence)
    expect(stderr.trimEnd().split("\n")).toHaveLength(1)
    expect(status).toBe(64)
  })
})
