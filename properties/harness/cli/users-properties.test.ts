import { spawn } from "node:child_process"
import { once } from "node:events"
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { setTimeout } from "node:timers/promises"
import { describe, expect, it } from "vitest"
import { casesOf, copyOfCases, inDirectory } from "#properties/testing/cases.ts"
import { launcher, plimsollWith } from "#properties/testing/cli.ts"

describe.each(["meaning", "callbacks", "defaults/claims", "defaults/scenarios", "defaults/recordings"])(
  "%s",
  (table) => {
    it.each(casesOf(table))("$name", async ({ args, codes, name, output }) => {
      const cwd = copyOfCases(table)
      // Only the command's own process ends a callback that does not return.
      const { status, stderr, stdout } =
        name === "endless-callback" ? plimsollWith({ cwd }, ...args) : await inDirectory(cwd, ...args)
      expect(codes, stdout + stderr).toContain(status)
      expect(stdout + stderr).toMatch(output)
    })
  }
)

const gatedPod = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "p" },
  spec: { schedulingGates: [{ name: "example.com/hold" }], containers: [{ name: "c", image: "c:1" }] }
}
const job = (spec) => ({
  apiVersion: "batch/v1",
  kind: "Job",
  metadata: { name: "j" },
  spec: { ...spec, template: { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "c:1" }] } } }
})

const run = async (scenario, ...flags) => {
  const directory = copyOfCases("meaning")
  writeFileSync(join(directory, "s.yaml"), JSON.stringify({ cluster: { nodes: 1 }, ...scenario }))
  return { directory, ...(await inDirectory(directory, "run", "s.yaml", ...flags)) }
}

describe("a deadline", () => {
  const bound = { name: "bound", select: { kind: "Pod" }, eventually: "has(object.spec.nodeName)", within: "1m" }
  const steps = [
    { inject: { type: "supply.fail", machine: "node-a1", feed: "a" } },
    { apply: gatedPod },
    { advance: "3m" },
    { patch: { target: "pod/p", type: "merge", patch: { spec: { schedulingGates: null } } } }
  ]

  it("of an expectation counts plain time", async () => {
    expect(await run({ steps, expectations: [bound] })).toMatchObject({ status: 2 })
    const { within: _, ...unbounded } = bound
    const refused = await run({ steps, expectations: [{ ...unbounded, duringFaults: true }] })
    expect(refused).toMatchObject({ status: 64, stderr: expect.stringContaining("duringFaults") })
  })

  it("that was met only because it paused is reported with a trace that shows the wait", async () => {
    const { directory, status, stdout } = await run(
      { steps, expectations: [{ ...bound, duringFaults: false }] },
      "--json"
    )
    const { claims, sentence } = JSON.parse(stdout).report
    const { paused } = claims.find(({ id }) => id === "expect.bound")
    expect(status).toBe(0)
    expect(sentence).toContain("expect.bound met its deadline only")
    expect(paused).toMatchObject({ cases: 1, entity: "Pod default/p", within_ms: 60_000 })
    expect(paused.waited_ms).toBeGreaterThanOrEqual(180_000)
    expect((await inDirectory(directory, "show", paused.trace, "--json")).stdout).toContain("supply.fail")
  })
})

describe("a timer beyond the run's limit", () => {
  const steps = [{ apply: job({ ttlSecondsAfterFinished: 86_400 }) }]
  const ofJobs = (eventually) => ({ steps, expectations: [{ name: "end", select: { kind: "Job" }, eventually }] })

  it.each(["size(objects) == 0", "size(objects) == 1"])("leaves %s undecided", async (expression) => {
    const { status, stdout } = await run(ofJobs(expression))
    expect(stdout).toContain("the ttlSecondsAfterFinished of Job default/j was still pending")
    expect(status).toBe(5)
  })

  it("does not matter if it only removes an object that meets the claim", async () => {
    expect(await run(ofJobs('condition(object, "Complete")'))).toMatchObject({ status: 0 })
  })
})

it("finds a violation of safety that follows a late timer, and replays it", async () => {
  const directory = copyOfCases("meaning")
  const declaration = `{ id: "mine.stays", says: "no Job goes", each: "jobs.deleted", check: () => "is gone" }`
  writeFileSync(join(directory, "mine.mjs"), `import { always } from "plimsoll"\nexport default always(${declaration})`)
  const steps = [{ apply: job({ ttlSecondsAfterFinished: 1_500 }) }]
  writeFileSync(join(directory, "s.yaml"), JSON.stringify({ cluster: { nodes: 1 }, properties: "mine.mjs", steps }))
  expect(await inDirectory(directory, "run", "s.yaml", "--only", "mine.stays")).toMatchObject({ status: 1 })
  for (const flags of [[], ["--properties", "mine.mjs"]]) {
    const replayed = await inDirectory(directory, "replay", "plimsoll-out/s-seed-1.ndjson", ...flags)
    expect(replayed.stdout).toContain("same: ")
  }
})

describe("a callback that does not return", () => {
  it("ends a command with workers, and is not Plimsoll's own failure", () => {
    const flags = ["--properties", "endless-callback.ts", "--jobs", "2", "--seed", "1"]
    const { status, stderr, stdout } = plimsollWith({ cwd: copyOfCases("callbacks") }, "check", ...flags)
    expect(stderr).toContain('"check" of your property mine.few (endless-callback.ts:3) has not returned')
    expect([status, stdout]).toEqual([64, ""])
  })

  it("does not keep a command alive after Ctrl-C", async () => {
    const cwd = copyOfCases("callbacks")
    const file = join(cwd, "endless-callback.ts")
    writeFileSync(file, readFileSync(file, "utf8").replace("let left", 'console.log("entered")\nlet left'))
    const command = spawn(process.execPath, [launcher, "run", "app.scenario.yaml", "--properties", file], { cwd })
    await once(command.stdout, "data")
    await setTimeout(100)
    command.kill("SIGINT")
    expect(await once(command, "exit")).toEqual([64, null])
  })
})
