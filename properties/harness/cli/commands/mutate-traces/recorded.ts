/** Trace mutation testing on recordings of real clusters. */
import { Chance } from "#impl/sim/draws.ts"
import { charts } from "#model/cluster.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { recordedOnly } from "#properties/kubernetes/recorded-only.ts"
import { BadInput, exitCodes, readText } from "#harness/report/outcome.ts"
import type { TeethFlags } from "#harness/cli/commands/mutate-traces/flags.ts"
import { percent } from "#harness/report/terminal.ts"
import { recordsIn } from "#harness/files/records.ts"
import { fileKindOf } from "#harness/files/file-kind.ts"
import { type RecordedResult, mutationTestRecordings } from "#harness/detection/trace-mutation/recorded.ts"
import type { Recorded } from "#harness/detection/trace-mutation/recorded-history.ts"

const required = 0.95
const requiredOfKind = 0.8

const row = (kind: string, ...cells: ReadonlyArray<string>): string =>
  [kind.padEnd(32), ...cells.map((cell) => cell.padStart(11))].join(" ")

export interface Total {
  readonly lies: number
  readonly rejected: number
  /** Among the kinds with enough mutants. */
  readonly weakest: { readonly kind: string; readonly part: number } | undefined
}
/** The rate of a kind with fewer mutants is too noisy. */
const mutantsPerKind_min = 30 // ASSUMED
export const totalOf = ({ scores }: RecordedResult): Total => {
  const all = Object.values(scores)
  const parts = Object.entries(scores).map(([kind, { equivalent, mutants, rejected }]) =>
    ({ kind, lies: mutants - equivalent, part: rejected / (mutants - equivalent) }))
  const [weakest] =
    parts.filter(({ lies: nonEquivalent }) => nonEquivalent >= mutantsPerKind_min).toSorted((a, b) => a.part - b.part)
  return { weakest, lies: all.reduce((sum, { equivalent, mutants }) => sum + mutants - equivalent, 0),
    rejected: all.reduce((sum, { rejected }) => sum + rejected, 0) }
}

/** Throws BadInput if only some of the files are recordings. */
export const areRecordings = (files: ReadonlyArray<string>): boolean => {
  const others = files.filter((file) => fileKindOf(readText(file)) !== "recording")
  if (others.length === files.length) return false
  if (others.length === 0) return true
  throw new BadInput({ message: `${others[0]} is not a recording; give either recordings or traces` })
}

export const recordingIn = (file: string): { readonly file: string; readonly lines: Recorded } =>
  ({ file, lines: recordsIn(readText(file), file).map(({ value }) => value) })

const textOfRecorded = (result: RecordedResult, listed_max: number): string => {
  const { contradicted, reasons, scores, survivors } = result
  const { lies: nonEquivalent, rejected } = totalOf(result)
  const rows = Object.entries(scores).map(([kind, { byCharts, equivalent, mutants, rejected: count }]) =>
    row(kind, String(mutants), String(equivalent), String(count), percent(byCharts, mutants - equivalent),
      percent(count, mutants - equivalent)))
  return [
    row("mutation", "mutants", "equivalent", "rejected", "by charts", "by all"), ...rows, "",
    "Equivalent mutants, by reason:",
    ...Object.entries(reasons).toSorted((a, b) => b[1] - a[1])
      .map(([why, count]) => `${String(count).padStart(6)}  ${why}`),
    "",
    `${contradicted.length} rejected mutants were also classified as equivalent:`,
    ...contradicted.slice(0, listed_max).flatMap(({ file, kind, message, what, why }) =>
      [`  ${kind}: ${file}: ${what}`, `    although ${why}`, `    ${message.slice(0, 200)}`]), "",
    survivors.length === 0 ? "No mutant survived."
      : `${survivors.length} mutants survived${survivors.length > listed_max ? `; the first ${listed_max}` : ""}:`,
    ...survivors.slice(0, listed_max).map(({ file, kind, what }) => `  ${kind}: ${file}: ${what}`), "",
    `Detected ${rejected} of ${nonEquivalent} non-equivalent mutants: ${percent(rejected, nonEquivalent)}.`
  ].join("\n")
}

/** Returns the exit code. */
export const mutateRecordings = (files: ReadonlyArray<string>, flags: TeethFlags): number => {
  const chance = new Chance(flags.seed)
  const outcome = mutationTestRecordings(files.map(recordingIn), { charts, properties: [...properties, ...recordedOnly],
    perKind: flags.perKind, pick: (n) => chance.stream("teeth", "mutant").below(n) })
  const total = totalOf(outcome)
  console.log(flags.json ? JSON.stringify({ ...outcome, ...total })
    : `${textOfRecorded(outcome, flags.survivors)}\n` +
    `Required: ${required * 100} % overall, ${requiredOfKind * 100} % of each kind ` +
    `with at least ${mutantsPerKind_min} mutants ` +
    `(weakest: ${total.weakest?.kind ?? "none"}).`)
  if (total.lies === 0) return exitCodes.unknown
  return total.rejected / total.lies < required || (total.weakest?.part ?? 1) < requiredOfKind ? 1 : 0
}
