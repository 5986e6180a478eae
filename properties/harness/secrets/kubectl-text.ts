/** Hides the values of Secrets in the command line and the output of a `kubectl` step. */
import { parseAllDocuments } from "yaml"
import type { StepOf } from "#model/events/steps.ts"
import { hidden } from "#properties/framework/expectations/secrets.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"

/** One word as `shellWord` writes it. */
const word = /(?:'[^']*'|\\.|[^\s'\\])+/g
const flagWithValue = /^(--from-literal|--docker-password|--patch|-p)(?:=?(.+))?$/s
const secretResource = /^secrets?(?:\.v1\.?)?(?:\/|$)/i

const unquoted = (text: string): string => text.replace(/'([^']*)'|\\(.)/g, "$1$2")

/** With --dry-run=client, or if kubectl fails early, no request has the value, so it is noted here. */
const withoutValue = (flag: string, value: string): string => {
  const key = flag === "--from-literal" ? value.slice(0, value.indexOf("=") + 1) : ""
  knownSecrets.addValue(value.slice(key.length))
  return key + hidden
}

const withoutValues = (command: string): string => {
  const words = command.match(word) ?? []
  if (!words.some((one) => secretResource.test(one))) return command
  return words
    .map((one, index) => {
      const [, flagBefore, joinedBefore] = flagWithValue.exec(unquoted(words[index - 1] ?? "")) ?? []
      if (flagBefore !== undefined && joinedBefore === undefined) return withoutValue(flagBefore, unquoted(one))
      const [, flag, value] = flagWithValue.exec(unquoted(one)) ?? []
      return value === undefined ? one : `${flag}=${withoutValue(flag!, value)}`
    })
    .join(" ")
}

/** The values of the words KEY=VALUE, in a command that sets variables or a ConfigMap's keys. */
export const assignedValuesIn = (command: string): ReadonlyArray<string> => {
  if (!/--from-literal|--env\b|\bset env\b/.test(command)) return []
  const words = (command.match(word) ?? []).map((one) => unquoted(one).replace(/^--(?:from-literal|env)=/, ""))
  return words.flatMap((one) => /^\w[^=]*=(.+)$/s.exec(one)?.[1] ?? [])
}

/** kubectl may print a Secret that it never sends. */
const notePrinted = (output: string): void => {
  if (!/kind"?: "?Secret\b/.test(output)) return
  for (const document of parseAllDocuments(output)) if (document.errors.length === 0) knownSecrets.add(document.toJS())
}

/** An error of kubectl's or Helm's YAML parser that has no line number quotes the file, which may be a Secret. */
export const withoutQuotedYaml = (output: string): string =>
  output.replace(/(error converting YAML to JSON: )(?!yaml: line \d).*/g, `$1${hidden}`)

/** Call it after the last step, because an earlier step may print a value that only a later one sends. */
export const withoutSecretArguments = (step: StepOf<"kubectl">): StepOf<"kubectl"> => {
  const command = withoutValues(step.command)
  if (step.recording === undefined) return { ...step, command: knownSecrets.mask(command) }
  const { failure, output } = step.recording
  notePrinted(output)
  const texts = { output: knownSecrets.mask(output), ...(failure && { failure: knownSecrets.mask(failure) }) }
  return { ...step, command: knownSecrets.mask(command), recording: { ...step.recording, ...texts } }
}
