/** A workload's result says what the reduced cluster left out, and a flag that may need those parts restores them. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, expect, it } from "vitest"
import type { WorkloadFlags } from "#harness/modes/campaign/flags.ts"
import { workloadOf } from "#harness/modes/campaign/workload.ts"
import { inProcess } from "#properties/testing/cli.ts"

const directory = mkdtempSync(join(tmpdir(), "plimsoll-workload-"))
afterAll(() => rmSync(directory, { recursive: true, force: true }))

const [nodes, pods] = [join(directory, "nodes.csv"), join(directory, "pods.csv")]
writeFileSync(nodes, "sn,cpu_milli,memory_mib,gpu,model\nn-0,32000,131072,0,\n")
writeFileSync(pods, "name,cpu_milli,memory_mib,num_gpu,gpu_milli\np-0,1000,1024,0,0\n")
const workload = async (flags: Partial<WorkloadFlags>) =>
  (await workloadOf({ nodes, pods, only: [], asJobs: false, wholeCluster: false, ...flags } as WorkloadFlags, 1))!
const raft = "etcd.applied-entry-on-majority"

it("names the parts that are left out", async () => {
  expect((await workload({})).note.join("\n")).toMatch(/not checked: etcd's raft[^]*garbage-collector.*kube-proxy/)
})

it.each([{ bug: "RAFT-04" }, { only: [raft] }, { properties: "own.ts" }])("%j runs all of it", async (flags) => {
  const whole = await workload({ wholeCluster: true })
  expect(whole.reductions).toBeUndefined()
  expect(await workload(flags)).toEqual(whole)
})

it("reports the reduced cluster in JSON and JUnit", { timeout: 60_000 }, async () => {
  const file = join(directory, "junit.xml")
  const { stdout } = await inProcess("check", "--nodes", nodes, "--pods", pods, "--seed", "1", "--json",
    "--junit", file, "--out", directory)
  expect(JSON.parse(stdout)).toMatchObject({ verdict: "held",
    reducedCluster: { store: "abstract", nodeHeartbeat_s: 60, disabled: expect.arrayContaining(["kube-proxy"]) } })
  const cases = readFileSync(file, "utf8").split("<testcase")
  const isSkipped = (id: string) => cases.find((one) => one.includes(`name="${id}"`))!.includes("<skipped")
  expect([raft, "deployment.rollout-advances", "informer.initial-list-fresh"].map(isSkipped))
    .toEqual([true, true, false])
})
