import { execFileSync } from "node:child_process"
import { expect, it } from "vitest"
import { allowedCores, onOneCore } from "#harness/processes/affinity.ts"

it("gives a child one core, and restores the others after a failure too", async () => {
  const before = allowedCores()
  expect(
    await onOneCore(async () => execFileSync("nproc", { encoding: "utf8", env: { PATH: process.env.PATH } }))
  ).toBe("1\n")
  await expect(onOneCore(() => Promise.reject(new Error("failed")))).rejects.toThrow("failed")
  expect(allowedCores()).toBe(before)
})
