/**
 * Helm loads the other documents that a chart's schema refers to, each time that it renders. That is a download, or a
 * read outside the chart. So without permission, Helm validates only against schemas that are complete in themselves.
 */
import { readFileSync } from "node:fs"
import { globSync } from "tinyglobby"
import { filesInArchive } from "#harness/manifests/render/chart-archive.ts"

/** Helm has had this flag since 3.16. */
const skipSchemaFlag = "--skip-schema-validation"

/** The meta-schemas that Helm's validator has built in. */
const knownMetaSchema = /^https?:\/\/json-schema\.org\/(draft-0[467]\/|draft\/(2019-09|2020-12)\/)?schema#?$/

/** Any reference but a fragment can be a URL, because an `$id` changes the base. */
const namesOtherDocument = (key: string, value: unknown): boolean => {
  if (typeof value !== "string") return false
  if (key === "$schema") return !knownMetaSchema.test(value)
  return ["$ref", "$dynamicRef", "$recursiveRef"].includes(key) && !value.startsWith("#")
}

const isIncompleteSchema = (text: string): boolean => {
  let isIncomplete = false
  try {
    JSON.parse(text.replace(/^\uFEFF/, ""), (key, value) => void (isIncomplete ||= namesOtherDocument(key, value)))
  } catch (error) {
    // Helm reports a schema that is damaged. It may still read one that is too deep for Node.
    return !(error instanceof SyntaxError)
  }
  return isIncomplete
}

const hasIncompleteSchema = (path: string, content: Buffer): boolean => {
  if (path.endsWith("values.schema.json")) return isIncompleteSchema(content.toString())
  return path.endsWith(".tgz") && filesInArchive(content).some((file) => hasIncompleteSchema(file.path, file.content))
}

/** Helm reports a file that cannot be read. */
const contentOf = (file: string): Buffer => {
  try {
    return readFileSync(file)
  } catch {
    return Buffer.alloc(0)
  }
}

/** The flags with which Helm renders the chart without a download. */
export const offlineFlags = (chart: string): ReadonlyArray<string> => {
  const patterns = ["**/values.schema.json", "**/charts/*.tgz"]
  const inDirectory = globSync(patterns, { cwd: chart, absolute: true, dot: true })
  // A packaged chart may have any name.
  const isPackageIncomplete = hasIncompleteSchema(".tgz", contentOf(chart))
  const isIncomplete = isPackageIncomplete || inDirectory.some((file) => hasIncompleteSchema(file, contentOf(file)))
  return isIncomplete ? [skipSchemaFlag] : []
}

export const uncheckedSchemaText = (release: string): string =>
  `the values of ${release} were not validated, because its chart's schema refers to a URL; pass --allow downloads`

/** Replaces the error of a Helm that does not know the flag by its remedy. */
export const withSchemaRemedy = (helmError: string): string => {
  if (!helmError.includes(`unknown flag: ${skipSchemaFlag}`)) return helmError
  const cause = "its schema refers to another document, which this Helm would fetch"
  return `${cause}; use Helm 3.16 or newer, or --allow downloads`
}
