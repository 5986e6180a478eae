/** Replays the counterexample of a user's scope in the simulator, and says what came of it. */
import type { RuleScope } from "#model/composition/scope.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import { runYielding } from "#harness/processes/slices.ts"
import type { RuleVerdict } from "#harness/model-check/explore/composition.ts"
import { seenIn } from "#harness/model-check/explore/composition/seen.ts"
import { pathStepText } from "#harness/model-check/explore/composition/turns.ts"
import { type Replay, replay } from "#harness/modes/model-check/simulation/replay.ts"
import { whyNotSimulated } from "#harness/modes/model-check/simulation/topology.ts"
import { writeRun } from "#harness/modes/model-check/simulation/trace.ts"

export interface Replayed {
  readonly outcome: "confirmed" | "not confirmed" | "not replayed"
  /** The simulator's own violation, where the run differs from the path, or why there is no run. */
  readonly message: string
  /** True if the run has taken every step of the path, and the property holds there. */
  readonly isRefuted?: boolean
  readonly trace?: string | undefined
  readonly page?: string | undefined
}

/** `id` names the files. */
export const replayed = async (
  scope: RuleScope,
  { property, violation }: RuleVerdict,
  { id, module }: { readonly id: string; readonly module: string },
  { out, progress, signal }: ModeContext
): Promise<Replayed> => {
  const ofProperty = property.kind === "decision" ? "only the search judges a property of this kind" : undefined
  const obstacle = whyNotSimulated(scope) ?? ofProperty
  if (obstacle !== undefined) return { outcome: "not replayed", message: obstacle }
  progress.update(1, `replaying ${id}`)
  let played: Replay
  try {
    played = await runYielding(replay(scope, property, violation!, signal))
  } catch (error) {
    // The search's result must not be lost.
    return { outcome: "not replayed", message: `the simulator cannot build its cluster: ${String(error)}` }
  }
  const { difference, isConfirmed, isRefuted, simulation } = played
  const steps = violation!.path.map((step) => ({
    says: pathStepText(step),
    seen: step.taken === undefined ? [] : seenIn(step.taken.model, step.taken.state, step.taken.action)
  }))
  const why = `plimsoll model-check replayed a counterexample of ${id}`
  const files = writeRun(simulation, { id, module, out, why }, steps)
  if (!isConfirmed) return { outcome: "not confirmed", message: difference!, isRefuted, ...files }
  const { problem } = simulation.monitor.violation!
  const message = difference === undefined ? problem : `${problem}; the run left the path ${difference}`
  return { outcome: "confirmed", message, ...files }
}
