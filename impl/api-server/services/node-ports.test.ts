import { Effect } from "effect"
import { expect, it } from "vitest"
import type { Base } from "#impl/api-server/base.ts"
import { NodePorts, type RangeAllocation } from "#impl/api-server/services/node-ports.ts"
import { ApiFailed, internalError } from "#impl/api-server/status.ts"
import type { Decision } from "#impl/api-server/storage.ts"

/** A store whose writes may get lost. */
const store = (data: ReadonlyArray<number>) => {
  let stored = { apiVersion: "v1", kind: "RangeAllocation", metadata: { uid: "1", resourceVersion: "1" }, data } as
    unknown as RangeAllocation
  const state = { isLosing: false }
  const storage = {
    find: () => Effect.succeed(stored),
    change: (_of: string, _in: string, _name: string, _uid: undefined, decide: (existing: unknown) => Decision) =>
      Effect.suspend(() => {
        const decision = decide(stored)
        if (state.isLosing) return Effect.fail(new ApiFailed({ status: internalError("request timed out") }))
        if (decision.type === "write") stored = decision.object as unknown as RangeAllocation
        return Effect.void
      })
  }
  const context = { storage, parts: { portsInUse: (_remembered: unknown, stored: unknown) => stored } }
  return { ports: new NodePorts(context as unknown as Base), state }
}

it("an allocation is read again even when it is empty, because a write that timed out may still commit", () => {
  const { ports, state } = store([30_000])
  Effect.runSync(ports.read(0))
  state.isLosing = true
  Effect.runSync(ports.free([30_000], 0))
  expect(ports.mayHaveAllocations).toBe(true)
  state.isLosing = false
  Effect.runSync(ports.free([30_000], 0))
  Effect.runSync(ports.read(0))
  expect(ports.mayHaveAllocations).toBe(true)
})
