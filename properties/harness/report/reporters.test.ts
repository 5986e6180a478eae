import { readFileSync } from "node:fs"
import { marked } from "marked"
import { describe, expect, it } from "vitest"
import { reportSchemaText } from "#harness/dev/docs/report-schema.ts"
import { packageFile } from "#harness/package-files.ts"
import { conclude } from "#harness/report/conclude.ts"
import { markdownOf } from "#harness/report/markdown.ts"
import { findingOf } from "#harness/report/report.ts"
import { sarifOf } from "#harness/report/sarif.ts"
import { concluded, reportText } from "#properties/testing/reports.ts"

const claim = (id, premises, more = {}) => ({
  id,
  says: id,
  kind: "always",
  isRequested: false,
  premises,
  exempted: {},
  ...more
})
const finding = (more = {}) => ({
  ...findingOf({
    id: "a.used",
    says: "it holds",
    kind: "liveness",
    invariants: [],
    objects: [],
    message: "it did not"
  }),
  ...more
})
const report = (more = {}) => ({
  claims: [claim("a.used", 3), claim("a.idle", 0), claim("b.idle", 0), claim("b.exempt", 2, { exempted: { skew: 2 } })],
  findings: [],
  undecided: [],
  facts: [],
  statistics: { runs: 1 },
  ...more
})
const requesting = (...rest) => ({ claims: [claim("a.used", 3), { ...claim("mine", ...rest), isRequested: true }] })

describe("the verdict", () => {
  it.each([
    ["built-in claims are idle", {}, 0, "no property was violated"],
    ["a requested claim was exercised", requesting(1), 0, "no property was violated"],
    ["a requested claim is idle", requesting(0, { reason: "no Job" }), 5, "mine was never exercised: no Job"],
    ["all its cases were exempted", requesting(2, { exempted: { skew: 2 } }), 5, "an exemption covered every case"],
    ["--only names an idle claim", { only: ["a.used", "a.idle"] }, 5, "a.idle was never exercised"],
    ["a prefix has an exercised claim", { only: ["a.*"] }, 0, "no property was violated"],
    ["a prefix has none", { only: ["a.*", "b.*"] }, 5, "nothing that --only b.* selects"],
    ["every claim is idle", { claims: [claim("a.idle", 0)] }, 5, "nothing that a property or statechart applies to"],
    ["something is undecided", { undecided: ["cut", "cut", "gap"] }, 5, "cut (and 1 more reason)"],
    ["there is a violation too", { ...requesting(0), undecided: ["cut"], findings: [finding()] }, 2, "a.used does not"],
    ["the violation is waived", { findings: [finding({ waiver: "known" })] }, 0, "no property was violated"],
    ["the user's suite failed", { suiteExitCode: 7 }, 7, "the suite failed with exit code 7"]
  ])("if %s", (_, more, exitCode, sentence) => {
    expect(conclude(report(more))).toMatchObject({ exitCode, sentence: expect.stringContaining(sentence) })
    expect(reportText(report(more)).split("\n").at(-1).startsWith("held")).toBe(exitCode === 0)
  })
})

it("has one line with names for the exercised claims, and one for the others", () => {
  const exercised = ["a.one", "a.two", "a.three", "a.four"].map((id) => claim(id, 1))
  const idle = [claim("b.one", 0), claim("b.two", 0), claim("c.one", 1, { exempted: { fault: 1 } })]
  const claims = [...exercised, ...idle, claim("d.chart", 0, { kind: "chart" })]
  expect(reportText(report({ claims })).split("\n").slice(0, 3)).toEqual([
    "Checked      4 properties (a.one, a.two, a.three and 1 more)",
    "Not checked  3 properties and 1 statechart (of b, c, d): never exercised",
    ""
  ])
})

it("counts only exercised claims as checked", () => {
  expect(reportText(report())).toMatch(/^Checked +1 property\nNot checked +a.idle, b.idle: .*\n +b.exempt: /)
})

it("keeps a user's text as text in Markdown and SARIF", () => {
  const text = "`\n```\n<img src=x> [link](x) \u001b[2J"
  const hostile = concluded(report({ findings: [finding({ property: text, message: text })], facts: [["Note", text]] }))
  const html = marked.parse(markdownOf(hostile))
  expect(html).toContain("&lt;img src=x&gt; [link](x) \\u001b[2J")
  expect(html).not.toMatch(/<img|<a /)
  expect(JSON.parse(sarifOf(hostile)).runs[0].results[0].message.text).toContain("\\[link\\](x)")
})

it("doubles the braces in a SARIF message, which would be a placeholder", () => {
  const log = JSON.parse(sarifOf(concluded(report({ findings: [finding({ message: "has {0} and {}" })] }))))
  expect(log.runs[0].results[0].message.text).toContain("has {{0}} and {{}}")
})

it("places a SARIF result at its line, or else in the input", () => {
  const findings = [
    finding({ source: { file: packageFile("README.md"), line: 7 } }),
    finding({ source: { file: "standard input", line: 3 } })
  ]
  const { results } = JSON.parse(sarifOf(concluded(report({ findings, input: "LICENSE" })))).runs[0]
  expect(results.map(({ locations }) => locations[0].physicalLocation)).toEqual([
    { artifactLocation: { uri: "README.md" }, region: { startLine: 7 } },
    { artifactLocation: { uri: "LICENSE" }, region: { startLine: 1 } }
  ])
})

it("publishes the current schema of the JSON report", () => {
  expect(readFileSync(packageFile("docs/report.schema.json"), "utf8"), "run npm run generate -- report-schema").toBe(
    reportSchemaText()
  )
})
