/**
 * What can keep an object from its goal although every component works. An obstacle follows from the committed state,
 * and its cause is outside the component that it exempts: one that follows from what the component itself has sent,
 * such as a malformed pod, is none. Each use is counted under the obstacle's name.
 */
import type { ApiObject, Resource } from "#model/kinds.ts"
import type { History } from "#properties/framework/history.ts"
import { firstObstacle } from "#properties/framework/obstacles/coverage.ts"
import { toCreation, toWrite } from "#properties/framework/obstacles/creation.ts"
import type { Obstacle } from "#properties/framework/obstacles/obstacle.ts"
import { toRemoval, toStart } from "#properties/framework/obstacles/pods.ts"
import type { Failure } from "#properties/framework/specification/failure.ts"

/**
 * By the step that they prevent. The subject is a workload for the creation of its pods, any object for another write
 * of its controller, and otherwise a pod. The obstacles to scheduling stand beside their only property.
 */
const byStep = { creation: toCreation, write: toWrite, start: toStart, removal: toRemoval }

export type Step = keyof typeof byStep
export const obstacles: Readonly<Record<Step, ReadonlyArray<Obstacle<never>>>> = byStep

export const obstacleTo = (
  step: Step,
  subject: Pick<ApiObject, "metadata">,
  history: History
): Obstacle<never> | undefined => firstObstacle(obstacles[step], subject as never, { history, now: history.now })

/** The obstacle that may have caused the failure. A quota, for example, does not explain an invalid object. */
export const obstacleBehind = (
  failure: Failure | undefined,
  step: Step,
  subject: ApiObject,
  history: History
): Obstacle<never> | undefined => {
  const possible = obstacles[step].filter(({ mayInvalidate }) => mayInvalidate === true || failure?.isInvalid !== true)
  return firstObstacle(possible, subject as never, { history, now: history.now })
}

/** True if an object that an obstacle to the step reads has changed since that time. */
export const mayHaveEnded = (step: Step, { metadata }: ApiObject, { now }: History, since_ms: number): boolean => {
  const { namespace = "" } = metadata
  const resources = obstacles[step].flatMap(({ reads = {} }) => Object.entries(reads))
  return resources.some(([resource, scope]) => {
    const objects = now[resource as Resource]
    if (resource === "namespaces") return ([...objects.history(namespace)][0]?.at_ms ?? -Infinity) >= since_ms
    if (scope === "cluster") return objects.hasChangedSince(since_ms)
    return [...objects.changedBy("namespace", namespace, since_ms)].length > 0
  })
}
