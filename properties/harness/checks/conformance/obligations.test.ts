import { expect, it } from "vitest"
import { Obligations } from "#harness/checks/conformance/obligations.ts"

it("a pause postpones the deadlines of its own process, and hides no other", () => {
  const obligations = new Obligations()
  for (const [actor, due_ms] of [["a", 10], ["b", 20]]) {
    obligations.owe({ actor, due_ms, type: "t", entity: "e", chart: "c", within_ms: due_ms, since: 0, open: true })
  }
  obligations.pause("a", 0)
  obligations.resume("a", 15)
  expect([21, 22, 26, 99].map((at_ms) => obligations.overdue(at_ms)?.actor)).toEqual(["b", undefined, "a", undefined])
})
