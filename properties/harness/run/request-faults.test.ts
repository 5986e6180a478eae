import { describe, expect, it } from "vitest"
import { judging } from "#harness/options/checks.ts"
import { simplerFault } from "#harness/generate/faults.ts"
import { withRequestFaults } from "#harness/generate/request-faults.ts"
import { run } from "#harness/run.ts"
import { smallRun } from "#properties/testing/small-run.ts"

const { options } = judging()
/** Runs a ReplicaSet of two pods with the fault. Returns the events from its injection on. */
const after = (fields) => {
  const lines = []
  const fault = { type: "request.fail", id: 7, at_ms: 0, nth: 1, duration_ms: 0, ...fields }
  const { broken, verdict } = run(smallRun([fault]), { ...options, record: (line) => lines.push(line) })
  expect([verdict, broken?.message]).toEqual(["held", undefined])
  const index = lines.findIndex(({ event }) => event.type === "fault.injected")
  const rest = index < 0 ? [] : lines.slice(index)
  const sent = lines[rest[0]?.cause]
  return {
    rest, injected: rest[0],
    own: rest.filter(({ actor, chart, entity }) =>
      chart === "client.request" && actor === sent?.actor && entity === sent.entity),
    created: lines.filter(({ event }) => event.type === "object.created" && event.resource === "pods")
  }
}
const creation = { process: "controller-manager", verb: "create", resource: "pods" }

describe("a fault on a client's request", () => {
  it.each([
    ["error", [{ type: "request.answered", code: 500 }]],
    ["throttled", [{ type: "request.postponed", code: 429 }, { type: "request.sent" }, { code: 201 }]],
    ["timeout", [{ type: "request.outcomeUnknown", reason: "server timeout" }]],
    ["lost", [{ type: "request.outcomeUnknown", reason: "timeout" }]]
  ])("%s", (outcome, events) => {
    const { created, injected, own } = after({ ...creation, outcome })
    expect(injected.event.fault).toMatchObject({ process: "controller-manager/0", at_ms: injected.at_ms })
    expect(own.map(({ event }) => event)).toMatchObject(events)
    expect(created[0].seq < own[0].seq).toBe(outcome === "timeout" || outcome === "lost")
  })
  it("refused: is never sent, for as long as the fault lasts", () => {
    const { created, injected, rest } = after({ ...creation, outcome: "refused", duration_ms: 3_000 })
    expect(rest.filter(({ event }) => event.type === "request.unreached").length).toBeGreaterThan(1)
    expect(created[0].at_ms).toBeGreaterThanOrEqual(injected.at_ms + 3_000)
  })
  it("stall: holds the nth request only, and drops it when the client gives up", () => {
    const held = after({ ...creation, outcome: "stall", nth: 2, duration_ms: 4_000 })
    expect(held.created.map(({ at_ms }) => Math.floor((at_ms - held.injected.at_ms + 500) / 1_000))).toEqual([0, 4])
    const dropped = after({ ...creation, outcome: "stall", duration_ms: 65_000 })
    expect([dropped.own[0].event.reason, dropped.created.length]).toEqual(["timeout", 2])
  })
  it("conflict: follows a write of another client", () => {
    const { own, rest } = after({ process: "controller-manager", resource: "replicasets/status", outcome: "conflict" })
    expect(own[0].event).toMatchObject({ code: 409, reason: "Conflict" })
    expect(rest.find(({ event }) => event.type === "object.updated" && event.resource === "replicasets")
      .event.object.metadata.annotations).toHaveProperty(["example.com/touched"])
  })
  it("on a watch delays the informer", () => {
    const { injected } = after({ process: "scheduler", verb: "watch", outcome: "error" })
    expect(injected.event.fault).toMatchObject({ process: "scheduler/0", verb: "watch", resource: expect.any(String) })
  })
  it("has no event if the request is never sent", () => {
    expect(after({ ...creation, nth: 3, outcome: "error" }).injected).toBeUndefined()
  })
})

it.each([["error", 500], ["timeout", undefined]])("an API server's request to etcd: %s", (outcome, code) => {
  const { created, rest } = after({ ...creation, process: "api-server", outcome })
  const end = rest.find(({ actor, event }) => actor === "controller-manager/0" && /^request\.(ans|out)/.test(event.type)
    && event.code !== 200)
  expect([end.event.code, created[0].seq < end.seq]).toEqual([code, outcome === "timeout"])
})

it("generated faults wait for requests that the operations cause, and shrink to one failed request", () => {
  const faults = Array.from({ length: 30 }, (_, seed) => withRequestFaults({ ...smallRun([]), seed }).faults).flat()
  const resources = new Set(faults.flatMap(({ resource }) => resource?.split("/")[0] ?? []))
  expect([...resources].filter((one) => !["pods", "replicasets", "nodes", "leases"].includes(one))).toEqual([])
  expect(resources).toContain("replicasets")
  const fault = { ...creation, type: "request.fail", id: 1, at_ms: 0, nth: 3, outcome: "lost", duration_ms: 500 }
  expect(simplerFault(fault)).toMatchObject([{ duration_ms: 0 }, { nth: 1 }, { outcome: "error" }])
})
