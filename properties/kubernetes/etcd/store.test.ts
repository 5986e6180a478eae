/** What a write without a response, and a compaction, allow a store; each with the nearest history that is wrong. */
import { expect, it } from "vitest"
import { checkHistory } from "#properties/kubernetes/etcd/store.ts"

const write = (expected, value, revision, key = "a") => ({
  type: "write",
  key,
  expected,
  value,
  revision,
  outcome: "ok"
})
const unanswered = (expected, value) => ({ ...write(expected, value, 0), outcome: "unknown" })
const get = (revision, ...items) => ({
  type: "read",
  key: "a",
  limit: 1,
  atRevision: 0,
  outcome: "ok",
  revision,
  items,
  count: items.length
})
const event = (revision, value, previous) => ({ type: "event", key: "a", revision, value, previous, isCreation: false })
const watch = { type: "watch", key: "a", start: 3 }
const compact = (revision) => ({ type: "compact", revision, outcome: "ok" })
const kill = { type: "process", change: "killed" }
const list = (revision, ...items) => ({ ...get(revision, ...items), end: "z", limit: 0 })
const v1 = { key: "a", value: "v1", revision: 2 }
const v2 = { key: "a", value: "v2", revision: 3 }

/** The entries follow each other, after the creation of v1. */
const violatedBy = (entries) => {
  const timed = [write(0, "v1", 2), ...entries].map((entry, index) => ({
    client: "c",
    began_ms: 2 * index,
    at_ms: 2 * index + 1,
    ...entry
  }))
  return checkHistory(timed)
    .filter(({ requirement, violations }) => requirement.source && violations.length > 0)
    .map(({ requirement }) => requirement.id)
}

it.each([
  {
    name: "an unanswered update may take effect late, but then stays",
    right: [unanswered(2, "v2"), get(2, v1), get(3, v2)],
    wrong: [unanswered(2, "v2"), get(3, v2), get(3, v1)],
    id: "store.read-matches-revision"
  },
  {
    name: "an unanswered deletion may take effect late, but then stays",
    right: [unanswered(2, null), get(3, v1), get(4)],
    wrong: [unanswered(2, null), get(3), get(4, v1)],
    id: "store.read-matches-revision"
  },
  {
    name: "it also stays if only a conflict has shown it",
    right: [unanswered(2, null), { ...write(2, "v2", 3), outcome: "conflict", current: null }, get(3)],
    wrong: [unanswered(2, null), { ...write(2, "v2", 3), outcome: "conflict", current: null }, get(3, v1)],
    id: "cluster.keys-linearizable"
  },
  {
    name: "an unanswered deletion allows a creation only if it names the current version",
    right: [write(2, "v2", 3), unanswered(3, null), write(0, "v3", 5)],
    wrong: [write(2, "v2", 3), unanswered(2, null), write(0, "v3", 5)],
    id: "store.write-conditional"
  },
  {
    name: "a watch owes an unanswered deletion that has taken effect",
    right: [
      watch,
      unanswered(2, null),
      write(0, "v2", 4),
      event(3, null, "v1"),
      { ...event(4, "v2", null), isCreation: true }
    ],
    wrong: [watch, unanswered(2, null), write(0, "v2", 4), { ...event(4, "v2", null), isCreation: true }],
    id: "etcd.watch-complete"
  },
  {
    name: "a kill may lose an unanswered write, unless a client has seen it",
    right: [unanswered(2, "v2"), kill, list(2, v1)],
    wrong: [unanswered(2, "v2"), get(3, v2), kill, list(2, v1)],
    id: "store.write-durable"
  },
  {
    name: "an event may lack a previous value only if that is compacted",
    right: [write(2, "v2", 3), compact(3), watch, event(3, "v2", null)],
    wrong: [write(2, "v2", 3), compact(2), watch, event(3, "v2", null)],
    id: "store.event-matches-change"
  },
  {
    name: "a watch of a compacted revision may end, but must not skip it",
    right: [write(2, "v2", 3), write(3, "v3", 4), compact(4), watch, { type: "canceled", compactRevision: 4 }],
    wrong: [write(2, "v2", 3), write(3, "v3", 4), compact(4), watch, event(4, "v3", "v2")],
    id: "store.compaction-reported"
  }
])("$name", ({ id, right, wrong }) => {
  expect(violatedBy(right)).toEqual([])
  expect(violatedBy(wrong)).toEqual([id])
})
