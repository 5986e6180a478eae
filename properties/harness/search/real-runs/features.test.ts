/** A feature that is not simulated never leaves a false property held in silence. */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"

const check = async (claim, ...flags) => {
  const out = newDirectory()
  const module = join(out, "mine.ts")
  writeFileSync(
    module,
    `import { always } from "plimsoll"
    export const properties = [always({ id: "mine.claim", says: "a claim", each: "pods", check: (pod) => ${claim} })]`
  )
  const runs = flags.includes("--runs") ? [] : ["--runs", "3"]
  const budget = [...runs, "--seed", "1", "--jobs", "1", "--no-examples", "--only", "mine.claim"]
  return inProcess("check", "--properties", module, ...budget, "--out", out, ...flags)
}

it("refutes a property with the recording of a feature, unless that is waived", async () => {
  const claim = "pod.spec.setHostnameAsFQDN !== true"
  expect(await check(claim)).toMatchObject({ status: 1, stdout: expect.stringMatching(/Feature +long-host-name/) })
  expect((await check(claim, "--waive", "unsimulated-features")).status).not.toBe(1)
})

it.each(["PodOSNotSupported", "TaintToleration"])("refutes a property that denies the rejection %s", async (reason) => {
  const { status, stdout } = await check(`pod.status.reason !== "${reason}"`, "--runs", "300", "--shrink-seconds", "0")
  expect([status, /Feature +/.test(stdout)]).toEqual([1, false])
})

it("names a feature without a recording in the last line, only if it can change a field that was read", async () => {
  const lastLine = async (claim) => (await check(claim)).stdout.trimEnd().split("\n").at(-1)
  expect(await lastLine("(pod.status.podIPs ?? []).length < 2")).toContain("without IPv6")
  expect(await lastLine("pod.spec.containers.length > 0")).not.toContain("without")
})

it("refutes a property with an ordinary real run, and says that the simulator lacks the behaviour", async () => {
  const claim = `!pod.status.message?.includes("Threshold quantity")`
  const { status, stdout } = await check(claim)
  expect(stdout).toMatch(/Real run +pressure-while-.*\n +Simulator +lacks this behaviour/)
  expect(status).toBe(1)
  expect((await check(claim, "--kubernetes", "1.35")).stdout).not.toContain("Real run ")
})

it("says how many real runs have met the premise", async () => {
  const { stdout } = await check("pod.spec.containers.length > 0")
  expect(Number(/^held.*?(\d+) recorded real runs met the premise/m.exec(stdout)[1])).toBeGreaterThan(600)
})
