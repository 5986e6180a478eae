/** Plays one generated scenario on the real components. */
import type { RunInput } from "#harness/generate/run-input.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { onOneCore } from "#harness/processes/affinity.ts"
import type { Property } from "#properties/framework/property.ts"
import { playOnKubernetes, type PlayOptions, type RealRun } from "#harness/external/confirm/play.ts"
import type { Kubernetes } from "#harness/external/on-kubernetes/commands.ts"
import { whyNotPlayable } from "#harness/external/on-kubernetes/input.ts"

/** ASSUMED: a run with more events has a component that writes or restarts in a loop. It is left unfinished. */
const events_max = 20_000

/** Undefined if the input cannot be played, a process stalls, or the signal aborts. The run ends at a violation. */
export const realRunOf = async (
  kubernetes: Kubernetes,
  input: RunInput,
  properties: ReadonlyArray<Property>,
  { onProgress, signal }: Required<Pick<PlayOptions, "onProgress" | "signal">>
): Promise<RealRun | undefined> => {
  if (whyNotPlayable(input) !== undefined) return undefined
  const options: PlayOptions = {
    checks: { properties, isGenerated: true },
    signal,
    onProgress,
    endsAt: () => true,
    endsAfter: ({ seq }) => seq >= events_max
  }
  try {
    const run = await onOneCore(() => playOnKubernetes(kubernetes, input, options))
    return signal.aborted ? undefined : run
  } catch (error) {
    if (error instanceof BadInput) return undefined
    throw error
  }
}
