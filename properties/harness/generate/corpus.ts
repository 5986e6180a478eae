/**
 * The corpus of seed inputs. Those in corpus.ndjson reach chart transitions that generated runs rarely take; those in
 * traces/regressions once caused a violation; `npm run generate -- corpus` selects those in distilled.ndjson.gz. A
 * campaign runs them early, and runs variations of them between its generated runs (variations.ts). A variation is
 * keyed by its entry's name, so a new entry changes no other run.
 */
import { readFileSync } from "node:fs"
import { basename } from "node:path"
import { gunzipSync } from "node:zlib"
import { globSync } from "tinyglobby"
import { decodeRunInput, type RunInput } from "#harness/generate/run-input.ts"
import { packageFile } from "#harness/package-files.ts"

export interface Example {
  readonly name: string
  readonly input: RunInput
  /** True if no test checks that the input still reaches what it was saved for. */
  readonly isHint: boolean
}

interface StoredEntry {
  readonly name?: string
  readonly aim?: "hint"
  readonly input: unknown
}
const exampleOf = ({ aim, input }: StoredEntry, name: string): Example =>
  ({ name, input: decodeRunInput(input), isHint: aim === "hint" })

/** The entries of corpus.ndjson, each named after the transition that it reaches. */
export const corpus = (): ReadonlyArray<Example> =>
  readFileSync(packageFile("properties/harness/generate/corpus.ndjson"), "utf8").split("\n")
    .filter((line) => line !== "").map((line) => JSON.parse(line) as StoredEntry).map((entry) =>
      exampleOf(entry, entry.name!))

/** The regressions and the entries of corpus.ndjson. */
export const examples = (): ReadonlyArray<Example> => [
  ...globSync("*.json", { cwd: packageFile("traces/regressions"), absolute: true }).toSorted().map((file) =>
    exampleOf(JSON.parse(readFileSync(file, "utf8")) as StoredEntry, basename(file, ".json"))),
  ...corpus()
]

export const distilledFile = (): string => packageFile("properties/harness/generate/distilled.ndjson.gz")

/** A campaign with a number of runs takes one entry for this many generated runs. */
const runsPerEntry = 16 // ASSUMED: the entries then take about a tenth of its time.

/** An entry of distilled.ndjson.gz is decoded when it is used, because a short campaign uses few. */
const distilledOf = ({ input, name }: StoredEntry): Example => {
  let decoded: RunInput | undefined
  return { name: name!, isHint: true, get input() { return decoded ??= decodeRunInput(input) } }
}

/**
 * The corpus of a campaign with this many generated runs, starting with the entries that reach the most per event. The
 * order is fixed, because workers and shards divide the corpus by index.
 */
export const wholeCorpus = (runs?: number): ReadonlyArray<Example> => {
  const written = new Map(examples().map((example) => [example.name, example]))
  const ordered = gunzipSync(readFileSync(distilledFile())).toString().split("\n").slice(0, -1)
    .map((line) => JSON.parse(line) as StoredEntry)
    .flatMap((entry) => entry.input === undefined ? written.get(entry.name!) ?? [] : [distilledOf(entry)])
  const all = [...new Set([...ordered, ...written.values()])]
  return runs === undefined ? all : all.slice(0, Math.ceil(runs / runsPerEntry))
}
