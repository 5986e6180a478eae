/** Compares what the autoscaler reports about a scale-up with the cloud's own events. */
import { describe, expect, it } from "vitest"
import { properties } from "#properties/controllers/node-group.ts"
import { broken, type Given, named } from "#properties/testing/history.ts"

const actor = "cloud-controller-manager/0"
const cloud: ReadonlyArray<Given> = [
  [0, "run", { type: "run.started", cloud: { groups: [{ name: "pool", size_min: 0, size_max: 5 }] } }],
  [0, "cloud", { type: "instanceGroup.joined", size: 1 }, "pool"]
]
const asked = (size: number, at_ms = 1): Given => [at_ms, actor, { type: "nodeGroup.asked", size, by: 0 }, "pool"]
const resized = (size: number): Given => [1, "cloud", { type: "instanceGroup.resized", size }, "pool"]
const accepted: Given = [1, actor, { type: "nodeGroup.accepted" }, "pool"]
const failed = (reason: string, at_ms = 1): Given => [at_ms, actor, { type: "nodeGroup.failed", reason }, "pool"]
const trouble = (type: string): Given =>
  [1, "world", { type, fault: { type: "cloud.trouble", id: 1, trouble: "throttling" } }]
const requested: Given = [1, "cloud", { type: "instance.requested", name: "n", group: "pool" }, "i-1"]
const ofProcess = (at_ms: number, type: string): Given => [at_ms, actor, { type, process: actor }]

describe("a scale-up request", () => {
  const property = named(properties,
    "node-group.reported-size-matches-cloud")
  const play = (...lines: ReadonlyArray<Given>) => broken(property, [...cloud, ...lines])

  it("is for the size that the group gets", () => {
    expect(play(asked(2), resized(2), accepted)).toBeUndefined()
    expect(play(asked(1), accepted)).toBeUndefined()
    expect(play(asked(2), accepted)).toContain("never had the requested size")
    for (const why of [play(resized(2)), play(asked(2), resized(3)), play(asked(1), accepted, resized(1))]) {
      expect(why).toContain("no autoscaler reported that request")
    }
  })
  it("may take effect once after its sender has timed out or exited", () => {
    for (const end of [failed("unknown"), ofProcess(1, "process.crashed")]) {
      const late = [trouble("fault.injected"), asked(2), end, resized(2)]
      expect(play(...late)).toBeUndefined()
      expect(play(...late, resized(2))).toContain("no autoscaler reported that request")
    }
  })
  it("is reported as rejected only for a reason that the cloud can have given", () => {
    const [began, ended] = [trouble("fault.injected"), trouble("fault.ended")]
    expect(play(began, asked(2), ended, failed("Throttling"))).toBeUndefined()
    expect(play(asked(2), resized(2), asked(1), failed("InvalidSize"))).toBeUndefined()
    for (const why of [play(began, ended, asked(2), failed("Throttling")), play(asked(2), failed("unknown")),
      play(began, asked(2), failed("InternalError")), play(asked(2), failed("InvalidSize"))]) {
      expect(why).toContain("no cloud event shows")
    }
  })
  it("fails later only if a machine recently failed to be created", () => {
    const notCreated: ReadonlyArray<Given> = [requested, [1, "cloud", { type: "instance.failed" }, "i-1"]]
    expect(play(...notCreated, failed("no machine came", 10_000))).toBeUndefined()
    for (const why of [play(failed("no machine came")), play(...notCreated, failed("no machine came", 600_000)),
      play(...notCreated, failed("Throttling"))]) expect(why).toContain("no cloud event shows")
  })
})

it("a scale-up times out only while it is pending", () => {
  const property = named(properties, "node-group.decisions-justified")
  const after = (...lines: ReadonlyArray<Given>) => broken(property, [accepted, ...lines, failed("timeout", 600_000)])
  expect(after()).toBeUndefined()
  for (const type of ["nodeGroup.completed", "cloudManager.led"]) {
    expect(after([2, actor, { type }, "pool"])).toContain("failed for")
  }
})

it("a process's pause does not exempt its successor", () => {
  const property = named(properties, "node-group.no-duplicate-scale-up")
  const after = (type: string) => broken(property,
    [...cloud, requested, ofProcess(2, "process.paused"), ofProcess(100_000, type), asked(3, 101_000)])
  expect(after("process.resumed")).toBeUndefined()
  expect(after("process.started")).toContain("with 1 pending")
})
