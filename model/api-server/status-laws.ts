/**
 * Validation rules for objects whose status a controller writes, used in the guards of their charts: immutable fields,
 * conditions and observedGeneration.
 *
 * Source: apis/core/validation ValidateImmutableField; apimachinery api/meta/conditions.go SetStatusCondition;
 * kubernetes pkg/controller/deployment/util SetDeploymentCondition, v1.36.
 */
import { equal } from "#model/objects/equality.ts"

type Fields = Readonly<Record<string, unknown>>

/** True if `fields` are unchanged. */
export const keeps = <T extends object>(before: T, after: T, fields: ReadonlyArray<keyof T & string>): boolean =>
  fields.every((field) => equal(before[field], after[field]))

/** True if every field except `fields` is unchanged. */
export const keepsAllBut = <T extends object>(before: T, after: T, fields: ReadonlyArray<keyof T & string>): boolean =>
  keeps(before as Fields, after as Fields, [...new Set([...Object.keys(before), ...Object.keys(after)])]
    .filter((field) => !(fields as ReadonlyArray<string>).includes(field)))

export interface Condition {
  readonly type: string
  readonly status: string
  readonly reason?: string
  readonly lastTransitionTime?: string | null
}
type Conditions = ReadonlyArray<Condition> | undefined

export const conditionOf = (conditions: Conditions, type: string): Condition | undefined =>
  conditions?.find((one) => one.type === type)
export const isTrue = (conditions: Conditions, type: string): boolean =>
  conditionOf(conditions, type)?.status === "True"

/** A condition whose status is unchanged keeps its lastTransitionTime. */
export const keepTheirTimes = (before: Conditions, after: Conditions): boolean => (after ?? []).every((condition) => {
  const previous = conditionOf(before, condition.type)
  return previous === undefined || previous.status !== condition.status
    || previous.lastTransitionTime === condition.lastTransitionTime
})

/** A condition with unchanged status and reason is not rewritten, unless `isRefreshed` allows it. */
export const areNotRefreshed = (
  before: Conditions, after: Conditions, isRefreshed: (condition: Condition) => boolean = () => false
): boolean => (after ?? []).every((condition) => {
  const previous = conditionOf(before, condition.type)
  return previous === undefined || previous.status !== condition.status || previous.reason !== condition.reason
    || isRefreshed(condition) || equal(previous, condition)
})

/** No condition type occurs twice. */
export const areSingle = (conditions: Conditions): boolean =>
  new Set((conditions ?? []).map(({ type }) => type)).size === (conditions ?? []).length

export const areNatural = (...counts: ReadonlyArray<number | undefined>): boolean =>
  counts.every((count = 0) => Number.isInteger(count) && count >= 0)

interface Observing {
  readonly observedGeneration?: number
}

/** For a status written to the version that was read: observedGeneration never decreases or exceeds `generation`. */
export const observesInOrder = (before: Observing | undefined, after: Observing, generation: number): boolean =>
  (after.observedGeneration ?? 0) <= generation
  && (after.observedGeneration ?? 0) >= (before?.observedGeneration ?? 0)

/**
 * For a status write that is retried by name after a conflict. The status of a deleted object may land on a new object
 * with the same name and no status yet, and a former leader may write an older status again.
 * Source: kubernetes pkg/controller/statefulset/stateful_set_status_updater.go, daemon/daemon_controller.go
 * storeDaemonSetStatus, replicaset/replica_set_utils.go updateReplicaSetStatus, v1.36.
 */
export const observesByName = (before: Observing | undefined, after: Observing, generation: number): boolean =>
  (after.observedGeneration ?? 0) <= generation || (before?.observedGeneration ?? 0) === 0
  || before!.observedGeneration === after.observedGeneration
