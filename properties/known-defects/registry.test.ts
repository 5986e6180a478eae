import { globSync, readFileSync } from "node:fs"
import { basename } from "node:path"
import { expect, it } from "vitest"
import { properties } from "#properties/all.ts"
import { knownDefects } from "#properties/known-defects.ts"
import { operatorProperties } from "#properties/operator.ts"
import { recordedOnly } from "#properties/recorded-only.ts"
import { externalOnly } from "#properties/replaced.ts"

it("each file of a known defect is registered under its name", () => {
  const files = globSync("properties/known-defects/*.ts", { exclude: ["**/*.test.ts", "**/registry.ts"] })
  expect(knownDefects.map(({ name }) => name)).toEqual(files.map((file) => basename(file, ".ts")).sort())
})

it("each known defect breaks properties that exist", () => {
  const ids = new Set([...properties, ...externalOnly, ...recordedOnly, ...operatorProperties].map(({ id }) => id))
  expect(knownDefects.filter(({ breaks }) => breaks.length === 0)).toEqual([])
  expect(knownDefects.flatMap(({ breaks }) => breaks).filter((id) => !ids.has(id))).toEqual([])
})

it("no property imports a known defect", () => {
  const exclude = [
    "**/*.test.ts",
    "properties/harness/**",
    "properties/known-defects/**",
    "properties/known-defects.ts"
  ]
  const sources = globSync("properties/**/*.ts", { exclude })
  expect(sources.length).toBeGreaterThan(100)
  expect(sources.filter((file) => readFileSync(file, "utf8").includes("#properties/known-defects"))).toEqual([])
})
