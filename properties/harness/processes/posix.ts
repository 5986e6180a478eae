/** A user's command needs /bin/sh, process groups and signals. */
import { BadInput } from "#harness/files/bad-input.ts"

export const isPosix = (): boolean => process.platform !== "win32"

/** Throws BadInput on Windows. `feature` is the subject of the message, such as "plimsoll envtest". */
export const requirePosix = (feature: string): void => {
  if (isPosix()) return
  throw new BadInput({ message: `${feature} needs /bin/sh and POSIX process groups; on Windows, run Plimsoll in WSL` })
}
