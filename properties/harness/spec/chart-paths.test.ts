/** XState's graph tools work on every statechart, as examples/chart-paths uses them. */
import { execFileSync } from "node:child_process"
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { isDeepStrictEqual } from "node:util"
import { expect, it } from "vitest"
import { charts } from "#model/cluster.ts"
import { compile } from "#harness/checks/conformance/compile.ts"
import { packageFile } from "#harness/package-files.ts"
import { chartVectors, storedVectors } from "#harness/spec/chart-vectors.ts"
import { newDirectory } from "#properties/testing/cli.ts"

const { pathsOf } = await import(packageFile("examples/chart-paths/paths.ts"))

/** The implementation is the compiled chart, with which Plimsoll checks traces. */
const failedPaths = (paths, implementation) =>
  paths.filter(({ steps: [, ...steps] }) => {
    const instance = implementation.start()
    const follows = ({ event, state }) =>
      implementation.step(instance, event) && isDeepStrictEqual(instance.configuration.value, state.value)
    return !steps.every(follows)
  })

it.each(Object.entries(charts))("%s has its name as its id, and its paths test an implementation", (name, chart) => {
  expect(chart.id).toBeOneOf([name, name.split(".")[1]])
  const vectors = chartVectors(name)
  const paths = pathsOf(chart, vectors)
  const statesOfVectors = vectors.accepted.flatMap(({ steps }) => steps.map(({ state }) => state))
  expect(paths.map(({ state }) => state.value)).toEqual(expect.arrayContaining(statesOfVectors))
  expect(failedPaths(paths, compile(chart)).length).toBe(0)
})

it("an elector that never gives up fails a path", () => {
  const name = "leader-election.elector"
  const broken = charts[name].provide({ guards: { isOverdue: () => false } })
  expect(failedPaths(pathsOf(charts[name], chartVectors(name)), compile(broken)).length).toBeGreaterThan(0)
})

it("the example's queue follows its paths", () => {
  const spec = newDirectory()
  const directory = join(spec, "data/vectors/charts")
  mkdirSync(directory, { recursive: true })
  writeFileSync(join(directory, "work-queue.key.json"), storedVectors().get("work-queue.key"))
  const args = ["--conditions=plimsoll-source", packageFile("examples/chart-paths/work-queue.ts"), spec]
  expect(execFileSync(process.execPath, args, { encoding: "utf8" })).toMatch(/followed all [1-9]\d* paths/)
})
