/** The pool of a distillation: a directory with the input, cost and features of every run that held. */
import { createHash } from "node:crypto"
import { appendFileSync, globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { crc32 } from "node:zlib"
import type { RunInput } from "#harness/generate/run-input.ts"
import { type FeatureClass, weights } from "#harness/dev/strength/distill/features.ts"
import type { Write } from "#harness/dev/strength/distill/interference.ts"

export interface Candidate {
  /** The name of a regression or of an entry of corpus.ndjson; otherwise `nameOf(input)`. */
  readonly name: string
  readonly input: RunInput
  /** The number of events, which is nearly proportional to the CPU time and the same on every machine. */
  readonly cost: number
  readonly features: Uint32Array
  /** A run about one component. It is never selected, and shows what a campaign reaches without the corpus. */
  readonly isBaseline?: true
  readonly writes?: ReadonlyArray<Write>
}

const classes = Object.keys(weights) as ReadonlyArray<FeatureClass>
/** A hash of the feature, with its class in the four lowest bits. */
export const idOf = (feature: string): number =>
  (crc32(feature) & ~15 | classes.indexOf(feature.slice(0, feature.indexOf(" ")) as FeatureClass)) >>> 0
export const classOf = (id: number): FeatureClass => classes[id & 15]!
const weightByClass = classes.map((one) => weights[one])
export const weightOf = (id: number): number => weightByClass[id & 15]!

export const nameOf = (input: RunInput): string =>
  `distilled-${createHash("sha256").update(JSON.stringify(input)).digest("hex").slice(0, 8)}`

export const append = (file: string, { features, ...rest }: Candidate): void =>
  appendFileSync(file, `${JSON.stringify({ ...rest, features: Buffer.from(features.buffer).toString("base64") })}\n`)

/** The last line of a file is left out if its process was killed while it wrote that line. */
export const load = (directory: string): ReadonlyArray<Candidate> =>
  globSync("pool-*.ndjson", { cwd: directory }).toSorted()
    .flatMap((file) => readFileSync(join(directory, file), "utf8").split("\n").slice(0, -1)).map((line) => {
      const { features, ...rest } = JSON.parse(line) as Omit<Candidate, "features"> & { readonly features: string }
      return { ...rest, features: new Uint32Array(Uint8Array.from(Buffer.from(features, "base64")).buffer) }
    })
