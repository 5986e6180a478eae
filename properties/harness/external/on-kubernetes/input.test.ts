import { rmSync } from "node:fs"
import { expect, it, onTestFinished, vi } from "vitest"
import { generateWholeRun } from "#harness/generate.ts"
import { gpus } from "#harness/generate/sessions/devices.ts"
import { commandsFor } from "#harness/external/on-kubernetes/commands.ts"
import { boot_ms, onKubernetes, whyNotPlayable } from "#harness/external/on-kubernetes/input.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"

const given = { ...generateWholeRun(1, 0), operations: [], faults: [], coreFaults: [] }
const withFault = (fault: object) => ({ ...given, faults: [{ id: 1, at_ms: 1_000, ...fault }] })

it("a fault comes after the boot and reaches the real process, however often the input is adapted", () => {
  const input = onKubernetes(withFault({ type: "process.crash", process: "scheduler/0", restart_ms: 1 }))
  expect(input.faults).toMatchObject([{ at_ms: 1_000 + boot_ms, process: "external/scheduler" }])
  expect(onKubernetes(input)).toEqual(input)
})

it("an input is not playable if Kubernetes cannot have one of its faults", () => {
  expect(whyNotPlayable(withFault({ type: "watch.hold", process: "scheduler/0" }))).toBeUndefined()
  expect(whyNotPlayable(withFault({ type: "watch.hold", process: "api-server/0" }))).toContain("watch.hold")
  expect(whyNotPlayable(withFault({ type: "disk.lose", machine: "cp-0" }))).toContain("loses its disk")
})

it("an input with devices is not playable, because pods that wait for ever would confirm any finding", () => {
  const workers = given.topology.workers.map((worker) => ({ ...worker, devices: gpus(1) }))
  expect(whyNotPlayable({ ...given, topology: { ...given.topology, workers } })).toContain("devices")
})

it("a user's controller runs beside a controller manager that leaves it out", () => {
  const kubernetes = { label: "", directory: "/built", commands: { "job-controller": ["./mine"] } }
  const { commands, moreControllers } = commandsFor(kubernetes, onKubernetes(given).topology)
  expect(moreControllers).toEqual(["./mine"])
  expect(commands[1]).toEqual(expect.arrayContaining(["--controllers=*,-job-controller", "--leader-elect=false"]))
})

it("without Go, --confirm says so before it checks anything", async () => {
  const out = newDirectory()
  vi.stubEnv("PATH", out)
  onTestFinished(() => {
    vi.unstubAllEnvs()
    rmSync(out, { recursive: true })
  })
  const { status, stderr } = await inProcess("check", "--confirm", "--out", out)
  expect([status, stderr]).toEqual([64, expect.stringContaining("builds the real Kubernetes with Go")])
})
