import { expect, it, onTestFinished, vi } from "vitest"
import { Bmc } from "#impl/hardware/bmc.ts"
import { FaultLog } from "#properties/framework/history/fault-log.ts"
import { judging } from "#harness/options/checks.ts"
import { readSavedInput, runInputOf } from "#harness/saved/stored.ts"
import { run } from "#harness/run.ts"
import { lined } from "#properties/testing/history.ts"

it("a kernel's hang interrupts until its own machine is reset, and no longer", () => {
  const fault = { id: 1, type: "kernel.hang", machine: "cp-0" }
  const ofMachine = (at_ms, type, machine = "cp-0") => [at_ms, `machine/${machine}`, { type }, machine]
  const ended_ms = (...events) => {
    const log = new FaultLog({ seq: Infinity, revision: Infinity })
    const given = [
      [0, "world", { type: "fault.injected", fault }],
      [10, "world", { type: "fault.ended", fault }]
    ]
    for (const line of lined([...given, ...events].toSorted(([a], [b]) => a - b))) log.onEvent(line)
    return log.ended_ms(log.all[0])
  }
  const hung = ofMachine(0, "machine.hung")
  expect(ended_ms(hung, ofMachine(200, "machine.reset", "cp-1"))).toBe(Infinity)
  expect(ended_ms(hung, ofMachine(200, "machine.reset"))).toBe(200)
  expect(ended_ms(hung, ofMachine(100, "machine.powerLost"))).toBe(100)
  expect(ended_ms(hung, ofMachine(5, "machine.reset"))).toBe(10)
  expect(ended_ms(ofMachine(0, "machine.hung", "cp-1"))).toBe(10)
})

it("a run fails if the BMC never resets a hung machine", () => {
  const ignored = vi.spyOn(Bmc.prototype, "requestReset").mockImplementation(() => {})
  onTestFinished(() => ignored.mockRestore())
  const file = "traces/regressions/hang-outlasts-its-fault.json"
  const { broken } = run(runInputOf(readSavedInput(file).input, file), judging().options)
  expect(broken?.id).toBe("cluster.core-available")
})
