/** The modes of plimsoll bugs that work on the catalogue of planted bugs: list them, or search for them and report. */
import { idOf, saveBugRow, unexpected } from "#properties/harness/cli/bug-tables.ts"
import {
  type Catch, searchEach, type BugSearchOptions, searchCombined
} from "#properties/harness/cli/bug-search-workers.ts"
import { BadInput, probeDirectory } from "#properties/harness/cli/outcome.ts"
import type { Size } from "#properties/harness/cli/report.ts"
import { coloured, plural } from "#properties/harness/cli/terminal.ts"
import type { Row } from "#properties/harness/cli/track-record.ts"
import type { Bug } from "#properties/harness/strength/bugs/bug.ts"
import { bugs } from "#properties/harness/strength/bugs/catalogue.ts"

/** Returns the bugs with these ids, in any letter case; undefined selects all. */
export const selectedBugs = (only: ReadonlyArray<string> | undefined): ReadonlyArray<Bug> => {
  const unknown = only?.find((id) => !bugs.some((bug) => bug.id === id.toUpperCase()))
  if (unknown !== undefined) {
    throw new BadInput({ message: `--only ${unknown}: there is no such planted bug; plimsoll bugs --list names them` })
  }
  return bugs.filter((bug) => only?.some((id) => id.toUpperCase() === bug.id) ?? true)
}

export const listBugs = (chosen: ReadonlyArray<Bug>, json: boolean): void => {
  const sorted = chosen.toSorted((a, b) => a.id < b.id ? -1 : 1)
  const width = Math.max(...sorted.map(({ id }) => id.length)) + 2
  console.log(json ? JSON.stringify(sorted.map(({ id, mechanism, source }) => ({ id, mechanism, source })))
    : sorted.map(({ id, mechanism, source }) => `${id.padEnd(width)}${mechanism}\n${" ".repeat(width)}${source}\n`)
      .join("") + `\n${plural(sorted.length, "planted bug")}; run one with: plimsoll check --bug ID`)
}

/** A counterexample that is still larger than this after shrinking counts as a miss. */
const shrunkSize_max = 25
const total = ({ choices, faults, operations }: Size): number => operations + faults + choices
const passes = ({ falseAlarms, found }: Catch): boolean =>
  found !== undefined && found.isNamed && falseAlarms.length === 0 && total(found.after) <= shrunkSize_max

/** An alarm reads "run 3: safety NAME"; people are shown the property's id instead of its name. */
const alarmsOf = ({ falseAlarms }: Catch): string =>
  falseAlarms.map((alarm) => alarm.replace(/(?<=^run \d+: \w+ ).*/, idOf)).join("; ")

/** The table gives the time that two otherwise idle cores would take. */
const cores = 2
const cells = (result: Catch): Row => {
  const { found, runs } = result
  const [seconds, alarms] = [(result.seconds / cores).toFixed(1), alarmsOf(result) || "none"]
  return found === undefined ? ["not found", String(runs), seconds, "", alarms]
    : [`\`${found.broken.id}\`${found.isNamed ? "" : unexpected}`, String(found.run), seconds,
      `${total(found.before)} → ${total(found.after)}`, alarms]
}

const report = (result: Catch): string => {
  const { bug, falseAlarms, found, runs, seconds } = result
  const cpu = `${seconds.toFixed(1)} s of CPU`
  const lines = found === undefined ? [`not found in ${plural(runs, "run")}, ${cpu}`] : [
    `run ${found.run}, ${cpu}, input shrunk from ${total(found.before)} to ${total(found.after)} in ` +
      `${found.shrinkSeconds.toFixed(0)} s${total(found.after) > shrunkSize_max ? ` (limit: ${shrunkSize_max})` : ""}`,
    `${found.broken.kind}: ${found.broken.id}${found.isNamed ? "" : unexpected}`, found.broken.message]
  const alarms = falseAlarms.length === 0 ? [] : [`false alarms in the same runs without the bug: ${alarmsOf(result)}`]
  const head = `${passes(result) ? "found " : "MISSED"}  ${bug.padEnd(10)}`
  return head + [...lines, ...alarms].join(`\n${" ".repeat(head.length)}`)
}

export interface SearchOptions extends BugSearchOptions {
  readonly together: boolean
  readonly markdown: string | undefined
  readonly json: boolean
}

/** Returns true if every bug was found through an expected property, shrunk, and without false alarms. */
export const searchBugs = async (chosen: ReadonlyArray<Bug>, options: SearchOptions): Promise<boolean> => {
  const { json, markdown, out, together } = options
  probeDirectory(out)
  const results: Array<Catch> = []
  await (together ? searchCombined : searchEach)(chosen, options, (bug, result) => {
    results.push(result)
    if (!json) console.log(report(result))
    if (markdown !== undefined) saveBugRow(markdown, bug, cells(result))
  })
  const passed = results.filter(passes).length
  const isComplete = passed === results.length
  const summary = `${passed} of ${plural(results.length, "planted bug")} found and shrunk, without false alarms`
  console.log(json ? JSON.stringify(results) : `\n${coloured(isComplete ? "held" : "safety", summary)}`)
  return isComplete
}
