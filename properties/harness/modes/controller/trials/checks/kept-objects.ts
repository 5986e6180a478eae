/** Finds the deletion of an object that a settled controller had kept. */
import { isReplacedRoutinely } from "#harness/modes/controller/trials/checks/conventions.ts"
import type { StepRecord, Violation } from "#harness/modes/controller/trials/reference.ts"
import type { State } from "#harness/modes/controller/trials/state.ts"

/**
 * Returns the objects that a step has added and that the controller should keep. It leaves out the families of objects
 * in `scheduled`, which the controller creates and deletes periodically.
 */
export const addedObjects = (before: State, after: State, scheduled: ReadonlyArray<string> = []): State =>
  after.filter(
    ({ family, fields, key, ref }) =>
      !before.some((entry) => entry.key === key) &&
      !fields.has("metadata.terminating") &&
      !isReplacedRoutinely(ref) &&
      !scheduled.includes(family)
  )

export const deletionAmong = (
  kept: State,
  before: StepRecord["deletions"],
  after: StepRecord["deletions"]
): Violation | undefined => {
  const lost = kept.filter(({ key }) => (after.get(key) ?? 0) > (before.get(key) ?? 0))
  if (lost.length === 0) return undefined
  const keys = lost.map(({ key }) => key).join(", ")
  const message = `the controller deleted ${keys} after the fault, although it had settled without doing so`
  return { id: "operator.no-extra-deletion", objects: lost.map(({ ref }) => ref), message }
}
