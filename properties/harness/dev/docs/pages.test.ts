/** Checks the manual without running it: links and anchors, and the tables and listings that mirror the source. */
import { existsSync, readFileSync } from "node:fs"
import { posix } from "node:path"
import Slugger from "github-slugger"
import { marked } from "marked"
import { globSync } from "tinyglobby"
import { describe, expect, it } from "vitest"
import { charts, scopes } from "#model/cluster.ts"
import { mermaid } from "#model/draw.ts"
import { Fault } from "#model/events/faults.ts"
import { Line } from "#model/events.ts"
import { kinds } from "#model/kinds.ts"
import { focusAreaNames } from "#properties/harness/engine/generators/focus-areas.ts"
import { packageFile } from "#properties/harness/engine/package-files.ts"
import * as library from "#properties/library.ts"
import { Header } from "#traces/format.ts"

const read = (file: string) => readFileSync(packageFile(file), "utf8")
const tokens = (text: string, type: string) => {
  const found = []
  marked.walkTokens(marked.lexer(text), (token) => void (token.type === type && found.push(token)))
  return found
}
const anchorsOf = (file: string) => {
  const slugger = new Slugger()
  return tokens(read(file), "heading").map(({ text }) => slugger.slug(text))
}
const brokenLinks = (page: string, text: string) => tokens(text, "link").map(({ href }) => href).filter((href) => {
  if (/^[a-z]+:/.test(href)) return false
  const [path, anchor] = href.split("#")
  const target = path === "" ? page : posix.join(posix.dirname(page), path)
  return !existsSync(packageFile(target)) || (anchor !== undefined && !anchorsOf(target).includes(anchor))
})

const manual = globSync("docs/*.md", { cwd: packageFile(".") }).toSorted()

describe("links", () => {
  it.each(["README.md", "CHANGELOG.md", ...manual])("of %s resolve", (page) => {
    expect(brokenLinks(page, read(page))).toEqual([])
  })
  it("to a missing file or heading are detected", () => {
    expect(brokenLinks("docs/simulator.md", "[a](none.md) [b](#none) [c](#faults) [d](../README.md#none)"))
      .toEqual(["none.md", "#none", "../README.md#none"])
  })
  it("of the README lead to every page", () => {
    const linked = tokens(read("README.md"), "link").map(({ href }) => href)
    expect(manual.filter((page) => !linked.includes(page))).toEqual([])
  })
})

it("the README's excerpts stand in the files that they name", () => {
  const excerpts = tokens(read("README.md"), "code").filter(({ lang }) => lang === "typescript")
  const flat = (text: string) => text.replace(/\s+/g, " ")
  expect(excerpts).toHaveLength(1)
  for (const [first, ...code] of excerpts.map(({ text }) => text.split("\n"))) {
    expect(flat(read(first.slice("// ".length)))).toContain(flat(code.join("\n")))
  }
})

describe("the manual", () => {
  it.each([
    ["fault", "simulator", Fault.members.map(({ fields }) => fields.type.schema.literal)],
    ["focus area", "simulator", focusAreaNames],
    ["scope", "model-checking", scopes.map(({ name }) => name)],
    ["export", "library", Object.keys(library)],
    ["field of a trace", "trace-format", [...Object.keys(Header.fields), ...Object.keys(Line.fields)]]
  ])("names every %s in docs/%s.md", (_, page, names) => {
    const named = tokens(read(`docs/${page}.md`), "codespan").map(({ text }) => text.replace(/\(.*/, ""))
    expect(names.length).toBeGreaterThan(0)
    expect(names.filter((name) => !named.includes(name))).toEqual([])
  })
  it("names every kind that the API server stores", () => {
    const page = read("docs/architecture.md")
    expect(Object.values(kinds).map(({ kind }) => kind).filter((kind) => !page.includes(kind))).toEqual([])
  })
  it("shows the README's statechart as it is", () => {
    expect(read("README.md")).toContain(mermaid(charts["container-runtime.image"]))
  })
  it.each([
    ["examples/vitest/cluster.test.ts", "library"], ["examples/scope/scope.ts", "library"],
    ["examples/scenario/lost-node.scenario.yaml", "scenarios"], ["examples/scenario/scenario.test.ts", "library"],
    ["examples/scope/operator.ts", "own-design"],
    ["examples/scope/lock.ts", "model-checking"], ["examples/own-trace.ndjson", "own-implementation"]
  ])("shows %s as it is", (file, page) => {
    expect(read(`docs/${page}.md`)).toContain(read(file))
  })
})
