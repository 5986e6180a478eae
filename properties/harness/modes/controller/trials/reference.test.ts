import { expect, it } from "vitest"
import { enumerated } from "#harness/modes/controller/trials/enumeration.ts"
import { Reference } from "#harness/modes/controller/trials/reference.ts"
import { StateTracker } from "#harness/modes/controller/trials/state.ts"

const stateOf = (...objects) => {
  const tracker = new StateTracker(["node-a1", "node-b1"])
  for (const [i, { metadata, ...rest }] of objects.entries()) {
    tracker.onEvent({ event: { type: "object.created", resource: "widgets.example.com",
      object: { ...rest, metadata: { namespace: "default", uid: `${i}`, ...metadata } } } })
  }
  return tracker.state
}
const widget = (name, rest = {}, metadata = {}) => ({ metadata: { name, ...metadata }, ...rest })
const generated = (suffix) => widget(`w-${suffix}`, {}, { generateName: "w-" })
const record = (state, rest = {}) =>
  ({ state, writes: [], conditional: [], deletions: new Map(), changed: [], watched: [], nodes: [], holdsLease: false,
    reads: new Map(), ...rest })
const referenceOf = (first, second = first) => new Reference([record(stateOf(...first))], [record(stateOf(...second))])

it.each([
  ["operator.nothing-created-twice", [widget("a", { size: 1 }), generated("bbbbb"), generated("ccccc")]],
  ["operator.nothing-leaked", [widget("a", { size: 1 }), generated("bbbbb"), widget("b")]],
  ["operator.end-state-matches", [widget("a", { size: 2 }), generated("bbbbb")]],
  ["operator.end-state-matches", [generated("bbbbb")]],
  ["operator.finalizer-removed", [widget("a", { size: 1 }), generated("bbbbb"),
    widget("b", {}, { deletionTimestamp: "2026-01-01T00:00:00Z", finalizers: ["example.com/held"] })]],
  [undefined, [generated("bbbbb"), generated("ccccc")]],
  [undefined, [generated("bbbbb"), widget("a", { size: 1 })]]
])("names a difference %s", (id, objects) => {
  expect(referenceOf([widget("a", { size: 1 }), generated("xxxxx")]).differenceAt(0, stateOf(...objects))?.id).toBe(id)
})

it("gives the object and the field of a difference, and no value of a Secret", () => {
  const secret = (password) => widget("db", { kind: "Secret", data: { password } })
  const found = referenceOf([secret("canary-1")]).differenceAt(0, stateOf(secret("canary-2")))
  expect(found).toMatchObject({ objects: [{ kind: "Secret", name: "db" }], field: "data.password" })
  expect(found.message).not.toContain("canary")
})

it("ignores times, nodes, addresses and the order of lists", () => {
  const status = (at, node, ip, list) => [widget("a", { status: { at, node, ip, list } })]
  expect(referenceOf(status("2026-01-01T00:00:00Z", "node-a1", "10.0.0.1", [1, 2]))
    .differenceAt(0, stateOf(...status("2027-02-02T01:01:01Z", "node-b1", "10.2.0.9", [2, 1])))).toBeUndefined()
})

it("leaves out only what differs between the reference trials, and counts objects whose names differ", () => {
  const objects = (word, size = 1) => [widget("a", { password: word, size }), widget(`token-${word}`)]
  const reference = referenceOf(objects("x"), objects("y"))
  expect([...reference.unstable]).toEqual(["widgets.example.com default/a password"])
  expect(reference.differenceAt(0, stateOf(...objects("z")))).toBeUndefined()
  expect(reference.differenceAt(0, stateOf(...objects("z", 2))).message)
    .toBe('widgets.example.com default/a size is "2", and "1" without faults')
  expect(reference.differenceAt(0, stateOf(...objects("z"), widget("token-q"))).id)
    .toBe("operator.nothing-created-twice")
})

it("ignores a count of failed attempts in a status, but no other count", () => {
  const differenceWith = (status) => referenceOf([widget("a")]).differenceAt(0, stateOf(widget("a", { status })))?.field
  expect([{ failureCount: 1 }, { sync: { retries: 2 } }, { memberCount: 1 }].map(differenceWith))
    .toEqual([undefined, undefined, "status.memberCount"])
})

it("compares only the true conditions of a status if a server hinders the controller", () => {
  const ready = { conditions: [{ type: "Ready", status: "True" }] }
  const differenceWith = (isCutOff, status) => {
    const records = [record(stateOf(widget("a", { status: ready })), { isCutOff })]
    return new Reference(records, records).differenceAt(0, stateOf(widget("a", { status })))?.field
  }
  expect([true, false].map((isCutOff) => differenceWith(isCutOff, { ...ready, value: "not found" })))
    .toEqual([undefined, "status.value"])
  expect(differenceWith(true, {})).toBe("status.conditions.Ready")
})

it("takes a false condition as absent, but not a true one", () => {
  const withStatus = (status) => [widget("a", { status: { conditions: [{ type: "Suspended", status }] } })]
  expect(["False", "True"].map((one) => referenceOf(withStatus(one)).differenceAt(0, stateOf(widget("a")))?.id))
    .toEqual([undefined, "operator.end-state-matches"])
})

it("reports a deletion that the reference did not make", () => {
  const [reference, key] = [referenceOf([widget("a")]), "widgets.example.com default/a"]
  expect([0, 1].map((times) => reference.extraDeletionAt(0, new Map([[key, times]]))?.id))
    .toEqual([undefined, "operator.no-extra-deletion"])
})

it("aims faults at the writes of both reference trials, creations first", () => {
  const writes = ["update widgets/status default/a", "create secrets default/a"]
  const faults = enumerated({ steps: [], initial: [], application: { objects: [] } },
    new Reference([record([], { writes: [...writes, "patch pods default/once"] })], [record([], { writes })]))
  expect(faults.filter(({ type }) => type === "crash").map(({ request }) => request)).toEqual(writes.toReversed())
  expect(faults.flatMap(({ code }) => code ?? [])).not.toContain(409)
  expect(faults.slice(0, 4).map(({ type }) => type)).toEqual(["crash", "lose-answer", "stale-write", "refuse"])
})

it("aims at a creation with a random suffix, and has a takeover only with a second replica", () => {
  const trial = (names, identity) => [[], names.map((name) => `create secrets default/${name}`)]
    .map((writes) => record([], { writes, identity, holdsLease: true }))
  const aimsOf = (type, identity) => enumerated({ steps: [{ type: "patch" }], initial: [], virtual: {} },
    new Reference(trial(["a-b", "c-xqz", "only-here"], "one"), trial(["a-b", "c-kfw"], identity)))
    .filter((fault) => fault.type === type).map(({ request }) => request.split("/")[1])
  expect(aimsOf("crash", "one")).toEqual(["c-???", "a-b"])
  expect([aimsOf("takeover", "two"), aimsOf("takeover", "one")]).toEqual([["c-???", "a-b"], []])
})

it("does not merge a step into one with a bad spec", () => {
  const workload = { steps: [{ type: "patch" }, { type: "patch" }], initial: [] }
  const typesFor = (phase) => {
    const records = [record([]), record([]), record(stateOf(widget("a", { status: { phase } })))]
    return enumerated(workload, new Reference(records, records)).map(({ type }) => type)
  }
  expect(typesFor("Ready")).toContain("merge-steps")
  expect(typesFor("Failed")).not.toContain("merge-steps")
})

it("leaves out only the object that varies, and knows when no child is compared", () => {
  const secrets = ["a", "b"].map((name) => widget(name, { kind: "Secret" }))
  const records = [record(stateOf(...secrets))]
  const reference = new Reference(records, records, [{ kind: "Secret", key: "default/a" }])
  expect(secrets.map((kept) => reference.differenceAt(0, stateOf(kept))?.id))
    .toEqual(["operator.end-state-matches", undefined])
  const children = [record(stateOf(secrets[0]).map((entry) => ({ ...entry, isCreated: true })))]
  expect([children, [record([])]].map((other) => new Reference(children, other).comparesNoChild)).toEqual([false, true])
})
