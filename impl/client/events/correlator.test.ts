import { expect, it } from "vitest"
import { Correlator } from "#impl/client/events/correlator.ts"

const occurrence = (message) => ({ source: { component: "a" }, type: "Normal", reason: "R", message,
  involvedObject: { apiVersion: "v1", kind: "Node", name: "n", uid: "1" } })

it("combines the tenth different message and all later ones, until the reason pauses for ten minutes", () => {
  const correlator = new Correlator(0)
  const events = Array.from({ length: 12 }, (_, i) => correlator.correlate(occurrence(`m${i}`), 1_000))
  expect(new Set(events.map(({ metadata }) => metadata.name)).size).toBe(10)
  expect(events[8]).toMatchObject({ message: "m8", count: 1, metadata: { namespace: "default" } })
  expect(events[11]).toMatchObject({ message: "(combined from similar events): m11", count: 3 })
  expect(correlator.correlate(occurrence("m12"), 602_000).message).toBe("m12")
})

it("writes 25 at once and then one in five minutes, which counts those in between", () => {
  const correlator = new Correlator(0)
  const events = Array.from({ length: 30 }, () => correlator.correlate(occurrence("m"), 0))
  expect(events.filter(Boolean)).toHaveLength(25)
  expect(correlator.correlate(occurrence("m"), 300_000)).toMatchObject({
    metadata: events[0].metadata, count: 31,
    firstTimestamp: "1970-01-01T00:00:00Z", lastTimestamp: "1970-01-01T00:05:00Z"
  })
})
