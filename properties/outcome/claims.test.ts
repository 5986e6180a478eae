import { expect, it } from "vitest"
import { Monitors } from "#harness/checks/monitors.ts"
import { counted } from "#properties/cases/objects.ts"
import * as claim from "#properties/cases/outcomes.ts"
import { outcomeProperties } from "#properties/outcome.ts"
import { matches } from "#properties/outcome/pattern.ts"
import { Commits, lined, podOf } from "#properties/testing/history.ts"

it.each([
  [{ a: null }, {}, { a: false }],
  [{ a: 0 }, {}, { a: 1 }],
  [{ a: {} }, { a: "x" }, {}],
  [[1, 2], [2, 3, 1], [1]],
  [{ $only: [{ $min: 1 }, 2] }, [2, 1], [2, 1, 1]],
  [{ $only: [] }, undefined, [1]],
  [{ $not: [1] }, [2], [1, 2]],
  [{ $oneOf: [1, null] }, undefined, 2],
  [{ $min: 2, $max: 3 }, 3, 4],
  [{ $contains: "b-" }, "web-1", "b1"],
  [{ $startsWith: "web-" }, "web-1", "db-1"]
])("the pattern %j matches %j, and not %j", (pattern, matching, other) => {
  expect([matches(matching, pattern), matches(other, pattern)]).toEqual([true, false])
})

/** The case's change is at 1 s. Its only pod exists from 10 s to 20 s after that. */
const checked = (outcome, topic = "default", result = "ok") => {
  const commits = new Commits()
  const pod = podOf("p", "u")
  const operation = {
    type: "api.session",
    topic,
    steps: [],
    outcome: { change_ms: 1_000, ends: [], timeline: [], ...outcome }
  }
  const monitors = new Monitors(outcomeProperties)
  const [broken = monitors.firstViolationAtQuiescence(60_000)] = monitors.onEvent(
    lined([
      [0, "user/0", { type: "operation.invoked", operation }],
      [1_000, "user/0", { type: "operation.completed", operation, outcome: result }],
      commits.put(11_000, "pods", pod),
      commits.drop(21_000, "pods", pod),
      [60_000, "harness", { type: "phase.began", phase: "healed", frozen: [] }]
    ])
  )
  return { id: broken?.id, cases: monitors.cases }
}
const one = counted("pods", 1)

it.each([
  ["early", claim.firstBetween(9_000, 30_000, one), claim.firstBetween(11_000, 30_000, one)],
  ["late", claim.firstBetween(5_000, 11_000, one), claim.firstBetween(5_000, 9_000, one)],
  [
    "too short",
    claim.throughout(one, { from_ms: 11_000, until_ms: 19_000 }),
    claim.throughout(one, { from_ms: 11_000 })
  ],
  [
    "forbidden between events",
    claim.never(one, { from_ms: 21_000 }),
    claim.never(one, { from_ms: 14_000, until_ms: 15_000 })
  ]
])("a state that is %s violates the timeline", (_, met, unmet) => {
  expect([met, unmet].map((timeline) => checked({ timeline }).id)).toEqual([undefined, "case.timeline-followed"])
})

it("a period without length is checked at the change", () => {
  const idOf = (counts) => checked({ timeline: claim.never(counts, { until_ms: 0 }) }).id
  expect([idOf(one), idOf(counted("pods", 0))]).toEqual([undefined, "case.timeline-followed"])
})

it("an end state counts the present objects of its own case, unless it says otherwise", () => {
  const ever = claim.withDeleted(one)
  const met = [checked({ ends: claim.createdSince(ever) }), checked({ ends: claim.clusterWide(ever) }, "other")]
  const unmet = [checked({ ends: one }), checked({ ends: claim.createdBefore(ever) }), checked({ ends: ever }, "other")]
  expect(new Set(met.map(({ id }) => id))).toEqual(new Set([undefined]))
  expect(new Set(unmet.map(({ id }) => id))).toEqual(new Set(["case.end-state-reached"]))
})

it("a fault removes a deadline, but not the state that had it", () => {
  const afterFault = (counts) =>
    checked({ timeline: claim.withoutDeadlines(claim.firstBetween(5_000, 9_000, counts)) }).id
  expect([afterFault(one), afterFault(counted("pods", 2))]).toEqual([undefined, "case.end-state-reached"])
})

it("a known defect exempts only the claim that names it, and is counted", () => {
  const known = claim.unlessDefect("scaling-to-zero-forgotten", one)
  expect(checked({ ends: known })).toMatchObject({
    id: undefined,
    cases: { "case.end-state-reached": { exempted: { "scaling-to-zero-forgotten": 1 } } }
  })
  expect(checked({ ends: [...known, ...one] }).id).toBe("case.end-state-reached")
})

it("a known defect exempts no claim unless the run shows its cause", () => {
  const known = claim.unlessDefect("terminating-slice-awaited", one)
  expect(checked({ ends: known }).id).toBe("case.end-state-reached")
  expect(checked({ timeline: claim.sometime(known, { until_ms: 5_000 }) }).id).toBe("case.timeline-followed")
})

it("a program is not blamed for the outcome of a case whose own request has failed", () => {
  const ids = ["ok", "NotFound"].map((result) => checked({ ends: one }, "default", result).id)
  expect(ids).toEqual(["case.end-state-reached", undefined])
})
