/** Scenarios through the command: the round trip from `check -f`, and the example. */
import { spawnSync } from "node:child_process"
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, expect, it } from "vitest"
import { packageFile } from "#properties/harness/package-files.ts"

const cwd = mkdtempSync(join(tmpdir(), "plimsoll-round-trip-"))
afterAll(() => rmSync(cwd, { recursive: true }))

const plimsoll = (args: string, input = "") => {
  const { status, stderr, stdout } = spawnSync(process.execPath,
    [packageFile("properties/main.ts"), ...args.split(" "), "--json"], { cwd, input, encoding: "utf8" })
  expect(stdout, stderr).not.toBe("")
  return { status, ...JSON.parse(stdout) }
}
const app = readFileSync(packageFile("examples/scenario/app.yaml"), "utf8")

it("writes a counterexample as a scenario that fails the same way, and holds once the manifest is fixed", () => {
  writeFileSync(join(cwd, "app.yaml"), app.replace("replicas: 3", "replicas: 1"))
  const checked = plimsoll("check -f app.yaml -n shop --cluster - --expect available:drain --faults none --runs 0 "
    + "--seed 5 --jobs 1", "nodes: 2")
  const [{ at_ms, id, message, scenario }] = checked.findings
  expect([checked.status, id]).toEqual([1, "app.available"])
  const ran = plimsoll(`run ${scenario}`)
  expect(ran).toMatchObject({ status: 1, findings: [{ at_ms, id, message, seed: 5, step: { number: 2 } }] })
  expect(plimsoll(`replay ${ran.findings[0].trace}`)).toMatchObject({ status: 0, same: true })
  writeFileSync(join(cwd, "app.yaml"), app)
  expect(plimsoll(`run ${scenario} --seeds 2`)).toMatchObject({ status: 0, verdict: "held", runs: 2 })
})

it("is inconclusive if a step never returns", () => {
  const steps = ["loseControlPlane", { restart: "deployment/web" }]
  const manifests = packageFile("examples/scenario/app.yaml")
  expect(plimsoll("run -", JSON.stringify({ cluster: { nodes: 1 }, manifests, steps })))
    .toMatchObject({ status: 5, undecided: [expect.stringContaining("never returned")] })
})

await import(packageFile("examples/scenario/scenario.test.ts"))
