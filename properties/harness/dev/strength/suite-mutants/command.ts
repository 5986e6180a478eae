/** `npm run measure -- mutants --suites`: how many of an area's mutants the suites kill from the outside. */
import { parseArgs } from "node:util"
import { areas } from "#harness/dev/strength/suite-mutants/areas.ts"
import { measureArea, type Result } from "#harness/dev/strength/suite-mutants/measure.ts"
import { type Explanation, kinds, survivorsOf } from "#harness/dev/strength/suite-mutants/survivors.ts"

export const suitesUsage = `npm run measure -- mutants --suites AREA [--survivors] [--only TEXT]… [--case ID]…
  --survivors  only the mutants in the area's table of survivors
  --only TEXT  only the mutants whose name has this text
  --case ID    only this case
AREA is adoption, kubelet-admission, scheduler, or the file of a controller with a suite, such as job`

export interface SuitesPlan {
  readonly area: string
  readonly onlySurvivors: boolean
  readonly texts: ReadonlyArray<string> | undefined
  readonly cases: ReadonlyArray<string> | undefined
}

/** Throws an error that names the wrong argument. */
export const parseSuites = (args: Array<string>): SuitesPlan => {
  const { positionals, values } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      suites: { type: "boolean" },
      survivors: { type: "boolean", default: false },
      only: { type: "string", multiple: true },
      case: { type: "string", multiple: true }
    }
  })
  const [area, ...others] = positionals
  if (area === undefined || others.length > 0) throw new Error("--suites needs exactly one area")
  if (!areas.has(area)) throw new Error(`there is no area "${area}"`)
  return { area, onlySurvivors: values.survivors, texts: values.only, cases: values.case }
}

type Table = ReadonlyMap<string, Explanation>

/** The score counts every mutant, whatever its reason is. */
export const scoreOf = (results: ReadonlyArray<Result>, table: Table): string => {
  if (results.length === 0) return "no such mutant"
  const alive = results.filter(({ fate }) => fate !== "killed")
  const killed = results.length - alive.length
  const countOf = (kind: string | undefined): number =>
    alive.filter(({ name }) => table.get(name)?.kind === kind).length
  const counts = [...kinds.map((kind) => `${countOf(kind)} ${kind}`), `${countOf(undefined)} without a reason`]
  const percent = ((100 * killed) / results.length).toFixed(1)
  return `${killed} of ${results.length} killed (${percent} %); ${counts.join(", ")}`
}

/** The lines about the mutants for which the table is wrong. */
export const differencesOf = (results: ReadonlyArray<Result>, table: Table): ReadonlyArray<string> =>
  results.flatMap(({ evidence, fate, line, name }) => {
    if (fate === "killed") return table.has(name) ? [`killed, but in the table, by ${evidence}\n  ${name}`] : []
    return table.has(name) ? [] : [`${fate}, at line ${line}\n  ${name}`]
  })

export const measureSuites = async (plan: SuitesPlan, print: (text: string) => void): Promise<void> => {
  const { area, cases, onlySurvivors, texts } = plan
  const table = survivorsOf(area)
  const results = await measureArea(areas.get(area)!, {
    hasMutant: (name) => (!onlySurvivors || table.has(name)) && (texts?.some((text) => name.includes(text)) ?? true),
    hasCase: (id) => cases?.includes(id) ?? true
  })
  for (const difference of differencesOf(results, table)) print(difference)
  print(`${area}: ${scoreOf(results, table)}`)
}
