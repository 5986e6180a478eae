/** Seeded choices that are made one at a time, for generators whose next choice depends on the state of a run. */
import * as fc from "fast-check"
import { Chance, type Stream } from "#impl/sim/draws.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

export class Random {
  readonly #stream: Stream

  constructor(seed: number, purpose: string) {
    this.#stream = new Chance(seed).stream("generators/directed", purpose)
  }

  chance(probability: number): boolean {
    return this.#stream.unit() < probability
  }

  below(bound: number): number {
    return this.#stream.below(bound)
  }

  id(): number {
    return this.#stream.next() >>> 1
  }

  logUniform(least: number, most: number): number {
    return Math.round(least * (most / least) ** this.#stream.unit())
  }

  pick<const T>(values: ReadonlyArray<T>): T {
    return values[this.below(values.length)]!
  }

  weighted<T>(values: ReadonlyArray<T>, weightOf: (value: T) => number): T {
    let rest = this.#stream.unit() * values.reduce((sum, value) => sum + weightOf(value), 0)
    return values.find((value) => (rest -= weightOf(value)) < 0) ?? values.at(-1)!
  }

  /** `count` picks, which may repeat. */
  several<const T>(values: ReadonlyArray<T>, count: number): ReadonlyArray<T> {
    return Array.from({ length: count }, () => this.pick(values))
  }

  shuffled<T>(values: ReadonlyArray<T>): ReadonlyArray<T> {
    const left = [...values]
    return values.map(() => left.splice(this.below(left.length), 1)[0]!)
  }

  sample<T>(arbitrary: fc.Arbitrary<T>): T {
    return this.samples(arbitrary, 1)[0]!
  }

  samples<T>(arbitrary: fc.Arbitrary<T>, count: number): ReadonlyArray<T> {
    return drawValues(fc.noBias(arbitrary), { seed: this.id(), numRuns: count })
  }
}
