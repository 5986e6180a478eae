/** Checks for how long unsatisfied expectations and rejected creations postpone a ReplicaSet's deadline. */
import { expect, it } from "vitest"
import { properties } from "#properties/controllers/replica-set.ts"
import { History } from "#properties/history.ts"
import type { LeadsTo } from "#properties/property.ts"
import { Commits, type Given, lined } from "#properties/testing/history.ts"

const property = properties.find(({ id }) => id === "replica-set.desired-count-reached") as LeadsTo
const metadata = { name: "web", namespace: "default", uid: "s" }
const set = { kind: "ReplicaSet", metadata, spec: { replicas: 1 }, status: {} }
const emits = (at_ms: number, type: string): Given =>
  [at_ms, "controller-manager/0", { type, creates: 1, deletes: 0 }, "replicaset:default/web"]

/** Until when the exemption postpones the deadline at 100 s. `polls` also reads the obligations after every event. */
const postponedUntil = (name: string, given: ReadonlyArray<Given>, polls = false): number | undefined => {
  const history = new History()
  const { line: onEvent, open } = property.make(history)
  for (const line of lined([...given, emits(100_000, "key.added")])) {
    history.onEvent(line)
    onEvent!(line)
    if (polls) Array.from(open())
  }
  return [...open()][0]?.exempt?.find(({ exemption }) => exemption.name === name)?.until_ms
}

it("expectations postpone the deadline only if they stay unsatisfied for longer than a sync", () => {
  const after = (...given: ReadonlyArray<Given>) => postponedUntil("unsatisfied-expectations",
    [new Commits().put(0, "replicasets", set), emits(1_000, "expectations.set"), ...given])
  expect(after(emits(2_000, "expectations.met"))).toBe(-Infinity)
  expect(after(emits(50_000, "expectations.met"))).toBe(50_000)
  expect(after([60_000, "machine/0", { type: "process.crashed", process: "controller-manager/0" }])).toBe(60_000)
  expect(after()).toBe(100_000)
})

it.each([false, true])("the deadline starts again when quota is freed (polled: %s)", (polls) => {
  const commits = new Commits()
  const quota = (pods: string) => ({ kind: "ResourceQuota", metadata: { ...metadata, uid: "q" }, spec: {},
    status: { hard: { pods: "1" }, used: { pods } } })
  const full = [commits.put(0, "resourcequotas", quota("1")), commits.put(0, "replicasets", set)]
  expect(postponedUntil("creation-rejected", full, polls)).toBe(Infinity)
  expect(postponedUntil("creation-rejected", [...full, commits.put(40_000, "resourcequotas", quota("0"))], polls))
    .toBe(40_000)
})
