/** The initial observation of a segment must not be newer than the changes that follow it. */
import { expect, it } from "vitest"
import { Segmenter } from "#harness/recordings/read/segments.ts"
import type { Observation } from "#harness/recordings/read/observations.ts"

const placed = { at_ms: 0, where: "" }
const object = (name: string, revision: number) =>
  ({ metadata: { name, uid: name, resourceVersion: String(revision) } })
const listed = (resource: string, revision: number, ...objects: Array<ReturnType<typeof object>>): Observation =>
  ({ ...placed, what: "listed", resource, revision, objects })
const updated = (resource: string, revision: number): Observation =>
  ({ ...placed, what: "change", type: "updated", resource, revision, object: object(resource, revision) })

/** The events of Leases in the last segment. */
const lastSegment = (...all: ReadonlyArray<Observation>): ReadonlyArray<string> => {
  let events: Array<string> = []
  const segments = new Segmenter({
    begin: () => { events = [] }, end: () => {}, forget: () => {}, disturbed: () => {},
    line: ({ event }: any) => {
      if (event.resource !== "leases") return
      events.push(`${event.type} ${event.object.metadata.resourceVersion} at ${event.revision}`)
    }
  })
  for (const heard of all) segments.onEvent(heard)
  segments.end()
  return events
}
const leases = listed("leases", 7, object("leases", 5))

it.each<readonly [string, ReadonlyArray<Observation>]>([
  ["has the revision of another resource's list", [leases, listed("pods", 8)]],
  ["has that revision, and follows an Event", [leases, listed("events", 1), listed("pods", 8), updated("events", 2)]]
])("a change that %s belongs to the initial observation", (_, before) => {
  expect(lastSegment(...before, updated("leases", 8), updated("leases", 9)))
    .toEqual(["object.seen 8 at 8", "object.updated 9 at 9"])
})

it("a change that arrives too late belongs to the next initial observation", () => {
  const late: Observation = { ...placed, what: "straggled", why: "late" }
  expect(lastSegment(leases, listed("pods", 7), updated("pods", 9), late, updated("leases", 8), updated("leases", 10)))
    .toEqual(["object.seen 8 at 9", "object.updated 10 at 10"])
})
