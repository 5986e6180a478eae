/** A violated built-in property gets a scenario and a script, and `run --bug` repeats the violation. */
import { existsSync, readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { inProcess } from "#properties/testing/cli.ts"
import { enterFileTree } from "#properties/testing/file-tree.ts"

const reportOf = async (...words) => {
  const { stderr, stdout } = await inProcess(...words, "--json")
  expect(stdout, stderr).not.toBe("")
  return JSON.parse(stdout).report
}

it.each(["API-11", "CTL-13", "KLT-15"])("the scenario of %s fails with the bug, and only with it", async (bug) => {
  enterFileTree({})
  const [found] = (await reportOf("check", "--bug", bug, "--jobs=1", "--shrink-seconds=600")).findings
  expect(existsSync(found.script)).toBe(true)
  const [, command] = /`plimsoll (.*)`/.exec(readFileSync(found.scenario, "utf8"))
  const words = command.replace("FILE", found.scenario).split(" ")
  const { findings } = await reportOf(...words, "--shrink-seconds=0")
  expect(findings).toMatchObject([{ property: found.property, kind: found.kind }])
  const { stdout } = await inProcess("replay", findings[0].trace)
  expect(stdout).toContain(`byte for byte (violated ${found.property})`)
  expect((await reportOf("run", found.scenario)).findings).toEqual([])
})

it.each([
  ["--bug X-1", "there is no such planted bug"],
  ["--bug API-11 --on-kubernetes", "--bug cannot be combined with --on-kubernetes"]
])("refuses %s", async (flags, message) => {
  enterFileTree({
    "map.yaml": "{ apiVersion: v1, kind: ConfigMap, metadata: { name: a } }",
    "s.yaml": "manifests: [map.yaml]"
  })
  const ended = await inProcess("run", "s.yaml", ...flags.split(" "))
  expect(ended).toMatchObject({ status: 64, stderr: expect.stringContaining(message) })
})
