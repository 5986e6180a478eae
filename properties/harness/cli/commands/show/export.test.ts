/** `show --format`: its flags, its limit, and the chart instances that it follows. */
import { expect, it } from "vitest"
import { Conformance } from "#harness/checks/conformance.ts"
import { followInstances } from "#harness/checks/live-instances.ts"
import { escapeControls } from "#harness/report/terminal.ts"
import { showAs } from "#harness/cli/commands/show/export.ts"
import { show } from "#harness/cli/commands/show/trace.ts"
import { readTrace } from "#harness/saved/stored.ts"
import { packageFile } from "#harness/package-files.ts"
import { printedBy } from "#properties/testing/cli.ts"
import { charts } from "#model/cluster.ts"

const file = packageFile("traces/golden.ndjson")
const golden = readTrace(file)
const printed = async (format, flags = {}, trace = golden) =>
  (await printedBy(() => showAs(trace, { format, ...flags }))).stdout
/** The seq of each event in an export. */
const exported = {
  perfetto: (text) => JSON.parse(text).traceEvents.flatMap(({ args }) => args?.at_ms === undefined ? [] : args.seq),
  itf: (text) => JSON.parse(text).states.map(({ event }) => Number(event.seq["#bigint"])),
  mermaid: (text) => Array.from(text.matchAll(/\((\d+), [\d.]+ s\)/g), ([, seq]) => Number(seq))
}

it.each([{}, { at: 300 }, { all: true, at: 164 }, { chart: "informer", last: 3 }])(
  "every format has the events that the timeline has with --why and %j", async (more) => {
    const flags = { why: true, ...more }
    const { stdout } = await printedBy(() => show({ file, ...flags }))
    const expected = Array.from(stdout.matchAll(/^ +(\d+) +[\d.]+ s /gm), ([, seq]) => Number(seq))
    expect(expected.length).toBeGreaterThan(2)
    for (const format in exported) expect(exported[format](await printed(format, flags)), format).toEqual(expected)
  })

it("mermaid implies --why, and --at replaces the violation", async () => {
  const text = await printed("mermaid")
  expect(text).toBe(await printed("mermaid", { why: true }))
  expect(text).toContain(`✗ reflector.listed (${golden.header.broke.seq},`)
  expect(text).toMatch(/✗ reflector\.listed [^]*Violation of informer\.initial-list-fresh.*\n {2}end\n?$/)
  expect((await printed("mermaid", { at: 164 })).match(/✗ \S+/g)).toEqual(["✗ request.answered"])
})

it("an output of several pieces is one document, and --chart restricts its instances", async () => {
  const chartsIn = (text) => new Set(JSON.parse(text).states.at(-1).instances["#map"].map(([key]) => key["#tup"][1]))
  const text = await printed("itf", { last: 100 })
  expect(text.length).toBeGreaterThan(1.5 * 2 ** 20)
  expect(chartsIn(text).size).toBeGreaterThan(10)
  expect(chartsIn(await printed("itf", { chart: "informer", last: 1 }))).toEqual(new Set(["informer.reflector"]))
})

it("an empty selection, and names with control characters, give valid JSON", async () => {
  const entity = "\u001b[2J\u009b\u202e\u2028\ud800"
  const trace = { header: { why: entity }, lines: [{ ...golden.lines[6], seq: 0, entity }] }
  for (const format of ["perfetto", "itf"]) {
    expect(exported[format](await printed(format, { chart: "none" }))).toEqual([])
    const text = await printed(format, {}, trace)
    expect(JSON.stringify(JSON.parse(escapeControls(text)))).toContain(`"entity":${JSON.stringify(entity)}`)
  }
})

it("--format is rejected with --json or --html", async () => {
  await expect(show({ file, format: "itf", json: true }))
    .rejects.toThrow("--format itf and --json each choose the output")
  await expect(show({ file, format: "mermaid", html: "a.html" }))
    .rejects.toThrow("--format mermaid and --html each choose")
})

it("an ITF document above the limit is refused before anything is printed", () => {
  const lines = Array.from({ length: 800 }, (_, seq) => ({ seq, at_ms: 0, actor: "a", chart: "own",
    entity: `${seq}`.padEnd(1_000), event: { type: "key.added" }, state: "on" }))
  expect(() => showAs({ header: { why: "" }, lines }, { format: "itf" }))
    .toThrow(/would write 3\d\d MiB, more than the limit of 256 MiB.*--why, --chart or --last/)
})

it("the live instances are those of the conformance check, and missing states are inferred", () => {
  const [follow, conformance, live] = [followInstances(() => true), new Conformance({ charts }), new Map()]
  const [followed, checked] = [[], []]
  for (const { state: _, ...line } of golden.lines) {
    for (const { actor, chart, entity, state } of follow(line)) {
      if (state === undefined) live.delete(`${actor} ${chart} ${entity}`)
      else live.set(`${actor} ${chart} ${entity}`, state)
    }
    conformance.line(line)
    followed.push(live.size)
    checked.push(conformance.liveInstances)
  }
  expect(followed).toEqual(checked)
  expect(live.get("kubelet/worker-1 informer.reflector pods?spec.nodeName=worker-1")).toBe(golden.lines.at(-1).state)
})
