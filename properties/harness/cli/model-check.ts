/** plimsoll model-check: searches every reachable state of a scope of the model. */
import { Command, Flag } from "effect/cli"
import type { Scope } from "#model/cluster/scope.ts"
import { atLeast, defaulted, handler, json, optional, type Values } from "#properties/harness/modes/flags.ts"
import { BadInput, exitCodes, type Verdict } from "#properties/harness/report/outcome.ts"
import { count, plural, verdictLine } from "#properties/harness/report/terminal.ts"
import type { Report, render as Render } from "#properties/harness/search.ts"

const flags = {
  scope: optional(Flag.String("scope"), "Name of the scope to search (default: all)"),
  file: optional(Flag.String("file"), "TypeScript or JavaScript module that exports scopes (default: built-in scopes)"),
  statesMax: defaulted(Flag.Int("states-max"), 50_000_000, "Number of states after which the search of a scope stops"),
  out: defaulted(Flag.String("out"), "plimsoll-out", "Directory for the pages of counterexamples"),
  json
}

interface Timed extends Report {
  /** `page` is the file in which the viewer shows the counterexample. */
  readonly verdicts: ReadonlyArray<Report["verdicts"][number] & { readonly page?: string }>
  readonly seconds: number
}

const words = { holds: "held", broken: "violated", unknown: "inconclusive" } as const

const textOf = (report: Timed, render: typeof Render): string => [
  `Scope ${report.scope}: ${plural(report.states, "state")}, ${plural(report.transitions, "transition")} in ` +
    `${report.seconds.toFixed(1)} s` + (report.cut === 0 ? "" : `; its bounds cut off ${count(report.cut)} steps`) +
    (report.complete ? "" : "; the search stopped early"),
  ...report.verdicts.flatMap(({ counterexample, id, kind, page, sentence, verdict }) => [
    `  ${words[verdict].padEnd(12)}  ${kind.padEnd(9)}  ${id === sentence ? "" : `${id}: `}${sentence}`,
    ...(counterexample === undefined ? [] : [render(counterexample) + (page ? `      Page  ${page}\n` : "")])
  ]),
  ""
].join("\n")

const isScope = (value: unknown): value is Scope => {
  if (value === null || typeof value !== "object") return false
  const { always, channels, components, name, says } = value as Partial<Scope>
  return typeof name === "string" && typeof says === "string" &&
    [always, channels, components].every((part) => part !== null && typeof part === "object")
}

/** Every scope that the module exports, alone or in an array. */
const scopesIn = async (file: string): Promise<ReadonlyArray<Scope>> => {
  const { loadUserModule } = await import("#properties/harness/modes/user-module.ts")
  const found = Object.values(await loadUserModule(file, "--file")).flat().filter(isScope)
  if (found.length > 0) return [...new Map(found.map((scope) => [scope.name, scope])).values()]
  throw new BadInput({ message: `--file ${file} exports no scope: an object with name, says, components, channels ` +
    "and always (the type Scope of plimsoll/model/cluster/scope.ts)" })
}

const verdictOf = (reports: ReadonlyArray<Report>): readonly [Verdict, string] => {
  const verdicts = reports.flatMap((report) => report.verdicts)
  const broken = verdicts.find(({ verdict }) => verdict === "broken")
  if (broken !== undefined) return [broken.kind === "leadsTo" ? "liveness" : "safety", `${broken.id} does not hold`]
  const unknown = verdicts.filter(({ verdict }) => verdict === "unknown").length
  return unknown === 0 ? ["held", `no property was violated in ${plural(reports.length, "scope")}`]
    : ["unknown", `the search could not decide ${plural(unknown, "property", "properties")}`]
}

const run = async ({ file, json: isJson, out, scope: name, statesMax }: Values<typeof flags>): Promise<number> => {
  atLeast("states-max", statesMax, 1)
  const { render, search } = await import("#properties/harness/search.ts")
  const { withPages } = await import("#properties/harness/modes/model-check/pages.ts")
  const scopes = file === undefined ? (await import("#model/cluster.ts")).scopes : await scopesIn(file)
  const chosen = scopes.filter((scope) => name === undefined || scope.name === name)
  if (chosen.length === 0) {
    const scopeNames = scopes.map((scope) => scope.name).join(", ")
    throw new BadInput({ message: `--scope ${name}: there is no such scope; the scopes are ${scopeNames}` })
  }
  const searched = (scope: Scope): Report => {
    try {
      return search(scope, { states_max: statesMax })
    } catch (error) {
      if (file === undefined) throw error
      throw new BadInput({ message: `the scope ${scope.name} of ${file} threw an exception: ${String(error)}` })
    }
  }
  const reports = chosen.map((scope): Timed => {
    const began_ms = performance.now()
    const found = { ...searched(scope), seconds: (performance.now() - began_ms) / 1000 }
    const report = { ...found, verdicts: withPages(scope, found.verdicts, out) }
    if (!isJson) console.log(textOf(report, render))
    return report
  })
  const [verdict, sentence] = verdictOf(reports)
  console.log(isJson ? JSON.stringify(reports) : verdictLine(verdict, sentence))
  return exitCodes[verdict]
}

export const modelCheck = Command.make("model-check", flags, handler(run)).pipe(
  Command.withDescription("Search every reachable state of a small scope of the model"))
