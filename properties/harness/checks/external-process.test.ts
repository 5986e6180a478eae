import { expect, it } from "vitest"
import { ExternalProcess } from "#harness/checks/external-process.ts"
import { lined } from "#properties/testing/history.ts"

it.each([
  ["external/controller-manager", undefined],
  ["kubelet/worker-1", 1_000]
])("after a held watch of %s during the boot, the process runs since %s", (target, since_ms) => {
  const process = new ExternalProcess("controller-manager")
  const lines = lined([
    [0, "world", { type: "run.started", replaced: "controller-manager" }],
    [1_000, "world", { type: "operator.started" }],
    [2_000, "world", { type: "fault.injected", fault: { id: 1, type: "watch.hold", process: target } }]
  ])
  for (const line of lines) process.translate(line)
  expect(process.runsSince_ms).toBe(since_ms)
})
