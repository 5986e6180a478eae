/** plimsoll envtest: runs a suite with the simulator in place of envtest's binaries, and joins both results. */
import { type ChildProcess, spawn } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs"
import { constants, tmpdir } from "node:os"
import { join, resolve } from "node:path"
import { setTimeout } from "node:timers/promises"
import { commandText } from "#properties/harness/report/command-text.ts"
import { BadInput, exitCodes, probeDirectory, type Verdict } from "#properties/harness/report/outcome.ts"
import { faultRows, releasedRows } from "#properties/harness/modes/serve/report.ts"
import { plural, row, verdictLine } from "#properties/harness/report/terminal.ts"
import { describeFileError } from "#properties/harness/read/files/bad-input.ts"
import { writeAssets } from "#properties/harness/serve/envtest-assets.ts"
import { parseServedFaults } from "#properties/harness/serve/fault-flags.ts"
import type { Profile } from "#properties/harness/serve/profile-names.ts"
import { type Report, sentenceOf, type SessionVerdict } from "#properties/harness/serve/verdict.ts"

export interface EnvtestFlags {
  readonly command: ReadonlyArray<string>
  readonly profile: Profile
  readonly faults: string | undefined
  readonly printPath: boolean
  readonly seed: number
  readonly properties: string | undefined
  readonly out: string
  readonly asApiServer: string | undefined
  readonly json: boolean
}

interface Outcome {
  readonly suiteExitCode: number
  readonly verdict: Verdict
  readonly sentence: string
  readonly ignoredFlags: ReadonlyArray<string>
  readonly sessions: ReadonlyArray<SessionVerdict>
}

/** How long an API server that the suite left running may take to notice that, and to reach its verdict. */
const lastVerdict_max_ms = 60_000

const flagsOf = ({ faults, out, profile, properties, seed }: EnvtestFlags): ReadonlyArray<string> => [
  `--profile=${profile}`, `--seed=${seed}`, `--out=${resolve(out)}`,
  ...faults === undefined ? [] : [`--faults=${faults}`],
  ...properties === undefined ? [] : [`--properties=${resolve(properties)}`]
]

/** Ctrl-C reaches the suite from the terminal, and this process waits for it. */
const exitCodeOf = async ({ command: [program, ...words], json }: EnvtestFlags, assets: string): Promise<number> => {
  // With USE_EXISTING_CLUSTER the suite would run against the cluster of the user's kubeconfig.
  const env = { ...process.env, USE_EXISTING_CLUSTER: "false", KUBEBUILDER_ASSETS: assets,
    TEST_ASSET_ETCD: join(assets, "etcd"), TEST_ASSET_KUBE_APISERVER: join(assets, "kube-apiserver") }
  let child: ChildProcess | undefined
  const [ignore, forward] = [(): void => {}, (): void => void child?.kill("SIGTERM")]
  process.on("SIGINT", ignore).on("SIGTERM", forward)
  try {
    child = spawn(program!, words, { stdio: ["inherit", json ? 2 : "inherit", "inherit"], env })
    const [code, signal] = await once(child, "exit") as [number | null, NodeJS.Signals]
    return code ?? 128 + constants.signals[signal]
  } catch (error) {
    const hint = words.length === 0 && program!.includes(" ") ? "; give the command without quotes" : ""
    throw new BadInput({ message: `cannot run ${program}: ${describeFileError(error)}${hint}` })
  } finally {
    process.off("SIGINT", ignore).off("SIGTERM", forward)
  }
}

const isRunning = (pid: number): boolean => {
  try {
    return process.kill(pid, 0)
  } catch {
    return false
  }
}

/** A signal ends the wait. A file is empty until its API server has started. */
const reportsIn = async (directory: string): Promise<ReadonlyArray<Report>> => {
  let deadline_ms = performance.now() + lastVerdict_max_ms
  const giveUp = (): void => void (deadline_ms = 0)
  process.on("SIGINT", giveUp).on("SIGTERM", giveUp)
  return Promise.all(readdirSync(directory).filter((name) => /^\d+\.json$/.test(name)).map(async (name) => {
    for (; ; await setTimeout(50)) {
      const hasEnded = !isRunning(parseInt(name))
      const report = JSON.parse(readFileSync(join(directory, name), "utf8") || '{"ignoredFlags":[]}') as Report
      if (hasEnded || (report.session ?? report.error) !== undefined) return report
      if (performance.now() > deadline_ms) return { ...report, error: "it was still checking the session" }
    }
  })).finally(() => process.off("SIGINT", giveUp).off("SIGTERM", giveUp))
}

const outcomeOf = (suiteExitCode: number, reports: ReadonlyArray<Report>): Outcome => {
  const sessions = reports.flatMap(({ session }) => session ?? [])
  const failed = sessions.find(({ violations }) => violations.length > 0)
    ?? sessions.find((one) => one.verdict !== "held")
  const lost = reports.find(({ session }) => session === undefined)
  const [verdict, sentence]: [Verdict, string] = failed !== undefined ? [failed.verdict, sentenceOf(failed)]
    : lost !== undefined ? ["unknown", `an API server ended without a verdict: ${lost.error ?? "it was killed"}`]
    : sessions.length === 0 ? ["unknown", "the command started no API server through envtest, so nothing was checked"]
    : ["held", `no property was violated in ${plural(sessions.length, "session")}`]
  const ignoredFlags = [...new Set(reports.flatMap((report) => report.ignoredFlags))]
  return { suiteExitCode, verdict, sentence, ignoredFlags, sessions }
}

const textOf = ({ ignoredFlags, sentence, sessions, suiteExitCode, verdict }: Outcome): string => {
  const sum = (key: "requests" | "lines" | "foreignWrites" | "releasedObjects"): number =>
    sessions.reduce((total, session) => total + session[key], 0)
  const shown = suiteExitCode === 0 ? sessions.filter((one) => one.verdict !== "held") : sessions
  return ["",
    ...sessions.flatMap(({ violations }) => violations.map(({ id, message }) => `${id}: ${message}\n`)),
    row("Suite", suiteExitCode === 0 ? "passed" : `failed with exit code ${suiteExitCode}`),
    row("Checked", `${plural(sum("requests"), "request")} and ${plural(sum("lines"), "event")} of ${
      plural(sessions.length, "API server")}`),
    ...faultRows(sessions), ...releasedRows(sum("foreignWrites"), sum("releasedObjects")),
    ...ignoredFlags.length === 0 ? [] : [row("Ignored", `kube-apiserver's --${ignoredFlags.join(", --")}`)],
    ...shown.map(({ trace, violations }) =>
      row("Explain", commandText(["show", trace], { why: violations.length > 0 }))),
    "", verdictLine(verdict, sentence)
  ].join("\n")
}

/** The path is new each time, so `go test` uses no cached result. */
const newAssetsDirectory = (): string => {
  try {
    return mkdtempSync(join(tmpdir(), "plimsoll-envtest-"))
  } catch (error) {
    throw new BadInput({ message: `cannot write to ${tmpdir()}: ${describeFileError(error)}; set TMPDIR to another` })
  }
}

/** Resolves to the suite's exit code if that is not 0, and otherwise to the verdict's. */
export const runSuite = async (given: EnvtestFlags): Promise<number> => {
  const { command, json, out, printPath, properties } = given
  if (printPath === Boolean(command[0])) {
    throw new BadInput({ message: "give either a command, as in plimsoll envtest -- go test ./..., or --print-path" })
  }
  if (process.platform === "win32") throw new BadInput({ message: "plimsoll envtest needs a POSIX shell" })
  if (properties !== undefined) await (await import("#properties/harness/modes/user-properties.ts")).loadChoice(given)
  parseServedFaults(given.faults, { hasCommand: false, hasNodes: given.profile === "cluster" })
  probeDirectory(out)
  if (printPath) {
    const path = resolve(out, `envtest-${given.profile}`)
    probeDirectory(path)
    writeAssets(path, flagsOf(given), resolve(out, "verdicts"))
    console.log(json ? JSON.stringify({ path }) : path)
    return 0
  }
  const assets = newAssetsDirectory()
  try {
    writeAssets(assets, flagsOf(given), assets)
    const outcome = outcomeOf(await exitCodeOf(given, assets), await reportsIn(assets))
    console.log(json ? JSON.stringify(outcome) : textOf(outcome))
    return outcome.suiteExitCode || exitCodes[outcome.verdict]
  } finally {
    rmSync(assets, { recursive: true, force: true })
  }
}
