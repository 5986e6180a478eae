/** Keeps a copy of the exported specification up to date. Making the export takes seconds, so a stamp avoids that. */
import { createHash } from "node:crypto"
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs"
import { join } from "node:path"
import { packageFile, version } from "#harness/package-files.ts"
import { writeText } from "#harness/report/outcome.ts"
import { earlierFiles, writeExport } from "#harness/spec/spec-directory.ts"

const stampPath = "data/stamp.sha256"

/** The export is made from these. A checkout changes them without a new version. */
const sources = ["dist", "docs", "model", "impl", "properties", "traces"]

const filesBelow = (directory: string): ReadonlyArray<string> =>
  readdirSync(directory, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? filesBelow(join(directory, entry.name)) : [join(directory, entry.name)]
  )

/** It changes with any file of the package, and with any file of the export. */
const stampOf = (directory: string): string => {
  const ofPackage = sources.map(packageFile).filter(existsSync).flatMap(filesBelow)
  const ofExport = [...earlierFiles(directory)].map((path) => join(directory, path))
  const hash = createHash("sha256").update(version)
  for (const file of [...ofPackage, ...ofExport]) {
    const stat = statSync(file, { throwIfNoEntry: false })
    hash.update(`${file} ${stat?.size} ${stat?.mtimeMs}\n`)
  }
  return `${hash.digest("hex")}\n`
}

/** Calls `filesOf` and writes its result, unless the directory has this package's export. Throws as `writeExport`. */
export const refreshExport = (directory: string, filesOf: () => ReadonlyMap<string, string>): void => {
  const stamp = join(directory, stampPath)
  if (existsSync(stamp) && readFileSync(stamp, "utf8") === stampOf(directory)) return
  writeExport(directory, filesOf())
  writeText(stamp, stampOf(directory))
}
