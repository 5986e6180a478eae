/** Small variations of public bug reports and manifests get the results that Kubernetes gives them. */
import { readdirSync, rmSync } from "node:fs"
import { expect, it, onTestFinished } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { casesOf, copyOfCases, inDirectory } from "#properties/testing/cases.ts"

const tables = readdirSync(packageFile("traces/fixtures/cases/variations")).map((folder) => `variations/${folder}`)
const rows = tables.flatMap((table) => casesOf(table).map((row) => ({ ...row, table })))

it.each(rows)("$name", async ({ args, codes, output, table }) => {
  const directory = copyOfCases(table)
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const { status, stderr, stdout } = await inDirectory(directory, ...args)
  expect(codes, stdout + stderr).toContain(status)
  expect(stdout + stderr).toMatch(output)
})
