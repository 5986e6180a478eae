/** Makes a scenario smaller for as long as it fails. The caller plays it, in the simulator or on real components. */
import { type Bulk, type Forms, reduceInBulk } from "#harness/counterexample/bulk.ts"
import { type Limits, playAll } from "#harness/search/loop.ts"
import { minimized } from "#harness/shrink/delta-debugging.ts"

interface WithSteps {
  readonly steps: ReadonlyArray<unknown>
}

export interface Failing<Scenario, Failure> {
  readonly scenario: Scenario
  readonly failure: Failure
}

/** The result does not depend on the number of jobs. */
export interface Shrinking<Scenario extends WithSteps, Failure> extends Limits {
  /** Resolves to undefined unless the scenario fails in the same way. */
  readonly failureOf: (scenario: Scenario, signal: AbortSignal) => Promise<Failure | undefined>
  /** Each lists the simpler forms of one kind. They are tried when no step can be removed. */
  readonly forms: ReadonlyArray<Forms<Scenario>>
  readonly bulk?: Bulk<Scenario>
  /** Scenarios that probably suffice, which are tried first. */
  readonly guesses?: ReadonlyArray<Scenario>
  /** True of a step that only one of the forms may remove. */
  readonly stays?: (step: Scenario["steps"][number]) => boolean
  /** Tidies a scenario from which steps have been removed. */
  readonly tidied?: (scenario: Scenario) => Scenario
}

/** `isMinimal` is false if the signal has ended the search. No scenario is tested twice. */
export const smallest = async <Scenario extends WithSteps, Failure>(
  given: Failing<Scenario, Failure>,
  shrinking: Shrinking<Scenario, Failure>
): Promise<Failing<Scenario, Failure> & { readonly isMinimal: boolean }> => {
  const {
    bulk,
    failureOf,
    forms,
    guesses = [],
    signal,
    stays = () => false,
    tidied = (scenario) => scenario
  } = shrinking
  const tried = new Set([JSON.stringify(given.scenario)])
  let best = given

  /** Keeps the first candidate that fails, and returns its index. */
  const improve = async (candidates: ReadonlyArray<Scenario>): Promise<number | undefined> => {
    let found: number | undefined
    const play = async (index: number, stop: AbortSignal): Promise<Failure | undefined> =>
      failureOf(candidates[index]!, stop)
    const learn = (failure: Failure | undefined, index: number): "end" | undefined => {
      tried.add(JSON.stringify(candidates[index]))
      if (failure === undefined) return undefined
      best = { scenario: candidates[index]!, failure }
      found = index
      return "end"
    }
    const untried = [...candidates.keys()].filter((index) => !tried.has(JSON.stringify(candidates[index])))
    await playAll(untried, { play, learn }, shrinking)
    return found
  }

  const removeSteps = async ({ steps, ...rest }: Scenario): Promise<void> => {
    type Kept = ReadonlyArray<number>
    const keeping = (kept: Kept): Scenario =>
      tidied({
        ...rest,
        steps: steps.filter((step, index) => stays(step) || kept.includes(index))
      } as WithSteps as Scenario)
    // The later steps go first, because the violation may have come before them.
    const firstFailure = async (lists: ReadonlyArray<Kept>): Promise<Kept | undefined> => {
      const index = await improve(lists.toReversed().map(keeping))
      return index === undefined ? undefined : lists.at(-1 - index)
    }
    const removable = [...steps.keys()].filter((index) => !stays(steps[index]))
    await minimized<number, Kept>(removable, { itemsOf: (kept) => kept, firstFailure, isOver: () => signal.aborted })
  }

  const fails = async (scenario: Scenario): Promise<boolean> => (await improve([scenario])) !== undefined
  await improve(guesses)
  if (bulk !== undefined) await reduceInBulk(bulk, () => best.scenario, fails, signal)
  for (let before: typeof best | undefined; before !== best && !signal.aborted;) {
    before = best
    await removeSteps(best.scenario)
    for (const formsOf of forms) {
      // After a success, the next form at the same position is tried, because the earlier ones have just failed.
      for (let from: number | undefined = 0; from !== undefined;) {
        const index = await improve([...formsOf(best.scenario)].slice(from))
        from = index === undefined ? undefined : from + index
      }
    }
  }
  return { ...best, isMinimal: !signal.aborted }
}
