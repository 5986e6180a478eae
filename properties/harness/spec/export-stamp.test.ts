import { readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it, onTestFinished, vi } from "vitest"
import { refreshExport } from "#harness/spec/export-stamp.ts"
import { newDirectory } from "#properties/testing/cli.ts"

it("an export is made again only after one of its files has changed or is gone", () => {
  const directory = newDirectory()
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  const index = JSON.stringify({ plimsoll: "specification", files: ["index.html"] })
  const filesOf = vi.fn(() => new Map(Object.entries({ "data/index.json": index, "index.html": "The site" })))
  const page = join(directory, "index.html")
  const refreshed = () => {
    refreshExport(directory, filesOf)
    return [filesOf.mock.calls.length, readFileSync(page, "utf8")]
  }
  expect([refreshed(), refreshed()]).toEqual([
    [1, "The site"],
    [1, "The site"]
  ])
  writeFileSync(page, "Edited")
  expect(refreshed()).toEqual([2, "The site"])
  rmSync(page)
  expect(refreshed()).toEqual([3, "The site"])
})
