import { existsSync, readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { inProcess } from "#properties/testing/cli.ts"
import { enterFileTree } from "#properties/testing/file-tree.ts"

const scenario = "cluster: {nodes: 1}\nmanifests: [{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}]\nsteps: []"

it.each([[[]], [["--junit", "a/out/report.xml"]]])("git ignores a new --out, with the flags %j", async (flags) => {
  enterFileTree({ "s.yaml": scenario })
  await inProcess("run", "s.yaml", "--out", "a/out", ...flags)
  expect(readFileSync("a/out/.gitignore", "utf8")).toMatch(/^\*$/m)
  expect(existsSync("a/.gitignore")).toBe(false)
})

it("a directory that exists gets no .gitignore, and keeps its own", async () => {
  enterFileTree({ "s.yaml": scenario, "mine/.gitignore": "*.log" })
  for (const out of [".", "mine"]) await inProcess("run", "s.yaml", "--out", out)
  expect([existsSync("index.html"), existsSync(".gitignore")]).toEqual([true, false])
  expect(readFileSync("mine/.gitignore", "utf8")).toBe("*.log")
})

it("a report replaces an earlier one, but no input", async () => {
  enterFileTree({ "s.yaml": scenario, "summary.md": "an earlier summary" })
  expect((await inProcess("run", "s.yaml", "--markdown", "./s.yaml")).status).toBe(64)
  expect(readFileSync("s.yaml", "utf8")).toBe(scenario)
  await inProcess("run", "s.yaml", "--markdown", "summary.md")
  expect(readFileSync("summary.md", "utf8")).toContain("## Plimsoll")
})
