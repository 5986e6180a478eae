/** The checks of a program on virtual time have workers too. */
import { rmSync } from "node:fs"
import { join } from "node:path"
import { afterAll, beforeAll, expect, it, vi } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { GOFLAGS } from "#properties/testing/go.ts"
import { checkWithKilledWorker } from "#properties/testing/killed-worker.ts"

const directory = newDirectory()
beforeAll(() => void vi.stubEnv("GOFLAGS", GOFLAGS))
afterAll(() => {
  vi.unstubAllEnvs()
  rmSync(directory, { recursive: true })
})

const example = (file) => packageFile(`examples/operator/${file}`)

// The first tasks of a controller's check belong to its baseline, which decides no claim.
it.each([
  ["a controller", "examples/operator", ["-f", example("crd.yaml"), "-f", example("database.yaml")], 5],
  ["a component", "examples/go-job", ["--without=job", "--spec-url=spec", "--no-examples", "--runs=10"], 2]
])("the check of %s reports its finished runs after a worker is killed", async (_, source, flags, task) => {
  const binary = join(directory, "program")
  expect((await inProcess("build", packageFile(source), "-o", binary)).status).toBe(0)
  const { status, stderr, stdout } = await checkWithKilledWorker({ signal: "SIGKILL", task }, ...flags, "--", binary)
  expect(status, stdout + stderr).toBe(5)
  const { report } = JSON.parse(stdout)
  expect(report.sentence).toMatch(/^a worker .*SIGKILL/)
  expect(report.claims.filter(({ premises }) => premises > 0)).not.toEqual([])
})
