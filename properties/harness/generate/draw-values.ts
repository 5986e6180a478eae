/** Draws values from an arbitrary. `fc.sample` gives the same values, but only through a promise. */
import * as fc from "fast-check"
import { xorshift128plus } from "pure-rand/generator/xorshift128plus"

interface Sampling {
  readonly seed: number
  readonly numRuns: number
  /** The number of values that are left out at the start. */
  readonly skip?: number
}

export const drawValues = <T>(arbitrary: fc.Arbitrary<T>, { numRuns, seed, skip = 0 }: Sampling): Array<T> => {
  // A property turns the number of a run into the bias.
  const property = fc.property(arbitrary, () => true)
  const source = xorshift128plus(seed | 0)
  for (let run = 0; run < skip; run++) source.jump()
  return Array.from({ length: numRuns }, (_, index) => {
    source.jump()
    return property.generate(new fc.Random(source), skip + index).value[0]
  })
}
