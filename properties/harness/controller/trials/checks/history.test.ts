import { expect, it } from "vitest"
import { historyViolations } from "#properties/harness/controller/trials/checks/history.ts"
import { StateTracker } from "#properties/harness/controller/trials/state.ts"

const withChild = ({ annotations, data }) => {
  const tracker = new StateTracker([])
  const object = { kind: "ConfigMap", metadata: { name: "a", namespace: "default", uid: "1", annotations }, data }
  tracker.onEvent({ event: { type: "object.created", resource: "configmaps", object } })
  tracker.onWritten("1", true)
  return { state: tracker.state, isFailing: false, isCutOff: false }
}

it.each([
  ["an annotation that stays", { annotations: { a: "old" } }, {}, "operator.nothing-retained"],
  [
    "an outdated annotation",
    { annotations: { a: "old" } },
    { annotations: { a: "new" } },
    "operator.history-independent"
  ],
  ["a missing annotation", {}, { annotations: { a: "new" } }, "operator.history-independent"],
  ["a key that stays", { data: { a: "old" } }, {}, "operator.history-independent"]
])("%s", (_, edited, created, id) => {
  const [intent, after] = [new Map(), withChild(edited)]
  const transition = {
    before: after,
    after,
    earlier: intent,
    intent,
    touched: [],
    ownerOf: () => {},
    unstable: new Set()
  }
  expect(historyViolations(transition, withChild(created), undefined)).toMatchObject([{ id }])
})
