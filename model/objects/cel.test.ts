import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { compile } from "#model/objects/cel.ts"
import { CelError } from "#model/objects/cel/values.ts"

/** An integration test compares the same rows with kube-apiserver. */
const rows = readFileSync(new URL("../../traces/fixtures/api/cel.tsv", import.meta.url), "utf8")
  .trim()
  .split("\n")
  .slice(1)

const resultOf = (source: string): string => {
  const program = compile(source, { variables: {} })
  try {
    return typeof program === "string" ? "invalid" : String(program.run({}))
  } catch (error) {
    if (error instanceof CelError) return "error"
    throw error
  }
}

it.each(rows.map((row) => row.split("\t")))("gives %s for %s", (result, source) => {
  expect(resultOf(source)).toBe(result)
  if (result === "true") expect(resultOf(`!(${source})`)).toBe("false")
})

it("rejects or evaluates every prefix of an expression", () => {
  const sources = rows.map((row) => row.split("\t")[1])
  for (const source of sources) {
    for (let length = 0; length < source.length; length++) expect(() => resultOf(source.slice(0, length))).not.toThrow()
  }
})

it.each(["(", "!", "[", "1 + ", "a."])("limits the repetition of %s", (lead) => {
  expect(compile(`${lead.repeat(5_000)}a`, { variables: {} })).toBe("max recursion depth exceeded")
})
