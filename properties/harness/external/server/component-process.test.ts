import { expect, it } from "vitest"
import type { Line } from "#model/events.ts"
import { RelayState } from "#harness/external/server/component-process.ts"

it.each([
  ["external/kubectl", "kube-scheduler", true],
  ["external/kubectl", "kube-controller-manager", false],
  ["external/kube-scheduler", "kube-scheduler", false]
])("after %s has written the Lease %s, the scheduler may exit: %s", (writer, name, mayExit) => {
  const state = new RelayState("external/scheduler")
  state.onEvent({ event: { type: "object.updated", key: `/registry/leases/kube-system/${name}`, writer } } as Line)
  expect(state.mayExit).toBe(mayExit)
})
