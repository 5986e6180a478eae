/** Runs the `plimsoll` command as a user does, for tests. */
import { spawnSync, type SpawnSyncOptions } from "node:child_process"
import { mkdtempSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { printedLine } from "#harness/cli/output.ts"
import { packageFile } from "#harness/package-files.ts"
import { shareLibrary } from "#harness/options/shared-library.ts"

shareLibrary(() => import("#properties/library.ts"))

/** The launcher uses the bundle if it is current, which starts much faster than the source. */
export const launcher: string = packageFile("properties/plimsoll.js")

export interface Ended {
  readonly status: number | null
  readonly stdout: string
  readonly stderr: string
}

export const plimsollWith = (options: SpawnSyncOptions, ...args: ReadonlyArray<string>): Ended => {
  const { status, stderr, stdout } = spawnSync(process.execPath, [launcher, ...args],
    { maxBuffer: 2 ** 30, env: { ...process.env, FORCE_COLOR: "0" }, ...options, encoding: "utf8" })
  return { status, stdout, stderr }
}

export const plimsoll = (...args: ReadonlyArray<string>): Ended => plimsollWith({}, ...args)

/**
 * Runs a command line in this process, whose code is already loaded and optimized; a new process needs several CPU
 * seconds for that. Use `plimsoll` for standard input, signals, `--help` and more than one job.
 */
export const inProcess = async (...args: ReadonlyArray<string>): Promise<Ended> => {
  const { runCommandLine } = await import("#harness/cli/command-line.ts")
  const { error, log } = console
  const printed = { stdout: "", stderr: "" }
  const printTo = (stream: keyof typeof printed) => (...values: ReadonlyArray<unknown>): void =>
    void (printed[stream] += printedLine(values))
  Object.assign(console, { log: printTo("stdout"), error: printTo("stderr") })
  try {
    const status = await runCommandLine(args)
    return { status, ...printed }
  } finally {
    Object.assign(console, { error, log })
  }
}

/** Calls a command's function in this process, which saves the start of Node. Returns what the command printed. */
export const printedBy = async (command: () => number | Promise<number>): Promise<Omit<Ended, "stderr">> => {
  const { log } = console
  let stdout = ""
  console.log = (text: string) => void (stdout += `${text}\n`)
  try {
    return { status: await command(), stdout }
  } finally {
    console.log = log
  }
}

export const newDirectory = (): string => mkdtempSync(join(tmpdir(), "plimsoll-"))
