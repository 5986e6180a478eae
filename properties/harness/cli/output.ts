/**
 * Guards the output of all commands. Names and messages come from users' files, so every text that goes through
 * `console` has its control characters escaped: a file cannot move the cursor, recolour or retitle the terminal.
 */
import { writeSync } from "node:fs"
import { format } from "node:util"
import { escapeControls } from "#harness/report/terminal.ts"
import { describeFileError, errorCode } from "#harness/files/bad-input.ts"
import { shownText } from "#harness/processes/outlet.ts"

/** A reader that closes the pipe, as `head` does, is no error: the command still ends with its verdict. */
const onWriteError = (error: unknown): void => {
  if (errorCode(error) === "EPIPE") return
  console.error(`plimsoll: cannot write to standard output: ${describeFileError(error)}`)
  process.exit(64)
}

/** One call of `console.log` or `console.error`, as it is printed. */
export const printedLine = (values: ReadonlyArray<unknown>): string =>
  `${escapeControls(shownText(format(...values)))}\n`

export const guardOutput = (): void => {
  console.log = (...values) => void process.stdout.write(printedLine(values))
  console.error = (...values) => void process.stderr.write(printedLine(values))
  process.stdout.on("error", onWriteError)
  process.stderr.on("error", () => {})
  try {
    // Finds an unwritable stdout before a long campaign, not after it.
    writeSync(process.stdout.fd, "")
  } catch (error) {
    if (errorCode(error) !== "EAGAIN") onWriteError(error)
  }
}
