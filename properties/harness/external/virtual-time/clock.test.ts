import { setTimeout } from "node:timers/promises"
import { expect, it } from "vitest"
import { VirtualClock } from "#harness/external/virtual-time/clock.ts"

it.each([0, 20])("finishes what work on the host has set off before it returns, after %i ms", async (host_ms) => {
  const order = []
  const clock = new VirtualClock(0, (error) => order.push(error))
  await clock.onHost(async () => {
    setImmediate(() => setImmediate(() => order.push("connection closed")))
    if (host_ms > 0) await setTimeout(host_ms)
  })
  order.push("returned")
  await clock.stop()
  expect(order).toEqual(["connection closed", "returned"])
})
