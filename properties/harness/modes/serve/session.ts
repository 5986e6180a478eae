/** One served session from its start to its verdict. `plimsoll serve` and `plimsoll envtest` both run it. */
import { closeSync, existsSync, openSync, rmSync } from "node:fs"
import { join } from "node:path"
import { Effect, Exit, Scope } from "effect"
import { listen, type Listening, type ListenOptions } from "#impl/http/server.ts"
import { headerOf } from "#properties/harness/modes/checks.ts"
import { BadInput, probeDirectory } from "#properties/harness/report/outcome.ts"
import { replacedReport } from "#properties/harness/modes/component/replaced-report.ts"
import { violationText } from "#properties/harness/report/violation.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"
import { describeFileError, errorCode } from "#properties/harness/read/files/bad-input.ts"
import type { FaultSettings } from "#properties/harness/serve/fault-flags.ts"
import { LiveCluster, startingNow } from "#properties/harness/serve/live-cluster.ts"
import { OwnedController, type OwnedOptions } from "#properties/harness/serve/owned-controller.ts"
import { RandomFaults } from "#properties/harness/serve/random-faults.ts"
import { SessionFiles } from "#properties/harness/serve/session-files.ts"
import { preferSmallHeap } from "#properties/harness/serve/small-heap.ts"
import { liveFinding, type Session, violationJson } from "#properties/harness/modes/serve/report.ts"
import { withReached } from "#properties/harness/report/claims.ts"
import type { Options } from "#properties/harness/run.ts"
import { knownSecrets } from "#properties/harness/secrets/known-secrets.ts"

export interface SessionOptions {
  readonly input: RunInput
  readonly port: number | undefined
  readonly listening: ListenOptions
  readonly checks: Options
  /** The file of the user's properties, which a replay needs. */
  readonly properties: string | undefined
  readonly out: string
  /** The session also ends when the process that started this one has ended. */
  readonly endsWithParent: boolean
  readonly say: (text: string) => void
  readonly faults?: FaultSettings | undefined
  /** A controller that is started after `onReady`, and again whenever it exits. */
  readonly owns?: Pick<OwnedOptions, "command" | "kubeconfig"> | undefined
  /** Called when clients can connect. If it throws, the session leaves no files. */
  readonly onReady: (server: Listening, cluster: LiveCluster) => Promise<void> | void
}

const parentCheck_ms = 250
const restart_ms = 1_000

const listenOn = async ({ input, listening, port = 0 }: SessionOptions): Promise<Listening> => {
  if (port < 0 || port > 65_535) throw new BadInput({ message: `--port ${port}: must be between 0 and 65535` })
  try {
    return await listen(port, { ...listening, rbac: input.topology.rbac === true })
  } catch (error) {
    throw new BadInput({ message: errorCode(error) === "EADDRINUSE" ? `--port ${port}: the port is in use`
      : `cannot listen on "${listening.host ?? "127.0.0.1"}", port ${port}: ${(error as Error).message}` })
  }
}

/** Takes the first of session-1, session-2 and so on that the directory does not have. Sessions may start at once. */
const reserveName = (out: string): string => {
  for (let number = 1; ; number++) {
    const [name, log] = [`session-${number}`, join(out, `session-${number}.requests.ndjson`)]
    try {
      closeSync(openSync(log, "wx", 0o600))
      if (!existsSync(join(out, `${name}.ndjson`))) return name
      rmSync(log)
    } catch (error) {
      if (errorCode(error) !== "EEXIST") throw error
    }
  }
}

/**
 * Aborts at SIGINT or SIGTERM. A second signal ends the process as usual. A parent may end before this process has
 * started, so it can give its process id in PLIMSOLL_PARENT.
 */
const stopOnSignal = (stop: AbortController, endsWithParent: boolean): void => {
  const parent = Number(process.env["PLIMSOLL_PARENT"] ?? process.ppid)
  const onSignal = (): void => stop.abort("signal")
  const timer = endsWithParent ? setInterval(() => process.ppid !== parent && onSignal(), parentCheck_ms) : undefined
  process.on("SIGINT", onSignal).on("SIGTERM", onSignal)
  stop.signal.addEventListener("abort", () => {
    process.off("SIGINT", onSignal).off("SIGTERM", onSignal)
    clearInterval(timer)
  })
}

const finish = async (cluster: LiveCluster, files: SessionFiles, properties: string | undefined): Promise<Session> => {
  const { cases, input, released, replacedCases, result } = await cluster.finish()
  files.finish(headerOf(input, result.broken, { why: "a session of plimsoll serve" }))
  return {
    undecided: result.undecided, isQuiescent: result.rested, requests: cluster.requests,
    violations: result.all.map(violationJson), cases: withReached(cases, result.reached),
    findings: result.all.map((broken) =>
      liveFinding(broken, { trace: files.trace, violations: result.all }, properties)),
    holdsSecrets: !knownSecrets.isEmpty,
    foreignWrites: released.writes, releasedObjects: released.size, session_ms: input.safety_ms,
    after_ms: result.counts.virtual_ms - input.safety_ms, lines: result.counts.lines, trace: files.trace,
    ...input.topology.replaced
      && { replaced: replacedReport(input.topology.replaced, replacedCases, new Set(result.all.map(({ id }) => id))) }
  }
}

const controllerOf = ({ owns, say }: SessionOptions, cluster: LiveCluster, stop: AbortController) => {
  const scope = Scope.makeUnsafe()
  const controller: OwnedController | undefined = owns && new OwnedController({ ...owns, scope, cluster, onLine: say,
    onExit: (how) => {
      say(`${owns.command[0]} exited ${how}, and will be started again`)
      setTimeout(() => void controller!.start().catch((error: unknown) => stop.abort(error)), restart_ms).unref()
    } })
  stop.signal.addEventListener("abort", () => void Effect.runPromise(Scope.close(scope, Exit.void)))
  return controller
}

/** Serves until a signal comes. Throws BadInput. */
export const runSession = async (options: SessionOptions): Promise<Session> => {
  const { checks, out, properties, say } = options
  preferSmallHeap()
  probeDirectory(out)
  const server = await listenOn(options)
  const stop = new AbortController()
  const stopped = new Promise((done) => stop.signal.addEventListener("abort", done))
  let cluster: LiveCluster | undefined, files: SessionFiles | undefined
  try {
    stopOnSignal(stop, options.endsWithParent)
    const { topology, ...rest } = startingNow(options.input)
    const input = { ...rest, topology: { ...topology, rootCertificate: server.certificate } }
    files = new SessionFiles(out, reserveName(out), input)
    cluster = new LiveCluster({ input, checks, files, onFailure: (error) => stop.abort(error),
      onViolation: (broken) => say(`${violationText(broken).join("\n")}\n`) })
    const controller = controllerOf(options, cluster, stop)
    const faults = options.faults
      && new RandomFaults({ ...options.faults, cluster, controller, say, seed: input.seed, signal: stop.signal })
    server.serve(faults?.backend ?? cluster)
    await options.onReady(server, cluster)
    if (!stop.signal.aborted) await controller?.start()
    await stopped
    server.close()
    if (stop.signal.reason !== "signal") throw stop.signal.reason
    return { ...await finish(cluster, files, properties), ...faults && { faults: faults.counts } }
  } catch (error) {
    stop.abort()
    server.close()
    cluster?.close()
    if (error instanceof BadInput) files?.discard()
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error
    throw new BadInput({ message: `cannot write to ${out}: ${describeFileError(error)}${
      files === undefined ? "" : `; ${files.requestLog} has the requests so far`}` })
  }
}
