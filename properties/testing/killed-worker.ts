/** Runs a command with two workers, of which each is killed when it gets a certain task. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { rmSync } from "node:fs"
import { text } from "node:stream/consumers"
import type { Ended } from "#properties/testing/cli.ts"
import { launcher, newDirectory } from "#properties/testing/cli.ts"

interface Killing {
  readonly signal: NodeJS.Signals
  /** Each worker counts its tasks from 1. */
  readonly task: number
}

/** A worker inherits Node's flags. A listener would take the messages that arrive before the worker listens. */
const killer = ({ signal, task }: Killing): string => `
  const emit = process.emit
  let tasks = 0
  process.emit = function (name, message, ...others) {
    if (name === "message" && message.type === "task" && ++tasks === ${task}) {
      process.removeAllListeners("${signal}")
      return process.kill(process.pid, "${signal}")
    }
    return emit.call(this, name, message, ...others)
  }`

export const withKilledWorker = async (killing: Killing, ...args: ReadonlyArray<string>): Promise<Ended> => {
  const preload = `data:text/javascript,${encodeURIComponent(killer(killing))}`
  const child = spawn(process.execPath, [
    "--import",
    preload,
    launcher,
    args[0]!,
    "--jobs=2",
    "--json",
    ...args.slice(1)
  ])
  const [stdout, stderr, [status]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")])
  return { status, stdout, stderr }
}

export const checkWithKilledWorker = async (killing: Killing, ...args: ReadonlyArray<string>): Promise<Ended> => {
  const out = newDirectory()
  const ended = await withKilledWorker(killing, "check", "--seed=1", `--out=${out}`, ...args)
  rmSync(out, { recursive: true })
  return ended
}
