import { readFileSync } from "node:fs"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Effect } from "effect"
import { CliOutput, Command, type HelpDoc } from "effect/cli"
import { expect, it } from "vitest"
import { helpText, plimsoll } from "#harness/cli/command-tree.ts"
import { cliPage } from "#harness/cli/reference.ts"
import { packageFile } from "#harness/package-files.ts"

const helpOf = async (...command: ReadonlyArray<string>): Promise<HelpDoc.HelpDoc> => {
  const docs: Array<HelpDoc.HelpDoc> = []
  await Effect.runPromise(Command.runWith(plimsoll, { version: "" })([...command, "--help"]).pipe(
    Effect.provideService(CliOutput.Presenter,
      { present: (event) => Effect.sync(() => void (event._tag === "Help" && docs.push(event.helpDoc))) }),
    Effect.provide(NodeServices.layer)))
  return docs[0]!
}

it("docs/reference/cli.md is up to date (npm run generate -- cli-docs)", () => {
  expect(readFileSync(packageFile("docs/reference/cli.md"), "utf8")).toBe(cliPage())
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
