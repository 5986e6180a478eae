/** A signal, a time limit or a full disk leaves a command with a verdict, and an unfinished run is never held. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { globSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { inProcess, launcher, newDirectory } from "#properties/testing/cli.ts"

const application = packageFile("examples/scenario/app.yaml")
const long = { timeout: 60_000 }

/** Prints "handled" once the command handles signals. */
const announcer =
  'data:text/javascript,process.on("newListener", (name) => name === "SIGHUP" && console.error("handled"))'

const start = (args: ReadonlyArray<string>, fileBlocks = "unlimited") => {
  const cwd = newDirectory()
  writeFileSync(join(cwd, "large.yaml"), readFileSync(application, "utf8").replace("replicas: 3", "replicas: 5000"))
  writeFileSync(join(cwd, "long.yaml"), JSON.stringify({ manifests: application, steps: [{ advance: "70h" }] }))
  const command = [process.execPath, "--import", announcer, launcher, ...args]
  const child = spawn("sh", ["-c", `ulimit -f ${fileBlocks}; exec "$@"`, "sh", ...command], {
    cwd,
    env: { ...process.env, FORCE_COLOR: "0" }
  })
  let output = ""
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += chunk))
  const ended = once(child, "close").then(([code, signal]) => ({ code, signal, output }))
  onTestFinished(async () => {
    child.kill("SIGKILL")
    await ended
    rmSync(cwd, { recursive: true })
  })
  return { child, cwd, ended, printed: (text: string) => expect.poll(() => output, long).toContain(text) }
}

it.each([
  ["SIGINT", "check -f large.yaml --jobs 1"],
  ["SIGTERM", "check -f large.yaml --jobs 2"],
  ["SIGINT", "run long.yaml"],
  ["SIGTERM", "check --crash-each-write replicaset --runs 40 --seed 1"],
  ["SIGINT", "check --self-check --runs 1000 --seed 1"],
  ["SIGTERM", "model-check"]
])("%s makes %s inconclusive", async (signal, args) => {
  const { child, ended, printed } = start(args.split(" "))
  await printed("handled")
  child.kill(signal)
  expect(await ended).toMatchObject({ code: 5, output: expect.stringMatching(/^inconclusive: /m) })
})

it.each(["1", "2"])("--minutes cuts the deployment with --jobs %s", async (jobs) => {
  const { ended } = start(["check", "-f", "large.yaml", "--jobs", jobs, "--minutes", "0.02"])
  expect(await ended).toMatchObject({ code: 5, output: expect.stringContaining("during the deployment") })
})

it("a signal ends a command that waits for its input", async () => {
  const { child, ended } = start(["check", "-f", "-"])
  // This is more than a pipe holds, so the write ends only when the command reads.
  await new Promise((resolve) => child.stdin.write("# a comment\n".repeat(100_000), resolve))
  child.kill("SIGTERM")
  expect(await ended).toMatchObject({ signal: "SIGTERM" })
})

it("a signal during shrinking keeps the violation and an input that repeats it", async () => {
  const { child, cwd, ended } = start(["check", "--bug", "API-01", "--jobs", "1"])
  const traces = (): ReadonlyArray<string> =>
    globSync(join(cwd, "plimsoll-out/*.ndjson")).filter((file) => !file.includes("results"))
  await expect.poll(traces, long).toHaveLength(1)
  child.kill("SIGINT")
  expect(await ended).toMatchObject({ code: 1 })
  expect((await inProcess("replay", traces()[0], "--to", join(cwd, "again.ndjson"))).stdout).toMatch(/^violated /)
})

it("serve gives its verdict after SIGHUP and a repeated signal, though its trace cannot be written", async () => {
  const { child, cwd, ended, printed } = start(["serve", "-f", application], "100")
  await printed("Ctrl-C")
  child.kill("SIGHUP")
  child.kill("SIGINT")
  expect(await ended).toMatchObject({
    code: 0,
    output: expect.stringMatching(/cannot write \S+session-1.ndjson[^]*^held: /m)
  })
  const log = join(cwd, "plimsoll-out/session-1.requests.ndjson")
  expect((await inProcess("replay", log, "--to", join(cwd, "again.ndjson"))).stdout).toMatch(/^held: /)
})

it("serve names the cause if it cannot write at all", async () => {
  const { ended } = start(["serve", "-f", application], "1")
  expect(await ended).toMatchObject({ code: 64, output: expect.stringContaining("cannot write to plimsoll-out") })
})
