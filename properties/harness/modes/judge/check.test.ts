import { globSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { gzipSync } from "node:zlib"
import { afterAll, describe, expect, it } from "vitest"
import { type Judged, judgeFiles } from "#harness/modes/judge/check.ts"
import { conclusionOf } from "#harness/modes/judge/evidence.ts"
import { linesIn, Scratch } from "#properties/testing/judge-inputs.ts"
import { auditLogs, fullAuditLogs, realFile, recordings } from "#traces/fixtures/real.ts"

const simulatedRecordings = fileURLToPath(new URL("../../../../traces/recordings/", import.meta.url))
const scratch = new Scratch()
afterAll(() => scratch.remove())

const broken = ({ unknownCharts, verdicts }: Judged): ReadonlyArray<string> => [
  ...unknownCharts.map(({ message }) => message),
  ...verdicts.flatMap(({ breach, id }) => breach === undefined ? [] : [`${id}: ${breach.where} ${breach.message}`])
]
const met = ({ verdicts }: Judged, isChart: boolean): ReadonlyArray<string> => verdicts.flatMap(
  ({ id, kind, times }) => times > 0 && (kind === "chart") === isChart ? [id] : [])

const write = (name, lines) => scratch.write(lines, name)

/** As kubectl get -w prints it: one file for each kind, without times. */
const asWatches = (lines: ReadonlyArray<any>, name: string): ReadonlyArray<string> => {
  const byKind = new Map<string, Array<object>>()
  for (const { object, resource, type } of lines) {
    if (resource === undefined || object === undefined) continue
    const events = byKind.get(resource) ?? []
    byKind.set(resource, events)
    if (type === "LIST") {
      const own = { kind: object.kind.replace(/List$/, ""), apiVersion: object.apiVersion }
      for (const item of object.items ?? []) events.push({ type: "ADDED", object: { ...own, ...item } })
    } else if (type === "ADDED" || type === "MODIFIED" || type === "DELETED") events.push({ type, object })
  }
  return [...byKind].filter(([, events]) => events.length > 0)
    .map(([kind, events]) => write(`${name}-${kind}.json`, events))
}

/** The recording of a recorder that started at line `at`. */
const fromTheMidst = (lines: ReadonlyArray<any>, at: number, name: string): string => {
  const lists = new Map<string, { list: any; items: Map<string, object> }>()
  for (const { object, resource, type } of lines.slice(0, at)) {
    if (resource === undefined || object === undefined) continue
    if (type === "LIST") {
      lists.set(resource, { list: object, items: new Map((object.items ?? []).map((item: any) =>
        [item.metadata.uid, item])) })
    }
    const known = lists.get(resource)
    if (known === undefined || (type !== "ADDED" && type !== "MODIFIED" && type !== "DELETED")) continue
    if (type === "DELETED") known.items.delete(object.metadata.uid)
    else known.items.set(object.metadata.uid, object)
    known.list = { ...known.list, metadata: { resourceVersion: object.metadata.resourceVersion } }
  }
  const began = lines.slice(at).find((line) => line.at !== undefined)?.at
  return write(name, [lines[0]!, ...[...lists].map(([resource, { items, list }]) =>
    ({ at: began, resource, type: "LIST", object: { ...list, items: [...items.values()] } })), ...lines.slice(at)])
}

describe("recordings of the simulated cluster", () => {
  const files = globSync("*.ndjson.gz", { cwd: simulatedRecordings }).toSorted()
  it("are all present", () => expect(files.length).toBe(3))
  it.each(files)("%s holds", async (file) => {
    const judged = await judgeFiles([simulatedRecordings + file])
    expect(broken(judged)).toEqual([])
    expect(met(judged, false).length).toBeGreaterThan(15)
    expect(met(judged, true)).toEqual(expect.arrayContaining(["pod.pod", "leader-election.lease"]))
  })
  it.each(files)("%s also holds as kubectl's output, and when cut short", async (file) => {
    const lines = linesIn(simulatedRecordings + file)
    expect(broken(await judgeFiles(asWatches(lines, file)))).toEqual([])
    const whole = lines.map((line) => JSON.stringify(line)).join("\n")
    const cut = join(scratch.directory, "cut.ndjson.gz")
    writeFileSync(cut, gzipSync(whole.slice(0, whole.length / 2)))
    const judged = await judgeFiles([cut])
    expect([broken(judged), judged.notes]).toEqual([[], [expect.stringContaining("the file ends within a line")]])
  })
  it("are rejected with the cause if they are damaged", async () => {
    const bad = (name, text) => judgeFiles([scratch.write(text, name)]).catch((error) => error.message)
    expect(await bad("a", "")).toContain("is empty")
    expect(await bad("b", "hello\n")).toContain("is not JSON")
    expect(await bad("c", "{\"hello\":1}\n")).toContain("expected a recording, an audit log")
    expect(await bad("d", "{\"recording\":1}\nnonsense\n{\"at\":\"2026-01-01T00:00:00Z\",\"type\":\"END\"}\n"))
      .toContain("d:2 is not JSON")
    expect(await bad("e", "{\"recording\":1}\n{\"at\":\"soon\",\"type\":\"END\"}\n")).toContain("\"at\" is not a time")
  })
})

describe("a real Kubernetes", () => {
  it("holds in every recording", async () => {
    const [promises, charts] = [new Set<string>(), new Set<string>()]
    const said: Array<string> = []
    for (const file of recordings) {
      const judged = await judgeFiles([realFile(file)])
      said.push(...broken(judged), ...conclusionOf(judged).doubts)
      for (const name of met(judged, false)) promises.add(name)
      for (const name of met(judged, true)) charts.add(name)
    }
    expect(said).toEqual([])
    expect(promises.size).toBeGreaterThanOrEqual(70)
    expect(charts.size).toBeGreaterThanOrEqual(11)
  })
  it("holds in every audit log, alone and beside a recording", async () => {
    for (const file of auditLogs) {
      expect([file, conclusionOf(await judgeFiles([realFile(file)])).verdict]).toEqual([file, "held"])
    }
    const ofRecordedRuns = auditLogs.filter((file) => !fullAuditLogs.includes(file))
    expect(ofRecordedRuns).not.toEqual([])
    for (const file of ofRecordedRuns) {
      const judged = await judgeFiles([realFile(file.replace(".audit.log.gz", ".ndjson.gz")), realFile(file)])
      expect(broken(judged)).toEqual([])
      expect(met(judged, false)).toContain("pod.immediate-removal-justified")
    }
  })
  it("holds wherever a recording starts", async () => {
    for (const file of recordings) {
      const lines = linesIn(realFile(file))
      const first = lines.findIndex(({ type }) => type === "ADDED")
      for (const part of [0.3, 0.55, 0.8]) {
        const at = first + Math.floor((lines.length - first) * part)
        const judged = await judgeFiles([fromTheMidst(lines, at, "midst.ndjson")])
        expect([file, part, broken(judged)]).toEqual([file, part, []])
      }
    }
  })
  it("holds in the output of kubectl get -w", async () => {
    for (const file of recordings) {
      const judged = await judgeFiles(asWatches(linesIn(realFile(file)), "real"))
      expect([file, broken(judged)]).toEqual([file, []])
      expect(judged.verdicts.find(({ id }) => id === "pod.bound-once")?.times).toBeGreaterThan(0)
    }
  })
  it("is checked with its own flags", async () => {
    const id = "node-lifecycle.silent-node-marked-unknown"
    const of = async (flags: ReadonlyArray<string>) => (await judgeFiles([realFile("chaos-1.ndjson.gz")], { flags }))
      .verdicts.find((one) => one.id === id)
    expect(await of([])).toMatchObject({ verdict: "held" })
    await expect(of(["kube-controller-manager.node-monitor-period=x"])).rejects.toThrow("a duration such as 12s")
  })
})

describe("the events of another implementation", () => {
  it("are checked without states and without an input", async () => {
    const { generateWholeRun } = await import("#harness/generate.ts")
    const { run } = await import("#harness/run.ts")
    const { properties } = await import("#properties/kubernetes/all.ts")
    const told: Array<object> = []
    const input = generateWholeRun(31, 4, { operations: 15, faults: 0 })
    run(input, { properties, record: ({ state: _state, ...line }) => {
      told.push(line)
    } })
    const header = { plimsoll: "trace", format: 1, version: "0.1.0", why: "somebody else's" }
    const judged = await judgeFiles([write("own.ndjson", [header, ...told, { plimsoll: "end", lines: told.length }])])
    expect(broken(judged)).toEqual([])
    expect(met(judged, true).length).toBeGreaterThan(25)
    expect(judged.verdicts.filter(({ reason }) => reason === "valid only for simulated runs").length)
      .toBeGreaterThan(10)
  })
})
