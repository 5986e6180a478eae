/** The list of the files that Plimsoll wrote into an output directory. Their hashes show which ones a user edited. */
import { createHash } from "node:crypto"
import { appendFileSync, existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { Option, Schema } from "effect"

export const listName = ".plimsoll-files"

const WrittenFile = Schema.Struct({
  /** Relative to the directory. The pattern admits no path outside it. */
  name: Schema.String.check(Schema.isPattern(/^(resilience\/|\w[\w.-]*\.reproduction(-\d+)?\/)?\w[\w.-]*$/)),
  owner: Schema.String,
  sha256: Schema.String
})
export type WrittenFile = typeof WrittenFile.Type

const decodeLine = Schema.decodeUnknownOption(Schema.fromJsonString(WrittenFile))

const contentOf = (file: string): Buffer | undefined => {
  try {
    return readFileSync(file)
  } catch {
    return undefined
  }
}

/** Undefined if the file cannot be read. */
export const hashOf = (file: string): string | undefined => {
  const content = contentOf(file)
  return content && createHash("sha256").update(content).digest("hex")
}

export const listedLines = (directory: string): ReadonlyArray<string> =>
  contentOf(join(directory, listName))?.toString().split("\n") ?? []

/** The latest entry of each file that still exists, by name. A file without a valid entry counts as the user's. */
export const readWrittenFiles = (directory: string): Map<string, WrittenFile> => {
  const entries = listedLines(directory).flatMap((line) => Option.toArray(decodeLine(line)))
  return new Map(entries.filter(({ name }) => existsSync(join(directory, name))).map((entry) => [entry.name, entry]))
}

/** Adds those of the files that exist. It only appends, because several commands may share the directory. */
export const addWrittenFiles = (directory: string, owner: string, names: ReadonlyArray<string>): void => {
  const entries = names.map((name) => ({ name, owner, sha256: hashOf(join(directory, name)) }))
  const lines = entries.filter(({ sha256 }) => sha256 !== undefined).map((entry) => `${JSON.stringify(entry)}\n`)
  try {
    if (lines.length > 0) appendFileSync(join(directory, listName), lines.join(""))
  } catch {
    // Without their entries the files count as the user's, and are kept.
  }
}
