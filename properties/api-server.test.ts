/** That an API server is to stop is its machine's word. */
import { expect, it } from "vitest"
import { properties } from "#properties/api-server.ts"
import { broken, type Given, named } from "#properties/hand-made.ts"

it("an API server that keeps a signal to itself is held to it all the same", () => {
  const promise = named(properties, "an API server that was told to stop begins no read and no write")
  const signal: Given = [1_000, "machine/cp-0", { type: "process.terminating", process: "api-server/0" }]
  const reads = (at_ms: number): Given => [at_ms, "api-server/0", { type: "read.requested" }]
  expect(broken(promise, [signal, reads(1_000)])).toBeUndefined()
  expect(broken(promise, [signal, reads(1_001)])).toContain("began read.requested")
  expect(broken(promise, [signal, [2_000, "api-server/0", { type: "apiServer.started" }], reads(3_000)]))
    .toBeUndefined()
})
