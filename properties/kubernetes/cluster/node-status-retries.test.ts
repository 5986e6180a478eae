import { expect, it } from "vitest"
import { Outcomes } from "#properties/testing/outcomes.ts"

const repeated = ({ actor = "external/controller-manager", code = 500, period_ms = 50, verb = "patch" }) => {
  const outcomes = new Outcomes({ isExternal: true })
  const request = { type: "request.sent", verb, resource: "nodes", subresource: "status", key: "a" }
  for (let id = 1; id <= 2_000; id++) {
    outcomes.event(id * period_ms, actor, request, `1.${id}`)
    outcomes.event(id * period_ms, actor, { type: "request.answered", code }, `1.${id}`)
  }
  return outcomes.check("cluster.no-hot-loop")
}

it("the attach-detach controller may retry a failed patch of a Node's status 20 times a second", () => {
  expect(repeated({})).toBe("held")
})

it.each([{ period_ms: 10 }, { code: 200 }, { code: 422 }, { verb: "update" }, { actor: "controller-manager/0" }])(
  "with %j that is a hot loop",
  (difference) => expect(repeated(difference)).toContain("more than 60 times a minute")
)
