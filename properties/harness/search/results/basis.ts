/** What the results of a shard depend on besides its seed: the flags, the user's properties, and the other files. */
import { hash } from "node:crypto"
import { statSync } from "node:fs"
import { dirname, resolve } from "node:path"
import { Schema } from "effect"
import { BadInput } from "#harness/files/bad-input.ts"
import { digestsOf, FileDigest, isEdited } from "#harness/files/digests.ts"
import { readText } from "#harness/files/text.ts"
import type { FlagValue } from "#harness/options/mode.ts"
import { flagWords, type Value } from "#harness/report/command-text.ts"

/** Since format 12. */
export const Basis = Schema.Struct({
  /** The words of the flags that decide what the shard plays, and how it judges that. */
  flags: Schema.Array(Schema.String),
  /** The digest of the file of --properties, with the files that it imports. */
  properties: Schema.optionalKey(Schema.String),
  files: Schema.Array(FileDigest)
})
export type Basis = typeof Basis.Type

/** The paths may differ from shard to shard. */
const fileFlags = "filename kustomize values cluster config around nodes pods input".split(" ")
/** These set only the effort or the form of the output, or the header has them in another way. */
const otherFlags = (
  "shard jobs minutes failFast shrinkSeconds suggest suggestSeconds confirm selfCheck corpus secretValues " +
  "keepContents specUrl coverPackages turnSeconds env hostNetwork seed properties set source command go"
).split(" ")

const localImport = /\b(?:from|import|require)\s*\(?\s*["'](\.\.?(?:\/[^"']*)?)["']/g
const endings = ["", ".ts", ".js", ".mts", ".mjs", ".cts", ".cjs", ".json", "/index.ts", "/index.js"]

/** TypeScript lets an import of NAME.js mean NAME.ts. */
const importedFile = (path: string): string | undefined =>
  [...endings.map((ending) => path + ending), path.replace(/js$/, "ts")].find((file) =>
    statSync(file, { throwIfNoEntry: false })?.isFile()
  )

/** The digest of a file of properties, and of the files that it imports by relative paths. Throws BadInput. */
const propertiesDigestOf = (file: string): string => {
  const texts = new Map([[resolve(file), readText(file)]])
  for (const [importer, text] of texts) {
    for (const [, path] of text.matchAll(localImport)) {
      const imported = importedFile(resolve(dirname(importer), path!))
      if (imported !== undefined && !texts.has(imported)) texts.set(imported, readText(imported))
    }
  }
  return hash("sha256", [...texts.values()].join("\0").replaceAll("\r\n", "\n")).slice(0, 16)
}

/** Any flag that is not listed above counts, so that a new one needs no edit here. */
export const basisOf = (flags: Readonly<Record<string, FlagValue>>): Basis => {
  const { properties } = flags
  const deciding = Object.entries(flags).filter(([key]) => !fileFlags.includes(key) && !otherFlags.includes(key))
  const paths = [...fileFlags, "from"].flatMap((key) => [flags[key] ?? []].flat().map(String))
  return {
    flags: deciding.flatMap(([key, value]) => (value === false ? [] : flagWords(key, value as Value))),
    ...(typeof properties === "string" && { properties: propertiesDigestOf(properties) }),
    files: digestsOf(paths)
  }
}

/** A file that both shards have read, and that was edited between them. */
export const differingFile = (a: Basis | undefined, b: Basis | undefined): string | undefined => {
  const digests = new Map(a?.files.map(({ path, sha256 }) => [path, sha256]))
  return b?.files.find(({ path, sha256 }) => (digests.get(path) ?? sha256) !== sha256)?.path
}

/** Throws BadInput if the shards did not check these properties, or the files that are here now. */
export const refuseEdits = (basis: Basis, properties: string | undefined): void => {
  if (properties !== undefined && basis.properties !== propertiesDigestOf(properties)) {
    const had =
      basis.properties === undefined ? "no --properties" : "another version of it, or of a file that it imports"
    throw new BadInput({ message: `--properties ${properties}: the shards had ${had}; run them again` })
  }
  const edited = basis.files.find(isEdited)
  if (edited === undefined) return
  throw new BadInput({ message: `${edited.path} has changed since the shards read it; run them again` })
}
