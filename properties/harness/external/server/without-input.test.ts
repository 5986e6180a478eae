import { expect, it } from "vitest"
import { withExternalProcesses } from "#harness/external/server/without-input.ts"
import { smallRun } from "#properties/testing/small-run.ts"

it("a trigger moves to the relay, unless its run already had the external process", () => {
  const upon = { actor: "controller-manager/0", event: "reflector.reported", nth: 1, delay_ms: 0 }
  const fault = { type: "process.crash", id: 1, at_ms: 14_000, process: "kubelet/worker-1", restart_ms: 100, upon }
  const adapted = withExternalProcesses(smallRun([fault]), "controller-manager", "virtual")
  expect(adapted.faults).toMatchObject([{ upon: { actor: "external/controller-manager", event: "request.sent" } }])
  const played = { ...adapted, faults: [fault] }
  expect(withExternalProcesses(played, "controller-manager", "virtual")).toEqual(played)
})
