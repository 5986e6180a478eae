/** Explanations of real violations, of planted bugs. */
import { expect, it } from "vitest"
import { judging, record } from "#harness/options/checks.ts"
import { readSavedInput } from "#harness/saved/stored.ts"
import { campaignFinding } from "#harness/counterexample/finding.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { packageFile } from "#harness/package-files.ts"
import { partsOf } from "#harness/bugs/catalogue.ts"
import { inProcess } from "#properties/testing/cli.ts"
import { decodeTrace } from "#traces/format.ts"
import { explainTrace } from "#harness/explain.ts"

it("a missed deadline is explained by the event that started it", () => {
  const kept = readSavedInput(new URL("../../../traces/bugs/sch-03.json", import.meta.url).pathname)
  const input = decodeRunInput(kept.input)
  const { result, text } = record(input, judging(partsOf("SCH-03")).options, { why: "a test" }, kept.broke)
  const { header, lines } = decodeTrace(text, "sch-03")
  const { actor, entity, seq: opened } = header.broke!.obligation!
  expect([entity.endsWith(" of scheduler/0"), actor]).toEqual([true, "scheduler/0"])
  const { actors, lines: shown, seen, seq } = explainTrace({ header, lines })
  expect([seq, lines[seq]!.event.type, actors]).toEqual([opened, "podBinding.failed", ["scheduler/0"]])
  expect(shown.at(-1)!.seq).toBeLessThan(lines.length - 10)
  expect(seen.join("\n")).toMatch(/^scheduler\/0 had observed pods\S* up to revision \d+ \(event \d+, [\d.]+ s\)/)
  const size = { operations: 1, faults: 1, choices: 0 }
  const finding = campaignFinding({ broken: result.broken!, seed: 1, run: 0, count: 1, before: size, after: size,
    isMinimal: true, trace: "f", lines })
  const output = [finding.message, ...finding.events].join("\n")
  expect(output).toMatch(/podBinding\.failed .*✗/)
  expect(output).toMatch(/[0-9a-f]{12} \(pods\/default\/solo-0\) of scheduler\/0/)
  expect(output).toContain(seen[0])
})

it("show --why prints at most 20 events, counts the rest, and prints them with --all", async () => {
  const show = async (...flags: Array<string>) =>
    (await inProcess("show", packageFile("traces/golden.ndjson"), "--why", ...flags)).stdout
  const events = (text: string) => text.match(/^ +\d+ +[\d.]+ s /gm)!.length
  const short = await show()
  expect(events(short)).toBeLessThanOrEqual(20)
  expect(short)
    .toMatch(/pod\.create[^]*process\.crashed +kubelet[^]*read\.served.*source cache[^]*reflector\.listed.*✗/)
  const omitted = Number(/Left out: (\d+) less relevant events/.exec(short)![1])
  expect(events(await show("--all"))).toBe(events(short) + omitted)
  const { lines, relevant } = JSON.parse(await show("--json"))
  expect([lines.length > 100, relevant.length]).toEqual([true, events(short)])
})

it.each([0, 2])("show --last %i prints that many events", async (last) => {
  const show = async (...flags: Array<string>) =>
    (await inProcess("show", packageFile("traces/golden.ndjson"), "--last", String(last), ...flags)).stdout
  for (const text of [await show(), await show("--why")]) {
    expect(text).toContain("Contents")
    expect(text.match(/^ +\d+ +[\d.]+ s /gm) ?? []).toHaveLength(last)
  }
  expect(JSON.parse(await show("--json")).lines).toHaveLength(last)
})
