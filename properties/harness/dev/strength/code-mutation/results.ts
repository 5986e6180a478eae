/**
 * Saves the status of each mutant during testing. An interrupted run can then resume, and after adding properties or
 * inputs only the surviving mutants need to be tested again. The ids are Stryker's, which are stable as long as the
 * mutated files and the sample are.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs"
import { dirname } from "node:path"

export const missed = ["Survived", "NoCoverage"]

interface SavedResults {
  readonly sample: number
  readonly sources: Readonly<Record<string, string>>
  /** By mutant id. An absent mutant has not been tested. */
  readonly statuses: Readonly<Record<string, string>>
}

/** The number of mutants between two saves, which is the most that an interruption loses. */
const unsaved_max = 10

export class Results {
  readonly statuses = new Map<string, string>()
  readonly #file: string
  readonly #sample: number
  readonly #sources: Readonly<Record<string, string>>
  #unsaved = 0

  constructor(file: string, mutated: ReadonlyArray<string>, sample: number) {
    this.#file = file
    this.#sample = sample
    this.#sources = Object.fromEntries(mutated.map((name) => [name, readFileSync(name, "utf8")]))
  }

  /** Loads the mutants that the last run killed. Returns the reason if that is not possible. */
  goOn(): string | undefined {
    if (!existsSync(this.#file)) return `there is no ${this.#file} to resume from`
    const { sample, sources, statuses } = JSON.parse(readFileSync(this.#file, "utf8")) as SavedResults
    if (sample !== this.#sample) return `${this.#file} has another sample: 1 line in ${sample}`
    const changed = Object.keys(this.#sources).find((name) => this.#sources[name] !== sources[name])
    if (changed !== undefined) return `${changed} has changed, so all its mutants must be tested again`
    for (const [id, status] of Object.entries(statuses)) if (!missed.includes(status)) this.statuses.set(id, status)
    return undefined
  }

  add(id: string, status: string): void {
    this.statuses.set(id, status)
    if (++this.#unsaved >= unsaved_max) this.save()
  }

  save(): void {
    this.#unsaved = 0
    const saved: SavedResults =
      { sample: this.#sample, sources: this.#sources, statuses: Object.fromEntries(this.statuses) }
    mkdirSync(dirname(this.#file), { recursive: true })
    writeFileSync(this.#file, JSON.stringify(saved))
  }
}
