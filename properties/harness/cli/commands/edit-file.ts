/** Edits a text file that several processes may edit at once. An interruption leaves the old text or the new one. */
import { existsSync, mkdirSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs"
import { dirname } from "node:path"
import { BadInput, readText } from "#harness/report/outcome.ts"
import { describeFileError } from "#harness/files/bad-input.ts"

const abandonedAfter_ms = 10_000 // ASSUMED: an edit takes milliseconds, so an older draft was left by a dead process.
const retry_ms = 10

/** Creates the empty file `draft`, waiting while another process has one. */
const acquire = (draft: string): void => {
  for (;;) {
    try {
      return writeFileSync(draft, "", { flag: "wx" })
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error
    }
    const made_ms = statSync(draft, { throwIfNoEntry: false })?.mtimeMs
    if (made_ms !== undefined && Math.abs(Date.now() - made_ms) > abandonedAfter_ms) rmSync(draft, { force: true })
    else Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, retry_ms)
  }
}

/** Replaces the file's text, which is empty if the file does not exist, by what `edit` makes of it. */
export const editFile = (file: string, edit: (text: string) => string): void => {
  const target = existsSync(file) ? realpathSync(file) : file
  const draft = `${target}.lock`
  let isOwn = false
  try {
    mkdirSync(dirname(target), { recursive: true })
    acquire(draft)
    isOwn = true
    writeFileSync(draft, edit(existsSync(file) ? readText(file) : ""))
    renameSync(draft, target)
  } catch (error) {
    if (isOwn) rmSync(draft, { force: true })
    if (error instanceof BadInput) throw error
    throw new BadInput({ message: `cannot write ${file}: ${describeFileError(error)}` })
  }
}
