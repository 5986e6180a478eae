/** Writes the files of the stored runs. */
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { brotliCompressSync, constants } from "node:zlib"
import { normalFormOf, type Part } from "#harness/dev/stored-runs/normal-form.ts"
import type { PlayedRun } from "#harness/dev/stored-runs/play.ts"
import { Variety } from "#harness/dev/stored-runs/variety.ts"
import { columnExtension, type Index, ownColumns } from "#harness/search/stored/format.ts"

const empty: Part = { entries: [], numbers: [] }

const textOf = (parts: ReadonlyArray<Part>): string => {
  const positions = new Map<string, number>()
  const nameOf = (entry: string): number => {
    const known = positions.get(entry)
    if (known === undefined) positions.set(entry, positions.size + 1)
    return known ?? 0
  }
  const lists = [parts.map(({ entries }) => entries.map(nameOf)), parts.map(({ numbers }) => numbers)]
  return [JSON.stringify(lists), ...positions.keys()].join("\n")
}

/** The best quality takes several minutes more. */
const quality = 9

const compressed = (text: string): Buffer =>
  brotliCompressSync(text, {
    params: {
      [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS,
      [constants.BROTLI_PARAM_QUALITY]: quality
    }
  })

/** Writes those of the runs that show something new, the most varied ones first. */
export const writeStoredRuns = (
  played: Iterable<PlayedRun>,
  seed: number,
  directory: string
): { readonly runs: number; readonly bytes: number } => {
  const variety = new Variety()
  const all = Array.from(played, (run) => {
    variety.add(run)
    return normalFormOf(run)
  })
  const runs = variety.order().map((number) => all[number]!)
  const columns = [...new Set(runs.flatMap(({ order }) => order))].sort()
  const partsOf = (column: string): ReadonlyArray<Part> =>
    column === ownColumns.order
      ? runs.map(({ order }) => ({ entries: [], numbers: order.map((name) => columns.indexOf(name)) }))
      : runs.map(({ parts }) => parts.get(column) ?? empty)

  mkdirSync(directory, { recursive: true })
  const index: Index = { seed, runs: runs.length, columns }
  writeFileSync(join(directory, "index.json"), `${JSON.stringify(index, undefined, 2)}\n`)
  let bytes = 0
  for (const column of [...Object.values(ownColumns), ...columns]) {
    const file = compressed(textOf(partsOf(column)))
    writeFileSync(join(directory, column + columnExtension), file)
    bytes += file.length
  }
  return { runs: runs.length, bytes }
}
