import { describe, expect, it } from "vitest"
import type { Line } from "#model/events.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { always, eventually, leadsTo, sometimes, type Obligation } from "#properties/framework/property.ts"

const line = (seq: number, at_ms: number, type: "process.started" | "process.stopped", process: string): Line => ({
  seq, at_ms, clock_ms: at_ms, actor: "machine/m", chart: "hardware.process", entity: process,
  event: type === "process.started" ? { type, process, incarnation: 1 } : { type, process }, state: "s"
})

const once = always("test.starts-once", "a process starts once", [1], () => {
  const seen = new Set<string>()
  return ({ event }) => {
    if (event.type !== "process.started") return undefined
    if (seen.has(event.process)) return `${event.process} again`
    seen.add(event.process)
    return undefined
  }
}, ["process.started"])

const stops = (inCore?: true) => leadsTo("test.starts-stops", "what starts stops", [2], () => {
  const open = new Map<string, Obligation>()
  return {
    line: ({ event, at_ms }) => {
      if (event.type === "process.started") open.set(event.process,
        { entity: event.process, since_ms: at_ms, within_ms: 100 })
      if (event.type === "process.stopped") open.delete(event.process)
    },
    open: () => open.values()
  }
}, ["process."], inCore)

const hasOpen = (monitors) => [...monitors.pending(0, 0, "healed")].length > 0

describe("monitors", () => {
  it("report a violation with its event, once", () => {
    const monitors = new Monitors([once])
    expect(monitors.onEvent([line(0, 1, "process.started", "a"), line(1, 2, "process.stopped", "a")])).toEqual([])
    expect(monitors.onEvent([line(2, 3, "process.started", "a"), line(3, 4, "process.started", "a")])).toMatchObject([{
      kind: "safety", says: "a process starts once", invariants: [1], message: "a again", at_ms: 3, line: { seq: 2 }
    }])
    expect(monitors.onEvent([line(4, 5, "process.started", "a")])).toEqual([])
  })

  it("report the earliest violation first, then in the order of the properties", () => {
    const never = (name: string, hears?: ReadonlyArray<string>) => always(name, name, [], () => () => "no", hears)
    const monitors = new Monitors([
      never("nothing stops", ["process.stopped"]), never("nothing happens"), never("nothing is", ["process."]),
      never("no")
    ])
    const said = monitors.onEvent([line(0, 1, "process.started", "a"), line(1, 2, "process.stopped", "a")])
    expect(said.map(({ id, line: { seq } }) => [id, seq])).toEqual([
      ["nothing happens", 0], ["nothing is", 0], ["no", 0], ["nothing stops", 1]
    ])
  })

  it("says which monitor failed, and at which line", () => {
    const fails = always("test.can-count", "it can count", [], () => ({ seq }) => {
      if (seq === 1) throw new Error("two?")
      return undefined
    })
    const [broken] = new Monitors([fails]).onEvent([0, 1, 2].map((seq) => line(seq, seq, "process.started", "a")))
    expect(broken).toMatchObject({ kind: "crash", id: "plimsoll.monitor-threw", line: { seq: 1 } })
    expect(broken!.message).toContain("test.can-count: Error: two?")
  })

  it("counts an obligation from the later of its premise and the healing", () => {
    const monitors = new Monitors([stops()])
    monitors.onEvent([line(0, 10, "process.started", "a")])
    expect([hasOpen(monitors), monitors.overdue(499, 400, "healed")]).toEqual([true, undefined])
    expect(monitors.overdue(500, 400, "healed")).toMatchObject({ kind: "liveness", says: "what starts stops" })
    monitors.onEvent([line(1, 450, "process.stopped", "a")])
    expect([hasOpen(monitors), monitors.overdue(900, 400, "healed")]).toEqual([false, undefined])
  })

  it("check in the core phase only the properties that apply there", () => {
    for (const [property, found] of [[stops(), false], [stops(true), true]] as const) {
      const monitors = new Monitors([property])
      monitors.onEvent([line(0, 10, "process.started", "a")])
      expect(monitors.overdue(900, 400, "core") !== undefined).toBe(found)
    }
  })

  it("check at quiescence, and remember what was reached", () => {
    let text: string | undefined = "not yet"
    const monitors = new Monitors([
      eventually("test.calm", "calm", [112], () => ({ line: () => {}, holds: () => text })),
      sometimes("test.something-stops", "something stops", () => ({ event }) => event.type === "process.stopped")
    ])
    expect(monitors.firstViolationAtQuiescence(5))
      .toMatchObject({ kind: "liveness", says: "calm", message: "not yet" })
    text = undefined
    expect(monitors.firstViolationAtQuiescence(6)).toBeUndefined()
    monitors.onEvent([line(0, 1, "process.started", "a")])
    expect([...monitors.reached]).toEqual([])
    monitors.onEvent([line(1, 2, "process.stopped", "a")])
    expect([...monitors.reached]).toEqual(["test.something-stops"])
  })
})
