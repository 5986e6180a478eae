import { readFileSync } from "node:fs"
import { afterAll, describe, expect, it } from "vitest"
import { stringify } from "yaml"
import { workloadOf } from "#harness/modes/campaign/workload.ts"
import { runHistory } from "#harness/modes/judge/history/run.ts"
import { judged, linesIn, pod, recorded, Scratch } from "#properties/testing/judge-inputs.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { run } from "#harness/run.ts"
import { packageFile } from "#harness/package-files.ts"
import { realFile } from "#traces/fixtures/real.ts"
import { conclude } from "#harness/report/conclude.ts"
import { contextFor, reportText } from "#properties/testing/reports.ts"

const scratch = new Scratch()
afterAll(() => scratch.remove())
const check = (...files) => judged(files.map((content) => scratch.write(content)))
const sample = (name) => packageFile(`traces/fixtures/inputs/${name}`)

describe("the sample inputs", () => {
  it.each([
    "audit-plain.log", "audit-eventlist.log", "audit-good.log audit-eventlist.log", "audit-eks-export.log",
    "audit-gke.log", "audit-array.json", "watch-without-events.json", "watch.yaml"
  ])("%s: the phase of shop/p goes back", async (names) => {
    const { verdict, verdicts, violations } = await judged(names.split(" ").map(sample))
    expect([verdict, violations]).toEqual(["conformance", ["pod.pod pods shop/p", "pod.phase-monotonic pods shop/p"]])
    expect(verdicts.find(({ id }) => id === "pod.pod").breach)
      .toMatchObject({ revision: 103, message: expect.stringMatching(/phase cannot go from Succeeded to Running/) })
  })
  it.each([
    ["audit-good.log", "held", /2 checked records/], ["audit-two-groups.log", "held", /4 checked records/],
    ["audit-metadata-only.log", "unknown", /3 audit events were read.*none has a body.*RequestResponse/],
    ["audit-good.log audit-metadata-only.log", "unknown", /audit-metadata-only.log and none has a body/]
  ])("%s: %s", async (names, verdict, sentence) => {
    expect(await judged(names.split(" ").map(sample)))
      .toMatchObject({ verdict, sentence: expect.stringMatching(sentence) })
  })
  it.each([
    ["history-txn-without-f.edn", undefined, "safety", "line 4: process 1 :txn [[:r 1 [7 7]]]"],
    ["history-initial-zero.edn", undefined, "safety", "assumed to be nil. If registers start at 0, pass it with"],
    ["history-initial-zero.edn", "0", "held", "the history is strictly serializable"]
  ])("--history %s with --initial %s: %s", async (name, initial, verdict, text) => {
    const result = await runHistory({ history: sample(name), initial }, contextFor("."))
    expect([conclude(result).verdict, reportText(result)]).toEqual([verdict, expect.stringContaining(text)])
  })
  it("pods-five-columns.csv: holds, and says which times were assumed", async () => {
    const { input, note } = await workloadOf({ nodes: sample("nodes.csv"), pods: sample("pods-five-columns.csv") }, 1)
    expect(note.join("\n"))
      .toMatch(/2 pods on 1 node\n.*assumed that pods arrive in row order, 1 s apart, and run for 60 s/)
    expect(run(input, { properties })).toMatchObject({ verdict: "held", rested: true })
  })
  it.each([
    ["statefulset-ignores-min-ready", "safety", "stateful-set.min-ready-seconds-respected",
      /shop\/db: .* pod.deleted \(Pod shop\/db-0\)/],
    ["slice-stale-four-kinds", "liveness", "endpoint-slice.converges", /Service shop\/web: .* Pod shop\/p\b/],
    ["job-failed-with-ready-pod", "conformance", "job.job", /: status\.ready exceeds status\.active; chart context/]
  ])("%s.ndjson: %s", async (name, verdict, id, message) => {
    const result = await judged(sample(`${name}.ndjson`))
    expect(result.verdict).toBe(verdict)
    const violated = result.verdicts.filter(({ breach }) => breach !== undefined)
    expect(violated.filter((one) => one.id !== `${id}-promptly`))
      .toMatchObject([{ id, breach: { message: expect.stringMatching(message) } }])
  })
  it.each(["pod-within-its-grace", "pod-without-last-state"])("%s.ndjson: held", async (name) => {
    expect((await judged(sample(`${name}.ndjson`))).verdict).toBe("held")
  })
  it.each([["job.yaml", "a manifest"], ["nodes.csv", "a CSV table"], ["history-initial-zero.edn", "a Jepsen history"]])(
    "%s is refused as %s", (name, sort) => expect(judged(sample(name))).rejects.toThrow(`this is ${sort};`))
})

describe("a recording", () => {
  const error = (code) => ({ type: "ERROR", object: { kind: "Status", code, message: "failed" } })
  const versions = (name, from, ...phases) => phases.map((phase, i) => ({ object: pod(name, from + i, phase) }))
  const listed = [pod("p", 90, "Pending")]
  it("is checked beyond an ERROR event other than 410", async () => {
    const events = [...versions("p", 101, "Succeeded"), error(500), ...versions("p", 102, "Running")]
    expect(await check(recorded(listed, events))).toMatchObject({ verdict: "conformance", gaps: [] })
  })
  it("has its gaps in the verdict, which is unknown if they hide a change", async () => {
    const after = (n) =>
      Array.from({ length: n }, (_, i) => ({ object: pod("p", 102 + i, "Running", { labels: { i } }) }))
    const withGap = (n) => check(recorded(listed, [...versions("p", 101, "Running"), error(410), ...after(n)]))
    expect(await withGap(0)).toMatchObject({ verdict: "held", sentence: expect.stringContaining("1 gap") })
    expect(await withGap(1)).toMatchObject({ verdict: "unknown", skipped: { gap: 1 } })
  })
  it("is inconclusive if it is cut short or has a record of an unknown shape", async () => {
    const whole = recorded(listed, versions("p", 101, "Running"))
    expect((await check(whole)).verdict).toBe("held")
    expect(await check([...whole, "{\"at\":"]))
      .toMatchObject({ verdict: "unknown", doubts: [expect.stringContaining("is cut short")] })
    expect(await check([...whole, { resource: "pods", type: "RENAMED" }]))
      .toMatchObject({ verdict: "unknown", doubts: [expect.stringContaining("unknown shape")] })
  })
  it.each([1e6, -200])("may have Events from another etcd, whose revisions differ by %i", async (offset) => {
    const lines = linesIn(realFile("scale.ndjson.gz"))
    const shifted = lines.map((line) => line.resource !== "events" ? line : JSON.stringify(line).replace(
      /"resourceVersion":"(\d+)"/g, (_, revision) => `"resourceVersion":"${Math.max(1, Number(revision) + offset)}"`))
    const [result, original] = [await check(shifted), await check(lines)]
    expect(result).toMatchObject({ verdict: "held", gaps: [], notes: [], lines: original.lines })
  })
  it("may have pods without a generation, as before Kubernetes 1.33", async () => {
    const lines = linesIn(realFile("scale.ndjson.gz"))
    for (const { object, resource } of lines) if (resource === "pods") delete object?.metadata.generation
    expect((await check(lines)).violations).toEqual([])
  })
  it("with a malformed timestamp in an object is not called a failure of Plimsoll", async () => {
    const text = readFileSync(sample("job-failed-with-ready-pod.ndjson"), "utf8").replace(/(\d)T(?=[\d:]+Z)/g, "$1 ")
    const { undecided, verdict } = await check(text)
    expect(verdict).not.toBe("crash")
    expect(undecided).toContainEqual(expect.stringContaining("RFC 3339"))
  })
  it("may have a resource with the name of a JavaScript property", async () => {
    const object = { ...pod("x", 101, ""), kind: "Constructor" }
    expect((await check(recorded(listed, [{ resource: "constructor", type: "LIST",
      object: { metadata: { resourceVersion: "101" }, items: [object] } }]))).verdict).toBe("held")
  })
})

describe("kubectl get --watch", () => {
  const unbound = (name, revision, metadata) =>
    ({ ...pod(name, revision, "Pending", metadata), spec: { containers: [] } })
  const timesOf = ({ verdicts }, id) => verdicts.find((one) => one.id === id).times
  it("distinguishes a creation from the initial list by the order of names", async () => {
    const added = [unbound("b", 20), unbound("c", 10), unbound("a", 30)].map((object) => ({ type: "ADDED", object }))
    const creations = async (events) => timesOf(await check(events), "api-server.uid-unique")
    expect([await creations(added), await creations(added.slice(0, 2))]).toEqual([1, 0])
  })
  it("without event types takes the repeated last state for a deletion", async () => {
    const secret = (revision, uid) =>
      ({ kind: "Secret", apiVersion: "v1", metadata: pod("s", revision, "", { uid, generation: undefined }).metadata })
    const result = await check([secret(10, "old"), secret(11, "old"), secret(12, "new")])
    expect([result.verdict, timesOf(result, "api-server.deleted-event-has-last-state")]).toEqual(["held", 1])
  })
  it("is inconclusive with a damaged event, but not with a warning of kubectl", async () => {
    const around = (line) => [pod("p", 101, "Pending"), pod("p", 102, "Running"), line, pod("q", 104, "Pending")]
    expect((await check(around("Warning: v1 is old"))).verdict).toBe("held")
    expect(await check(around("{\"kind\": \"Pod\", oops}")))
      .toMatchObject({ verdict: "unknown", sentence: expect.stringContaining("could not be read") })
  })
  it("checks one resource before the first object of another appears", async () => {
    const lease = { kind: "Lease", apiVersion: "coordination.k8s.io/v1", spec: {},
      metadata: { ...pod("l", 500, "").metadata, generation: undefined } }
    expect((await check([pod("p", 101, "Succeeded"), pod("p", 102, "Running")], [lease])).verdict).toBe("conformance")
  })
})

describe("an object of a recording that lacks a part of its identity", () => {
  const line = (type, object) => ({ at: "2026-03-01T10:00:00.000Z", resource: "pods", type, object })
  const listOf = (...items) => line("LIST", { metadata: { resourceVersion: "100" }, items })
  const changes = (...pods) => pods.map((object) => line("MODIFIED", object))
  const violationsIn = async (...lines) => (await check([{ recording: 1 }, ...lines])).violations
  const withoutUid = (revision, phase) => pod("q", revision, phase, { uid: undefined })

  it("is a finding, and the other objects are judged", async () => {
    const list = listOf(withoutUid(5, "Running"), pod("p", 10, "Succeeded"))
    expect(await violationsIn(list, ...changes(pod("p", 101, "Running")))).toEqual(
      expect.arrayContaining(["api-server.object-complete pods shop/q", "pod.phase-monotonic pods shop/p"]))
  })
  it("causes no other finding when its next version is whole", async () => {
    const later = changes(withoutUid(101, "Running"), pod("q", 102, "Running"))
    const violations = await violationsIn(listOf(withoutUid(5, "Pending")), ...later)
    expect(new Set(violations)).toEqual(new Set(["api-server.object-complete pods shop/q"]))
  })
})

describe("a snapshot", () => {
  const controllers = ["a", "b"].map((uid) => ({ apiVersion: "v1", kind: "Thing", name: uid, uid, controller: true }))
  const items = [pod("p", 101, "Running"), pod("q", 7, "Running", { ownerReferences: controllers })]
  const list = (some) => ({ apiVersion: "v1", items: some, kind: "List" })
  const id = "api-server.single-controller-reference"
  it.each([
    ["JSON", JSON.stringify(list(items), null, 4), "\"kind\": \"Pod\"", 0],
    ["YAML", stringify(list(items), { indentSeq: false, aliasDuplicateObjects: false }), "- kind: Pod", 1]
  ])("in %s is checked by the invariants that need no history", async (_, text, mark, offset) => {
    const { verdicts } = await check(text)
    const line = text.split("\n").findLastIndex((one) => one.includes(mark)) + offset
    expect(verdicts.find((one) => one.id === id).breach)
      .toMatchObject({ object: "pods shop/q", where: expect.stringMatching(`:${line}$`) })
    expect(verdicts.find((one) => one.id === "pod.phase-monotonic").reason).toBe("a snapshot has no history")
  })
  it("from cluster-info dump may have any text in its container logs", async () => {
    const typed =
      { kind: "PodList", apiVersion: "v1", items: [{ ...items[0], kind: undefined, apiVersion: undefined }] }
    const log = "==== START logs for container c of pod shop/p ====\n{\"a\": [\n==== END logs for container c ====\n"
    const empty = JSON.stringify({ kind: "NodeList", apiVersion: "v1", metadata: {}, items: [] }, null, 4)
    expect(await check(`${empty}\n${JSON.stringify(typed, null, 4)}\n${log}${empty}\n`))
      .toMatchObject({ verdict: "held", skipped: { "container-log": 1 } })
    for (const [name, content] of [["nodes.json", empty], ["shop/pods.json", [typed]],
      ["shop/p/logs.txt", "hello\n"]]) {
      scratch.write(content, `dump/${name}`)
    }
    expect(await judged(`${scratch.directory}/dump`)).toMatchObject({ verdict: "held", skipped: { "other-file": 1 } })
  })
  it("is distinguished from a watch although its first object is large and looks like an audit log", async () => {
    const large = (revision) => ({ apiVersion: "v1", data: { a: `auditID: ${revision} ${"x".repeat(70_000)}` },
      kind: "ConfigMap", metadata: pod("c", revision, "", { generation: undefined }).metadata })
    const files = [[list([large(1)])], stringify(list([large(1)])), [large(1), large(2)]]
    for (const [i, content] of files.entries()) {
      expect(await check(content)).toMatchObject({ verdict: "held", inputs: [{ form: i < 2 ? "snapshot" : "watch" }] })
    }
  })
  it("is not compared with a later one", async () => {
    expect(await check([list([pod("p", 1, "Succeeded")])], [list([pod("p", 9, "Pending", { uid: "new" })])]))
      .toMatchObject({ verdict: "held", lines: 2 })
  })
  it("is rejected if it is truncated", async () => {
    await expect(check(JSON.stringify(list(items), null, 4).slice(0, -50))).rejects.toThrow("is cut short")
  })
})
