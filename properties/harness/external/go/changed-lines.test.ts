import { mkdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { afterEach, beforeEach, expect, it } from "vitest"
import { changedLines, changesSince } from "#harness/external/go/changed-lines.ts"
import { olderFiles } from "#harness/external/go/older-files.ts"
import { newDirectory } from "#properties/testing/cli.ts"
import { commitAll } from "#properties/testing/git-repository.ts"

const source = ["package main", "", "func main() {", "\tone()", "\ttwo()", "\t// Last.", "\tthree()", "}", ""].join(
  "\n"
)
let root = ""

const write = (name: string, text: string): void => {
  mkdirSync(dirname(join(root, name)), { recursive: true })
  writeFileSync(join(root, name), text)
}

beforeEach(() => {
  root = realpathSync(newDirectory())
  for (const name of ["cmd/main.go", "vendor/lib/lib.go"]) write(name, source)
  write("go.mod", "module m\n")
  commitAll(root)
})
afterEach(() => rmSync(root, { recursive: true }))

const changes = (from = "HEAD", files = ["main.go"]) =>
  changesSince(from, [
    { importPath: "lib", directory: join(root, "vendor/lib"), files: ["lib.go"], isOwn: false },
    { importPath: "m/cmd", directory: join(root, "cmd"), files, isOwn: true }
  ])

it.each([
  ["an edit", "\ttwo()\n", "\tother()\n", [5]],
  ["a deletion, by the next line of code", "\ttwo()\n", "", [6]],
  ["code that became a comment", "\tone()\n", "\t// one()\n", [5]],
  ["nothing for a comment", "// Last.", "// The last.", []]
])("finds %s", (_, before, after, lines) => {
  write("cmd/main.go", source.replace(before, after))
  expect(changes().flatMap((file) => file.lines)).toEqual(lines)
})

it("finds the changes of vendored and untracked files", () => {
  write("vendor/lib/lib.go", source.replace("one", "other"))
  write("cmd/new.go", "package main\n")
  expect(changes("HEAD", ["main.go", "new.go"])).toMatchObject([
    { importPath: "lib", lines: [4] },
    { name: "new.go", lines: [1] }
  ])
})

it("refuses a revision that git does not know, instead of finding no change", () => {
  expect(() => changes("no-such-branch")).toThrow("git has no such revision")
})

it("counts a changed line only if it has a counter", () => {
  const file = { importPath: "m", name: "a.go", path: "/m/a.go", lines: [1, 4, 7] }
  const block = (line: number, hasRun: boolean) => ({ file: "m/a.go", startLine: line, endLine: line + 1, hasRun })
  expect(changedLines([file], [block(3, true), block(7, false)])).toEqual({
    total: 2,
    unreached: [{ file: "m/a.go", line: 7 }],
    uncounted: 1
  })
})

it("gives the older files of a revision, unless Go would ignore them", () => {
  const scratch = join(root, ".git", "scratch")
  mkdirSync(scratch)
  write("cmd/main.go", "changed")
  write("cmd/new.go", "new")
  rmSync(join(root, "vendor/lib/lib.go"))
  const replaced = Array.from(olderFiles("HEAD", root, scratch), ([path, older]) => [
    path.slice(root.length),
    older && readFileSync(older, "utf8")
  ])
  expect(Object.fromEntries(replaced)).toEqual({
    "/cmd/main.go": source,
    "/cmd/new.go": "",
    "/vendor/lib/lib.go": source
  })
  write("go.mod", "module other\n")
  expect(olderFiles("HEAD", root, scratch)).toBeUndefined()
})
