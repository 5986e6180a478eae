/** The modes of plimsoll bugs that work on the catalogue of planted bugs: list them, or search for them and report. */
import { idOf, saveBugRow, unexpected } from "#harness/cli/commands/bugs/tables.ts"
import {
  type Catch, searchEach, type BugSearchOptions, searchCombined
} from "#harness/cli/commands/bugs/search-workers.ts"
import { BadInput, probeDirectory } from "#harness/report/outcome.ts"
import type { Size } from "#harness/counterexample/finding.ts"
import { coloured, plural } from "#harness/report/terminal.ts"
import type { Row } from "#harness/cli/commands/bugs/track-record.ts"
import { type Bug, mechanismText } from "#harness/bugs/bug.ts"
import { bugs } from "#harness/bugs/catalogue.ts"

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
  const entries = sorted.map(({ id, mechanism, simplified, source }) => ({ id, mechanism, simplified, source }))
  console.log(json ? JSON.stringify(entries)
    : sorted.map((bug) => `${bug.id.padEnd(width)}${mechanismText(bug)} (${bug.source})\n`)
      .join("") + `\n${plural(sorted.length, "planted bug")}; run one with: plimsoll check --bug ID`)
}

/** A counterexample that is still larger than this after shrinking counts as a miss. */
const shrunkSize_max = 25
const total = ({ choices, faults, operations }: Size): number => operations + faults + choices
const isTooLarge = ({ found }: Catch, shrinks: boolean): boolean =>
  shrinks && found !== undefined && total(found.after) > shrunkSize_max

/** Only the violation of a property that the catalogue names for the bug counts as finding it. */
const outcomeOf = ({ found }: Catch): "found" | "side effect" | "missed" =>
  found === undefined ? "missed" : found.isNamed ? "found" : "side effect"
const passes = (result: Catch, shrinks: boolean): boolean =>
  outcomeOf(result) === "found" && result.falseAlarms.length === 0 && !isTooLarge(result, shrinks)

/** An alarm reads "run 3: safety NAME"; people are shown the property's id instead of its name. */
const alarmsOf = ({ falseAlarms }: Catch): string =>
  falseAlarms.map((alarm) => alarm.replace(/(?<=^run \d+: \w+ ).*/, idOf)).join("; ")

const cells = (result: Catch, shrinks: boolean): Row => {
  const { found, runs } = result
  const [seconds, alarms] = [result.seconds.toFixed(1), alarmsOf(result) || "none"]
  const miss = `not found${found === undefined ? "" : `; side effect: \`${found.broken.id}\``}`
  return found?.isNamed !== true ? [miss, String(runs), seconds, "", alarms]
    : [`\`${found.broken.id}\``, String(found.run), seconds,
      `${total(found.before)}${shrinks ? ` → ${total(found.after)}` : ""}`, alarms]
}

/** The text about one bug. `shrinks`: false with --shrink-seconds 0. */
export const report = (result: Catch, shrinks: boolean): string => {
  const { bug, falseAlarms, found, runs, seconds, sideEffect } = result
  const cpu = `${seconds.toFixed(1)} s of CPU`
  const shrinking = found === undefined || !shrinks ? ""
    : `, input shrunk from ${total(found.before)} to ${total(found.after)} in ${found.shrinkSeconds.toFixed(0)} s` +
      (isTooLarge(result, shrinks) ? ` (limit: ${shrunkSize_max})` : "")
  const lines = found?.isNamed !== true ? [`not found in ${plural(runs, "run")}, ${cpu}`]
    : [`run ${found.run}, ${cpu}${shrinking}`, `${found.broken.kind}: ${found.broken.id}`, found.broken.message]
  const side = sideEffect === undefined ? [] : [`side effect in run ${sideEffect.run}: ${sideEffect.id}${unexpected}`]
  const alarms = falseAlarms.length === 0 ? [] : [`false alarms in the same runs without the bug: ${alarmsOf(result)}`]
  const head = `${passes(result, shrinks) ? "found " : "MISSED"}  ${bug.padEnd(9)} `
  return head + [...lines, ...side, ...alarms].join(`\n${" ".repeat(head.length)}`)
}

/** Counts the simplified bugs apart, if the search had any. */
const simplifiedText = (results: ReadonlyArray<Catch>, shrinks: boolean): string => {
  const simplified = results.filter((result) => bugs.find(({ id }) => id === result.bug)?.simplified !== undefined)
  if (simplified.length === 0) return ""
  const others = results.filter((result) => !simplified.includes(result))
  const share = (group: ReadonlyArray<Catch>): string =>
    `${group.filter((result) => passes(result, shrinks)).length} of ${group.length}`
  return ` (simplified: ${share(simplified)}, others: ${share(others)})`
}

/** The last line of a search. */
export const summaryOf = (results: ReadonlyArray<Catch>, shrinks: boolean): string => {
  const passed = results.filter((result) => passes(result, shrinks)).length
  const sideEffects = results.filter((result) => outcomeOf(result) === "side effect").length
  const seconds = results.reduce((sum, result) => sum + result.seconds, 0)
  return `${passed} of ${plural(results.length, "planted bug")} found${shrinks ? " and shrunk" : ""}, without false ` +
    `alarms${simplifiedText(results, shrinks)}` +
    `${sideEffects === 0 ? "" : `; ${sideEffects} more by a side effect only`}; ${seconds.toFixed(1)} s of CPU`
}

export interface SearchOptions extends BugSearchOptions {
  readonly together: boolean
  readonly markdown: string | undefined
  readonly json: boolean
}

/** Returns true if every bug was found through an expected property, shrunk, and without false alarms. */
export const searchBugs = async (chosen: ReadonlyArray<Bug>, options: SearchOptions): Promise<boolean> => {
  const { json, markdown, out, together } = options
  const shrinks = options.shrinkSeconds > 0
  probeDirectory(out)
  const results: Array<Catch> = []
  await (together ? searchCombined : searchEach)(chosen, options, (bug, result) => {
    results.push(result)
    if (!json) console.log(report(result, shrinks))
    if (markdown !== undefined) saveBugRow(markdown, bug, cells(result, shrinks))
  })
  const isComplete = results.length === chosen.length && results.every((result) => passes(result, shrinks))
  console.log(json ? JSON.stringify(results.map((result) => ({ ...result, outcome: outcomeOf(result) })))
    : `\n${coloured(isComplete ? "held" : "safety", summaryOf(results, shrinks))}`)
  return isComplete
}
