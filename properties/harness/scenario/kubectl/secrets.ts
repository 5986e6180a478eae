/** Finds the values of Secrets in a command's line and files, so that they are known before the first step runs. */
import { resolve } from "node:path"
import { hidden } from "#properties/framework/expectations/secrets.ts"
import { type Flag, withFlagValues } from "#harness/scenario/kubectl/arguments.ts"
import { bytesAt, type CommandLine, documentsIn, filesAt, objectsOf } from "#harness/scenario/kubectl/files.ts"
import { isSecretObject } from "#harness/secrets/values.ts"

const secretType = /(?:^|,)secrets?(?:\.v1\.?)?(?:[/,]|$)/i

export const createsSecret = ({ read }: CommandLine): boolean =>
  read.command === "create" && read.subcommand === "secret"

const secretsInFiles = ({ files }: CommandLine): ReadonlyArray<unknown> =>
  files.flatMap(objectsOf).filter(isSecretObject)

export const patchesSecret = (line: CommandLine): boolean =>
  line.read.command === "patch" && (line.words.some((word) => secretType.test(word)) || secretsInFiles(line).length > 0)

const afterKey = (assignment: string): string => assignment.slice(assignment.indexOf("=") + 1)

/** The values that a flag of `create secret` gives. */
const valuesOf = ({ name, value = "" }: Flag, directory: string): ReadonlyArray<Buffer> => {
  const contentsOf = (path: string): ReadonlyArray<Buffer> =>
    filesAt(resolve(directory, path)).flatMap((file) => bytesAt(file) ?? [])
  switch (name) {
    case "--from-literal":
      return [Buffer.from(afterKey(value))]
    case "--docker-password":
      return [Buffer.from(value)]
    case "--cert":
    case "--key":
      return contentsOf(value)
    case "--from-file":
      return value.split(",").map(afterKey).flatMap(contentsOf)
    case "--from-env-file": {
      const text = value.split(",").flatMap(contentsOf).join("\n")
      return Array.from(text.matchAll(/^\s*[^#=\s]+=(.*)$/gm), (match) => Buffer.from(match[1]!))
    }
    default:
      return []
  }
}

/** The text of the patch that this flag of `kubectl patch` gives, if it gives one. */
export const patchTextOf = ({ name, value = "" }: Flag, directory: string): string | undefined => {
  if (name === "--patch-file") return bytesAt(resolve(directory, value))?.toString()
  return name === "-p" || name === "--patch" ? value : undefined
}

/** The Secrets of the command, and its patches of Secrets. It need not send them, as with --local or --dry-run. */
export const secretsOf = (line: CommandLine): ReadonlyArray<unknown> => {
  const { directory, read } = line
  if (createsSecret(line)) {
    return read.flags.flatMap((flag) => {
      // The key tells a password from a setting.
      const key = flag.name === "--from-literal" ? (flag.value ?? "").split("=")[0]! : flag.name
      return valuesOf(flag, directory).map((value) => ({ data: { [key]: value.toString("base64") } }))
    })
  }
  const texts = patchesSecret(line) ? read.flags.flatMap((flag) => patchTextOf(flag, directory) ?? []) : []
  const patches = texts.flatMap((text) => documentsIn(() => text, "the patch") ?? [])
  return [...secretsInFiles(line), ...patches.map(({ value }) => value)]
}

/** Hides the values by their places, because a short value cannot be found in a text. */
export const wordsWithoutValues = (line: CommandLine): ReadonlyArray<string> => {
  const { read, words } = line
  if (!createsSecret(line) && !patchesSecret(line)) return words
  return withFlagValues(words, read, ({ name, value = "" }) => {
    if (name === "--from-literal") return value.slice(0, value.indexOf("=") + 1) + hidden
    return ["--docker-password", "--patch", "-p"].includes(name) ? hidden : undefined
  })
}
