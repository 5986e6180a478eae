import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { select } from "#harness/checks/selection.ts"
import { judging } from "#harness/options/checks.ts"
import { loadChoice } from "#harness/options/user-properties.ts"
import { packageFile } from "#harness/package-files.ts"
import { run } from "#harness/run.ts"
import { always, judge, leadsTo } from "#properties/library.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"

const moduleOf = (text) => {
  const file = join(newDirectory(), "mine.ts")
  writeFileSync(file, `import { always } from "plimsoll"\n${text}`)
  return file
}
const recording = packageFile("traces/recordings/from-the-beginning.ndjson.gz")
const check = (out, ...args) =>
  inProcess("check", "--seed", "1", "--runs", "2", "--jobs", "1", "--no-examples", "--out", out, ...args)

describe("--only and --skip", () => {
  const ids = (choice) => [...select(properties, choice).ids]
  it("take ids, charts, prefixes and released sentences", () => {
    expect(ids({ only: ["pod.pod", "route.*", "a pod that is being deleted on a live node is gone in the end"],
      skip: ["route.route-deleted"] })).toEqual(
      expect.arrayContaining(["pod.pod", "route.routes-converge", "kubelet.terminating-pod-removed"]))
    expect(ids({ skip: ["route.*"] }).filter((id) => id.startsWith("route."))).toEqual([])
  })
  it("reject an unknown id, an empty selection and a duplicate id", () => {
    expect(() => ids({ only: ["routes-converge"] })).toThrow("similar ids are route.routes-converge")
    expect(() => ids({ only: ["route.*"], skip: ["route.*"] })).toThrow("leave nothing to check")
    expect(() => ids({ properties: [{ ...properties[0], make: () => () => 1 }] })).toThrow("two properties")
  })
})

describe("--properties", () => {
  it.each([
    ["export const n = 1", "exports no property"],
    ['export const p = { id: "a.b", says: "x", each: "pods" }', "p is no property"],
    ['export const p = always({ id: "a.b", says: "x", each: "pod", check: () => true })', 'names "pod"'],
    ['export const p = { kind: "always", name: "x", make: () => () => {} }', 'has no "id"'],
    ['export const p = { kind: "always", id: "a.b", says: "x", make: () => { throw new Error("no") } }',
      "cannot be started: no"]
  ])("reports the mistake in %s", async (text, expected) => {
    await expect(loadChoice({ properties: moduleOf(text) })).rejects.toThrow(expected)
  })
  it("has an example module with the code of the manual", () => {
    const [page, example] = ["docs/writing-properties.md", "examples/properties.ts"]
      .map((file) => readFileSync(packageFile(file), "utf8"))
    const blocks = [...page.matchAll(/```ts\n([^]*?)```/g)].map(([, code]) => code)
    expect([blocks.length, blocks.filter((code) => !example.includes(code))]).toEqual([3, []])
  })
  it("counts the premises of the manual's examples, which hold", { timeout: 60_000 }, async () => {
    const { status, stdout } = await check(newDirectory(), "--properties", packageFile("examples/properties.ts"),
      "--only", "mine.*", "--about", "deployments")
    expect(stdout).toMatch(/mine.pod-stays-bound: [1-9]/)
    expect(status).toBe(0)
    expect(stdout).toMatch(/^held: no selected property was violated .*simulated.*--on-kubernetes.*$/m)
  })
  it("finds, merges and replays a violation", { timeout: 60_000 }, async () => {
    const file = moduleOf('export default [always({ id: "mine.no-nodes", says: "no Node exists", each: "nodes",' +
      ' check: () => "exists" })]')
    const out = newDirectory()
    const { status, stdout } = await check(out, "--properties", file, "--shrink-seconds", "3")
    const trace = join(out, "mine.no-nodes.ndjson")
    expect([status, /Node \S+ exists/.test(stdout)]).toEqual([1, true])
    expect(stdout).toContain(`replay ${trace} --properties ${file}`)
    expect(await inProcess("replay", trace))
      .toMatchObject({ status: 0, stdout: expect.stringMatching(/^Not checked .*--properties \S+\nsame: /) })
    expect((await inProcess("replay", trace, "--properties", file)).status).toBe(0)
    expect(await inProcess("merge", out))
      .toMatchObject({ status: 64, stderr: expect.stringContaining("--properties") })
  })
  it("reports an exception in the user's property as bad input", async () => {
    const file = moduleOf('export const p = always({ id: "mine.p", says: "x", each: "pods", check: (p) => p.a.b })')
    const { status, stderr } = await inProcess("judge", recording, "--properties", file, "--only", "mine.p")
    expect([status, stderr.trim().split("\n").length]).toEqual([64, 1])
    expect(stderr).toContain("your property mine.p threw TypeError")
  })
})

it("judge() checks a user's property on a recording", async () => {
  const unbound = always({ id: "mine.unbound", says: "no pod is bound", each: "pods",
    check: ({ spec }) => spec.nodeName === undefined || `is on ${spec.nodeName}` })
  const { verdict, verdicts } = await judge(recording, { properties: [unbound], only: ["mine.*"] })
  expect([verdict, verdicts.map(({ id }) => id)]).toEqual(["safety", ["mine.unbound"]])
})

describe("a run in which an obligation is always open", () => {
  const workers = [{ name: "worker-1", zone: "a", capacity: { cpu: "2", memory: "8Gi", pods: "10" } }]
  const input = { seed: 1, topology: { etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1, workers },
    swarm: [], operations: [], faults: [], choices: [], safety_ms: 10_000, core_ms: 0, healed_ms: 200_000 }
  const runWith = (more) => run(input, judging(undefined, { only: ["mine.slow"],
    properties: [leadsTo({ id: "mine.slow", says: "it ends", while: () => true, within_ms: 1e9, ...more })] }).options)

  it("is inconclusive, and says why, if that obligation is old", () => {
    const { undecided, verdict } = runWith({ each: "nodes" })
    expect([verdict, undecided]).toEqual(["unknown", [expect.stringContaining("mine.slow: the wait for Node")]])
  })
  it("ends in the second half of the healed phase if its obligations keep being renewed", () => {
    const { counts, verdict } = runWith({ each: "leases", restarts: () => true })
    expect([verdict, counts.virtual_ms > 110_000, counts.virtual_ms < 210_000]).toEqual(["held", true, true])
  })
})
