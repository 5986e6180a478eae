/** Writes the exported specification into a directory that may hold an earlier export, and files of the user's own. */
import { lstatSync, readFileSync, realpathSync, rmSync, type Stats } from "node:fs"
import { join, sep } from "node:path"
import { BadInput, createDirectory, probeDirectory, writeText } from "#harness/report/outcome.ts"
import { describeFileError } from "#harness/files/bad-input.ts"
import { checksumLine, checksumsPath, indexPath } from "#harness/spec/spec.ts"

/** The files of the export that the directory already holds, by its index. */
export const earlierFiles = (directory: string): ReadonlySet<string> => {
  try {
    const { files, plimsoll } = JSON.parse(readFileSync(join(directory, indexPath), "utf8"))
    const listed = (files as ReadonlyArray<unknown>).filter((path) => typeof path === "string")
    return new Set(plimsoll === "specification" ? [indexPath, ...listed] : [])
  } catch {
    return new Set()
  }
}

const attempt = <T>(verb: string, file: string, act: () => T): T => {
  try {
    return act()
  } catch (error) {
    throw new BadInput({ message: `cannot ${verb} ${file}: ${describeFileError(error)}` })
  }
}
const statOf = (file: string): Stats | undefined =>
  attempt("write", file, () => lstatSync(file, { throwIfNoEntry: false }))

const textOf = (file: string): string => attempt("read", file, () => readFileSync(file, "utf8"))

/** The files of the earlier export that the user has not edited. That of release 0.10.0 or older has no checksums. */
const uneditedFiles = (directory: string): ReadonlySet<string> => {
  const isFile = (path: string): boolean => statOf(join(directory, path))?.isFile() === true
  const present = [...earlierFiles(directory)].filter(isFile)
  if (!present.includes(checksumsPath)) return new Set(present)
  const checksums = new Set(textOf(join(directory, checksumsPath)).split("\n"))
  const isUnedited = (path: string): boolean => checksums.has(checksumLine(path, textOf(join(directory, path))))
  return new Set(present.filter((path) => path === checksumsPath || isUnedited(path)))
}

/**
 * Replaces the files of an earlier export, and returns the paths of those that it removed because they are obsolete.
 * Throws BadInput before it writes anything if an edited file, or any other, would be overwritten.
 */
export const writeExport = (directory: string, files: ReadonlyMap<string, string>): ReadonlyArray<string> => {
  probeDirectory(directory, createDirectory)
  const earlier = uneditedFiles(directory)
  for (const [path, text] of files) {
    const file = join(directory, path)
    const stat = statOf(file)
    if (stat === undefined) continue
    if (stat.isFile() && (earlier.has(path) || textOf(file) === text)) continue
    throw new BadInput({
      message: `${file} exists and is not a file of an earlier export, or was edited; ` +
        "move it, or choose another --out DIR" })
  }
  const inside = realpathSync(directory) + sep
  const obsolete = [...earlier].filter((path) => !files.has(path)
    && realpathSync(join(directory, path)).startsWith(inside))
  for (const path of obsolete) attempt("remove", join(directory, path), () => rmSync(join(directory, path)))
  for (const [path, text] of files) writeText(join(directory, path), text)
  return obsolete
}
