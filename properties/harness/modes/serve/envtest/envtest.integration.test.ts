/** `plimsoll envtest` with a suite that follows envtest's contract. */
import { spawn, spawnSync } from "node:child_process"
import { once } from "node:events"
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { launcher, newDirectory } from "#properties/testing/cli.ts"

const suite = [process.execPath, packageFile("properties/testing/envtest-suite.ts")]
const envtest = [process.execPath, launcher, "envtest"]

const project = () => {
  const directory = newDirectory()
  onTestFinished(() => rmSync(directory, { recursive: true }))
  mkdirSync(join(directory, "tmp"))
  return directory
}

/** Also checks that no process and no temporary file is left. `onOutput` gets the output so far. */
const run = async ([program, ...words], { cwd = project(), env = {}, onOutput = () => {} } = {}) => {
  const child = spawn(program, words,
    { cwd, detached: true, env: { ...process.env, FORCE_COLOR: "0", TMPDIR: join(cwd, "tmp"), ...env } })
  onTestFinished(() => void child.kill("SIGTERM"))
  let [stdout, output] = ["", ""]
  child.stdout.on("data", (chunk) => stdout += chunk)
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => onOutput(output += chunk, child))
  const [status] = await once(child, "close")
  const pids = [...output.matchAll(/^pid: (\d+)$/gm)].map(([, pid]) => pid)
  const isRunning = (pid) => /^[^Z]/.test(spawnSync("ps", ["-o", "stat=", "-p", pid]).stdout.toString().trim())
  await expect.poll(() => pids.filter(isRunning), { timeout: 20_000 }).toEqual([])
  expect(readdirSync(join(cwd, "tmp")).filter((name) => name.startsWith("plimsoll"))).toEqual([])
  const seen = Object.fromEntries([...output.matchAll(/^(\w+): (\S+)$/gm)].map(([, name, value]) => [name, value]))
  return { status, stdout, output, seen, pids }
}

it("passes with the suite, honours envtest's flags, names the others, and collects no garbage", async () => {
  const { output, pids, seen, status } =
    await run([...envtest, "--", ...suite, "write", "users", "delete", "--feature-gates=A=true", "--v=2"])
  expect(output).toMatch(/^Suite +passed$[^]*^Ignored +kube-apiserver's --feature-gates, --v$[^]*^held: /m)
  expect([status, pids.length]).toEqual([0, 2])
  expect(seen).toMatchObject({ clusterIP: expect.stringMatching(/^10\.0\.0\./), exitCode: "0",
    admin: "200", unprivileged: "403", unknown: "401", anonymous: expect.stringMatching(/^40[13]$/),
    owner: "404", dependent: "200", plain: "200", claimed: "200" })
})

it("collects dependents and deletes namespaces with --profile controllers, and has the suite's exit code", async () => {
  const { seen, status, stdout } =
    await run([...envtest, "--profile", "controllers", "--json", "--", ...suite, "delete", "fail"])
  expect(seen).toMatchObject({ owner: "404", dependent: "404", plain: "404", claimed: "404" })
  expect(JSON.parse(stdout)).toMatchObject({ suiteExitCode: 7, verdict: "unknown", ignoredFlags: [] })
  expect(status).toBe(7)
})

it("fails if a user's property is violated, also in an API server that the suite left running", async () => {
  const cwd = project()
  writeFileSync(join(cwd, "mine.mjs"), `import { always } from "plimsoll"
    export const mine = always({ id: "mine.no-a", says: "no Service is named a", each: "services.created",
      check: ({ metadata }) => metadata.name !== "a" || "is named a" })`)
  const { output, status } =
    await run([...envtest, "--properties", "mine.mjs", "--", ...suite, "write", "exit"], { cwd })
  expect(output).toMatch(/violation: mine.no-a[^]*is named a[^]*session-1.ndjson --why[^]*^Suite +passed$/m)
  expect(status).toBe(1)
})

it("ends an API server whose suite exits before it has started", async () => {
  expect(await run([...envtest, "--", ...suite, "exit-during-start"]))
    .toMatchObject({ status: 5, output: expect.stringContaining("the suite sent no request") })
})

it("gives a verdict after Ctrl-C", async () => {
  const onOutput = (output, { pid }) => output.endsWith("hanging: true\n") && process.kill(-pid, "SIGINT")
  expect(await run([...envtest, "--", ...suite, "hang"], { onOutput }))
    .toMatchObject({ status: 130, output: expect.stringMatching(/^inconclusive: /m) })
})

it("is inconclusive if an API server was killed", async () => {
  expect(await run([...envtest, "--", ...suite, "kill"]))
    .toMatchObject({ status: 5, output: expect.stringContaining("ended without a verdict: it was killed") })
})

it("is inconclusive if no API server was started, and keeps the suite from using another cluster", async () => {
  const { output, status } = await run([...envtest, "--", "printenv", "USE_EXISTING_CLUSTER"],
    { env: { USE_EXISTING_CLUSTER: "true" } })
  expect(output).toMatch(/^false\n[^]*started no API server/)
  expect(status).toBe(5)
})

it.each([".kube/config", ""])("hides the user's kubeconfig from kubectl, with KUBECONFIG=%j", async (KUBECONFIG) => {
  const cwd = project()
  mkdirSync(join(cwd, ".kube"))
  writeFileSync(join(cwd, ".kube/config"), "apiVersion: v1\nkind: Config\ncurrent-context: production\n")
  const options = { cwd, env: { HOME: cwd, KUBECONFIG } }
  const view = ["kubectl", "config", "view"]
  expect((await run(view, options)).stdout).toContain("current-context: production")
  expect((await run([...envtest, "--", ...view], options)).stdout).toContain('current-context: ""')
})

it("prints a directory for KUBEBUILDER_ASSETS, whose API server writes its verdict to a file", async () => {
  const [cwd, out] = [project(), "it's out"]
  const assets = (await run([...envtest, "--print-path", "--out", out], { cwd })).stdout.trim()
  const { pids, seen, status } = await run([...suite, "write"], { env: { KUBEBUILDER_ASSETS: assets } })
  expect([status, seen.exitCode]).toEqual([0, "0"])
  expect(JSON.parse(readFileSync(join(cwd, out, "verdicts", `${pids[1]}.json`), "utf8")).session)
    .toMatchObject({ verdict: "held", requests: 1 })
  const version = spawnSync(join(assets, "kubectl"), ["version", "--client", "--kubeconfig", "/dev/null"])
  expect(version.stdout.toString()).toContain("Client Version")
})

it.each([
  [["--", ""], "give either a command"], [["--", "/dev/null/x"], "cannot run /dev/null/x"],
  [["--", "go test"], "without quotes"]
])("refuses %j", async (words, cause) => {
  expect(await run([...envtest, ...words])).toMatchObject({ status: 64, output: expect.stringContaining(cause) })
})
