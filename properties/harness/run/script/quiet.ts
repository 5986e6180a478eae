/** The wait for a cluster in which no pod changes any more. */
import { Effect } from "effect"
import { type Stage, until } from "#harness/run/script/stage.ts"

/** ASSUMED: longer than the controllers need to react, with their retries and the collection of orphaned pods. */
const quiet_ms = 90_000
const quietPoll_ms = 5_000

/** Waits until no pod changes any more, and at most for the script's deadline. */
export const untilQuiet = ({ podChanges, script, state, world }: Stage): Effect.Effect<void> =>
  Effect.suspend(() => {
    const began_ms = world.now_ms
    const minReady_s = state.workloads.reduce((most, { spec }) => Math.max(most, spec.minReadySeconds ?? 0), 0)
    const isQuiet = (): boolean =>
      world.now_ms >= Math.max(began_ms, podChanges.busyUntil_ms) + quiet_ms + 1_000 * minReady_s
    return Effect.asVoid(until(isQuiet, script.deadline_ms, quietPoll_ms))
  })
