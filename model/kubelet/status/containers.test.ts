import { expect, it } from "vitest"
import { containerRules } from "#model/kubelet/status/containers.ts"

it("only a startup probe may mark an instance as started after its exit, and never as ready", () => {
  const holds = (container, fields = {}) => {
    const pod = { spec: { containers: [{ name: "main", ...container }] } }
    const exited = { name: "main", containerID: "c", started: true, ready: false, state: { terminated: {} } }
    return containerRules.reportsReadiness.holds({ pod }, { status: { containerStatuses: [{ ...exited, ...fields }] } })
  }
  const probed = { startupProbe: {} }
  expect(holds(probed)).toBe(true)
  expect(holds({})).toBe(false)
  expect(holds(probed, { ready: true })).toBe(false)
  expect(holds(probed, { containerID: undefined, state: { waiting: {} } })).toBe(false)
})
