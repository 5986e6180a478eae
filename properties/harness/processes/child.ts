/** A child process that ends with its scope, and also if Plimsoll is killed. */
import { type ChildProcess, spawn, type StdioOptions } from "node:child_process"
import { once } from "node:events"
import { existsSync } from "node:fs"
import { Effect, type Scope } from "effect"
import { childEnvironment } from "#harness/processes/environment.ts"
import { executablePath } from "#harness/processes/executable.ts"
import { requirePosix } from "#harness/processes/posix.ts"
import { stopSignals, whenAborted } from "#harness/processes/signals.ts"
import { startWatchdog } from "#harness/processes/watchdog.ts"
import { BadInput, describeFileError } from "#harness/files/bad-input.ts"

export interface ChildOptions {
  readonly command: ReadonlyArray<string>
  /** A program that replaces itself with the command, such as nsenter with its flags. */
  readonly launcher?: ReadonlyArray<string> | undefined
  readonly stdio: StdioOptions
  /** The value of KUBECONFIG. The default names an empty file. */
  readonly kubeconfig?: string
  /** The working directory. Default: Plimsoll's own. */
  readonly directory?: string
  /** An undefined value removes an inherited variable. */
  readonly variables?: NodeJS.ProcessEnv
  /** Gives it a process group of its own. Its descendants then end with it, and the terminal's signals miss it. */
  readonly isGroup: boolean
  /** The whole seconds that it gets to end by itself after Plimsoll was killed. Default: 0. */
  readonly orphanGrace_s?: number
}

/** Exactly one of the fields is null. */
export interface ExitStatus {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
}

export interface Child {
  readonly process: ChildProcess
  readonly exited: Effect.Effect<ExitStatus>
  /** Like `exited`, but also waits for the end of its output and its messages. */
  readonly closed: Effect.Effect<ExitStatus>
  /** Signals the process, or its whole group. */
  readonly signal: (name: NodeJS.Signals) => void
}

/** Returns "with code 1" or "by SIGSEGV". */
export const describeExit = ({ code, signal }: ExitStatus): string =>
  code === null ? `by ${signal}` : `with code ${code}`

const signalGroup = (leader: number, name: NodeJS.Signals): void => {
  try {
    process.kill(-leader, name)
  } catch {
    // The group has no process left.
  }
}

const statusAt = (child: ChildProcess, event: "exit" | "close"): Effect.Effect<ExitStatus> => {
  const status = new Promise<ExitStatus>((resolve) => child.once(event, (code, signal) => resolve({ code, signal })))
  return Effect.promise(() => status)
}

const start = async (options: ChildOptions): Promise<Child & { readonly release: Effect.Effect<unknown> }> => {
  const { command, isGroup, kubeconfig, launcher = [], orphanGrace_s = 0, stdio, variables } = options
  if (isGroup) requirePosix(`running ${command[0]}`)
  const env = { ...childEnvironment(kubeconfig), ...variables }
  if (launcher.length > 0 && executablePath(command[0]!) === undefined) {
    throw Object.assign(new Error(), { code: existsSync(command[0]!) ? "EACCES" : "ENOENT" })
  }
  const words = [...launcher, ...command]
  const child = spawn(words[0]!, words.slice(1), {
    cwd: options.directory,
    detached: isGroup,
    stdio,
    env,
    serialization: "advanced"
  })
  await once(child, "spawn")
  const pid = child.pid!
  const cancelWatchdog = startWatchdog(`sleep ${orphanGrace_s}; kill -s KILL -- "$1"`, String(isGroup ? -pid : pid))
  // The system may give the id of an ended process to another.
  if (!isGroup) child.once("exit", cancelWatchdog)
  const exited = statusAt(child, "exit")
  let isReleased = false
  const signal = (name: NodeJS.Signals): void => {
    if (isReleased) return
    if (isGroup) signalGroup(pid, name)
    else child.kill(name)
  }
  const release = Effect.suspend(() => {
    signal("SIGKILL")
    isReleased = true
    cancelWatchdog()
    return exited
  })
  return { process: child, exited, closed: statusAt(child, "close"), signal, release }
}

const startFailure = (command: ReadonlyArray<string>, error: unknown): BadInput => {
  if (error instanceof BadInput) return error
  const hint = command.length === 1 && command[0]!.includes(" ") ? "; give the command without quotes" : ""
  return new BadInput({ message: `cannot run ${command[0]}: ${describeFileError(error)}${hint}` })
}

/** Closing the scope kills the process, and waits until it has exited. */
export const childProcess = (options: ChildOptions): Effect.Effect<Child, BadInput, Scope.Scope> =>
  Effect.acquireRelease(
    Effect.tryPromise({ try: () => start(options), catch: (error) => startFailure(options.command, error) }),
    (child) => child.release
  )

/** Waits for the exit. If `stop` aborts first, the child gets the same signal, and SIGKILL after `grace_ms`. */
export const exitOrStop = (
  child: Pick<Child, "exited" | "signal">,
  stop: AbortSignal,
  grace_ms: number
): Effect.Effect<ExitStatus> => {
  const stopped = Effect.gen(function* () {
    yield* whenAborted(stop)
    child.signal(stopSignals.find((name) => name === stop.reason) ?? "SIGTERM")
    yield* Effect.sleep(grace_ms)
    child.signal("SIGKILL")
    return yield* child.exited
  })
  return Effect.raceFirst(child.exited, stopped)
}
