/** An obstacle that the input can neither show nor rule out. */
import type { Obstacle, State } from "#properties/framework/obstacles/obstacle.ts"

/** `judge` lists a property with such a case as not checked. */
export const obstacleUnknown = {
  name: "obstacle-unknown",
  reason: "The input does not cover a resource whose objects can keep the subject from its goal."
}

/** The first of the resources that the input does not cover in the namespace. */
export const firstUncovered = (
  { history }: Pick<State, "history">,
  resources: ReadonlyArray<string>,
  namespace?: string
): string | undefined => resources.find((resource) => !history.covers(resource, namespace))

/** Undefined if the input does not show whether the obstacle applies. */
export const appliesTo = <Subject>(
  obstacle: Obstacle<Subject>,
  subject: Subject,
  state: State
): boolean | undefined => {
  if (!state.history.coverage.isComplete && obstacle.undecidedBy?.(subject, state) !== undefined) return undefined
  return obstacle.applies(subject, state)
}

const unknown: Obstacle<unknown> = { ...obstacleUnknown, applies: () => true }

/** The first obstacle that applies; or else `obstacleUnknown`, if one may apply. */
export const firstObstacle = <Subject>(
  obstacles: ReadonlyArray<Obstacle<Subject>>,
  subject: Subject,
  state: State
): Obstacle<Subject> | undefined => {
  let mayApply = false
  for (const obstacle of obstacles) {
    const applies = appliesTo(obstacle, subject, state)
    if (applies === true) return obstacle
    mayApply ||= applies === undefined
  }
  return mayApply ? unknown : undefined
}
