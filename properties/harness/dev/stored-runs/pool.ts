/** The directory that keeps the played batches, so that the work can be stopped and resumed. */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { zstdCompressSync, zstdDecompressSync } from "node:zlib"
import { type Batch, generatorFor, withExtra } from "#harness/dev/stored-runs/batches.ts"
import { played, type PlayedRun } from "#harness/dev/stored-runs/play.ts"
import { richWorkload, type Workload } from "#harness/dev/stored-runs/workloads.ts"
import { Random } from "#harness/generate/directed/random.ts"
import type { WorkloadKind } from "#harness/search/recipes/feature.ts"

export class Pool {
  readonly #directory: string
  readonly #seed: number

  constructor(directory: string, seed: number) {
    this.#directory = join(directory, `seed-${seed}`)
    this.#seed = seed
    mkdirSync(this.#directory, { recursive: true })
  }

  has({ name }: Batch): boolean {
    return existsSync(join(this.#directory, name))
  }

  /** Plays the batch, unless that has been done. A run that cannot be stored is null. */
  runsOf({ name, plan }: Batch): ReadonlyArray<PlayedRun | null> {
    return this.#kept(name, (random) =>
      Array.from(plan({ random, workload: this.#workload }), (planned) => played(withExtra(planned, random)) ?? null)
    )
  }

  readonly #workload = (kind: WorkloadKind, number: number): Workload =>
    this.#kept(`workload-${kind}-${number}`, (random) => richWorkload(kind, generatorFor([]), random))

  #kept<Value>(name: string, make: (random: Random) => Value): Value {
    const file = join(this.#directory, name)
    if (existsSync(file)) return JSON.parse(zstdDecompressSync(readFileSync(file)).toString()) as Value
    const value = make(new Random(this.#seed, `stored runs ${name}`))
    const unfinished = `${file}.${process.pid}`
    writeFileSync(unfinished, zstdCompressSync(JSON.stringify(value)))
    renameSync(unfinished, file)
    return value
  }
}
