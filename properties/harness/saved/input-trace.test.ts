/** The traces of the resilience table hold no events, and every command that reads a trace computes them. */
import { readFileSync, rmSync, statSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, beforeAll, expect, it } from "vitest"
import { judge } from "#properties/library.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { fixtures } from "#properties/testing/invocations.ts"

const out = newDirectory()
const trace = join(out, "resilience/reapply.ndjson")
const whole = join(out, "whole.ndjson")

beforeAll(async () => {
  const files = ["-f", join(fixtures, "app.yaml"), "--cluster", join(fixtures, "cluster.yaml")]
  await inProcess("check", ...files, ..."--seed 1 --runs 0 --jobs 1 --faults none --out".split(" "), out)
  await inProcess("replay", trace, "--to", whole)
})
afterAll(() => rmSync(out, { recursive: true }))

/** Another seed gives other events, as another version of the simulator may. */
const withOtherEvents = (change) => {
  const [header, footer] = readFileSync(trace, "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line))
  const file = join(out, "changed.ndjson")
  const changed = { ...header, ...change, input: { ...header.input, seed: 2 } }
  writeFileSync(file, `${JSON.stringify(changed)}\n${JSON.stringify(footer)}\n`)
  return file
}

it("is a hundredth of the whole trace, and replays", async () => {
  expect(statSync(trace).size).toBeLessThan(statSync(whole).size / 100)
  expect(await inProcess("replay", trace)).toMatchObject({ status: 0, stdout: expect.stringMatching(/^same: /) })
})

it.each([[[]], [["--why"]], [["--format", "mermaid"]]])("show %j prints what the whole trace gives", async (flags) => {
  expect(await inProcess("show", trace, ...flags)).toEqual({ ...(await inProcess("show", whole, ...flags)), status: 0 })
})

it("judge checks the same events, as a command and in the library", async () => {
  const { lines, verdict } = await judge(whole)
  expect(lines).toBeGreaterThan(100)
  expect(await judge(trace)).toMatchObject({ lines, verdict })
  expect(JSON.parse((await inProcess("judge", trace, "--json", "--out", out)).stdout)).toMatchObject({ lines, verdict })
})

it("each command says that another simulator wrote the input", async () => {
  const file = withOtherEvents({ simulator: 0 })
  const note = "simulator version 0 wrote the input"
  expect(await inProcess("show", file)).toMatchObject({ status: 0, stderr: expect.stringContaining(note) })
  expect((await judge(file)).notes).toContainEqual(expect.stringContaining(note))
  expect((await inProcess("replay", file)).stdout).toMatch(/simulator version 0.*same verdict/s)
})

it("an edited input does not replay", async () => {
  expect(await inProcess("replay", withOtherEvents({}))).toMatchObject({ status: 4 })
})
