import { expect, it } from "vitest"
import { Examination } from "#harness/modes/controller/trials/examination.ts"
import { StateTracker } from "#harness/modes/controller/trials/state.ts"

const widget = (name) => ({ apiVersion: "example.com/v1", kind: "Widget", metadata: { name, namespace: "default" } })

/** The controller stores an item at `path` when the widgets are created, and keeps it when Widget a is deleted. */
const violationsWith = (names, path) => {
  const tracker = new StateTracker([])
  const stage = {
    observer: { tracker, lastProgress_ms: 0, timedWrites: [] },
    contacts: { beginStep: () => {} },
    log: { beginStep: () => {}, hasErrorSince: () => false, hasOwnErrorSince: () => false },
    requests: { beginStep: () => {}, isFailingSince: () => false, violations: () => [] },
    workload: { initial: [] },
    waitingForServer: []
  }
  const examination = new Examination(stage, { isQuick: true, unstable: new Set() }, async () => {})
  examination.begin({ type: "apply", objects: names.map(widget) })
  tracker.onOutside({ host: "example.com", name: path, uid: path, content: { size: 1 } })
  examination.begin({ type: "delete", target: { kind: "Widget", namespace: "default", name: "a" } })
  return examination.violations().map(({ id }) => id)
}

it.each([
  [["a"], "items/17", ["operator.children-deleted"]],
  [["a", "b"], "items/a", ["operator.children-deleted"]],
  [["a", "b"], "items/b", []],
  [["a", "b"], "items/17", []]
])("with the widgets %j, the outside item %s gives %j after the deletion of a", (names, path, ids) => {
  expect(violationsWith(names, path)).toEqual(ids)
})
