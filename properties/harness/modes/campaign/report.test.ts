/** A failure is reported whatever the outcome of shrinking and recording. */
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it, vi } from "vitest"
import { conclude } from "#properties/harness/modes/campaign/conclude.ts"
import { junit } from "#properties/harness/modes/campaign/junit.ts"
import { readTrace } from "#properties/harness/modes/stored.ts"
import { campaign } from "#properties/harness/campaign.ts"
import type { Options } from "#properties/harness/run.ts"
import { campaignDataIn } from "#properties/testing/campaign-page.ts"
import { always } from "#properties/property.ts"

const noDeletion = always(
  "test.no-deletion",
  "no pod is ever deleted",
  [],
  () =>
    ({ event }) =>
      event.type === "object.deleted" && event.resource === "pods" ? event.key : undefined
)
const summary = await campaign({ seed: 5, runs: 10, properties: [noDeletion], generate: { operations: 25, faults: 2 } })
const out = mkdtempSync(join(tmpdir(), "plimsoll-"))
const file = join(out, "test.no-deletion.ndjson")

const concluded = (listening: Options, shrinkSeconds: number): string => {
  const output: Array<string> = []
  const log = vi.spyOn(console, "log").mockImplementation((text: string) => void output.push(text))
  conclude(
    { summary, coverage: [] },
    { out, shrinkSeconds, json: false, verbose: false, junit: join(out, "junit.xml"), listening }
  )
  log.mockRestore()
  return output.join("\n")
}

describe("a failure", () => {
  it("is shrunk, recorded, shown and counted", () => {
    const output = concluded({ properties: [noDeletion] }, 60)
    expect(output).toContain("Safety violation: test.no-deletion\n  Property   no pod is ever deleted")
    expect(output).toMatch(/run \d+ of seed 5, and \d+ more runs?\n +Shrunk +operations \d+ → [12],/)
    const { header, lines } = readTrace(file)
    expect([header.broke?.property, lines.at(-1)!.event.type]).toEqual(["no pod is ever deleted", "object.deleted"])
    expect(output).toContain(`Page         ${join(out, "test.no-deletion.html")}\n`)
    expect(output).toContain(`Index        ${join(out, "index.html")}\n`)
    expect(campaignDataIn(join(out, "index.html")).failures).toMatchObject([
      {
        runs: summary.failures[0]!.count,
        trace: { page: "test.no-deletion.html" },
        replayCommand: `npx plimsoll replay ${file}`
      }
    ])
  })
  it("is printed and written if it does not reproduce", () => {
    const output = concluded({ properties: [] }, 60)
    expect(output).toContain("Safety violation: test.no-deletion\n  Property   no pod is ever deleted")
    expect(output).toContain("the violation did not recur")
    expect(readTrace(file).header.input).toEqual(summary.failures[0]!.input)
  })
  it("is printed and written when there is no time to shrink or record it", () => {
    writeFileSync(join(out, "index.html"), "the user's own page")
    const output = concluded({ properties: [noDeletion] }, 0)
    expect(readFileSync(join(out, "index.html"), "utf8")).toBe("the user's own page")
    expect(campaignDataIn(join(out, "index.plimsoll.html")).failures[0]!.trace.page).toBeUndefined()
    expect(output).toContain("Safety violation: test.no-deletion\n  Property   no pod is ever deleted")
    expect(output).toContain(`npx plimsoll replay ${file} --to ${file}`)
    const { header, lines } = readTrace(file)
    expect([header.broke?.property, header.input, lines]).toEqual([
      "no pod is ever deleted",
      summary.failures[0]!.input,
      []
    ])
  })
  it("appears in JUnit with its first run and its trace file", () => {
    const xml = junit(summary, [noDeletion], ["a<b.ndjson"])
    expect(xml).toMatch(/<testsuites tests="2" failures="1" errors="0" skipped="0"/)
    expect(xml).toMatch(/<failure message="[^"]+">[^<]+runs, first in run \d+\nnpx plimsoll show a&lt;b.ndjson/)
    expect(readFileSync(join(out, "junit.xml"), "utf8")).toContain("no pod is ever deleted")
  })
})
