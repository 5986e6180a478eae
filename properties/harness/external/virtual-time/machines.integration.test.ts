/** Runs probe/ on two simulated machines, under the simulator's faults. */
import { rmSync } from "node:fs"
import { join } from "node:path"
import { Effect } from "effect"
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest"
import { World } from "#impl/sim/world.ts"
import type { Fault } from "#model/events/faults.ts"
import { packageFile } from "#harness/package-files.ts"
import { openMachines } from "#harness/external/virtual-time/machines.ts"
import { type Delays, setDelays } from "#harness/external/virtual-time/machines/machine-process.ts"
import { StandIn } from "#harness/run/stand-in.ts"
import { Simulation } from "#harness/external/virtual-time/simulation.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { GOFLAGS } from "#properties/testing/go.ts"

const directory = newDirectory()
const probe = join(directory, "probe")

beforeAll(async () => {
  vi.stubEnv("GOFLAGS", GOFLAGS)
  const built = await inProcess("build", packageFile("properties/harness/external/virtual-time/probe"), "-o", probe)
  expect(built).toEqual({ status: 0, stdout: `${probe}\n`, stderr: "" })
}, 600_000)
afterAll(() => {
  vi.unstubAllEnvs()
  rmSync(directory, { recursive: true })
})

interface Setting {
  /** The probe's arguments on the machines "a" and "b". The processes are "probe/a" and "probe/b". */
  readonly a: string
  readonly b?: string
  readonly faults?: ReadonlyArray<object>
  readonly seed?: number
  readonly until_ms?: number
  readonly delays?: Delays
}

/** Returns the output and the exits of each machine's process. */
const run = ({ a, b, delays, faults = [], seed = 1, until_ms = 200_000 }: Setting): Promise<Record<string, string[]>> =>
  Effect.gen(function* () {
    let failure: unknown
    const { signal } = new AbortController()
    const onFailure = (error: unknown): void => void (failure ??= error)
    const simulation = new Simulation({ seed, rbac: false, turn_max_ms: 10_000, signal, onFailure })
    const { clock } = simulation
    const world = new World({ seed })
    const advance = (): void => void world.run(clock.now_ms())
    const act = (task: () => void): void => {
      world.at(clock.now_ms(), task)
      advance()
    }
    clock.members.add({
      get due_ms() {
        return Math.ceil(world.kernel.nextTimer_us / 1_000)
      },
      turn: advance
    })
    const machines = yield* openMachines({ world, simulation, zero_ms: 0, act })
    const outputs: Record<string, string[]> = {}
    for (const [machine, words] of Object.entries(b === undefined ? { a } : { a, b })) {
      const output: Array<string> = (outputs[machine] = [])
      const standIn = new StandIn(`probe/${machine}`)
      world.addMachine({ name: machine, role: "control-plane", capacity: {}, labels: {} })
      world.addProcess({ name: standIn.name, machine, program: standIn.program })
      machines.place({
        standIn,
        command: [probe, "machine", ...words.split(" ")],
        onStart: (started) => delays && setDelays(started, delays),
        onLine: (text) => void output.push(text.replace(/\s+/g, " ").trim()),
        onExit: ({ how }) => {
          output.push(`exited ${how} in second ${Math.floor(clock.now_ms() / 1_000)}`)
          act(() => standIn.exit())
        }
      })
    }
    for (const [id, fault] of faults.entries()) world.inject({ id, ...fault } as Fault)
    world.start()
    advance()
    yield* Effect.promise(() => clock.until(() => failure !== undefined, until_ms).then(() => clock.stop()))
    expect(failure).toBeUndefined()
    return outputs
  }).pipe(Effect.scoped, Effect.runPromise)

const powerLoss = (machine: string, at_ms: number): object => ({
  type: "machine.powerLoss",
  machine,
  at_ms,
  duration_ms: 10
})

describe("the disk", () => {
  const found = (log: string, name: string): string =>
    `found data/copy=text data/link=text data/log=${log} data/${name}=text data/symlink=text`

  it("keeps everything if only the process is killed", async () => {
    const crash = { type: "process.crash", process: "probe/a", at_ms: 1_000, restart_ms: 10 }
    const { a } = await run({ a: "files", faults: [crash] })
    expect(a).toEqual(["found", "a sync takes time: true", found("onetwo", "renamed")])
  })

  it("keeps what was synced at a power loss, and what the seed chooses of the rest", async () => {
    const after = async (seed: number) => (await run({ a: "files", faults: [powerLoss("a", 1_000)], seed }))["a"]![2]
    const states = await Promise.all(Array.from({ length: 24 }, (_, seed) => after(seed)))
    const possible = ["one", "onetwo"].flatMap((log) => [found(log, "original"), found(log, "renamed")])
    expect(new Set(states)).toEqual(new Set(possible))
    expect(await after(5)).toBe(states[5])
  })

  it("knows what a process wrote in the turn of its exit", async () => {
    const { a } = await run({ a: "last-words", faults: [powerLoss("a", 5_000)] })
    expect(a).toEqual(["found", "exited with code 3 in second 0", "found file=last words", "found file=last words"])
  })

  it("fails while it is full", async () => {
    const full = { type: "disk.fail", machine: "a", state: "full", at_ms: 500, duration_ms: 1_000 }
    const { a } = await run({ a: "writes", faults: [full] })
    expect(a).toEqual(["<nil>", "write file: no space left on device", "<nil>"])
  })
})

describe("the network", () => {
  const start = ["[127.0.0.1/8 10.0.0.1/16] a", "dial tcp 10.0.0.2:8: connect: connection refused", "0 echo <nil>"]
  const call = (fault: object, until_ms?: number) =>
    run({ a: "call b", b: "echo", faults: [fault], ...(until_ms && { until_ms }) })

  it("holds bytes back during a partition", async () => {
    const partition = {
      type: "network.partition",
      from: ["a"],
      to: ["b"],
      oneWay: false,
      at_ms: 500,
      duration_ms: 3_000
    }
    const { a, b } = await call(partition, 10_000)
    expect(a!.slice(0, 4)).toEqual([...start, expect.stringMatching(/^[3-6] echo <nil>$/)])
    expect(b).toEqual(["from 10.0.0.1 to 10.0.0.2:7"])
  })

  it("ends a connection at once when its process is killed", async () => {
    const { a } = await call({ type: "process.crash", process: "probe/b", at_ms: 500, restart_ms: 10 })
    expect(a).toEqual([...start, "1 EOF"])
  })

  it("leaves it to the keep-alive to notice a power loss", async () => {
    const { a } = await call({ ...powerLoss("b", 500), duration_ms: 100_000 })
    expect(a).toEqual([...start, "45 EOF"])
  })

  it("gets no response from a paused process", async () => {
    const { a } = await call({ type: "process.pause", process: "probe/b", at_ms: 500, duration_ms: 5_000 }, 6_000)
    expect(a).toEqual([...start, "5 echo <nil>"])
  })
})

describe("a process", () => {
  const restart = { type: "process.restart", process: "probe/a", at_ms: 1_000, restart_ms: 10 }

  it("gets SIGTERM, and the time to handle it", async () => {
    expect(await run({ a: "graceful", faults: [restart] })).toEqual({
      a: ["terminated", "exited with code 0 in second 3"]
    })
    expect(await run({ a: "idle", faults: [restart] })).toEqual({ a: ["exited by SIGTERM in second 1"] })
  })

  it("has the clocks of its machine", async () => {
    const jump = { type: "clock.jump", machine: "a", at_ms: 1_000, by_ms: 60_000 }
    const slow = { type: "clock.rate", machine: "b", at_ms: 0, rate: 0.5, duration_ms: 100_000 }
    const setting = { a: "clock", b: "clock", faults: [jump, slow] }
    expect(await run({ ...setting, until_ms: 19_000 })).toEqual({ a: ["00:01:10"], b: [] })
    expect(await run({ ...setting, until_ms: 21_000 })).toEqual({ a: ["00:01:10"], b: ["00:00:10"] })
  })

  it("loses updates between two locks only with delays, and then as the seed decides", async () => {
    const delays = { odds: 10, longest_ms: 8 }
    expect(await run({ a: "race" })).toEqual({ a: ["100"] })
    const { a } = await run({ a: "race", delays })
    expect(Number(a![0])).toBeLessThan(100)
    expect(await run({ a: "race", delays })).toEqual({ a })
  })
})
