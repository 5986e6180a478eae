/** Exit codes, and writing files with errors that name their cause. */
import {
  chmodSync, closeSync, existsSync, lstatSync, mkdirSync, mkdtempSync, openSync, rmSync, statSync, writeFileSync
} from "node:fs"
import { dirname } from "node:path"
import { Schema } from "effect"
import { BadInput, describeFileError } from "#harness/files/bad-input.ts"
import { readText } from "#harness/files/text.ts"
import { packageFile, version } from "#harness/package-files.ts"
import { refuseSecretValues, shownText } from "#harness/processes/outlet.ts"
import { ignoreText } from "#harness/files/own-output.ts"

export { BadInput, readText, version }

/** The command has printed its result, and the process exits with this code. */
export class ExitWith extends Schema.TaggedError<ExitWith>()("ExitWith", { code: Schema.Number }) {}

export const exitCodes = { held: 0, safety: 1, liveness: 2, conformance: 3, crash: 4, unknown: 5 } as const
export const usageExitCode = 64
export type Verdict = keyof typeof exitCodes

/** An id or a name from a file must not be able to name a path. */
export const fileNameOf = (id: string): string => id.replace(/[^\w.-]+/g, "-").replace(/^[.-]+/, "").slice(0, 100)

/** Writes a file and the directories above it. Only its owner can read a private file. */
export const writeBytes = (file: string, text: string | Uint8Array, isPrivate = false): void => {
  try {
    mkdirSync(dirname(file), { recursive: true })
    if (isPrivate && existsSync(file)) chmodSync(file, 0o600)
    writeFileSync(file, text, isPrivate ? { mode: 0o600 } : {})
  } catch (error) {
    // A file that a full disk cut short could pass for a whole one.
    if ((error as NodeJS.ErrnoException).syscall === "write" && lstatSync(file).isFile()) rmSync(file)
    throw new BadInput({ message: `cannot write ${file}: ${describeFileError(error)}` })
  }
}

/** Writes a trace, a scenario or another file that must stay exact. Throws BadInput if it has a Secret's value. */
export const writeText = (file: string, text: string | Uint8Array, isPrivate = false): void => {
  if (typeof text === "string") refuseSecretValues(file, text)
  writeBytes(file, text, isPrivate)
}

/** Writes a report, a page or a log, in which the values of Secrets are masked. */
export const writeShown = (file: string, text: string, isPrivate = false): void =>
  writeBytes(file, shownText(text), isPrivate)

/** Creates the directory of --out, which git then ignores. One that exists may have the user's files, so it stays. */
export const createOutDirectory = (directory: string): void => {
  if (mkdirSync(directory, { recursive: true }) === undefined) return
  writeFileSync(`${directory}/.gitignore`, ignoreText, { flag: "wx" })
}

/** Creates a directory for files that the user may commit. */
export const createDirectory = (directory: string): void => void mkdirSync(directory, { recursive: true })

/** Fails before a long campaign, not after it, if the directory is not writable. */
export const probeDirectory = (directory: string, create = createOutDirectory): void => {
  try {
    create(directory)
    // A new name, because a write would follow a link that has the name.
    rmSync(mkdtempSync(`${directory}/.plimsoll-`), { recursive: true })
  } catch (error) {
    throw new BadInput({
      message: `cannot write to ${directory}: ${describeFileError(error)}; choose another with --out DIR` })
  }
}

/** Fails early if the file is not writable. An existing file is left as it is. */
export const probeFile = (file: string): void => {
  // Opening and closing a named pipe would end its reader.
  if (existsSync(file) && statSync(file).isFIFO()) return
  try {
    const isNew = !existsSync(file)
    mkdirSync(dirname(file), { recursive: true })
    closeSync(openSync(file, "a"))
    if (isNew) rmSync(file)
  } catch (error) {
    throw new BadInput({ message: `cannot write ${file}: ${describeFileError(error)}` })
  }
}

/** For the commands that rewrite files of the repository. */
export const requireCheckout = (command: string): void => {
  if (existsSync(packageFile("properties/main.ts"))) return
  throw new BadInput({ message: `${command} updates Plimsoll's own source, so it runs in a checkout only` })
}
