import { expect, it } from "vitest"
import { containersReady } from "#model/kubelet/status/conditions.ts"

it.each([
  ["ContainerStatusUnknown", "ContainersNotReady"],
  ["Error", "PodFailed"]
])("a Failed pod whose container ended with %s may be unready with the reason %s", (reason, expected) => {
  const status = {
    phase: "Failed",
    conditions: [{ type: "ContainersReady", status: "False", reason: "ContainersNotReady" }],
    containerStatuses: [{ name: "main", containerID: "c", state: { terminated: { exitCode: 137, reason } } }]
  }
  expect(containersReady({ containers: [{ name: "main" }] }, status).reason).toBe(expected)
})
