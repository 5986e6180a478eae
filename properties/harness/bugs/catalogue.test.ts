/** Each planted bug, run on its saved input, violates a property that the catalogue names for it. */
import { describe, expect, it } from "vitest"
import { judging } from "#harness/options/checks.ts"
import { plantedInputs } from "#harness/cli/commands/regressions.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { run, type Broken, type Options } from "#harness/run.ts"
import { bugs } from "#harness/bugs/catalogue.ts"
import { isNamed, namedIn } from "#harness/dev/strength/bug-search.ts"

/** Some bugs depend on a race, so their input is tried with this many seeds. */
const chances = 10 // ASSUMED: the rarest showed in half of the runs.

describe("a planted bug", () => {
  const kept = new Map([...plantedInputs().values()].map((one) => [one.bug, decodeRunInput(one.input)]))
  it("has a saved input", () => {
    expect([...kept.keys()].toSorted()).toEqual(bugs.map(({ id }) => id).toSorted())
  })
  const byId = bugs.map((bug) => [bug.id, bug] as const)
  it.each(byId)("%s is found from its input, which holds without the bug", (id, bug) => {
    const input = kept.get(id)!
    const brokenWith = (seed: number, parts?: Options["parts"]): Broken | undefined =>
      run({ ...input, seed }, judging(parts).options).broken
    let found: Broken | undefined
    let seed = input.seed
    for (let chance = 1; chance <= chances && (found === undefined || !isNamed(bug, found)); chance++) {
      seed = input.seed + chance - 1
      found = brokenWith(seed, bug.parts)
      // As in the search, a side effect may come first.
      if (found !== undefined && !isNamed(bug, found)) {
        found = namedIn(bug, { ...input, seed }, judging().options, () => true) ?? found
      }
    }
    expect(found === undefined ? "nothing broke" : isNamed(bug, found) ? "named" : found.id).toBe("named")
    expect(brokenWith(seed)?.message).toBeUndefined()
  })
})
