/** The failures that a scheduler reports are compared with its client's events. */
import { describe, expect, it } from "vitest"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"
import { properties } from "#properties/kubernetes/scheduler.ts"

const property = named(properties,
  "scheduler.reported-failure-matches-request")
const says = (event: object, entity = "u"): Given => [1, "scheduler/0", event, entity]
const asks = (verb: string, name: string, end: object): ReadonlyArray<Given> =>
  [says({ type: "request.sent", verb, resource: "pods", key: `default/${name}` }, "1.1"), says(end, "1.1")]
const answered = (code: number): object => ({ type: "request.answered", code })
const unknown = { type: "request.outcomeUnknown", reason: "timeout" }

describe("a preemption", () => {
  const fails = (meanwhile: ReadonlyArray<Given>, before: ReadonlyArray<Given> = []): string | undefined =>
    broken(property, [new Commits().put(0, "pods", podOf("victim", "v")), ...before,
      says({ type: "preemption.began", pod: "default/urgent", victims: ["v"] }), ...meanwhile,
      says({ type: "preemption.ended", hasFailed: true })])
  it("may fail if one of its requests failed", () => {
    for (const lines of [asks("delete", "victim", answered(500)), asks("patch", "nominee", unknown),
      [says({ type: "request.unreached" }, "1.1")]]) expect(fails(lines)).toBeUndefined()
  })
  it("may not fail without a cause, for a victim that is gone, or for other requests", () => {
    for (const lines of [[], asks("delete", "victim", answered(404)), asks("patch", "urgent", answered(409)),
      asks("create", "other", unknown)]) expect(fails(lines)).toContain("no request failed")
    expect(fails([], asks("delete", "victim", unknown))).toContain("no request failed")
  })
})

it("a rejected binding is not reported as having an unknown outcome", () => {
  const ends = (end: object): string | undefined => broken(property, [...asks("create", "earlier", unknown),
    says({ type: "podBinding.began" }), ...asks("create", "p", end),
    says({ type: "podBinding.failed", reason: "unknown" })])
  expect(ends(unknown)).toBeUndefined()
  expect(ends(answered(409))).toContain("every request got a response")
})

it("a binding may have an unknown outcome after a read without a response, but not after any other", () => {
  const ends = (found: object): string | undefined => broken(property, [says({ type: "podBinding.began" }),
    says({ type: "liveRead.ended", ...found }, "1.1"), says({ type: "podBinding.failed", reason: "unknown" })])
  expect(ends({})).toBeUndefined()
  expect(ends({ uid: "claim", revision: 5 })).toContain("every request got a response")
  expect(ends({ code: 404 })).toContain("every request got a response")
})
