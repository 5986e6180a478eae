/** The rows of traces/fixtures/cases about operators, skipped input, false alarms and corrected reports. */
import { readdirSync, rmSync } from "node:fs"
import { afterAll, describe, expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { casesOf, copyOfCases, inDirectory } from "#properties/testing/cases.ts"

const tablesBelow = (folder) =>
  readdirSync(packageFile(`traces/fixtures/cases/${folder}`)).map((name) => `${folder}/${name}`)

const tables = ["operators", "blame", "skipped-input", ...tablesBelow("alarms"), ...tablesBelow("corrections")]

describe.each(tables)("%s", (table) => {
  const directory = copyOfCases(table)
  afterAll(() => rmSync(directory, { recursive: true }))

  it.each(casesOf(table))("$name", async ({ args, codes, output }) => {
    const { status, stderr, stdout } = await inDirectory(directory, ...args)
    expect(stdout + stderr).toMatch(output)
    expect(codes).toContain(status)
  })
})
