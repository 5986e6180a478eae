/** The files into which a command writes its verdict. */
import {
  closeSync,
  existsSync,
  lstatSync,
  openSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  statSync
} from "node:fs"
import { extname, join } from "node:path"
import { generatorTag } from "#harness/report/pages/html.ts"
import { checksumState } from "#harness/report/checksum.ts"
import { warn } from "#harness/report/warn.ts"

export interface Destinations {
  readonly out: string
  readonly junit?: string | undefined
  readonly sarif?: string | undefined
  readonly markdown?: string | undefined
}

/** The first bytes of a regular file. */
export const headOf = (file: string): string => {
  const head = Buffer.alloc(512)
  const descriptor = openSync(file, "r")
  try {
    return head.toString("utf8", 0, readSync(descriptor, head))
  } finally {
    closeSync(descriptor)
  }
}

const marks = {
  page: generatorTag,
  junit: '<testsuite name="plimsoll ',
  sarif: '"name": "Plimsoll"',
  markdown: "## Plimsoll: "
}

/** True if Plimsoll wrote the file in this format. */
export const isOwnReport = (file: string, format: keyof typeof marks): boolean => {
  try {
    return statSync(file).isFile() && headOf(file).includes(marks[format])
  } catch {
    return false
  }
}

/** Gives a file that may have the user's text another name: NAME.kept.EXT. */
const moveAside = (file: string): void => {
  const ending = extname(file)
  const stem = `${file.slice(0, file.length - ending.length)}.kept`
  let kept = stem + ending
  for (let number = 2; existsSync(kept); number++) kept = `${stem}-${number}${ending}`
  renameSync(file, kept)
  warn(`${file} is not as Plimsoll wrote it, so it is now ${kept}`)
}

/** Frees the path of a new report. A link, a pipe and an empty file stay, and are written through. */
export const makeRoomFor = (file: string): void => {
  try {
    const stats = lstatSync(file)
    if (stats.isFile() && stats.size > 0 && checksumState(readFileSync(file, "utf8")) !== "intact") moveAside(file)
  } catch {
    // The file is absent or protected. Writing the new one reports the latter.
  }
}

/** An index that was edited stays, because the new one can have another name. */
const removeIfOwn = (file: string | undefined, format: keyof typeof marks): void => {
  try {
    if (file === undefined || !isOwnReport(file, format)) return
    const state = checksumState(readFileSync(file, "utf8"))
    if (state === "intact") rmSync(file)
    else if (state === "absent" || format !== "page") moveAside(file)
  } catch {
    // The file is protected. Writing the new one reports that.
  }
}

export const removeEarlierReportFiles = ({ junit, markdown, sarif }: Destinations): void => {
  removeIfOwn(junit, "junit")
  removeIfOwn(sarif, "sarif")
  removeIfOwn(markdown, "markdown")
}

/** Removes the verdicts that Plimsoll wrote earlier, so that a command that fails or is killed leaves none behind. */
export const removeEarlierVerdicts = (destinations: Destinations): void => {
  removeIfOwn(join(destinations.out, "index.html"), "page")
  removeIfOwn(join(destinations.out, "index.plimsoll.html"), "page")
  removeEarlierReportFiles(destinations)
}
