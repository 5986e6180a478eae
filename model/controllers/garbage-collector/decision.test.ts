import { expect, it } from "vitest"
import {
  type Dependent,
  type Owner,
  specification,
  type View,
  type Write
} from "#model/controllers/garbage-collector/decision.ts"
import { stateCondition, unmetBy } from "#model/specification.ts"

const owner = (state: Owner["state"]): Owner => ({ uid: state, name: state, state, awaitsObject: state === "waiting" })
const dependent = (more: Partial<Dependent> = {}): Dependent => ({
  name: "d",
  isBlocking: true,
  isWaiting: false,
  isHeld: false,
  ...more
})
const viewOf = (
  states: ReadonlyArray<Owner["state"]>,
  dependents: ReadonlyArray<Dependent> = [],
  finalizer?: string
): View => {
  const deletion = finalizer === undefined ? {} : { deletionTimestamp: "2026-01-01T00:00:00Z", finalizers: [finalizer] }
  return { object: { metadata: { uid: "u", ...deletion } } as never, owners: states.map(owner), dependents }
}
const deletion: Write = { type: "object.deleted", isInForeground: false }
const finalizing = (...finalizers: ReadonlyArray<string>): Write => ({ type: "finalizers.removed", finalizers })
const foreground = "foregroundDeletion"

it.each<readonly [string, View, Write, string?]>([
  ["deletes an object whose owners are gone", viewOf(["gone"]), deletion],
  ["keeps one with a live owner", viewOf(["gone", "staying"]), deletion, stateCondition],
  ["keeps one with an unknown owner", viewOf(["gone", "unknown"]), deletion, stateCondition],
  ["passes a foreground deletion on", viewOf(["waiting"], [dependent()]), deletion, "followsOwner"],
  ["removes a dangling reference", viewOf(["gone", "staying"]), { type: "owners.removed", uids: ["gone"] }],
  [
    "keeps a live reference",
    viewOf(["gone", "staying"]),
    { type: "owners.removed", uids: ["staying"] },
    "keepsLiveOwners"
  ],
  ["breaks a cycle", viewOf(["waiting"], [dependent({ isWaiting: true })]), { type: "owners.unblocked" }],
  ["unblocks nothing else", viewOf(["waiting"], [dependent()]), { type: "owners.unblocked" }, "mayBeInCycle"],
  [
    "orphans only on request",
    viewOf([], [dependent()], foreground),
    { type: "dependent.orphaned", uids: ["u"] },
    "isOrphaning"
  ],
  [
    "does not wait for a non-blocking dependent",
    viewOf([], [dependent({ isBlocking: false })], foreground),
    finalizing(foreground)
  ],
  ["waits for a blocking one", viewOf([], [dependent()], foreground), finalizing(foreground), "followsDependents"],
  [
    "orphans every dependent first",
    viewOf([], [dependent({ isBlocking: false })], "orphan"),
    finalizing("orphan"),
    "followsDependents"
  ],
  ["keeps other finalizers", viewOf([], [], "orphan"), finalizing("orphan", "example.com/keep"), "keepsOtherFinalizers"]
])("the collector %s", (_, view, write, unmet) => {
  expect(unmetBy(specification.chart, view, write)[0]?.condition).toBe(unmet)
})

it("the collector owes a finalization unless a blocking dependent is held", () => {
  const due = (isHeld: boolean) =>
    [...specification.due(viewOf([], [dependent({ isHeld })], foreground))].map(({ name }) => name)
  expect([due(false), due(true)]).toEqual([["finalization"], []])
})
