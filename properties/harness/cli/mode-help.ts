/** The flags of a command with a verdict, grouped by mode, for its help. */
import type { VerdictCommand } from "#harness/cli/dispatch.ts"
import type { FlagSpec, FlagSpecs } from "#harness/options/mode.ts"
import { reportFlags } from "#harness/options/shared-flags.ts"
import { flagName } from "#harness/report/command-text.ts"

interface FlagGroup {
  readonly title: string
  readonly usage: string | undefined
  readonly rows: ReadonlyArray<{ readonly syntax: string; readonly meaning: string }>
  /** The names of the group's flags that an earlier group describes. */
  readonly repeated: ReadonlyArray<string>
}

const syntaxOf = (key: string, { alias, argument, type }: FlagSpec): string => {
  if (argument !== undefined) return type === "list" ? `${argument.name}...` : argument.name
  const names = [flagName(key)]
  if (alias !== undefined) names.push(alias.length === 1 ? `-${alias}` : `--${alias}`)
  if (type === "boolean") return names.join(", ")
  return `${names.join(", ")} ${type === "list" ? "string" : type}`
}

const meaningOf = ({ choices, default: value, description }: FlagSpec): string => {
  const meaning = choices === undefined ? description : `${description} (choices: ${choices.join(", ")})`
  if (typeof value === "boolean") return `${meaning} (default: ${value ? "on" : "off"})`
  return value === undefined || typeof value === "object" ? meaning : `${meaning} (default: ${value})`
}

const flagGroupsOf = (command: VerdictCommand): ReadonlyArray<FlagGroup> => {
  const described = new Set<FlagSpec>()
  const groupOf = (title: string, usage: string | undefined, flags: FlagSpecs): FlagGroup => {
    const entries = Object.entries(flags)
    const repeated = entries.filter(([, spec]) => described.has(spec)).map(([key]) => flagName(key))
    const fresh = entries.filter(([, spec]) => !described.has(spec))
    for (const [, spec] of fresh) described.add(spec)
    return {
      title,
      usage,
      repeated,
      rows: fresh.map(([key, spec]) => ({ syntax: syntaxOf(key, spec), meaning: meaningOf(spec) }))
    }
  }
  return [
    ...command.modes.map(({ flags, selector, title }) =>
      groupOf(title, selector && `plimsoll ${command.name} ${selector.text}`, flags)
    ),
    groupOf("The report", undefined, reportFlags)
  ]
}

export const flagGroupsText = (command: VerdictCommand): string => {
  const groups = flagGroupsOf(command)
  const width = Math.max(...groups.flatMap(({ rows }) => rows.map(({ syntax }) => syntax.length)))
  const sections = groups.map(({ repeated, rows, title, usage }) => [
    usage === undefined ? title.toUpperCase() : `${title.toUpperCase()}: ${usage}`,
    ...rows.map(({ meaning, syntax }) => `  ${syntax.padEnd(width)}  ${meaning}`),
    ...(repeated.length === 0 ? [] : [`  Also, as above: ${repeated.join(", ")}`])
  ])
  return sections.map((lines) => lines.join("\n")).join("\n\n")
}
