/**
 * The corpus of seed inputs. Those in corpus.ndjson reach chart transitions that generated runs rarely take; those in
 * traces/regressions once caused a violation. A campaign runs them first, and runs variations of them between its
 * generated runs (variations.ts). A variation is keyed by its entry's name, so a new entry changes no other run.
 */
import { readFileSync } from "node:fs"
import { basename } from "node:path"
import { globSync } from "tinyglobby"
import { decodeRunInput, type RunInput } from "#properties/harness/generators/run-input.ts"
import { packageFile } from "#properties/harness/package-files.ts"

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
  readFileSync(packageFile("properties/harness/generators/corpus.ndjson"), "utf8").split("\n")
    .filter((line) => line !== "").map((line) => JSON.parse(line) as StoredEntry).map((entry) =>
      exampleOf(entry, entry.name!))

/** The whole corpus in a fixed order, because workers and shards divide it by index. */
export const examples = (): ReadonlyArray<Example> => [
  ...globSync("*.json", { cwd: packageFile("traces/regressions"), absolute: true }).toSorted().map((file) =>
    exampleOf(JSON.parse(readFileSync(file, "utf8")) as StoredEntry, basename(file, ".json"))),
  ...corpus()
]
