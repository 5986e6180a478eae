/** Applies many reductions of a scenario in one run. A failure needs few parts of a generated scenario. */
export type Forms<Scenario> = (scenario: Scenario) => Iterable<Scenario>

export interface Bulk<Scenario> {
  readonly forms: ReadonlyArray<Forms<Scenario>>
  /** True of a text that the failure probably needs. A reduction that removes it is left out. */
  readonly isNeeded: (removed: string) => boolean
}

/** ASSUMED: beyond these, one reduction at a time takes fewer runs. */
const bisections_max = 4
const chain_min = 5

/** The part of the first text that the second lacks. */
const removedText = (before: string, after: string): string => {
  let [start, end] = [0, 0]
  while (start < after.length && before[start] === after[start]) start++
  while (start + end < after.length && before.at(-1 - end) === after.at(-1 - end)) end++
  return before.slice(start, before.length - end)
}

/** The scenarios after one reduction, after two, and so on. It tests none of them. */
const chainOf = <Scenario>(
  given: Scenario,
  forms: ReadonlyArray<Forms<Scenario>>,
  isNeeded: (removed: string) => boolean
): ReadonlyArray<{ readonly scenario: Scenario; readonly removed: string }> => {
  const chain: Array<{ readonly scenario: Scenario; readonly removed: string }> = []
  for (;;) {
    const last = chain.at(-1)?.scenario ?? given
    const text = JSON.stringify(last)
    const next = forms
      .values()
      .flatMap((formsOf) => formsOf(last))
      .map((scenario) => ({ scenario, removed: removedText(text, JSON.stringify(scenario)) }))
      .find(({ removed }) => !isNeeded(removed))
    if (next === undefined) return chain
    chain.push(next)
  }
}

/**
 * A bisection finds the first reduction that loses the failure. The next chain leaves that one out. `best` returns the
 * last scenario for which `fails` was true.
 */
export const reduceInBulk = async <Scenario>(
  { forms, isNeeded }: Bulk<Scenario>,
  best: () => Scenario,
  fails: (scenario: Scenario) => Promise<boolean>,
  signal: AbortSignal
): Promise<void> => {
  const needed = new Set<string>()
  while (needed.size < bisections_max && !signal.aborted) {
    const chain = chainOf(best(), forms, (removed) => needed.has(removed) || isNeeded(removed))
    let [failing, passing] = [-1, chain.length - 1]
    if (chain.length < chain_min || (await fails(chain[passing]!.scenario))) return
    while (passing - failing > 1) {
      const middle = Math.floor((failing + passing) / 2)
      if (await fails(chain[middle]!.scenario)) failing = middle
      else passing = middle
    }
    needed.add(chain[passing]!.removed)
  }
}
