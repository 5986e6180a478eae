/**
 * Guards the output of all commands. Names and messages come from users' files, so every text that goes through
 * `console` has its control characters escaped: a file cannot move the cursor, recolour or retitle the terminal.
 */
import { writeSync } from "node:fs"
import { format } from "node:util"
import { splitColoured } from "#properties/harness/report/terminal.ts"
import { describeFileError, errorCode } from "#properties/harness/read/files/bad-input.ts"

/** All control characters but newline and tab, and the characters that reorder or break a line. */
const unsafe = /(?![\n\t])[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu

/** The escapes are those of JSON, so a JSON document keeps its value. Colours from `coloured` stay. */
export const escapeControls = (text: string): string => splitColoured(text).map(({ isColour, part }) => isColour ? part
  : part.replace(unsafe, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`)).join("")

/** A reader that closes the pipe, as `head` does, is no error: the command still ends with its verdict. */
const onWriteError = (error: unknown): void => {
  if (errorCode(error) === "EPIPE") return
  console.error(`plimsoll: cannot write to standard output: ${describeFileError(error)}`)
  process.exit(64)
}

export const guardOutput = (): void => {
  console.log = (...values) => void process.stdout.write(`${escapeControls(format(...values))}\n`)
  console.error = (...values) => void process.stderr.write(`${escapeControls(format(...values))}\n`)
  process.stdout.on("error", onWriteError)
  process.stderr.on("error", () => {})
  try {
    // Finds an unwritable stdout before a long campaign, not after it.
    writeSync(process.stdout.fd, "")
  } catch (error) {
    if (errorCode(error) !== "EAGAIN") onWriteError(error)
  }
}
