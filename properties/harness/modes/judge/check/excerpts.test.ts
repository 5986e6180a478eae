/** The bounds on what `judge` keeps of its input for a page. */
import { afterAll, expect, it } from "vitest"
import { judgeInput } from "#harness/modes/judge/check.ts"
import { namesIn } from "#harness/report/explanation.ts"
import { firstViolations, readJudgedTraces } from "#harness/modes/judge/judged-traces.ts"
import { chartStepper } from "#harness/report/pages/trace/chart-steps.ts"
import { PipeCopy } from "#harness/files/pipe-copy.ts"
import { withoutSecretValues } from "#harness/report/secret-values.ts"
import { audited, pod, recorded, Scratch, timeAt } from "#properties/testing/judge-inputs.ts"

const scratch = new Scratch()
afterAll(() => scratch.remove())

const tracesOf = async (records, bounds = {}) => {
  const judgement = await judgeInput([scratch.write(records)], { only: ["pod.phase-monotonic"] })
  const traces = []
  await readJudgedTraces(judgement, firstViolations(judgement.judged),
    { events: 1_000, changes: 300, endsAtGaps: true, ...bounds }, (trace) => void traces.push(trace))
  return traces
}
const updates = (from: number, length: number) =>
  Array.from({ length }, (_, i) => ({ object: pod("busy", from + i, "Running") }))

it("a long input is cut around the violation, with the last earlier version of each object", async () => {
  const [{ header, lines }] = await tracesOf(recorded([pod("p", 99, "Succeeded"), pod("busy", 100, "Running")],
    [...updates(101, 500), { object: pod("p", 601, "Running") }, ...updates(602, 500)]))
  expect(lines.map(({ seq }) => seq)).toEqual([...Array(302).keys()])
  expect(lines.slice(0, 2).map(({ event }) => [event.type, event.object.metadata.name, event.previous]))
    .toEqual([["object.seen", "p", undefined], ["object.seen", "busy", undefined]])
  expect([header.broke.id, lines[header.broke.seq].event.revision]).toEqual(["pod.phase-monotonic", 601])
  expect(header.why).toContain("events 403 to 702 of 1,003, numbered again from 0")
})

it("a page has the violation's gap-free segment, and show has all segments", async () => {
  const records = [...recorded([pod("gone", 99, "Running")], [{ object: pod("gone", 101, "Running") }]),
    { at: timeAt(20), resource: "pods", type: "LIST",
      object: { metadata: { resourceVersion: "200" }, items: [pod("p", 150, "Succeeded")] } },
    { at: timeAt(21), resource: "pods", type: "MODIFIED", object: pod("p", 201, "Running") }]
  const podsIn = ([{ header, lines }]) => [lines.map(({ event }) => event.object.metadata.name), header.broke.seq]
  expect(podsIn(await tracesOf(records))).toEqual([["p", "p"], 1])
  expect(podsIn(await tracesOf(records, { endsAtGaps: false }))).toEqual([["gone", "gone", "p", "p"], 3])
})

it("an object that is listed again after a gap keeps its name, and its chart accepts it", async () => {
  const uid = "9d04cdf0-3687-44a9-a8eb-dac111e7e8e1"
  const [list, change] =
    recorded([pod("p", 99, "Running", { uid })], [{ object: pod("p", 101, "Running", { uid }) }]).slice(1)
  const again = { ...list, at: timeAt(9),
    object: { metadata: { resourceVersion: "200" }, items: [pod("p", 150, "Succeeded", { uid })] } }
  const [{ lines }] = await tracesOf([{ recording: 1 }, list, change, again], { endsAtGaps: false })
  const [seen, step] = [lines.filter(({ event }) => event.type === "object.seen"), chartStepper()]
  expect(seen.map((line) => [step(line).isRejected, namesIn(lines).about(line)]))
    .toEqual([[false, "pods/shop/p"], [false, "pods/shop/p"]])
})

it("the values of Secrets are left out", async () => {
  const secret = (revision: number) => ({ kind: "Secret", apiVersion: "v1", data: { key: `c2VjcmV0${revision}` },
    metadata: pod("s", revision, "", { annotations: { "last-applied": "c2VjcmV0" } }).metadata })
  const [trace] = await tracesOf([1, 2].map((n) =>
    audited(n, n === 1 ? "create" : "patch", secret(100 + n))))
  const { lines } = withoutSecretValues(trace)
  const { object, previous } = lines.findLast(({ event }) => event.type === "object.updated").event
  expect([previous.data, object.data]).toEqual([{ key: "(value 1, left out)" }, { key: "(value 3, left out)" }])
  expect(JSON.stringify(lines)).not.toContain("c2VjcmV0")
})

it("a pipe can be read again, up to a limit", async () => {
  const copied = async (limit: number) => {
    const copy = new PipeCopy("standard input", limit)
    expect(await Array.fromAsync(copy.write(["a", "ü"]))).toEqual(["a", "ü"])
    return Array.fromAsync(copy.read())
  }
  expect(await copied(100)).toEqual(["a", "ü"])
  await expect(copied(4)).rejects.toThrow("cannot be read again; save it to a file")
})
