import { statSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { always, eventually, identified, leadsTo } from "#properties/framework/property.ts"
import { differences } from "#model/differences.ts"
import { playedDefects } from "#harness/spec/played-defects.ts"
import { packageFile } from "#harness/package-files.ts"
import { checkRecordings } from "#harness/search/real-runs/check.ts"
import { batchFile, batchNames, readBatch, realRuns } from "#harness/search/real-runs/batches.ts"
import { judged } from "#harness/search/real-runs/violations.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { recordedFeatures } from "#harness/search/real-runs/recorded.ts"

const beliefs = packageFile("examples/beliefs/kubernetes.ts")
const violatedIn = (defect, ...properties) =>
  judged(readBatch(defect)[0], properties.map(identified)).violations.map(({ id }) => id)
const isPending = ({ status }) => status.phase === "Pending"

it("the package has 600 ordinary runs and one for each shown defect and named feature, in at most 8 MB", () => {
  const shown = Object.entries(playedDefects().results).flatMap(([name, result]) =>
    result.startsWith("Yes") ? [name] : []
  )
  const runs = [...realRuns().map(({ name, scenario }) => ({ name, isOrdinary: scenario !== undefined }))]
  const others = runs.filter(({ isOrdinary }) => !isOrdinary).map(({ name }) => name)
  expect(others.toSorted()).toEqual([...shown, ...recordedFeatures.map(({ name }) => name)].toSorted())
  expect(runs.length - others.length).toBeGreaterThanOrEqual(600)
  expect(batchNames().reduce((sum, name) => sum + statSync(batchFile(name)).size, 0)).toBeLessThan(8e6)

  const names = new Set(runs.map(({ name }) => name))
  expect(names.size).toBe(runs.length)
  expect(differences.filter(({ recording }) => recording !== undefined && !names.has(recording))).toEqual([])
})

describe("on a recording", () => {
  const starts = eventually({ id: "starts", says: "", each: "pods", check: (pod) => !isPending(pod) || "is pending" })
  const startsWithin = (within_ms) =>
    leadsTo({ id: `within-${within_ms}`, says: "", each: "pods", while: isPending, within_ms })

  it("an end state and a deadline are violated by a pod that never starts, and by no other", () => {
    const properties = [starts, startsWithin(300_000), startsWithin(3_600_000)]
    expect(violatedIn("attachment-not-listed", ...properties).toSorted()).toEqual(["starts", "within-300000"])
    expect(violatedIn("stale-available-count", ...properties)).toEqual([])
  })

  it("a deadline with a queue allows for a back-off that a fault may have caused", () => {
    const observed = (id, queue) =>
      leadsTo({
        id,
        says: "",
        each: "replicasets",
        while: ({ metadata, status }) => (status.observedGeneration ?? 0) < metadata.generation,
        by: "controller-manager",
        within_ms: 60_000,
        ...queue
      })
    expect(violatedIn("guessed-share", observed("plain"), observed("queued", { queue: "replicaset" }))).toEqual([
      "plain"
    ])
  })

  it("a run that was cut short has no end state", () => {
    const never = eventually({ id: "never", says: "", each: "pods", check: () => "exists" })
    expect([violatedIn("claim-statuses-flap", never), violatedIn("attachment-not-listed", never)]).toEqual([
      [],
      ["never"]
    ])
  })

  it("what the recording omits violates nothing", () => {
    const each = (id, check) => always({ id, says: "", each: "nodes", check })
    const properties = [
      each("lease", (_, { now }) => now.leases.all().length > 0 || "has no Lease"),
      each("managed", ({ metadata }) => metadata.managedFields !== undefined || "has no manager"),
      each("pods", (_, { now }) => now.pods.all().length > 0 || "has no pod")
    ]
    expect(violatedIn("attachment-not-listed", ...properties)).toEqual(["pods"])
  })
})

it("a recording counts only for a release that has its defect", () => {
  const fewPods = always({
    id: "few-pods",
    says: "",
    each: "pods",
    check: (_, { now }) => now.pods.all().length < 50 || "is one of many"
  })
  const defectsIn = (kubernetes) =>
    checkRecordings({ properties: [fewPods], kubernetes, waived: [] }).refutations.flatMap(({ witnesses }) =>
      witnesses.map(({ recording }) => recording.name)
    )
  expect(defectsIn("1.36")).toContain("expectations-inherited")
  expect(defectsIn("1.37")).not.toContain("expectations-inherited")
})

describe("check --properties", () => {
  const check = async (...flags) => {
    const out = newDirectory()
    const common = ["--runs", "1", "--seed", "1", "--jobs", "1", "--no-examples", "--json", "--out", out]
    const { status, stderr, stdout } = await inProcess("check", "--properties", beliefs, ...common, ...flags)
    return { out, status, stderr, json: stdout && JSON.parse(stdout) }
  }

  it("refutes what only a defect refutes, names the defect, and merge agrees", async () => {
    const { json, out, status } = await check(
      "--only",
      "belief.one-attachment",
      "--only",
      "belief.generation-is-not-ahead"
    )
    expect([status, json.runs, json.report.findings.length]).toEqual([1, 1, 2])
    expect(json.recordings.violations).toContainEqual({
      property: "belief.one-attachment",
      defect: "failed-attach-ignored",
      upstream: expect.stringContaining("kubernetes/kubernetes#124334"),
      releases: expect.arrayContaining(["1.36"]),
      scenario: "examples/known-defects/failed-attach-ignored.scenario.yaml",
      isWaived: false
    })
    const { trace } = json.report.findings.find(({ property }) => property === "belief.one-attachment")
    expect((await inProcess("show", trace, "--why")).stdout).toContain("set status.attached: true")
    expect((await inProcess("merge", out, "--properties", beliefs, "--out", newDirectory())).status).toBe(1)
  })

  it.each([
    ["true.ts", "belief.*"],
    ["documented.ts", "documented.*"]
  ])("no recording refutes a belief of %s", async (file, ids) => {
    const flags = ["--only", ids, "--runs", "1", "--seed", "1", "--jobs", "1", "--no-examples", "--json"]
    const { stdout } = await inProcess(
      "check",
      "--properties",
      packageFile(`examples/beliefs/${file}`),
      ...flags,
      "--out",
      newDirectory()
    )
    const { count, skipped, violations } = JSON.parse(stdout).recordings
    expect([count > 60, skipped, violations]).toEqual([true, [], []])
  })

  it("accepts a defect by its name, and no other", async () => {
    const { json } = await check(
      "--only",
      "belief.one-attachment",
      "--only",
      "belief.generation-is-not-ahead",
      "--waive",
      "failed-attach-ignored"
    )
    const open = json.report.findings.filter(({ waiver }) => waiver === undefined).map(({ property }) => property)
    expect([open, json.report.findings.length]).toEqual([["belief.generation-is-not-ahead"], 2])
    expect(await check("--waive", "no-such-defect")).toMatchObject({
      status: 64,
      stderr: expect.stringContaining("no-such-defect")
    })
  })
})
