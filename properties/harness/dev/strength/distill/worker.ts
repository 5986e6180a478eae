/** One process of a distillation. It adds runs to the pool until its time is over, and saves the inputs that fail. */
import "#harness/run/v8.ts"
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { setImmediate } from "node:timers/promises"
import { charts } from "#model/cluster.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { WorkDivision } from "#harness/search/campaign/work-division.ts"
import { Conformance } from "#harness/checks/conformance.ts"
import { Coverage } from "#harness/checks/conformance/coverage.ts"
import { wholeCorpus } from "#harness/generate/corpus.ts"
import type { Director } from "#harness/generate/directed/director.ts"
import { Random } from "#harness/generate/directed/random.ts"
import { Tried } from "#harness/generate/directed/tried.ts"
import { decodeRunInput, type RunInput } from "#harness/generate/run-input.ts"
import { Meter } from "#harness/dev/strength/distill/measure.ts"
import { append, load, nameOf } from "#harness/dev/strength/distill/pool.ts"
import { Search } from "#harness/dev/strength/distill/search.ts"

export interface Task {
  readonly directory: string
  /** Files with run inputs, which are run after the corpus. */
  readonly files: ReadonlyArray<string>
  readonly seed: number
  readonly until_ms: number
  /** This process's number, and the number of processes. */
  readonly first: number
  readonly every: number
}

const { directory, every, files, first, seed, until_ms } = JSON.parse(process.argv[2]!) as Task
const coverage = new Coverage()
const meter = new Meter({ properties, judge: () => new Conformance({ charts, coverage }) }, coverage)
const pool = load(directory)
const names = new Set(pool.map(({ name }) => name))
const search = new Search(seed * every + first, pool.filter(({ isBaseline }) => isBaseline !== true))
let isStopped = false
process.on("SIGINT", () => isStopped = true)

const add = (planned: RunInput, name: string, director?: Director): void => {
  if (names.has(name)) return
  names.add(name)
  const { features, input, pairs, result: { broken, counts, verdict }, writes } = meter.measure(planned, director)
  if (broken !== undefined) {
    const file = join(directory, `failed-${broken.id}-${nameOf(input)}.json`)
    writeFileSync(file, JSON.stringify(input))
    console.error(`${broken.id} was violated: ${broken.message}; the input is ${file}`)
    process.exitCode = 1
  }
  if (verdict !== "held") return
  const candidate = { name, input, cost: counts.lines, features, writes, ...director && { isBaseline: true as const } }
  append(join(directory, `pool-${seed}-${first}.ndjson`), candidate)
  if (director === undefined) search.learn(candidate, pairs)
}

/** ASSUMED: about the runs of a campaign's first two CPU minutes. */
const baselineRuns = 200
const division = new WorkDivision(0, 0)
for (let index = first; index < baselineRuns && !isStopped; index += every) {
  const run = division.at(index)?.generate(new Random(0, `baseline ${index}`), new Tried())
  if (run !== undefined) add(run.input, `baseline-${index}`, run.director)
  await setImmediate()
}

const given = files.map((file) => decodeRunInput(JSON.parse(readFileSync(file, "utf8"))))
  .map((input) => ({ name: nameOf(input), input }))
const corpus = [...wholeCorpus(), ...given].filter((_, i) => i % every === first)
for (let index = 0; !isStopped && (index < corpus.length || Date.now() < until_ms); index++) {
  const entry = corpus[index]
  const input = entry?.input ?? search.next(index)
  add(input, entry?.name ?? nameOf(input))
  await setImmediate()
}
