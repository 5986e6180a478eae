/** Runs the commands of traces/fixtures/FOLDER/cases.tsv, whose right results are model-labelled. */
import { cpSync, readFileSync, rmSync, symlinkSync } from "node:fs"
import { join } from "node:path"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"

describe.each(["claims", "api", "manifests", "fields", "replay"])("%s", (folder) => {
  const fixtures = packageFile(`traces/fixtures/${folder}`)
  const rows = readFileSync(join(fixtures, "cases.tsv"), "utf8").trim().split("\n").slice(1)
  const previous = process.cwd()
  const directory = newDirectory()

  beforeAll(() => {
    cpSync(fixtures, directory, { recursive: true })
    process.chdir(directory)
    // A design's module imports XState.
    symlinkSync(packageFile("node_modules"), "node_modules")
  })
  afterAll(() => {
    process.chdir(previous)
    rmSync(directory, { recursive: true })
  })

  it.each(rows.map((row) => row.split("\t")))("gives the right verdict for %s", async (_name, line, codes, pattern) => {
    const { status, stderr, stdout } = await inProcess(...line!.split(" "))
    expect(codes!.split(",").map(Number), stdout + stderr).toContain(status)
    expect(stdout + stderr).toMatch(new RegExp(pattern!, "m"))
  })
})
