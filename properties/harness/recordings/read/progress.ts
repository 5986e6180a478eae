/** Shows how much of an input has been read. */
import { count } from "#harness/counts.ts"
import type { ModeContext } from "#harness/options/mode.ts"

const megabytes = (bytes: number): string => count(Math.round(bytes / 1e6))

/** The size of a pipe is not known, and counts as 0. */
export const readingProgress =
  (progress: Pick<ModeContext["progress"], "update">) =>
  (read: number, size: number): void => {
    if (read > size) progress.update(0, `read ${megabytes(read)} MB`)
    else progress.update(read / size, `read ${megabytes(read)} of ${megabytes(size)} MB`)
  }
