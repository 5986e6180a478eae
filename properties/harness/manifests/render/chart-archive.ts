/** Reads and changes the files of a packaged chart in memory. */
import { gunzipSync, gzipSync } from "node:zlib"
import { createSync, entriesSync, WriteEntry } from "tar"
import { inputLimits } from "#harness/files/limits.ts"

/** Returns the new content, or undefined to keep the file. */
export type Rewrite = (path: string, content: Buffer) => Buffer | undefined

interface ArchivedFile {
  readonly path: string
  readonly content: Buffer
}

export const filesInArchive = (archive: Buffer): ReadonlyArray<ArchivedFile> => {
  try {
    return Iterator.from(entriesSync(gunzipSync(archive, { maxOutputLength: inputLimits.wholeFile })))
      .filter(({ type }) => type === "File")
      .map((entry) => ({ path: entry.path, content: Buffer.from(entry.arrayBuffer()) }))
      .toArray()
  } catch {
    // Helm reports an archive that is damaged.
    return []
  }
}

/** Undefined if no file changes. */
export const rewrittenArchive = (archive: Buffer, rewrite: Rewrite): Buffer | undefined => {
  const files = filesInArchive(archive)
  const contents = files.map(({ content, path }) => rewrite(path, content))
  if (contents.every((content) => content === undefined)) return undefined
  const entries = files.map(({ content, path }, index) => new WriteEntry({ path }, contents[index] ?? content))
  return gzipSync(Buffer.concat([...createSync({}, entries)]))
}
