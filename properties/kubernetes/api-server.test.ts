/** The machine's events, not the API server's own, determine when it was told to stop. */
import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/api-server.ts"
import { broken, type Given, lined, named } from "#properties/testing/history.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { Outcomes } from "#properties/testing/outcomes.ts"
import { History } from "#properties/framework/history.ts"
import type { LeadsTo } from "#properties/framework/property.ts"

it("an API server that does not report SIGTERM must still stop serving", () => {
  const property = named(properties, "api-server.no-requests-after-shutdown")
  const signal: Given = [1_000, "machine/cp-0", { type: "process.terminating", process: "api-server/0" }]
  const reads = (at_ms: number): Given => [at_ms, "api-server/0", { type: "read.requested", resource: "pods" }]
  expect(broken(property, [signal, reads(1_000)])).toBeUndefined()
  expect(broken(property, [signal, reads(1_001)])).toContain("began read.requested")
  expect(broken(property, [signal, [2_000, "api-server/0", { type: "apiServer.started" }], reads(3_000)]))
    .toBeUndefined()
})

it("after SIGTERM an API server may begin only a write that was unanswered before", () => {
  const property = named(properties, "api-server.no-requests-after-shutdown")
  const deletion = { verb: "delete", resource: "widgets.example.com" }
  const sent = (at_ms, key) => [at_ms, "user/0", { type: "request.sent", ...deletion, key }, "1.1"]
  const answered = [500, "user/0", { type: "request.answered", code: 404 }, "1.1"]
  const signal = [1_000, "machine/cp-0", { type: "process.terminating", process: "api-server/0" }]
  const key = "/registry/widgets.example.com/default/a"
  const begins = [2_000, "api-server/0", { type: "write.requested", ...deletion, key }]
  expect(broken(property, [sent(0, "default/a"), signal, begins])).toBeUndefined()
  expect(broken(property, [signal, sent(1_500, "default/a"), begins])).toContain("after SIGTERM")
  expect(broken(property, [sent(0, "default/b"), signal, begins])).toContain("after SIGTERM")
  expect(broken(property, [sent(0, "default/a"), answered, signal, begins])).toContain("after SIGTERM")
})

it("a list after SIGTERM is exempt only for a custom resource", () => {
  const listing = (resource) => new Outcomes()
    .event(1_000, "machine/cp-0", { type: "process.terminating", process: "api-server/0" })
    .event(2_000, "api-server/0", { type: "read.requested", resource })
    .check("api-server.no-requests-after-shutdown")
  expect(listing("widgets.example.com")).toBe("unknown-arrival")
  expectNearMiss("unknown-arrival", listing("customresourcedefinitions")).toContain("after SIGTERM")
})

it("an API server must become ready until its machine signals it to stop, whatever it reports", () => {
  const property = properties.find(({ id }) => id === "api-server.becomes-ready") as LeadsTo
  const owes = (...then: ReadonlyArray<Given>): boolean => {
    const { line, open } = property.make(new History(), () => {})
    for (const one of lined([[0, "api-server/0", { type: "apiServer.started" }], ...then])) line?.(one)
    return [...open()].length > 0
  }
  expect(owes([1, "api-server/0", { type: "apiServer.draining" }])).toBe(true)
  expect(owes([1, "api-server/0", { type: "apiServer.becameReady" }])).toBe(false)
  const signal = { type: "process.terminating", process: "api-server/0" }
  expect(owes([1, "machine/cp-0", signal, "api-server/0"])).toBe(false)
})
