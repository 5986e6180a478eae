/** Makes sure that the simulator followed its own specification in a counterexample to a user's property. */
import type { RunInput } from "#harness/generate/run-input.ts"
import { judging } from "#harness/options/checks.ts"
import type { Sliced } from "#harness/processes/slices.ts"
import { type Broken, type Options, Run } from "#harness/run.ts"

/** Plays the input with the built-in checks. Returns the first violation that is no later than `until_ms`. */
export function* ownFailureIn(
  input: RunInput,
  until_ms: number,
  signal: AbortSignal | undefined,
  parts?: Options["parts"]
): Sliced<Broken | undefined> {
  const { options } = judging(parts)
  // The deadlines that count from the end of the faults are left out, because the run may end before that.
  const run = new Run(input, { ...options, patient: true })
  for (const _ of run.slices(signal)) {
    if (run.world.now_ms > until_ms) break
    yield
  }
  return run.violations().find(({ at_ms }) => at_ms <= until_ms)
}
