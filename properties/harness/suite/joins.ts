/** Joins two cases into one. An object that both create gets the features of both. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { isRecord } from "#model/objects/record.ts"
import type { Case } from "#properties/cases/case.ts"
import { changeOf_ms } from "#properties/cases/setting.ts"
import { createdBy, creating, isAcceptedFor } from "#harness/generate/sessions/created-objects.ts"

/** ASSUMED: the component has reacted to the steps that set both cases up. */
const settle_ms = 8_000

const nameOf = (value: unknown): unknown => (isRecord(value) ? value["name"] : undefined)

const keyOf = (step: SessionStep): string | undefined => {
  const name = nameOf(createdBy(step)?.["metadata"])
  return name === undefined ? undefined : `${step.request.resource} ${String(name)}`
}

/** Where both have a value, the first one stays. Lists are joined only if their items have names, as containers do. */
export const merged = (first: unknown, second: unknown): unknown => {
  if (isRecord(first) && isRecord(second)) {
    const names = Object.keys({ ...first, ...second })
    return Object.fromEntries(names.map((name) => [name, merged(first[name], second[name])]))
  }
  if (!Array.isArray(first) || !Array.isArray(second)) return first === undefined ? second : first
  if (![...first, ...second].every((item) => nameOf(item) !== undefined)) return first
  const namesakeIn = (items: ReadonlyArray<unknown>, item: unknown): unknown =>
    items.find((other) => nameOf(other) === nameOf(item))
  return [
    ...first.map((item) => merged(item, namesakeIn(second, item))),
    ...second.filter((item) => namesakeIn(first, item) === undefined)
  ]
}

/** The cases must be able to share a cluster. The result has the id, the faults and the operations of the first. */
export const joined = (first: Case, second: Case): Case => {
  const stepsIn = ({ given, when = [] }: Case): ReadonlyArray<SessionStep> => [...given, ...when]
  const namesakeIn = (one: Case, step: SessionStep): SessionStep | undefined =>
    keyOf(step) === undefined ? undefined : stepsIn(one).find((other) => keyOf(other) === keyOf(step))
  const withFeatures = (step: SessionStep): SessionStep => {
    const namesake = namesakeIn(second, step)
    if (namesake === undefined) return step
    const object = merged(createdBy(step), createdBy(namesake))
    return isAcceptedFor(step, object) ? creating(step, object) : step
  }
  const both = (own: ReadonlyArray<SessionStep> = [], other: ReadonlyArray<SessionStep> = []): Array<SessionStep> => [
    ...own.map(withFeatures),
    ...other.filter((step) => namesakeIn(first, step) === undefined)
  ]
  const given = both(first.given, second.given)
  const when = both(first.when, second.when)
  const steps = when.length === 0 ? { given } : { given, when }
  const workers = merged(first.workers ?? [], second.workers ?? []) as NonNullable<Case["workers"]>
  return { ...first, ...steps, workers, change_ms: changeOf_ms(steps, settle_ms) }
}
