import { readFileSync, statSync } from "node:fs"
import { afterAll, describe, expect, it } from "vitest"
import { exitCodes } from "#harness/report/outcome.ts"
import { readShown } from "#harness/cli/commands/show/input.ts"
import { audited, judged, pod, recorded, Scratch, timeAt } from "#properties/testing/judge-inputs.ts"
import { packageFile } from "#harness/package-files.ts"
import { inProcess } from "#properties/testing/cli.ts"

const scratch = new Scratch()
afterAll(() => scratch.remove())

const out = `${scratch.directory}/out`
const run = async (files, flags = {}) => {
  const junit = `${scratch.directory}/junit.xml`
  const words = Object.entries({ junit, out, ...flags }).map(([name, value]) => `--${name}=${value}`)
  const { status, stderr, stdout } = await inProcess("judge", ...words, ...files)
  return { code: status, text: stdout.trimEnd(), warnings: stderr, xml: readFileSync(junit, "utf8") }
}

/** The phase of each pod goes back twice. */
const regressions = (...names) => scratch.write(names.flatMap((name, n) =>
  ["Pending", "Succeeded", "Running", "Pending"].map((phase, i) =>
    audited(4 * n + i, i === 0 ? "create" : "patch", pod(name, 101 + 4 * n + i, phase)))))
const sample = (name) => packageFile(`traces/fixtures/inputs/${name}`)
const allow = (...entries) =>
  scratch.write(entries.map(([property, object]) => `- {property: "${property}", object: "${object}", reason: known}`))
const allowBoth = (object) => allow(["pod.pod", object], ["pod.phase-monotonic", object])

describe("the text, the JSON, the JUnit and the exit code", () => {
  const event = { seq: 0, at_ms: 0, clock_ms: 0, actor: "a", chart: "no.such", entity: "e",
    event: { type: "write.outcomeUnknown" } }
  const unknownChart =
    [{ plimsoll: "trace", format: 1, version: "0.1.0", why: "" }, event, { plimsoll: "end", lines: 1 }]
  it.each([
    ["a valid log", "held", "held", [sample("audit-good.log")], {}],
    ["a violation", "conformance", "violated", [regressions("p")], {}],
    ["an allowed violation", "held", "held", [regressions("p")], { waivers: allowBoth("shop/p") }],
    ["an unused file", "unknown", "inconclusive", [sample("audit-good.log"), scratch.write("")], {}],
    ["no change", "unknown", "inconclusive", [scratch.write(recorded([], []))], {}],
    ["an unknown chart", "conformance", "violated", [scratch.write(unknownChart)], {}]
  ])("agree on %s", async (_, verdict, word, files, flags) => {
    const { code, text, xml } = await run(files, flags)
    const json = await run(files, { ...flags, json: true })
    expect([code, json.code, JSON.parse(json.text).verdict]).toEqual([exitCodes[verdict], exitCodes[verdict], verdict])
    expect(text.split("\n").at(-1)).toContain(`${word}: ${JSON.parse(json.text).report.sentence}`)
    expect([/<failure /.test(xml), /<(?:failure|error) /.test(xml)]).toEqual([word === "violated", code !== 0])
  })
})

describe("the pages", () => {
  it("are private, one for each violated property", async () => {
    const own = `${out}-2`
    const held = await run([sample("audit-good.log")], { out: own, json: true })
    expect(JSON.parse(held.text).report.findings).toEqual([])
    const { findings } = JSON.parse((await run([regressions("p")], { out: own, json: true })).text).report
    const pages = Object.fromEntries(findings.map(({ page, property }) => [property, page]))
    expect(pages).toEqual({ "pod.pod": `${own}/judge-pod.pod.html`,
      "pod.phase-monotonic": `${own}/judge-pod.phase-monotonic.html` })
    expect(statSync(pages["pod.pod"]).mode & 0o777).toBe(0o600)
  })
  it("that cannot be written cost a warning, and not the verdict", async () => {
    const { code, text, warnings } = await run([regressions("p")], { out: scratch.write("a file") })
    expect([code, text.includes(" Page "), text]).toEqual([3, false, expect.stringContaining("violated: 2 viol")])
    expect(warnings).toMatch(/warning: the page \S+judge-pod.pod.html was not written/)
  })
  it("of show open on the first violation, if there is one", async () => {
    const { header, lines } = await readShown(regressions("p", "q"))
    expect([header.broke.id, lines[header.broke.seq].event.revision, lines[0].at_ms]).toEqual(["pod.pod", 103, 0])
    const own = packageFile("examples/own-trace.ndjson")
    expect((await readShown(own)).header)
      .toMatchObject({ ...JSON.parse(readFileSync(own, "utf8").split("\n")[0]), broke: { seq: 3 } })
    expect((await readShown(sample("audit-good.log"))).header.broke).toBeUndefined()
    await expect(readShown(sample("audit-metadata-only.log"))).rejects.toThrow(/no event to show: .*RequestResponse/)
  })
})

describe("the report", () => {
  it("begins with the violations, counted by object, and lists properties only with --verbose", async () => {
    const file = regressions("p", "q")
    const [{ text, xml }, verbose] = [await run([file]), await run([file], { verbose: true })]
    expect(text).toMatch(/^Conformance failure: pod\.pod\n[^]*? Source +\S+:3\n +At +pods shop\/p, revision 103, /)
    expect(text).toMatch(/: pod\.phase-monotonic\n[^]*\nChecked .*\nNot checked [^]*\n\n.*4 violations of 2 prop/)
    expect([text, verbose.text].map((one) => one.includes("api-server.uid-unique"))).toEqual([false, true])
    expect(xml).toMatch(/name="pod.phase-monotonic">\s*<failure [^]*?<\/failure>\s*<system-out>\w/)
  })
  it("names the unmet need of each skipped check", async () => {
    const { verdicts } = await judged(regressions("p"))
    expect(verdicts.find(({ id }) => id === "pod.phase-monotonic")).toMatchObject({ verdict: "broken",
      says: expect.stringContaining("phase") })
    expect(verdicts.map(({ unmetNeed }) => unmetNeed)).toEqual(expect.arrayContaining(["runtimes", "jobs"]))
  })
  it("writes valid XML for any name", async () => {
    const { xml } = await run([regressions("<\u001b[2J&\uffff")])
    expect(xml).toContain("&lt;\\u001b[2J&amp;\\uffff")
    expect(xml).not.toContain("\u001b")
  })
})

describe("--waivers", () => {
  it("counts what it accepts, and does not hide another object's violation", async () => {
    const { code, text } = await run([regressions("p", "q")], { waivers: allowBoth("pods shop/p") })
    expect(code).toBe(3)
    expect(text).toMatch(/At +pods shop\/q/)
    expect(text).not.toMatch(/At +pods shop\/p/)
    expect(text).toMatch(/Allowed +pod\.pod on Pod shop\/p: known/)
  })
  it("takes patterns and the sentences of release 0.1.0, and reports unused entries", async () => {
    const sentence = "a pod's phase never goes back, and a terminal one is final"
    const file = allow(["pod.pod", "pods shop/w*-*"], [sentence, "*"], ["pod.pod", "shop/x"])
    expect(await judged(regressions("web-1", "web-2"), { allow: file })).toMatchObject({ verdict: "held",
      sentence: expect.stringContaining("4 allowed violations"), unusedAllowances: [{ where: `${file}:3` }] })
  })
  it("looks behind an allowed violation of a property at quiescence", async () => {
    const id = "cloud-node-lifecycle.ready-node-has-no-shutdown-taint"
    const node = (name, revision) => ({ kind: "Node", apiVersion: "v1",
      metadata: { ...pod(name, revision, "").metadata, namespace: undefined, generation: undefined },
      spec: { taints: [{ key: "node.cloudprovider.kubernetes.io/shutdown", effect: "NoSchedule" }] },
      status: { conditions: [{ type: "Ready", status: "True" }] } })
    const file = scratch.write([{ recording: 1 }, { at: timeAt(0), resource: "nodes", type: "LIST",
      object: { metadata: { resourceVersion: "9" }, items: [node("n1", 1), node("n2", 2)] } },
    { at: timeAt(1), resource: "nodes", type: "MODIFIED", object: { ...node("n1", 10), status: { conditions: [
      { type: "Ready", status: "True", reason: "KubeletReady" }] } } }, { at: timeAt(60), type: "END" }])
    const violations = async (...objects) =>
      (await judged(file, { allow: allow(...objects.map((object) => [id, object])) })).violations
    expect([await violations("nodes n1"), await violations("n1", "n2")]).toEqual([[`${id} nodes n2`], []])
  })
  it.each([
    ["- {property: pod.pod, object: x}", ":1: the entry has no \"reason\""],
    ["- {property: pod.nod, object: x, reason: y}", "no property or statechart has the id \"pod.nod\""]
  ])("rejects %s", (text, message) =>
    expect(judged(sample("audit-good.log"), { allow: scratch.write(text) })).rejects.toThrow(message))
})
