/** Known defects in the real controller manager. It needs Go. */
import { afterAll, beforeAll, expect, it, vi } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { GOFLAGS } from "#properties/testing/go.ts"

beforeAll(() => void vi.stubEnv("GOFLAGS", GOFLAGS))
afterAll(() => vi.unstubAllEnvs())

const check = async (...words) => {
  const flags = ["--without=controller-manager", "--shrink-seconds=0", "--jobs=1", "--json", "--out", newDirectory()]
  const { status, stderr, stdout } = await inProcess("check", "--spec-url=spec", ...flags, ...words)
  expect(stdout, stderr).not.toBe("")
  return { status, ...JSON.parse(stdout) }
}

const nodeDeleted = packageFile("traces/regressions/node-deleted-during-surge.json")

it("a status that misses a Node's deletion holds by default, and fails with --strict", async () => {
  const lenient = await check("-f", nodeDeleted)
  expect(lenient).toMatchObject({ status: 0, replaced: { knownDefects: [{ name: "taint-not-synced" }] } })
  const { report, status } = await check("-f", nodeDeleted, "--strict")
  expect([status, report.findings]).toMatchObject([2, [{ property: "daemon-set.status-updated-promptly" }]])
})

it("work that is late for another reason is a violation, and its trace replays", async () => {
  const { report, status } = await check("-f", nodeDeleted, "--", "--controllers=*,-daemonset-controller")
  expect(status).toBe(2)
  expect((await inProcess("replay", report.findings[0].trace)).stdout).toContain("byte for byte")
})
