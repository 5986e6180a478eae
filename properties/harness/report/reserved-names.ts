/**
 * Keeps commands that run at the same time from using the same name in one output directory. Each appends its
 * reservations to the directory's list of files, and the earliest one of a command that is still running wins.
 */
import { randomUUID } from "node:crypto"
import { appendFileSync, rmSync } from "node:fs"
import { join } from "node:path"
import { Option, Schema } from "effect"
import { errorCode } from "#harness/files/bad-input.ts"
import { listedLines, listName } from "#harness/files/written-files.ts"
import { createOutDirectory } from "#harness/report/outcome.ts"

/** An entry without a stem ends all reservations of its command. */
const Entry = Schema.Struct({ command: Schema.String, pid: Schema.Int, stem: Schema.optionalKey(Schema.String) })
const decodeEntry = Schema.decodeUnknownOption(Schema.fromJsonString(Entry))

const isRunning = (pid: number): boolean => {
  try {
    return pid > 0 && process.kill(pid, 0)
  } catch (error) {
    return errorCode(error) === "EPERM"
  }
}

export class ReservedNames {
  readonly #directory: string
  readonly #command = randomUUID()
  #hasReserved = false

  constructor(directory: string) {
    this.#directory = directory
  }

  /** Returns false if another command has the name. */
  reserve(stem: string): boolean {
    if (this.#ownerOf(stem) === undefined) this.#append(stem)
    return (this.#ownerOf(stem) ?? this.#command) === this.#command
  }

  release(): void {
    if (!this.#hasReserved) return
    // A command that has written nothing leaves nothing.
    const isOwn = (line: string): boolean =>
      line === "" || Option.getOrUndefined(decodeEntry(line))?.command === this.#command
    if (listedLines(this.#directory).every(isOwn)) rmSync(join(this.#directory, listName), { force: true })
    else this.#append(undefined)
  }

  #ownerOf(stem: string): string | undefined {
    const entries = listedLines(this.#directory).flatMap((line) => Option.toArray(decodeEntry(line)))
    const ended = new Set(entries.filter((entry) => entry.stem === undefined).map(({ command }) => command))
    return entries.find((entry) => entry.stem === stem && !ended.has(entry.command) && isRunning(entry.pid))?.command
  }

  #append(stem: string | undefined): void {
    const entry = { command: this.#command, pid: process.pid, stem }
    try {
      createOutDirectory(this.#directory)
      appendFileSync(join(this.#directory, listName), `${JSON.stringify(entry)}\n`)
      this.#hasReserved = true
    } catch {
      // Writing the file itself reports the cause.
    }
  }
}
