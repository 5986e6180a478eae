/** Trace mutation testing on traces of the simulated cluster. */
import { Chance } from "#impl/sim/draws.ts"
import { charts } from "#model/cluster.ts"
import type { Line } from "#model/events.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { judging, record } from "#harness/options/checks.ts"
import { BadInput, exitCodes } from "#harness/report/outcome.ts"
import { withEvents } from "#harness/saved/input-trace.ts"
import { readTrace } from "#harness/saved/stored.ts"
import type { TeethFlags } from "#harness/cli/commands/mutate-traces/flags.ts"
import { percent } from "#harness/report/terminal.ts"
import { generateWholeRun } from "#harness/generate.ts"
import { mutationTest, type MutationResult } from "#harness/detection/trace-mutation.ts"
import { decodeTrace } from "#traces/format.ts"

const required = 0.9

const row = (kind: string, mutants: string, equivalent: string, byCharts: string, all: string): string =>
  [kind.padEnd(10), mutants.padStart(8), equivalent.padStart(11), byCharts.padStart(8), all.padStart(20)].join(" ")

const table = ({ scores, survivors }: MutationResult, listed_max: number): string => [
  row("mutation", "mutants", "equivalent", "charts", "charts + properties"),
  ...Object.entries(scores).map(([kind, { byCharts, caught, equivalent, mutants }]) => row(kind, String(mutants),
    String(equivalent), percent(byCharts, mutants - equivalent), percent(caught, mutants - equivalent))),
  "",
  survivors.length === 0 ? "No mutant survived."
    : `${survivors.length} mutants survived${survivors.length > listed_max ? `; the first ${listed_max}` : ""}:`,
  ...survivors.slice(0, listed_max).map(({ kind, line, what }) =>
    `  ${kind.padEnd(9)} event ${line.seq} ${line.actor} ${line.chart} ${line.event.type}: ${what}`)
].join("\n")

const linesIn = (file: string): ReadonlyArray<Line> => {
  const { header, lines } = withEvents(readTrace(file), file)
  if (header.broke === undefined) return lines
  throw new BadInput({ message: `${file} is the trace of a violation; give traces of runs that held` })
}

const generated = ({ runs, seed }: TeethFlags): ReadonlyArray<ReadonlyArray<Line>> => {
  const { options } = judging()
  const traces: Array<ReadonlyArray<Line>> = []
  for (let index = 0; traces.length < runs && index < runs * 5; index++) {
    const input = generateWholeRun(seed, index, { operations: 20, faults: 8 })
    const { result, text } = record(input, options, { why: "teeth" })
    if (result.verdict === "held") traces.push(decodeTrace(text, `run ${index}`).lines)
  }
  return traces
}

/** Returns the exit code. */
export const mutateTraces = (files: ReadonlyArray<string>, flags: TeethFlags): number => {
  const chance = new Chance(flags.seed)
  const outcome = mutationTest(files.length > 0 ? files.map(linesIn) : generated(flags),
    { charts, properties, perKind: flags.perKind, pick: (n) => chance.stream("teeth", "mutant").below(n) })
  const all = Object.values(outcome.scores)
  const counted = all.reduce((sum, { equivalent, mutants }) => sum + mutants - equivalent, 0)
  const caught = all.reduce((sum, one) => sum + one.caught, 0)
  const byCharts = all.reduce((sum, one) => sum + one.byCharts, 0)
  console.log(flags.json ? JSON.stringify({ ...outcome, lies: counted, caught, charts: byCharts })
    : `${table(outcome, flags.survivors)}\n\nDetected ${caught} of ${counted} non-equivalent mutants: ` +
      `${percent(caught, counted)} (charts alone: ${percent(byCharts, counted)}; required: ${required * 100} %).`)
  return counted === 0 ? exitCodes.unknown : caught / counted < required ? 1 : 0
}
