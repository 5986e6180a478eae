/** `check --without kubelet` with the real kubelet. It needs Go, and Linux with unprivileged user namespaces. */
import { globSync, readFileSync, rmSync } from "node:fs"
import { basename, join } from "node:path"
import { Effect } from "effect"
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest"
import { sessionRun } from "#harness/generate/session-run.ts"
import { earlierInstanceReported } from "#properties/known-defects/earlier-instance-reported.ts"
import { failedThenSucceeded } from "#properties/known-defects/failed-then-succeeded.ts"
import { lastStateRepeated } from "#properties/known-defects/last-state-repeated.ts"
import { mirrorOfRejectedPod } from "#properties/known-defects/mirror-of-rejected-pod.ts"
import { orphanUnmounted } from "#properties/known-defects/orphan-unmounted.ts"
import { orphanedPredecessor } from "#properties/known-defects/orphaned-predecessor.ts"
import { readinessProbeSkipped } from "#properties/known-defects/readiness-probe-skipped.ts"
import { terminalPhaseReverted } from "#properties/known-defects/terminal-phase-reverted.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { GOFLAGS } from "#properties/testing/go.ts"
import { cells } from "#properties/testing/wait-matrix.ts"
import { Player } from "#harness/modes/component/player.ts"
import { adapterFor, buildAdapter } from "#harness/external/adapter-program.ts"
import { decodeRegression, ExpectedEvents } from "#traces/regression.ts"

const directory = newDirectory()
/** The first test builds the adapter. */
const timeout = 1_800_000

beforeAll(() => void vi.stubEnv("GOFLAGS", GOFLAGS))
afterAll(() => {
  vi.unstubAllEnvs()
  rmSync(directory, { recursive: true })
})

const check = async (name: string, ...words: Array<string>) => {
  const common = ["--jobs=1", "--shrink-seconds=0", "--spec-url=https://example.com/spec", "--json"]
  const out = join(directory, name)
  const { status, stderr, stdout } = await inProcess("check", "--without=kubelet", ...common, "--out", out, ...words)
  expect(stdout, stderr).not.toBe("")
  return { status, ...JSON.parse(stdout) }
}

it("a short campaign holds, repeats exactly, and exercises the kubelet's claims", { timeout }, async () => {
  const { replaced, runs, status } = await check("campaign", "--seed=1", "--runs=3", "--no-examples", "--self-check")
  expect([status, runs.length]).toEqual([0, 3])
  const exercised = replaced.properties.filter(({ verdict }) => verdict === "held")
  expect(exercised.length).toBeGreaterThan(40)
})

it("a scenario shows a defect that only the real kubelet has, and replays without it", { timeout }, async () => {
  const { runs, status } = await check("defect", "-f", "examples/known-defects/startup-probe-skipped.scenario.yaml")
  expect(status).toBe(0)
  const readiness = await check("readiness", "-f", readinessProbeSkipped.scenario)
  expect([readiness.status, readiness.report.knownDefects]).toMatchObject([0, [{ says: readinessProbeSkipped.says }]])
  expect((await inProcess("replay", runs[0].trace)).stdout).toContain("byte for byte")
})

it.each([
  earlierInstanceReported,
  failedThenSucceeded,
  mirrorOfRejectedPod,
  orphanUnmounted,
  orphanedPredecessor,
  terminalPhaseReverted
])(
  "the saved input of $name shows that defect, which the simulated kubelet lacks",
  { timeout },
  async ({ name, says, scenario }) => {
    const { report, status } = await check(name, "-f", scenario)
    // Any container that restarts may also show last-state-repeated.
    const defects = report.knownDefects.filter((defect) => defect.says !== lastStateRepeated.says)
    expect([status, defects]).toMatchObject([0, [{ says }]])
    expect((await inProcess("replay", scenario)).status).toBe(0)
  }
)

it.each(globSync("traces/fixtures/kubelet-alarms/*.json"))(
  "%s holds, and reaches the events of its false alarm",
  { timeout },
  async (file) => {
    const { runs, status } = await check(basename(file), "-f", file)
    expect(status).toBe(0)
    const expected = new ExpectedEvents(decodeRegression(readFileSync(file, "utf8"), file).reaches)
    const lines = readFileSync(runs[0].trace, "utf8")
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line))
    for (const line of lines) if ("event" in line) expected.onEvent(line)
    expect(expected.missing).toBeUndefined()
  }
)

describe("written inputs and the matrix of waits", () => {
  // By default the cells are spread over all waits.
  const stride = Math.max(1, Math.floor(cells.length / Number(process.env["PLIMSOLL_CASES"] ?? 14)))
  let player: Player

  beforeAll(async () => {
    const adapter = adapterFor("kubelet")!
    const build = buildAdapter(adapter, {}, () => {}, { coverPackages: adapter.coverPackages })
    const commands = [[(await Effect.runPromise(build)).binary]]
    player = new Player(
      { replaced: "kubelet", clock: "virtual", commands, modules: [], isConfined: true, turn_max_ms: 60_000 },
      {}
    )
  }, timeout)

  it("pods with resources of their own are not resized", async () => {
    const outcome = await player.play({ source: sessionRun("pod.podLevelResources", 1) }, new AbortController().signal)
    expect(outcome).toMatchObject({ violations: [], undecided: [] })
  })

  it.each(cells.filter((_, index) => index % stride === 0))("$wait holds with the event $event", async ({ input }) => {
    const outcome = await player.play({ source: input }, new AbortController().signal)
    expect(outcome).toMatchObject({ violations: [], undecided: [], isQuiescent: true })
  })
})
