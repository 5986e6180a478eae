/**
 * Parses a file of manifests. If the file is the output of `kubectl get`, it may hold several outputs with warnings
 * between them. Such a file is split in the same way as a dump that `judge` reads.
 */
import { type Located, parseDocuments } from "#harness/files/documents.ts"
import { outputsIn } from "#harness/files/outputs.ts"
import { spellsNull, withNullsRestored } from "#harness/recordings/read/spelled-null.ts"

const isExport = (text: string): boolean => /\bresourceVersion"?: *["']?\d/.test(text) && /\buid"?:/.test(text)

/** Throws BadInput. */
export const documentsIn = (text: string, name: string): ReadonlyArray<Located> => {
  if (!isExport(text)) return parseDocuments(text, name, "kubectl")
  return outputsIn(text)
    .flatMap((output) => parseDocuments(output, name, "kubectl"))
    .map((document) =>
      spellsNull(document.value) ? { ...document, value: withNullsRestored(document.value) } : document
    )
}
