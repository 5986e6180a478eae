import { expect, it } from "vitest"
import { inProcess } from "#properties/testing/cli.ts"
import { enterFileTree } from "#properties/testing/file-tree.ts"
import { budget, service, workload, writeObjects } from "#properties/testing/manifest-check.ts"

const names = ["a", "b", "c", "d"]
const independent = names.flatMap((name) => [workload(name), service(name)])

/** The four workloads get one node each. */
const check = async (objects: ReadonlyArray<object>, ...flags: ReadonlyArray<string>) => {
  enterFileTree({ "cluster.yaml": "{nodes: 4, zones: 2}" })
  const words = "--cluster cluster.yaml --jobs 1 --runs 0 --shrink-seconds 0 --json".split(" ")
  const { stderr, stdout } = await inProcess("check", "-f", writeObjects("app.yaml", objects), ...words, ...flags)
  expect(stdout, stderr).not.toBe("")
  return JSON.parse(stdout)
}

/** The fewest replicas of each workload, and its outage in minutes. */
const cellsOf = ({ resilience }): unknown =>
  resilience
    .filter(({ subject }) => subject.startsWith("Deployment"))
    .map(({ under }) =>
      [under.drain, under.node].map(({ replicas }) => [replicas.fewest, Math.round(replicas.outage_ms / 60_000)])
    )

it("independent workloads share runs, and get the cells of runs that are not shared", async () => {
  const shared = await check(independent)
  const apart = await check(independent, "--fail-fast")
  expect([shared.verdict, shared.runs, apart.runs]).toEqual(["held", 8, 14])
  expect(cellsOf(shared)).toEqual(cellsOf(apart))
})

it("a violation is found by the one disruption that causes it", async () => {
  const { report } = await check([...independent, budget("c")], "--faults", "none")
  expect(report.findings).toMatchObject([{ property: "app.drain-finishes" }])
  expect(report.findings[0].steps.join("\n").match(/drain/g)).toHaveLength(1)
})

it("workloads behind one Service share no run", async () => {
  const objects = [...names.map((name) => workload(name, { labels: { tier: "web" } })), service("web", { tier: "web" })]
  expect((await check(objects, "--faults", "none")).runs).toBe(8)
})
