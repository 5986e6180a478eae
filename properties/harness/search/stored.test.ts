/** The first two stages of the search: the counterexamples of the last command, and the stored runs. */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { always, leadsTo } from "#harness/checks/callbacks/constructors.ts"
import { StoredRuns } from "#harness/search/stored/runs.ts"
import { screenRun, subjectOf } from "#harness/search/stored/screening.ts"
import { check as checkInLibrary, Violated } from "#properties/library.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"

const moduleWith = (declaration, kind = "always", file = join(newDirectory(), "mine.mjs")) => {
  const text = `export default ${kind}({ id: "mine.claim", says: "it holds", ${declaration} })`
  writeFileSync(file, `import { ${kind}, hasCondition } from "plimsoll"\n${text}`)
  return file
}

const check = async (module, ...flags) => {
  const out = flags.includes("--out") ? [] : ["--out", newDirectory()]
  const usual = ["--runs", "0", "--seed", "1", "--shrink-seconds", "0"]
  return inProcess("check", "--properties", module, ...usual, ...out, ...flags)
}
const jsonOf = async (module, ...flags) => {
  const { status, stdout } = await check(module, "--json", ...flags)
  return { status, ...JSON.parse(stdout) }
}

const neverSuspended = `each: "jobs", check: ({ spec }) => spec.suspend !== true || "is suspended"`
const hasSchedule = `each: "cronjobs", check: ({ spec }) => spec.schedule !== ""`

describe("check --runs 0", () => {
  it("refutes a belief by a stored run, and the next command begins with that counterexample", async () => {
    const [module, out] = [moduleWith(neverSuspended), newDirectory()]
    const first = await check(module, "--out", out)
    expect([first.status, first.stdout]).toEqual([1, expect.stringMatching(/violated in stored run \d+/)])
    expect((await check(module, "--out", out)).stdout).toContain("violated in a counterexample of the last command")
    const corrected = await check(moduleWith(hasSchedule, "always", join(out, "corrected.mjs")), "--out", out)
    expect(corrected.stdout).toContain("it held in 1 counterexample of the last command")
    expect(corrected.stdout).toMatch(/[\d,]+ of [\d,]+ stored runs met its premise; none was a candidate/)
    expect(corrected.stdout).toMatch(/^held: .*without the guided search/m)
  })

  it("plays a run that ends before the deadline or the end state", async () => {
    const late = `each: "jobs", while: (job) => job.spec.suspend === true, within_ms: 3_000_000`
    expect((await check(moduleWith(late, "leadsTo"))).status).toBe(2)
    expect((await check(moduleWith(neverSuspended, "eventually"))).status).toBe(2)
  })

  it("takes no stored run for a violation that the simulator does not repeat", async () => {
    // Only a stored run has numbered uids.
    const { search, status } = await jsonOf(
      moduleWith(`each: "cronjobs", check: ({ metadata }) => metadata.uid.length === 36`)
    )
    expect(search[0].stored.plays).toBeGreaterThan(0)
    expect(status).toBe(0)
  })

  it("is inconclusive for a field that Plimsoll does not write, and for events that no stored run has", async () => {
    const unwritten = `each: "jobs", check: ({ metadata }) => metadata.managedFields === undefined`
    expect((await check(moduleWith(unwritten))).status).toBe(5)
    const internal = await check(moduleWith(`each: "scheduling.placed", check: () => true`))
    expect([internal.status, internal.stdout]).toEqual([5, expect.stringContaining("not checked on the stored runs")])
  })

  it("divides the runs among shards, and merge adds them up", async () => {
    const module = moduleWith(hasSchedule)
    const whole = await jsonOf(module)
    const shards = [newDirectory(), newDirectory()]
    for (const [index, out] of shards.entries()) await check(module, "--shard", `${index + 1}/2`, "--out", out)
    const merged = await inProcess("merge", ...shards, "--properties", module, "--json", "--out", newDirectory())
    expect([merged.status, JSON.parse(merged.stdout).search[0].stored]).toEqual([0, whole.search[0].stored])
  })

  it("needs a user's properties", async () => {
    expect(await inProcess("check", "--runs", "0", "--out", newDirectory())).toMatchObject({ status: 64 })
  })

  it("is in the library too", async () => {
    const properties = [always({ id: "mine.active", says: "", each: "jobs", check: ({ spec }) => !spec.suspend })]
    const checked = checkInLibrary({ properties, runs: 0, shrinkSeconds: 0, out: newDirectory() })
    await expect(checked).rejects.toBeInstanceOf(Violated)
  })
})

describe("screening", () => {
  const runs = new StoredRuns()
  const screened = (property) => {
    const subject = subjectOf(property)
    const all = Array.from({ length: 300 }, (_, number) => runs.at(number))
    const results = all.map((run) => ({ run, result: screenRun(runs, run, [subject])[0] }))
    return { needs: subject.needs, results: results.filter(({ result }) => result !== undefined) }
  }
  const ofPods = (declaration) => always({ id: "any", says: "", each: "pods", check: () => true, ...declaration })
  const violated = (property) => screened(property).results.filter(({ result }) => result.suspicion?.is === "violated")

  it("reads only the resources that the property reads, also those that it does not declare", () => {
    expect(screened(ofPods({})).needs.columns).toEqual(new Set(["run", "pods"]))
    const hasNodes = ofPods({ check: (_, { now }) => now.namespaces.all().length > 0 })
    expect(screened(hasNodes).needs.columns).toEqual(new Set(["run", "pods", "namespaces"]))
    expect(violated(hasNodes)).toEqual([])
  })

  it("keeps to the assumptions and the required steps", () => {
    const { results } = screened(ofPods({ assume: { never: ["crash"] }, require: ["drain"] }))
    expect(results.length).toBeGreaterThan(0)
    for (const { run } of results)
      expect([run.disturbances.includes("drain"), run.disturbances.includes("crash")]).toEqual([true, false])
  })

  it("shows which client has made a change, and which containers run", () => {
    const boundBy = (actor) =>
      ofPods({
        each: "pods.updated",
        while: ({ spec }, { previous }) => spec.nodeName !== previous.spec.nodeName,
        check: (_, { history, line }) => history.requests.at(line).actor.startsWith(actor)
      })
    expect([violated(boundBy("scheduler/")).length, violated(boundBy("kubelet/")).length > 100]).toEqual([0, true])
    const runsNothing = ofPods({
      check: ({ metadata }, { history }) => history.containers.ofUid(metadata.uid).length === 0
    })
    expect(violated(runsNothing).length).toBeGreaterThan(100)
  })

  it("has Leases in every run, which a lost node does not renew", () => {
    const isRenewed =
      (name) =>
      (object, { at_ms, history, now }) =>
        at_ms < 10_000 || history.epoch_ms + at_ms - Date.parse(now.leases.named(name(object)).spec.renewTime) < 30_000
    const ofNodes = (name, faults) =>
      ofPods({ each: "nodes.updated", needs: ["leases"], assume: { faults }, check: isRenewed(name) })
    const [ofKubelet, ofScheduler] = [
      ({ metadata }) => `kube-node-lease/${metadata.name}`,
      () => "kube-system/kube-scheduler"
    ]
    expect(screened(ofNodes(ofScheduler, ["lose-node"])).results.length).toBeGreaterThan(50)
    expect(violated(ofNodes(ofScheduler, ["lose-node"]))).toEqual([])
    expect(violated(ofNodes(ofKubelet, ["lose-node"])).length).toBeGreaterThan(0)
  })

  it("lets time pass for a property that reads it", () => {
    const isEarly = always({ id: "any", says: "", each: "namespaces", check: (_, { at_ms }) => at_ms < 30_000 })
    expect(violated(isEarly).length).toBe(300)
  })

  it("does not count a deadline that pauses while a fault lasts", () => {
    const isLost = ({ status }) => status.conditions.some((one) => one.type === "Ready" && one.status === "Unknown")
    const recovers = (duringFaults) =>
      leadsTo({ id: "any", says: "", each: "nodes", while: isLost, within_ms: 200_000, duringFaults })
    expect(violated(recovers(true)).length).toBeGreaterThan(violated(recovers(false)).length)
  })
})
