/** Formatting that the output of all commands shares: counts, durations, colour, and the verdict line. */
import { randomUUID } from "node:crypto"
import type { Verdict } from "#properties/harness/report/outcome.ts"
import { count, plural } from "#properties/harness/counts.ts"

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
export const splitColoured = (text: string): ReadonlyArray<{ readonly part: string; readonly isColour: boolean }> =>
  text.split(mark).map((part, i) => ({ part, isColour: i % 2 === 1 }))

export const verdictWords: Readonly<Record<Verdict, string>> = {
  held: "held", safety: "violated", liveness: "violated", conformance: "violated", crash: "internal error",
  unknown: "inconclusive"
}

/** The last line of a command: "held: no property was violated". */
export const verdictLine = (verdict: Verdict, sentence: string): string =>
  coloured(verdict, `${verdictWords[verdict]}: ${sentence}`)
