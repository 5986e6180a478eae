/** Runs an envtest suite, and collects the reports of the API servers that it started. */
import { readdirSync, readFileSync } from "node:fs"
import { constants } from "node:os"
import { join } from "node:path"
import { Effect } from "effect"
import { childProcess, exitOrStop } from "#harness/processes/child.ts"
import { whenAborted } from "#harness/processes/signals.ts"
import { temporaryDirectory, temporaryFile } from "#harness/processes/temporary-directory.ts"
import { BadInput, describeFileError } from "#harness/files/bad-input.ts"
import { writeAssets } from "#harness/modes/serve/envtest/envtest-assets.ts"
import type { Report } from "#harness/external/server/verdict.ts"
import { withPrivateHome } from "#harness/external/private-home.ts"
import type { PrivateNetwork } from "#harness/external/private-network.ts"

export interface SuiteOptions {
  readonly command: ReadonlyArray<string>
  /** The flags of `plimsoll envtest` for each API server, with absolute paths. */
  readonly flags: ReadonlyArray<string>
  /** Sends the suite's standard output to the standard error. */
  readonly keepsStdoutFree: boolean
  /** The suite and its API servers run in this network. Default: the host's. */
  readonly network?: PrivateNetwork | undefined
  readonly signal: AbortSignal
}

export interface SuiteResult {
  /** As a shell reports it. */
  readonly exitCode: number
  readonly reports: ReadonlyArray<Report>
}

const poll_ms = 50
/** How long an API server that the suite left running may take to notice that, and to reach its verdict. */
const lastVerdict_max_ms = 60_000
/** After a stop: the time for the suite to exit, and then for the verdicts. */
const stoppedSuite_max_ms = 1_000
const stoppedVerdict_max_ms = 800

const isRunning = (pid: number): boolean => {
  try {
    return process.kill(pid, 0)
  } catch {
    return false
  }
}

/** The file is empty until its API server has started. */
const readReport = (file: string): Report => JSON.parse(readFileSync(file, "utf8") || '{"ignoredFlags":[]}') as Report

const lastReport = (file: string, pid: number, signal: AbortSignal): Effect.Effect<Report> => {
  const final = Effect.gen(function* () {
    for (;;) {
      const hasEnded = !isRunning(pid)
      const report = readReport(file)
      if (hasEnded || report.session !== undefined || report.error !== undefined) return report
      yield* Effect.sleep(poll_ms)
    }
  })
  const overdue = whenAborted(signal).pipe(
    Effect.andThen(Effect.sleep(stoppedVerdict_max_ms)),
    Effect.timeoutOption(lastVerdict_max_ms),
    Effect.map(() => ({ ...readReport(file), error: "it was still checking the session" }))
  )
  return Effect.raceFirst(final, overdue)
}

/** The suite's descendants and its temporary files end with the effect. */
export const runEnvtestSuite = (options: SuiteOptions): Effect.Effect<SuiteResult, BadInput> =>
  Effect.gen(function* () {
    const { command, flags, keepsStdoutFree, network, signal } = options
    // The path is new each time, so `go test` uses no cached result.
    const assets = yield* temporaryDirectory("envtest")
    yield* Effect.try({
      try: () => writeAssets(assets, flags, assets),
      catch: (error) => new BadInput({ message: `cannot write to ${assets}: ${describeFileError(error)}` })
    })
    // A test may add a cluster of its own to this file.
    const kubeconfig = yield* temporaryFile("kubeconfig", "")
    const suite = yield* childProcess({
      command,
      launcher: network?.launcher,
      stdio: ["inherit", keepsStdoutFree ? 2 : "inherit", "inherit"],
      isGroup: true,
      kubeconfig,
      variables: withPrivateHome(kubeconfig, {
        USE_EXISTING_CLUSTER: "false",
        KUBEBUILDER_ASSETS: assets,
        TEST_ASSET_ETCD: join(assets, "etcd"),
        TEST_ASSET_KUBE_APISERVER: join(assets, "kube-apiserver")
      })
    })
    const status = yield* exitOrStop(suite, signal, stoppedSuite_max_ms)
    const names = readdirSync(assets).filter((name) => /^\d+\.json$/.test(name))
    const reports = yield* Effect.forEach(names, (name) => lastReport(join(assets, name), parseInt(name), signal), {
      concurrency: "unbounded"
    })
    return { exitCode: status.code ?? 128 + constants.signals[status.signal!], reports }
  }).pipe(Effect.scoped)
