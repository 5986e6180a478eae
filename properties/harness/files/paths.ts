/** Expands the file arguments of a command: files, `-` for standard input, directories and glob patterns. */
import { existsSync, realpathSync, statSync } from "node:fs"
import { isAbsolute, join, sep } from "node:path"
import { globSync, isDynamicPattern } from "tinyglobby"
import { BadInput } from "#harness/files/bad-input.ts"

export interface FoundFile {
  readonly path: string
  /** True if a directory was given, so the user did not choose this file. */
  readonly isInDirectory: boolean
}

/** "audit-2.log" comes before "audit-10.log". */
const sortNaturally = (paths: ReadonlyArray<string>): ReadonlyArray<string> =>
  paths.toSorted(new Intl.Collator("en", { numeric: true }).compare)

const expand = (argument: string, inDirectory: string): ReadonlyArray<FoundFile> => {
  const exists = argument !== "-" && existsSync(argument)
  if (exists && statSync(argument).isDirectory()) {
    const found = sortNaturally(globSync(inDirectory, { cwd: argument }))
    if (found.length === 0) {
      const matching = inDirectory === "**" ? "" : ` that matches ${inDirectory}`
      throw new BadInput({ message: `the directory ${argument} has no file${matching}` })
    }
    return found.map((path) => ({ path: join(argument, path), isInDirectory: true }))
  }
  const pattern = process.platform === "win32" ? argument.replaceAll("\\", "/") : argument
  // A missing file is reported when it is opened.
  if (exists || argument === "" || !isDynamicPattern(pattern)) return [{ path: argument, isInDirectory: false }]
  const found = sortNaturally(globSync(pattern, { absolute: isAbsolute(argument), expandDirectories: false }))
  if (found.length === 0) throw new BadInput({ message: `no file matches ${argument}` })
  return found.map((path) => ({ path, isInDirectory: false }))
}

export const identityOf = (path: string): string => {
  try {
    return path === "-" ? path : realpathSync(path)
  } catch {
    return path
  }
}

/**
 * The files that the arguments name, each once, in the order of the arguments. A directory stands for the files below
 * it that match `inDirectory`, without hidden ones.
 */
export const findFiles = (args: ReadonlyArray<string>, inDirectory = "**"): ReadonlyArray<FoundFile> => {
  const files = new Map<string, FoundFile>()
  for (const file of args.flatMap((one) => expand(one, inDirectory))) {
    const identity = identityOf(file.path)
    if (!files.has(identity)) files.set(identity, file)
  }
  return [...files.values()]
}

export const isBelow = (path: string, directory: string): boolean => path.startsWith(join(directory, sep))
