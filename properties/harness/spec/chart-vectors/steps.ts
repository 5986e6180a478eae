/** Converts the generator's positions into the steps and vectors of the stored format, and stored steps back. */
import type { Transition } from "#harness/checks/conformance/structure.ts"
import type { Accepted, Offered, Rejected, Step } from "#harness/spec/chart-vectors.ts"
import { type Move, pathTo, type Player, type Position } from "#harness/spec/chart-vectors/sequence.ts"

/** "standby: elector.acquired [mayAcquire] -> leading" */
export const nameOf = ({ descriptor, guard, source, target }: Transition): string =>
  `${source.path || "any state"}: ${descriptor}${guard === undefined ? "" : ` [${String(guard)}]`}${
    target === undefined ? "" : ` -> ${target.path}`}`

export const moveOf = ({ actor, clock_ms, entity, event }: Offered): Move => ({ clock_ms, actor, entity, event })

/**
 * `at_ms` advances with the actor's clock, but not past the deadline of an obligation: the event that meets the
 * obligation usually belongs to another chart, and so cannot be part of the vector.
 */
const stepsTo = (position: Position): ReadonlyArray<Step> => {
  let [at_ms, lastClock_ms, deadline_ms] = [0, 0, Infinity]
  return pathTo(position).map(({ configuration, emits, moves }, seq) => {
    const { actor, clock_ms, entity, event } = moves.at(-1)!
    at_ms = Math.min(deadline_ms, at_ms + Math.max(0, clock_ms - lastClock_ms))
    lastClock_ms = clock_ms
    deadline_ms = Math.min(deadline_ms, ...emits.map(({ within_ms }) => at_ms + within_ms))
    return { seq, at_ms, clock_ms, actor, entity, event, state: configuration.value,
      ...emits.length === 0 ? {} : { emits } }
  })
}

export const acceptedVector = (name: string, position: Position, falseGuard?: string): Accepted => ({
  name,
  covers: [...new Set(pathTo(position).flatMap(({ taken }) => taken.map(({ index }) => index)))]
    .toSorted((a, b) => a - b),
  ...falseGuard === undefined ? {} : { falseGuard },
  steps: stepsTo(position)
})

export const rejectedVector = (player: Player, name: string, guard: string | null, position: Position): Rejected => {
  const steps = stepsTo(position)
  const { state: _, ...event } = steps.at(-1)!
  return { name, guard, steps: steps.slice(0, -1), event, reason: player.reason(position) }
}
