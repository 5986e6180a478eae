/**
 * `npm run generate -- corpus`: searches for inputs with new features, and writes the ones that reach the most per
 * event to generators/distilled.ndjson.gz. A campaign runs those early, and so has the reach of a longer one.
 */
import { existsSync, mkdirSync, writeFileSync } from "node:fs"
import { availableParallelism } from "node:os"
import { parseArgs } from "node:util"
import { gzipSync } from "node:zlib"
import { distilledFile, examples } from "#harness/generate/corpus.ts"
import { packageFile } from "#harness/package-files.ts"
import { runInstrumented } from "#harness/dev/strength/branch-coverage/measurement.ts"
import { weights } from "#harness/dev/strength/distill/features.ts"
import { type Candidate, classOf, load } from "#harness/dev/strength/distill/pool.ts"
import { select } from "#harness/dev/strength/distill/selection.ts"
import type { Task } from "#harness/dev/strength/distill/worker.ts"

const usage = `usage: npm run generate -- corpus [--minutes N] [--seed S] [--jobs J] [--pool DIR]
  [--events N] [INPUT.json ...]
  INPUT.json   a run input to add to the pool
  --minutes N  how long to search (default: 0, which only runs the present corpus and selects again)
  --pool DIR   keeps the runs for later calls (default: reports/distill); empty it after the simulator has changed
  --events N   the most events of all selected runs together (default: 1200000)`

const refuse = (reason: string): never => {
  console.error(`distill: ${reason}\n${usage}`)
  process.exit(64)
}

const parse = () => {
  const text = (value: string) => ({ type: "string", default: value }) as const
  try {
    return parseArgs({ allowPositionals: true, options: { minutes: text("0"), seed: text("1"),
      jobs: text(String(availableParallelism())), pool: text("reports/distill"), events: text("1200000") } })
  } catch (error) {
    return refuse((error as Error).message)
  }
}

const { positionals: files, values: flags } = parse()
for (const file of files) if (!existsSync(file)) refuse(`there is no file ${file}`)
const numberOf = (name: Exclude<keyof typeof flags, "pool">, least: number): number =>
  Number(flags[name]) >= least ? Number(flags[name]) : refuse(`--${name} takes a number of at least ${least}`)

/** The number of distinct features in each class. */
const countsOf = (candidates: ReadonlyArray<Candidate>): Readonly<Record<string, number>> => {
  const ids = new Set<number>()
  for (const { features } of candidates) for (const id of features) ids.add(id)
  const classes = Array.from(ids, classOf)
  return { runs: candidates.length, events: candidates.reduce((sum, { cost }) => sum + cost, 0),
    ...Object.fromEntries(Object.keys(weights).map((name) => [name, classes.filter((one) => one === name).length])) }
}

const [seed, every, budget] = [numberOf("seed", 0), Math.floor(numberOf("jobs", 1)), numberOf("events", 1)]
const [directory, until_ms] = [flags.pool, Date.now() + numberOf("minutes", 0) * 60_000]
mkdirSync(directory, { recursive: true })
const codes = await Promise.all(Array.from({ length: every }, async (_, first) => (await runInstrumented([
  "--max-semi-space-size=64", packageFile("properties/harness/dev/strength/distill/worker.ts"),
  JSON.stringify({ directory, every, files, first, seed, until_ms } satisfies Task)])).exitCode))
const pool = load(directory)
const written = new Set(examples().map(({ name }) => name))
// A regression or an entry of corpus.ndjson is only named, since its input is stored already.
const chosen = select(pool, budget)
writeFileSync(distilledFile(), gzipSync(chosen.map(({ input, name }) =>
  `${JSON.stringify(written.has(name) ? { name } : { name, input })}\n`).join(""), { level: 9 }))
console.table({ pool: countsOf(pool), selected: countsOf(chosen),
  "with the baseline": countsOf([...chosen, ...pool.filter(({ isBaseline }) => isBaseline)]),
  "first 100": countsOf(chosen.slice(0, 100)) })
process.exitCode = Math.max(...codes)
