/** A sample of the suites, on the real components. It changes with the commit. It needs Go. */
import { rmSync } from "node:fs"
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { GOFLAGS } from "#properties/testing/go.ts"
import { rotation, sampleOf } from "#properties/testing/sample.ts"

beforeAll(() => void vi.stubEnv("GOFLAGS", GOFLAGS))
afterAll(() => vi.unstubAllEnvs())

const check = async (component, ...words) => {
  const out = newDirectory()
  onTestFinished(() => rmSync(out, { recursive: true }))
  const flags = ["--seed=1", "--runs=0", "--json", "--spec-url=spec", "--out", out]
  const { status, stderr, stdout } = await inProcess("check", "--without", component, ...flags, ...words)
  expect(stdout, stderr).not.toBe("")
  const json = JSON.parse(stdout)
  const played = json.suite.filter(({ reason }) => !reason?.startsWith("left out"))
  return { status, played, ...json }
}

const shards = (component, count, offsets) =>
  offsets.map((offset) => [component, [`--shard=${((rotation() + offset) % count) + 1}/${count}`]])

it.each([
  ...sampleOf(shards("scheduler", 16, [0, 4, 8, 12]), 4),
  ...sampleOf(shards("controller-manager", 60, [0, 30]), 2),
  ["cloud-controller-manager", ["--case=balancers"]],
  ...shards("kube-proxy", 4, [0]),
  ["kubelet", ["--case=termination"]]
])("the real %s passes %j", async (component, sample) => {
  const { played, status } = await check(component, "--jobs=1", ...sample)
  expect([status, played.filter((one) => one.status === "failed")]).toEqual([0, []])
  expect(played.filter((one) => one.status === "passed").length).toBeGreaterThan(5)
})

it("in real time, kube-controller-manager passes cases side by side", async () => {
  const command = ["kube-controller-manager", "--kubeconfig={kubeconfig}", "--secure-port=0", "--leader-elect=false"]
  const only = ["--controllers=serviceaccount-controller", "--flex-volume-plugin-dir={kubeconfig}.plugins"]
  const { played, status } = await check(
    "service-account",
    "--case=restarts",
    "--case=failed-writes",
    "--",
    ...command,
    ...only
  )
  expect([status, new Set(played.map((one) => one.status))]).toEqual([0, new Set(["passed"])])
})
