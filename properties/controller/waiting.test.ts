/** Checks the extra time allowed before a key's next sync. */
import { describe, expect, it } from "vitest"
import type { Line } from "#model/events.ts"
import { Waiting } from "#properties/controller/waiting.ts"

const after = (...events: ReadonlyArray<object>): number => {
  const waiting = new Waiting("replicaset")
  for (const event of events) {
    waiting.line({ actor: "controller-manager/0", entity: "replicaset:default/web", at_ms: 0, event } as Line)
  }
  return waiting.backOff_ms("default/web")
}
const stale = { type: "sync.stale" }
const due = { type: "retry.due" }
const postponed = (failures: number) => ({ type: "retry.postponed", failures })

describe("a controller that synced on a stale cache", () => {
  it("waits as long as after any other failure", () => {
    expect(after(stale, postponed(11))).toBe(5_120)
    expect(after(stale, postponed(20))).toBe(1_000_000)
  })
  it("waits even longer when something else fails next", () => {
    expect(after(stale, postponed(11), due, postponed(12))).toBe(10_240)
  })
  it("stops waiting after a successful sync", () => {
    expect(after(stale, postponed(11), due, { type: "retry.forgotten" })).toBe(0)
    expect(after(postponed(11))).toBe(0)
  })
})
