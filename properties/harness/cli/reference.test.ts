import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { helpText } from "#harness/cli/command-tree.ts"
import { cliPage, helpOf } from "#harness/cli/reference.ts"
import { packageFile } from "#harness/package-files.ts"

it("docs/reference/cli.md is up to date (npm run generate -- cli-docs)", async () => {
  expect(readFileSync(packageFile("docs/reference/cli.md"), "utf8")).toBe(await cliPage())
})

it("every command has --json, and contributors' commands are listed apart", async () => {
  const groups = (await helpOf()).subcommands
  expect(groups.at(-1)).toMatchObject({ group: "For contributors" })
  const names = groups.flatMap(({ commands }) => commands.map(({ name }) => name))
  expect(names.length).toBeGreaterThanOrEqual(12)
  for (const name of names) expect((await helpOf(name)).flags.map((flag) => flag.name), name).toContain("json")
})

it("the help of check fits on one screen, names only flags that exist, and has a second level", async () => {
  const doc = await helpOf("check")
  const flags = doc.flags.flatMap(({ aliases, name }) => [`--${name}`, ...aliases])
  const short = helpText(doc, false, false)
  expect(short.split("\n").length).toBeLessThanOrEqual(40)
  expect(short.match(/(?<=\s)--?[a-z][a-z-]*/g).filter((flag) => ![...flags, "--help"].includes(flag))).toEqual([])
  expect(helpText(doc, false, true)).toContain("--shrink-seconds")
})
