import { expect, it } from "vitest"
import { refText } from "#properties/framework/object-ref.ts"
import { historyViolations } from "#harness/modes/controller/trials/checks/history.ts"
import { StateTracker } from "#harness/modes/controller/trials/state.ts"

const withObject = ({ annotations, data, isCreated = true }) => {
  const tracker = new StateTracker([])
  const object = { kind: "ConfigMap", metadata: { name: "a", namespace: "default", uid: "1", annotations }, data }
  tracker.onEvent({ event: { type: "object.created", resource: "configmaps", object } })
  tracker.onWritten("1", isCreated)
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
  [
    "an annotation that stays on an object that is no child",
    { annotations: { a: "old" }, isCreated: false },
    { isCreated: false },
    "operator.history-independent"
  ],
  ["a missing annotation", {}, { annotations: { a: "new" } }, "operator.history-independent"],
  ["a key that stays", { data: { a: "old" } }, {}, "operator.history-independent"]
])("%s", (_, edited, created, id) => {
  const after = withObject(edited)
  const intent = new Map(edited.isCreated === false ? [[refText(after.state[0].ref), {}]] : [])
  const transition = {
    before: after,
    after,
    earlier: intent,
    intent,
    touched: [],
    ownerOf: () => {},
    unstable: new Set()
  }
  expect(historyViolations(transition, withObject(created), undefined)).toMatchObject([{ id }])
})
