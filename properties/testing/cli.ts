/** Runs the `plimsoll` command as a user does, for tests. */
import { spawnSync, type SpawnSyncOptions } from "node:child_process"
import { mkdtempSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { packageFile } from "#properties/harness/package-files.ts"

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
