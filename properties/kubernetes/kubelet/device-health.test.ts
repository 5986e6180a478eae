import { expect, it } from "vitest"
import { Monitors } from "#harness/checks/monitors.ts"
import { devices } from "#properties/kubernetes/kubelet/devices.ts"
import { Commits, lined } from "#properties/testing/history.ts"

it.each([
  ["process.started", "kubelet.slice-lists-healthy-devices"],
  ["process.crashed", undefined]
])("a slice that lacks a repaired device after the kubelet's %s violates %s", (type, id) => {
  const spec = { driver: "d", nodeName: "n", pool: { name: "n" } }
  const monitors = new Monitors(devices)
  monitors.onEvent(
    lined([
      [0, "machine/n", { type: "process.started", process: "kubelet/n" }],
      new Commits().put(0, "resourceslices", { kind: "ResourceSlice", metadata: { name: "s", uid: "s" }, spec }),
      [1, "machine/n", { type, process: "kubelet/n" }],
      [2, "machine/n", { type: "device.repaired", driver: "d", name: "gpu-0" }]
    ])
  )
  expect(monitors.overdue(3_600_000, 0, "healed")?.id).toBe(id)
})
