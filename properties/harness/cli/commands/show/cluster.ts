/** `show --serve` and `show -- COMMAND`: serves the cluster as it was at a moment of a trace. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { writeFileSync } from "node:fs"
import { constants } from "node:os"
import { join } from "node:path"
import { createInterface } from "node:readline"
import { Refusal } from "#impl/http/refusals.ts"
import { listen } from "#impl/http/server.ts"
import { timeOf } from "#model/objects/time.ts"
import { type Moment, momentForms, type Timeline } from "#harness/explain/moment.ts"
import { BadInput, describeFileError } from "#harness/files/bad-input.ts"
import { stopSignals } from "#harness/processes/signals.ts"
import { row } from "#harness/report/terminal.ts"
import { shellWord } from "#harness/shell-word.ts"
import { kubeconfigOf } from "#harness/external/server/kubeconfig.ts"
import { PastBackend } from "#harness/modes/serve/past/backend.ts"
import { PastCluster } from "#harness/modes/serve/past/cluster.ts"
import { withTemporaryDirectory } from "#harness/processes/temporary-directory.ts"

export interface ClusterFlags {
  readonly command: ReadonlyArray<string>
  readonly view: string | undefined
  readonly json: boolean
}

const momentText = (backend: PastBackend): string => {
  const { at_ms, seq } = backend.moment
  return `${(at_ms / 1000).toFixed(3)} s (${timeOf(backend.now_ms())}), after event ${seq}`
}

/** Handles the signals that stop a command, until `done` settles. */
const withSignals = <T>(onSignal: (name: NodeJS.Signals) => void, done: Promise<T>): Promise<T> => {
  for (const name of stopSignals) process.on(name, onSignal)
  return done.finally(() => {
    for (const name of stopSignals) process.off(name, onSignal)
  })
}

/** Resolves to the client's exit code. The client keeps the terminal, so it may be k9s or a shell. */
const runClient = async ([program, ...args]: ReadonlyArray<string>, env: NodeJS.ProcessEnv): Promise<number> => {
  try {
    const child = spawn(program!, args, { stdio: "inherit", env: { ...process.env, ...env } })
    const [code, signal] = await withSignals((name) => child.kill(name), once(child, "exit"))
    return code ?? 128 + constants.signals[signal as NodeJS.Signals]
  } catch (error) {
    throw new BadInput({ message: `cannot run ${program}: ${describeFileError(error)}` })
  }
}

/** Takes a moment from each line of standard input, until a signal arrives. */
const followInput = async (backend: PastBackend, json: boolean): Promise<void> => {
  const input = createInterface({ input: process.stdin })
  input.on("line", (text) => {
    try {
      if (text.trim() !== "") backend.moveTo(text.trim())
      if (!json) console.log(row("Moment", momentText(backend)))
    } catch (error) {
      if (!(error instanceof Refusal)) throw error
      console.error(`plimsoll: ${error.status.message}`)
    }
  })
  const stop = new AbortController()
  await withSignals(() => stop.abort(), once(stop.signal, "abort"))
  input.close()
}

/** `notes` say what was not read. Resolves to the exit code. */
export const showCluster = async (
  trace: Timeline,
  moment: Moment,
  flags: ClusterFlags,
  notes: ReadonlyArray<string>
): Promise<number> => {
  const { command, json, view } = flags
  const cluster = new PastCluster(trace, view)
  const backend = new PastBackend(cluster, moment)
  const shown = cluster.viewer === undefined ? "the cluster" : `the caches of ${cluster.viewer}`
  const omissions = [...notes, cluster.omissions].join(" ")
  const server = await listen(0, { rbac: false })
  server.serve(backend)
  const serve = async (directory: () => string): Promise<number> => {
    const kubeconfig = join(directory(), "kubeconfig")
    writeFileSync(kubeconfig, kubeconfigOf(server), { mode: 0o600 })
    if (command.length > 0) {
      console.error(`plimsoll: ${shown} at ${momentText(backend)}. ${omissions}`)
      return runClient(command, { KUBECONFIG: kubeconfig, KUBECACHEDIR: join(directory(), "cache") })
    }
    const rows = [
      row("Serving", `${shown}, read-only, at ${server.url}; Ctrl-C stops it`, omissions),
      row("Use", `export KUBECONFIG=${shellWord(kubeconfig)}`),
      row("Move", "type +10s, -10s, or a moment, and press Enter:", momentForms),
      row("Moment", momentText(backend))
    ]
    console.log(json ? JSON.stringify({ url: server.url, kubeconfig, ...moment, omissions }) : rows.join("\n"))
    await followInput(backend, json)
    return 0
  }
  return withTemporaryDirectory("show", serve).finally(server.close)
}
