/** A program in a hot loop never becomes quiet, so its run would last until the time limit. */
import { hotLoops } from "#properties/kubernetes/cluster/hot-loops.ts"
import type { Replacement } from "#harness/checks/replacement.ts"
import type { Broken } from "#harness/checks/violation.ts"

/** ASSUMED: a loop that ends by itself does so within this time after it was found. */
const patience_ms = 10_000
/** ASSUMED: a hot loop has more than one write a second. */
const pause_max_ms = 1_000

const isHotLoop = (broken: Pick<Broken, "id">): boolean => hotLoops.some(({ id }) => id === broken.id)

/** True if the violation may have ended its run before the other properties were decided. */
export const mayHaveEndedRun = (broken: Broken, isQuiescent: boolean): boolean =>
  broken.kind === "liveness" || (isHotLoop(broken) && !isQuiescent)

/** True if the writes have gone on for a while after a hot loop was found. */
export const isLoopEndless = (
  now_ms: number,
  violations: ReadonlyArray<Pick<Broken, "at_ms" | "id">>,
  replacements: ReadonlyArray<Pick<Replacement, "changed_ms">>
): boolean => {
  const loop = violations.find(isHotLoop)
  if (loop === undefined || now_ms - loop.at_ms < patience_ms) return false
  return replacements.some(({ changed_ms }) => now_ms - changed_ms <= pause_max_ms)
}
