/** plimsoll check --crash-each-write: compares the end states after a crash at each write of a controller. */
import { judging } from "#properties/harness/modes/checks.ts"
import { BadInput, exitCodes, type Verdict } from "#properties/harness/report/outcome.ts"
import { readStored, runInputOf } from "#properties/harness/modes/stored.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"
import {
  faultFree, crashEachWrite as crashes, type Crash, generateFaultFree, play
} from "#properties/harness/campaign/crash-each-write.ts"
import { row, verdictLine } from "#properties/harness/report/terminal.ts"

interface Given {
  readonly controller: string
  readonly seed: number
  /** A trace or a saved input; without one, runs are generated. */
  readonly input: string | undefined
  readonly runs: number
  readonly json: boolean
  readonly failFast?: boolean
}

const readInput = (file: string): RunInput => {
  const stored = readStored(file)
  return faultFree(runInputOf("header" in stored ? stored.header.input : stored.input, file))
}

const generatedRuns_max = 40 // ASSUMED: among this many runs, one gives work to each controller.
function* inputs({ input, seed }: Given): Iterable<{ readonly input: RunInput; readonly name: string }> {
  if (input !== undefined) yield { input: readInput(input), name: input }
  else for (let i = 0; i < generatedRuns_max; i++) {
    yield { input: generateFaultFree(seed, i), name: `seed ${seed}, run ${i + 1}` }
  }
}

interface Table {
  readonly run: string
  readonly operations: number
  readonly crashes: ReadonlyArray<Crash>
}
const heads = ["write", "at", "verb", "object", "end state"] as const
const lineOf = ({ parted, write: { at_ms, of, what } }: Crash, i: number): ReadonlyArray<string> =>
  [String(i + 1), `${(at_ms / 1000).toFixed(1)} s`, what, of, parted.length === 0 ? "same" : parted[0]!]
const textOf = ({ crashes: all, operations, run }: Table): string => {
  const rows = all.map(lineOf)
  const widths = heads.map((head, i) => Math.max(head.length, ...rows.map((cells) => cells[i]!.length)))
  const padded = (cells: ReadonlyArray<string>) => cells.map((cell, i) => cell.padEnd(widths[i]!)).join("  ").trimEnd()
  return [`${run}: ${operations} operations, in sequence`, "", padded(heads), ...rows.flatMap((cells, i) =>
    [padded(cells), ...all[i]!.parted.slice(1).map((more) => " ".repeat(widths.slice(0, 4)
      .reduce((sum, width) => sum + width + 2, 0)) + more)]), ""].join("\n")
}

const compared = [
  row("Compared", "final objects by kind, owner and condition; how many of each were created and deleted"),
  row("Not compared", "times and random choices: names, uids, nodes, which of several pods is deleted")
].join("\n")

/** The exit code. */
export const crashEachWrite = (given: Given): number => {
  const { controller, json, runs } = given
  const { options } = judging()
  const tables: Array<Table> = []
  const others = new Set<string>()
  for (const { input, name } of inputs(given)) {
    if (tables.length === runs) break
    const expected = play(input, options)
    if (expected.broken !== undefined) {
      const message = `${name} violates ${expected.broken.id} even without a crash, so no end state can be compared`
      throw new BadInput({ message })
    }
    for (const other of expected.writes.keys()) others.add(other)
    if (!expected.writes.has(controller)) continue
    const made: Array<Table["crashes"][number]> = []
    const isOver = (): boolean => given.failFast === true && (made.at(-1)?.parted.length ?? 0) > 0
    for (const crash of crashes(input, controller, expected, options)) {
      made.push(crash)
      if (isOver()) break
    }
    const table = { run: name, operations: input.operations.length, crashes: made }
    if (!json) console.log(textOf(table))
    tables.push(table)
    if (isOver()) break
  }
  if (tables.length === 0) {
    throw new BadInput({ message: `--crash-each-write ${controller}: no controller of that name wrote anything; ` +
      `these controllers did: ${[...others].toSorted().join(", ") || "none"}` })
  }
  const all = tables.flatMap((table) => table.crashes)
  const parted = all.filter((one) => one.parted.length > 0).length
  const verdict: Verdict = parted === 0 ? "held" : "safety"
  if (json) console.log(JSON.stringify({ verdict, controller, writes: all.length, parted, runs: tables }))
  else {
    console.log(`${compared}\n\n${verdictLine(verdict, parted === 0
      ? `the end state was the same after each of ${all.length} crashes`
      : `the end state differed after ${parted} of ${all.length} crashes`)}`)
  }
  return exitCodes[verdict]
}
