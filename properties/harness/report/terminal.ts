/** Formatting that the output of all commands shares: counts, durations, colour, and the verdict line. */
import { randomUUID } from "node:crypto"
import type { Verdict } from "#harness/report/outcome.ts"
import { count, plural } from "#harness/counts.ts"

export { count, plural }

/** "4.2 s", "5.5 min", "65.4 h". */
export const duration = (ms: number): string =>
  ms >= 3_600_000 ? `${(ms / 3_600_000).toFixed(1)} h`
    : ms >= 60_000 ? `${(ms / 60_000).toFixed(1)} min` : `${(ms / 1000).toFixed(1)} s`

/** "96.0 %". */
export const percent = (part: number, whole: number): string =>
  whole === 0 ? "–" : `${(100 * part / whole).toFixed(1)} %`

const labelWidth = 13

/** A row of a summary: the label, then the lines aligned below each other. */
export const row = (label: string, ...lines: ReadonlyArray<string>): string =>
  label.padEnd(labelWidth) + lines.flatMap((line) => line.split("\n")).join(`\n${" ".repeat(labelWidth)}`)

/** Pads each column to its widest cell. */
export const alignedTable = (rows: ReadonlyArray<ReadonlyArray<string>>): ReadonlyArray<string> => {
  const widths = rows[0]!.map((_, column) => Math.max(...rows.map((cells) => cells[column]!.length)))
  return rows.map((cells) => cells.map((cell, column) => cell.padEnd(widths[column]!)).join("  ").trimEnd())
}

/** "crash 3, refuse 1". */
export const countsText = (counts: Readonly<Record<string, number>>): string =>
  Object.entries(counts).map(([name, times]) => `${name} ${count(times)}`).join(", ") || "none"

/** Encloses Plimsoll's own escape sequences until output.ts prints them. No input file can contain it. */
const mark = randomUUID()

/** Colours text for stdout. There is no colour in a pipe or under NO_COLOR, unless FORCE_COLOR is set. */
export const coloured = (verdict: Verdict, text: string): string => {
  const forced = process.env["FORCE_COLOR"]
  if (!(forced === undefined ? process.stdout.isTTY && process.stdout.hasColors() : forced !== "0")) return text
  const colour = verdict === "held" ? 32 : verdict === "unknown" ? 33 : 31
  return `${mark}\u001b[${colour}m${mark}${text}${mark}\u001b[39m${mark}`
}

/** Separates the escape sequences that `coloured` wrote from all other text. */
const splitColoured = (text: string): ReadonlyArray<{ readonly part: string; readonly isColour: boolean }> =>
  text.split(mark).map((part, i) => ({ part, isColour: i % 2 === 1 }))

export const uncoloured = (text: string): string =>
  splitColoured(text).map(({ isColour, part }) => isColour ? "" : part).join("")

/** All control characters but newline and tab, and the characters that reorder or break a line. */
const unsafe = /(?![\n\t])[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu

/** What a CI runner obeys: "::" at the start of a line, and "##[" or "##vso[" anywhere. */
const runnerCommand = /^[^\S\n]*:(?=:)|#(?=#(?:vso|teamcity)?\[)/gm

const escaped = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`

/** The escapes are those of JSON, so a JSON document keeps its value. Colours from `coloured` stay. */
export const escapeControls = (text: string): string => splitColoured(text).map(({ isColour, part }) => isColour ? part
  : part.replace(unsafe, escaped).replace(runnerCommand, (start) => start.slice(0, -1) + escaped(start.at(-1)!)))
  .join("")

export const verdictWords: Readonly<Record<Verdict, string>> = {
  held: "held", safety: "violated", liveness: "violated", conformance: "violated", crash: "internal error",
  unknown: "inconclusive"
}

/** The last line of a command: "held: no property was violated". */
export const verdictLine = (verdict: Verdict, sentence: string): string =>
  coloured(verdict, `${verdictWords[verdict]}: ${sentence}`)
