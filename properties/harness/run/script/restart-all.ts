/** Deletes the pods of all workloads at once, so that the application must start again with none of its parts up. */
import { Effect } from "effect"
import type { Pod } from "#model/objects/pod.ts"
import { isActive } from "#model/objects/pod/phase.ts"
import { removePod } from "#harness/run/script/changes.ts"
import type { Action, Stage } from "#harness/run/script/stage.ts"

/** A controller's request that was admitted before the last deletion is stored within this time. */
const inFlight_ms = 100 // ASSUMED

export const restartAll = ({ state }: Stage): Action =>
  Effect.gen(function* () {
    const removeAll = (): Action => {
      const pods: ReadonlyArray<Pod> = state.workloads.flatMap((workload) => state.podsOf(workload)).filter(isActive)
      return Effect.forEach(pods, ({ metadata }) => removePod(metadata.namespace, metadata.name), {
        concurrency: "unbounded",
        discard: true
      })
    }
    yield* removeAll()
    if (state.network.requiredWebhooks.length === 0) return
    // The deletions take a moment, in which a webhook's last pod may have admitted replacements.
    yield* Effect.sleep(inFlight_ms)
    yield* removeAll()
  })
