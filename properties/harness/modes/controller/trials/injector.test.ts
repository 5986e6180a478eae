import { expect, it } from "vitest"
import { Injector } from "#harness/modes/controller/trials/injector.ts"

const nothing = async () => {}

it.each([
  ["the deposed process", false, ["operator.deposed-leader-stops"]],
  ["a process that has started since", true, []]
])("a late write of %s", async (_, hasExited, expected) => {
  const violated = []
  let now_ms = 0
  const injector = new Injector({ faults: [], workload: { quiet_ms: 0 } }, () => true)
  injector.stage = {
    busy: 0,
    clock: { now_ms: () => now_ms },
    cluster: { note: () => {} },
    controller: { leader: 0, leaseDuration_ms: 15_000, depose: async () => nothing },
    observer: {
      onWrite: () => ({ request: "patch configmaps a/b", nth: 1 }),
      hotLoopOf: () => {},
      onWritten: () => {}
    },
    scaling: { onWritten: () => {} },
    start: nothing,
    step: nothing,
    wait: nothing,
    violated: (violation) => violation && violated.push(violation.id)
  }
  await injector.perform([{ type: "lose-lease", step: 1 }])
  if (hasExited) injector.onExit("with code 1", 0)
  now_ms = 26_000
  const write = { verb: "patch", resource: "configmaps", namespace: "a", name: "b", patch: {} }
  await injector.onWrite(write, async () => ({ type: "unsent" }), 0)
  expect(violated).toEqual(expected)
})
