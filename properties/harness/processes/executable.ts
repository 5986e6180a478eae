/** Finds a program as a shell does. */
import { accessSync, constants, statSync } from "node:fs"
import { delimiter, join } from "node:path"

const isExecutable = (path: string): boolean => {
  try {
    accessSync(path, constants.X_OK | constants.R_OK)
    return statSync(path).isFile()
  } catch {
    return false
  }
}

/** A name without a slash is looked up on the PATH. */
export const executablePath = (name: string): string | undefined => {
  if (name.includes("/")) return isExecutable(name) ? name : undefined
  const directories = (process.env["PATH"] ?? "").split(delimiter)
  return directories.map((directory) => join(directory, name)).find(isExecutable)
}
