/** Scenarios through the command: the round trip from `check -f`, and the example. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { inProcess, plimsollWith } from "#properties/testing/cli.ts"

const cwd = mkdtempSync(join(tmpdir(), "plimsoll-round-trip-"))
afterAll(() => rmSync(cwd, { recursive: true }))

const parsed = ({ status, stderr, stdout }) => {
  expect(stdout, stderr).not.toBe("")
  return { status, ...JSON.parse(stdout) }
}
const plimsoll = (args: string, input: string) => parsed(plimsollWith({ cwd, input }, ...args.split(" "), "--json"))
const runHere = async (...args: ReadonlyArray<string>) => parsed(await inProcess(...args, "--json"))
const app = readFileSync(packageFile("examples/scenario/app.yaml"), "utf8")

it("writes a counterexample as a scenario that fails the same way, and holds once the manifest is fixed", async () => {
  writeFileSync(join(cwd, "app.yaml"), app.replace("replicas: 3", "replicas: 1"))
  const checked = plimsoll("check -f app.yaml -n shop --cluster - --expect available:drain --faults none --runs 0 "
    + "--seed 5 --jobs 1", "nodes: 2")
  const [{ message, property, scenario }] = checked.report.findings
  const [{ at_ms }] = checked.counterexamples
  expect([checked.status, property]).toEqual([1, "app.available"])
  const ran = await runHere("run", join(cwd, scenario), "--out", cwd)
  expect(ran).toMatchObject({ status: 1, report: { findings: [{ property, message }] } })
  expect(ran.counterexamples).toMatchObject([{ at_ms, seed: 5, step: { number: 2 } }])
  expect(await runHere("replay", ran.report.findings[0].trace)).toMatchObject({ status: 0, same: true })
  writeFileSync(join(cwd, "app.yaml"), app)
  expect(await runHere("run", join(cwd, scenario), "--seeds", "2", "--out", cwd))
    .toMatchObject({ status: 0, verdict: "held", runs: 2 })
})

it("is inconclusive if a step never returns", () => {
  const steps = ["loseControlPlane", { restart: "deployment/web" }]
  const manifests = packageFile("examples/scenario/app.yaml")
  expect(plimsoll("run -", JSON.stringify({ cluster: { nodes: 1 }, manifests, steps })))
    .toMatchObject({ status: 5, report: { undecided: [{ message: expect.stringContaining("never returned") }] } })
})

await import(packageFile("examples/scenario/scenario.test.ts"))
