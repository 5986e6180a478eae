/**
 * Guards the output of all commands. Names and messages come from users' files, so every text that goes through
 * `console` has its control characters escaped: a file cannot move the cursor, recolour or retitle the terminal.
 */
import { writeSync } from "node:fs"
import { format } from "node:util"
import { escapeControls } from "#harness/report/terminal.ts"
import { describeFileError, errorCode } from "#harness/files/bad-input.ts"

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
