/** Chooses the inputs for each of Stryker's mutants. A survivor would otherwise cost every input that reaches it. */

/** By input, and then by mutant: how often the input executed the mutant's place. */
export type Hits = Readonly<Record<string, Readonly<Record<string, number>>>>

const defaultBound = 10 // ASSUMED

/** Reads the value of PLIMSOLL_INPUTS_PER_MUTANT. */
export const boundOf = (text: string | undefined): number => {
  if (text === undefined) return defaultBound
  if (text === "all") return Infinity
  if (/^[1-9]\d*$/.test(text)) return Number(text)
  throw new Error(`PLIMSOLL_INPUTS_PER_MUTANT must be "all" or a whole number from 1, found "${text}"`)
}

/**
 * The cheapest inputs are much alike. So an input is preferred if it reaches a mutant that no cheaper one of these
 * reaches, because it takes another path through the mutated code.
 */
const sampleOf = (cheapestFirst: ReadonlyArray<string>, hits: Hits, bound: number): ReadonlyArray<string> => {
  const reached = new Set<string>()
  const preferred = cheapestFirst.filter((input) => {
    const before = reached.size
    for (const mutant of Object.keys(hits[input]!)) reached.add(mutant)
    return reached.size > before
  })
  return [...new Set([...preferred, ...cheapestFirst])].slice(0, bound)
}

/** The hits, with each mutant in at most `bound` inputs. */
export const boundedHits = (hits: Hits, costOf: (input: string) => number, bound: number): Hits => {
  const inputs = Object.keys(hits).toSorted((a, b) => costOf(a) - costOf(b))
  const bounded = Object.fromEntries(inputs.map((input): [string, Record<string, number>] => [input, {}]))
  for (const mutant of new Set(Object.values(hits).flatMap(Object.keys))) {
    const reaching = inputs.filter((input) => mutant in hits[input]!)
    for (const input of sampleOf(reaching, hits, bound)) bounded[input]![mutant] = hits[input]![mutant]!
  }
  return bounded
}
