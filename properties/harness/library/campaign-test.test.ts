/** What a user's test gets from `check()` and `scenario()`. */
import { existsSync } from "node:fs"
import { expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { always, check, eventually, scenario } from "#properties/library.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"

const small = { runs: 1, examples: false, about: "deployments" }
const ofNodes = (fields: object) =>
  always({ id: "mine.nodes", says: "a claim", each: "nodes.created", check: () => true, ...fields })
const never = eventually({ id: "mine.nodes", says: "a claim", each: "nodes", check: () => "is wrong" })
const wrong = ofNodes({ check: () => "is wrong" })
const manifests = packageFile("examples/scenario/app.yaml")

it("check() checks the statecharts beside the user's property", async () => {
  const { checked } = await check({ ...small, properties: [ofNodes({})], out: newDirectory() })
  expect(checked).toEqual(expect.arrayContaining(["mine.nodes", "informer.reflector"]))
})

it("check() returns the cases of each property, with the fields that never varied", async () => {
  const ofKind = ofNodes({ while: ({ kind }) => kind === "Node" })
  const { cases } = await check({ ...small, properties: [ofKind], out: newDirectory() })
  expect(cases["mine.nodes"]).toMatchObject({ distinct: 1, neverVaried: { "Node kind": '"Node"' } })
  expect(cases["mine.nodes"].checked).toBeGreaterThan(0)
  expect(cases["pod.bound-once"]).toEqual({ checked: expect.any(Number), exempted: {} })
})

it("check() rejects a property that never applied, and invalid options", async () => {
  const idle = { ...small, properties: [ofNodes({ while: () => false })], only: ["mine.nodes"], out: newDirectory() }
  await expect(check(idle)).rejects.toThrow(/^Inconclusive: .*mine\.nodes/)
  await expect(check({ properties: [{ says: "a claim" }] })).rejects.toThrow("properties[0] is no property")
  await expect(check({ runs: 0 })).rejects.toThrow("give --properties")
})

it.each([
  ["safety in check()", (out) => check({ ...small, properties: [wrong], out })],
  ["liveness in check()", (out) => check({ ...small, properties: [never], out })],
  ["safety in scenario()", (out) => scenario({ manifests, steps: [] }, { properties: [wrong], out })],
  ["liveness in scenario()", (out) => scenario({ manifests, steps: [] }, { properties: [never], out })]
])("a violation of %s has a page, and commands that work", { timeout: 120_000 }, async (_, run) => {
  const { message } = await run(newDirectory()).catch((error) => error)
  expect(message).toContain("violation: mine.nodes")
  const rowOf = (label: string) => new RegExp(`^  ${label} +(?:.*plimsoll )?(.*)`, "m").exec(message)[1]
  expect(existsSync(rowOf("Page"))).toBe(true)
  expect(await inProcess(...rowOf("Replay").split(" "))).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/Not checked +mine\.nodes[^]*same: /)
  })
  expect((await inProcess(...rowOf("Explain").split(" "))).status).toBe(0)
})
