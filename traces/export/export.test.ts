/** The exports of the golden trace, and of small traces with overlapping spans and hostile text. */
import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { itf } from "#traces/export/itf.ts"
import { diagram_max, mermaid } from "#traces/export/mermaid.ts"
import { perfetto } from "#traces/export/perfetto.ts"
import { Names } from "#traces/names.ts"

const [header, ...golden] = readFileSync(new URL("../golden.ndjson", import.meta.url), "utf8").trim().split("\n")
  .slice(0, -1).map((text) => JSON.parse(text))
const violation = { ...header.broke, isDeadline: false }

const select = (all, more = {}) => {
  const names = new Names()
  for (const line of all) names.onEvent(line)
  return { title: "a test", all, lines: all, names, ...more }
}
/** Each row is [at_ms, actor, entity, type, the event's fields, the line's fields]. */
const trace = (...rows) => rows.map(([at_ms, actor, entity, type, fields, more], seq) =>
  ({ seq, at_ms, clock_ms: at_ms, actor, chart: "a.chart", entity, event: { type, ...fields }, ...more }))
const sent = (key) => ({ verb: "create", resource: "pods", key })
const parse = (lines) => JSON.parse([...lines].join("\n"))

describe("perfetto", () => {
  /** The trace events, with the names of their processes and threads. */
  const read = (selection) => {
    const { traceEvents } = parse(perfetto(selection))
    const names = (name, id) =>
      new Map(traceEvents.filter((one) => one.name === name).map((one) => [one[id], one.args.name]))
    const [processes, threads] = [names("process_name", "pid"), names("thread_name", "tid")]
    return traceEvents.filter(({ ph }) => ph !== "M")
      .map((one) => ({ ...one, process: processes.get(one.pid), thread: threads.get(one.tid) }))
  }
  const events = read(select(golden, { mark: violation.seq, violation }))
  const own = events.filter(({ args }) => args?.at_ms !== undefined)

  it("has each event once, in order, within its millisecond, on its actor's thread and machine", () => {
    expect(own.map(({ thread, ts }) => [thread, Math.floor(ts / 1_000)]))
      .toEqual(golden.map(({ actor, at_ms }) => [actor, at_ms]))
    expect(own.every(({ ts }, i) => i === 0 || ts > own[i - 1].ts)).toBe(true)
    expect(Object.fromEntries(own.map(({ process, thread }) => [thread, process]))).toMatchObject(
      { "api-server/1": "cp-1", "kubelet/worker-1": "worker-1", "machine/cp-0": "cp-0", etcd: "cluster" })
  })
  it("has an arrow between the slices of each cause and its effect on another thread", () => {
    const around = ({ tid, ts }) => own.find((one) => one.tid === tid && one.ts < ts && ts < one.ts + one.dur)?.args.seq
    const ends = (ph) => events.filter((one) => one.ph === ph).map((one) => [one.id, around(one)])
    const effects = golden.filter(({ actor, cause }) => cause !== undefined && golden[cause].actor !== actor)
    expect(effects.length).toBeGreaterThan(100)
    expect(ends("s")).toEqual(effects.map(({ cause, seq }) => [seq, cause]))
    expect(ends("f")).toEqual(effects.map(({ seq }) => [seq, seq]))
  })
  it("has no overlapping slices on a thread", () => {
    for (const slices of Object.values(Object.groupBy(events.filter(({ ph }) => ph === "X"), ({ tid }) => tid))) {
      expect(slices.filter(({ ts }, i) => i > 0 && ts <= slices[i - 1].ts + slices[i - 1].dur)).toEqual([])
    }
  })
  it("marks the violation, and has the phase, faults and operation as slices", () => {
    expect(events.filter(({ name }) => name.startsWith("✗")).map(({ name, ts }) => [name, ts])).toEqual(
      ["reflector.listed", violation.id, `violation of ${violation.id}`].map((name) => [`✗ ${name}`, own.at(-1).ts]))
    expect(events.filter(({ thread }) => thread.startsWith("world "))
      .map(({ dur, name, thread }) => [thread, name.split(" ")[0], Math.round(dur / 1_000)])).toEqual([
      ["world phases", "safety", 11_129], ["world faults", "network.slow", 4_625],
      ["world faults (2)", "balancer.pin", 4_625], ["world operations", "pod.create", 2_625],
      ["world faults (3)", "process.crash", 0]])
  })
  it("reuses a free lane, ends a request with its process, and counts time from the first event", () => {
    const all = trace([0, "k", "1", "request.sent", sent("a")], [10, "k", "2", "request.sent", sent("b")],
      [20, "k", "1", "request.answered", { code: 201 }], [30, "k", "3", "request.sent", sent("c")],
      [40, "k", "2", "request.unreached"], [50, "machine/m", "k", "process.crashed", { process: "k" }],
      [90, "k", "x", "key.added"]).map((line) => ({ ...line, at_ms: line.at_ms + 1.8e12 }))
    expect(read(select(all)).filter(({ cat }) => cat === "requests").map(({ dur, name, thread, ts }) =>
      `${thread}: ${name} ${ts / 1_000}+${Math.round(dur / 1_000)}`)).toEqual(
      ["k requests: create pods a 0+20", "k requests (2): create pods b 10+30", "k requests: create pods c 30+20"])
  })
  it("shows a missed deadline as a slice to the end of the trace", () => {
    const all = trace([0, "k", "x", "key.added"], [5, "k", "x", "key.taken"], [90, "k", "y", "key.added"])
    expect(read(select(all, { mark: 1, violation: { ...violation, isDeadline: true } }))
      .filter(({ cat }) => cat === "violation").map(({ dur, ph, ts }) => [ph, ts, dur]))
      .toEqual([["X", 5_000, 85_010], ["i", 90_010, undefined]])
  })
})

describe("mermaid", () => {
  it("draws direct causes solid, causes through omitted events dashed, and the violation last", () => {
    const all = trace([0, "world", "1", "fault.injected", { fault: { type: "process.crash" } }, { chart: "run.fault" }],
      [1, "a", "x", "key.added", {}, { cause: 0 }], [2, "b", "y", "key.taken", {}, { cause: 1 }],
      [3, "c", "z", "key.done", {}, { cause: 2 }], [4, "a", "x", "key.done", {}, { cause: 3 }])
    expect(mermaid(select(all, { lines: all.toSpliced(3, 1), mark: 4,
      violation: { id: "p", says: "q", message: "r" } })))
      .toEqual(["sequenceDiagram", "  participant p0 as a", "  participant p1 as b",
        "  rect rgba(0, 120, 255, 0.25)", "    Note over p0: fault.injected (0, 0.000 s)<br/>process.crash", "  end",
        "  Note over p0: key.added (1, 0.001 s)<br/>x",
        "  p0->>p1: key.taken (2, 0.002 s)<br/>y", "  p1-->>p0: ✗ key.done (4, 0.004 s)<br/>x",
        "  rect rgba(255, 0, 0, 0.25)", "    Note over p0: ✗ Violation of p: q<br/>r", "  end"])
  })
  it("keeps users' text as text", () => {
    const text = "wrap: a;#35;<b>&%%{x}`$$\nend\u001b"
    const all = trace([0, text, text, "key.added"])
    const lines = mermaid(select(all, { violation: { id: text, says: text, message: text } }), [text])
    expect(lines).toHaveLength(7)
    for (const line of lines) expect(line.replace(/<br\/>|#\d+;/g, "")).not.toMatch(/[;#<>&%`$\p{Cc}]|as wrap:/u)
    const decode = (line) => line.replace(/#(\d+);/g, (_, code) => String.fromCodePoint(code))
    expect(decode(lines[1])).toBe("  participant p0 as wrap: a;#35;<b>&%%{x}`$$\\u000aend\\u001b")
    expect(decode(lines[2])).toContain("<br/>wrap: a;#35;<b>&%%{x}`$$ end\\u001b")
  })
  it("stays within Mermaid's size limit, keeps the marked event, and counts what it leaves out", () => {
    const text = mermaid(select(golden, { mark: 5 })).join("\n")
    expect(text.length).toBeLessThanOrEqual(diagram_max)
    expect(Number(/left out.*: (\d+)/.exec(text)[1]) + text.match(/\(\d+, [\d.]+ s\)/g).length).toBe(golden.length)
    expect(text).toMatch(/✗ \S+ \(5, [^]*\(595, /)
  })
})

describe("itf", () => {
  const all = trace([0, "a", "x", "key.added", {}, { state: "one" }],
    [1, "a", "y", "key.added", {}, { state: { power: { on: "idle" }, disk: "ok" } }],
    [2.5, "a", "x", "key.done", { from: "é", big: 1e21, share: 0.5, none: null, labels: { "#set": [true] } },
      { cause: 1 }])
  const follow = (line) => [{ ...line, state: line.state }]
  const instance = (entity, ...leaves) => [{ "#tup": ["a", "a.chart", entity] }, { "#set": leaves }]

  it("has a state for each event, with every variable and only ITF's values", () => {
    const { states, vars } = parse(itf(select(all), follow).lines())
    expect(states.map((state) => Object.keys(state))).toEqual(all.map(() => ["#meta", ...vars]))
    const y = instance("y", "power.on.idle", "disk.ok")
    expect(states.map(({ instances }) => instances["#map"]))
      .toEqual([[instance("x", "one")], [instance("x", "one"), y], [y]])
    expect(states[2]).toMatchObject({ at_ms: { "#bigint": "2" }, event: { name: "key.done", cause: { "#bigint": "1" },
      fields: { "#map": [["from", "é"], ["big", { "#bigint": `1${"0".repeat(21)}` }],
        ["share", { "#unserializable": "0.5" }], ["none", { "#unserializable": "null" }],
        ["labels", { "#map": [["#set", [true]]] }]] } } })
  })
  it("applies the events that are not selected, and knows its size beforehand", () => {
    const { bytes, lines } = itf(select(all, { lines: all.slice(1), mark: 2 }), follow)
    const document = parse(lines())
    expect(document.states.map(({ instances }) => instances["#map"].length)).toEqual([2, 1])
    expect(document["#meta"].markedState).toBe("1")
    expect(Math.abs(bytes - Buffer.byteLength(JSON.stringify(document.states)))).toBeLessThan(4)
  })
})
