import { expect, it } from "vitest"
import { checkHistory } from "#properties/kubernetes/etcd/store.ts"
import { eventMatchesChange } from "#properties/kubernetes/etcd/store/watches.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"

/** Revision N writes the value vN. */
const write = (revision, began_ms, at_ms) => ({
  type: "write",
  client: "client",
  key: "a",
  expected: revision === 2 ? 0 : revision - 1,
  value: `v${revision}`,
  outcome: "ok",
  revision,
  began_ms,
  at_ms
})
const event = (revision, at_ms, previous) => ({
  type: "event",
  key: "a",
  revision,
  value: `v${revision}`,
  isCreation: false,
  previous,
  at_ms
})

// The times of the watch, of revision 3 and of its event are from a run of etcd 3.6.8.
const writes = [write(2, 751.1, 753.8), write(3, 944.7, 955.5), write(4, 956, 957), write(5, 960, 961)]

/** Each argument has the previous values that one watch received with the revisions 3, 4 and 5. */
const checked = (...watches) => {
  const entries = watches.flatMap(([first, second, third], index) =>
    [
      { type: "watch", key: "a", start: 3, at_ms: 943.3 },
      event(3, 957.9, first),
      event(4, 958, second),
      event(5, 962, third)
    ].map((entry) => ({ ...entry, client: `watch ${index}` }))
  )
  const [{ exempted, violations }] = checkHistory([...writes, ...entries], [eventMatchesChange])
  return {
    exempted: exempted.map(({ name }) => name),
    violatedAt: violations.map(({ entries }) => entries[0].revision)
  }
}

const complete = ["v2", "v3", "v4"]
const raced = [null, "v3", "v4"]

it("a watch may begin without the previous values of the writes that met its opening", () => {
  expect(checked(complete)).toEqual({ exempted: [], violatedAt: [] })
  expect(checked(raced)).toEqual({ exempted: ["previous-value-at-watch-start"], violatedAt: [] })
  expect(checked([null, null, "v4"]).violatedAt).toEqual([])
  expect(checked(raced, raced, complete).violatedAt).toEqual([])
})

it.each([
  { name: "the write began after the first event arrived", watches: [[null, null, null], complete], at: [5] },
  { name: "an earlier event had its previous value", watches: [["v2", null, "v4"]], at: [4] },
  { name: "the previous value is wrong", watches: [["v1", "v3", "v4"]], at: [3] },
  { name: "every watch begins without one", watches: [raced, raced], at: [3, 3] },
  { name: "the store never sends one", watches: [[null, null, null]], at: [3, 4, 5] }
])("an event violates the requirement if $name", ({ at, watches }) => {
  expectNearMiss("previous-value-at-watch-start", checked(...watches).violatedAt).toEqual(at)
})
