import { Readable } from "node:stream"
import { expect, it } from "vitest"
import { readinessOf } from "#harness/modes/judge/record/readiness.ts"

const waitsFor = async (answerAt) => {
  let waits = 0
  const get = async () => {
    const code = answerAt(waits)
    if (typeof code === "string") throw Object.assign(new Error(code), { code })
    return { code, body: Readable.from([]) }
  }
  const untilReady = readinessOf({ get }, new AbortController().signal, { wait: async () => void waits++ })
  await Promise.all([untilReady(), untilReady()])
  return waits
}

it("waits while a server refuses connections, has no roles yet, or is not ready", async () => {
  expect(await waitsFor((index) => ["ECONNREFUSED", 403, 500, 200][index])).toBe(3)
})

it("does not wait for wrong credentials, and not forever for a server that hides its readiness", async () => {
  expect([await waitsFor(() => 401), await waitsFor(() => 403)]).toEqual([0, 60])
})
